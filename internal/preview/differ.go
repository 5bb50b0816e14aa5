package preview

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/vet"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Chart refers to a chart in a repository or a registry.
type Chart struct{ Name, Repository, Version string }

// Options configures a Differ.
type Options struct {
	// Fetch downloads the archive of a chart. Without it, the objects of remote charts are unknown.
	Fetch func(context.Context, Chart) ([]byte, error)
	// Workers limit the processes that evaluate definitions, charts and functions.
	Workers worker.Options
}

// Differ computes diffs. It is safe for concurrent use, and keeps no state between diffs.
type Differ struct {
	fetch     func(context.Context, Chart) ([]byte, error)
	evaluator *evaluate.Evaluator
	functions *function.Workers
	// live is set by CompareWith.
	live *Live
}

// New returns a Differ. The program must call workers.Serve first thing in main.
func New(options Options) *Differ {
	if options.Workers.Deadline == 0 {
		options.Workers.Deadline = 2 * time.Minute
	}
	options.Workers.SlowAfter = options.Workers.Deadline // slow charts wait their turn, instead of failing
	return &Differ{fetch: options.Fetch, evaluator: evaluate.New(options.Workers), functions: function.NewWorkers(options.Workers)}
}

// Close stops the worker processes.
func (d *Differ) Close() {
	d.evaluator.Close()
	d.functions.Close()
}

// run holds the state of one diff.
type run struct {
	*Differ
	hub    *scratch
	report *Report
	// unchanged counts the live objects that stay as they are.
	unchanged int

	renderings memo[renderKey, *rendering]
	contents   memo[string, fetched]
	archives   memo[Chart, fetched]
	scopes     memo[schema.GroupKind, meta.RESTScopeName]
}

func (d *Differ) begin(hubClient client.Client) *run {
	const cached = 64 // results that several clusters share. A rendered chart can take megabytes
	r := &run{Differ: d, hub: newScratch(hubClient), report: &Report{}}
	r.renderings.cache, r.contents.cache, r.archives.cache, r.scopes.cache = lru.New(cached), lru.New(cached), lru.New(cached), lru.New(4096)
	return r
}

// finish completes the report, unless the run failed.
func (r *run) finish(ctx context.Context, err error) (*Report, error) {
	if err = cmp.Or(ctx.Err(), err); apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("%w; a diff needs the ClusterRole wheelwright-viewer in the namespace, and wheelwright-fleet-viewer cluster-wide", err)
	} else if err != nil {
		return nil, err
	}
	if err := r.finishLive(); err != nil {
		return nil, err
	}
	r.report.sort()
	return r.report, nil
}

func (r *run) runtime() function.Runtime {
	return function.Multi{function.Builtin{Workers: r.functions}, vet.Runtime{Checker: r.evaluator, Definitions: r.hub}}
}
