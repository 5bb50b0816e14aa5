package helm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/agent/background"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/workflow"
)

// Names of the actions, as used in `#do`.
const (
	Install       = "helm-install"
	Upgrade       = "helm-upgrade"
	Uninstall     = "helm-uninstall"
	MigrateSchema = "helm-migrate-schema"
)

// Options holds the operator's settings for Helm.
type Options struct {
	// ChartDirectories lists the directories that local charts may be loaded from. If empty, local charts are rejected.
	ChartDirectories []string
	// PlainHTTPHosts lists the repositories and registries that are accessed without TLS, as host or host:port.
	PlainHTTPHosts []string
	// LinkLocal allows charts from link-local addresses, such as those of cloud metadata services.
	LinkLocal bool
	// MaxChartSize bounds a packed chart, in bytes. Default 20 MiB.
	MaxChartSize int64
}

const defaultMaxChartSize = 20 << 20

// Helm provides the Helm actions of workflows.
type Helm struct {
	options Options
	pool    *background.Pool
	workers reader.Workers
	hasher  keyedhash.Hasher
	// preparation is preparationLimit, except in tests.
	preparation time.Duration
	// monitor is nil until NewMonitor is called.
	monitor *Monitor
	// board and blocked are nil until UseBoard is called. blocked has the last *blockedError of each step.
	board   *custody.Board
	blocked *lru.Cache
	// postponed has a *postponed for each step that waits for its next try.
	postponed *lru.Cache
	// held are the steps that wait for another tool.
	held heldSteps
	// retryDelay is replaced in tests.
	retryDelay func(waits int, retryAfter time.Duration) time.Duration
	// jobs is nil until UseRecorder is called.
	jobs *jobrun.Recorder
}

// New returns a Helm that runs its operations in pool, and parses untrusted input in worker processes first. The
// hasher's key must be stable, or a restarted agent does not recognize its releases.
func New(pool *background.Pool, processes reader.Processes, hasher keyedhash.Hasher, options Options) *Helm {
	if options.MaxChartSize <= 0 {
		options.MaxChartSize = defaultMaxChartSize
	}
	return &Helm{
		options: options, pool: pool, workers: reader.Workers{Processes: blockingProcesses{processes}}, hasher: hasher,
		preparation: preparationLimit, postponed: newPostponed(), retryDelay: retryDelay,
	}
}

// Actions returns the actions for engine.Options.
func (h *Helm) Actions() map[string]workflow.Action {
	return map[string]workflow.Action{
		Install:       h.action(Install, installParameters, (*operation).deploy),
		Upgrade:       h.action(Upgrade, upgradeParameters, (*operation).deploy),
		Uninstall:     h.action(Uninstall, uninstallParameters, (*operation).remove),
		MigrateSchema: h.action(MigrateSchema, migrateParameters, (*operation).migrate),
	}
}

// action runs do in the background. One release has one operation at a time.
func (h *Helm) action(
	name string, parse func(workflow.Request) (*parameters, error), do func(*operation) (map[string]any, error),
) workflow.Action {
	return func(ctx context.Context, request workflow.Request) (workflow.Outcome, error) {
		parameters, err := parse(request)
		if err == nil && (request.Client == nil || request.Config == nil) {
			err = errors.New("no client was given to reach the cluster with")
		}
		if err != nil {
			return workflow.Outcome{}, &workflow.FailureError{Err: err}
		}
		planned := operation{helm: h, request: request, parameters: parameters, journal: &journal{}, trace: &trace{}}
		work := h.work(name, &planned, do)
		return h.advancePaced(request, func() (workflow.Outcome, error) {
			return h.advanceUnblocked(planned, name == Install || name == Upgrade, func(version int64) (workflow.Outcome, error) {
				planned.version = version // before the operation starts: a later reconcile has its own copy
				return h.advanceReleased(ctx, request, func() (workflow.Outcome, error) { return h.pool.Advance(work) })
			})
		})
	}
}

// work wraps an operation for the pool. It reads planned when it starts.
func (h *Helm) work(name string, planned *operation, do func(*operation) (map[string]any, error)) background.Work {
	identity := planned.request.Identity
	return background.Work{
		Identity: identity, Name: fmt.Sprintf("%s of release %s", name, planned.name()), Subject: planned.name(),
		// Helm applies the timeout to each phase: pre-hooks, waiting, post-hooks and rollback.
		Limit: h.preparation + 4*planned.parameters.timeout, Doing: planned.journal.read,
		Finished: func() { h.monitor.recordsChanged(identity.Component) },
		Do: func(ctx context.Context) (map[string]any, error) {
			op, err := planned.bind(ctx)
			if err != nil {
				return nil, err
			}
			returns, err := op.run(do)
			return returns, op.classify(err)
		},
	}
}

// plainHTTP reports whether a host is accessed without TLS.
func (o Options) plainHTTP(host string) bool { return slices.Contains(o.PlainHTTPHosts, host) }

func permanentf(format string, args ...any) error {
	return &workflow.FailureError{Err: fmt.Errorf(format, args...)}
}
