package agent

import (
	"context"
	"fmt"
	"maps"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/background"
	"wheelwright.dev/wheelwright/agent/component"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/internal/secrets"
	"wheelwright.dev/wheelwright/agent/internal/workflowrun"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/notify"
	"wheelwright.dev/wheelwright/agent/observation"
	"wheelwright.dev/wheelwright/agent/owned"
	"wheelwright.dev/wheelwright/agent/tracker"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Bounds of the retry backoff. It starts low, because a newly applied CustomResourceDefinition is served within
// milliseconds.
const (
	minRetryDelay = 20 * time.Millisecond
	maxRetryDelay = time.Minute
)

// defaultConcurrency is the number of concurrent Component reconciles.
const defaultConcurrency = 8

// defaultOperations is the number of Helm operations and notifications that run concurrently in the background.
const defaultOperations = 4

// Options configures the agent. All fields are optional.
type Options struct {
	// Concurrency is the number of concurrent Component reconciles. Default: 8.
	Concurrency int
	// HashKey keys the hashes that detect changes of resolved properties, so that they leak nothing about Secrets, and
	// the hashes that identify the agent's Helm releases. Default: a per-process key. A source that changes while the
	// agent is down then triggers no event, and releases installed with the agent's own permissions must be taken over.
	HashKey []byte
	// EncryptionKey is the seed of the key for which the hub encrypts Secrets. Default: none, and EncryptedSecrets are ignored.
	EncryptionKey []byte
	// Evaluator evaluates definitions. The caller closes it after the manager has stopped. Default: the agent creates
	// one.
	Evaluator *evaluate.Evaluator
	// Clock drives progress deadlines and the timers of workflow steps. Default: the real clock.
	Clock clock.PassiveClock
	// Wrap, if set, wraps the Component reconciler, for instrumentation.
	Wrap func(reconcile.Reconciler) reconcile.Reconciler
	// Trust verifies that objects come from the hub; Setup keeps its keys up to date. Default: any object with a
	// revision is trusted.
	Trust *trust.Trust
	// Helm and Notify are the options of the actions that ship with the agent.
	Helm   helm.Options
	Notify notify.Options
	// WorkflowRuns enables the WorkflowRun controller.
	WorkflowRuns bool
}

// NewScheme returns a scheme with the kinds that the agent uses as typed objects.
func NewScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		corev1.AddToScheme, batchv1.AddToScheme, coordinationv1.AddToScheme, apiextensionsv1.AddToScheme,
		clusterv1alpha1.Install, corev1alpha1.AddToScheme, autoscalingv2.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("building the scheme: %w", err)
		}
	}
	return scheme, nil
}

// CacheOptions returns the cache options for the agent's manager. They strip unused fields.
func CacheOptions() cache.Options {
	return cache.Options{DefaultTransform: trim}
}

// ServeIfWorker is evaluate.ServeIfWorker.
func ServeIfWorker() { evaluate.ServeIfWorker() }

// Setup adds the agent's controllers to mgr, whose scheme must have the kinds of NewScheme. The program must call
// ServeIfWorker first thing in main.
func Setup(ctx context.Context, mgr ctrl.Manager, options Options) error {
	if options.Concurrency <= 0 {
		options.Concurrency = defaultConcurrency
	}
	if options.Clock == nil {
		options.Clock = clock.RealClock{}
	}
	objects, err := owned.New(mgr.GetConfig(), cache.Options{
		HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(),
	})
	if err != nil {
		return err
	}
	if err := mgr.Add(objects); err != nil {
		return fmt.Errorf("adding the watch over owned objects: %w", err)
	}
	if err := mgr.Add(serveMetrics(mgr.GetClient())); err != nil {
		return fmt.Errorf("adding metrics: %w", err)
	}
	cluster, err := clusterVersion(mgr)
	if err != nil {
		return err
	}
	evaluator := options.Evaluator
	if evaluator == nil {
		evaluator = evaluate.New(evaluate.Options{})
		if err := mgr.Add(evaluator); err != nil {
			return fmt.Errorf("adding the worker processes: %w", err)
		}
	}
	operations := background.New(defaultOperations)
	if err := mgr.Add(operations); err != nil {
		return fmt.Errorf("adding the operations of workflow steps: %w", err)
	}
	trackers, hasher := tracker.NewStore(mgr.GetClient()), keyedhash.New(options.HashKey)
	jobs, err := jobrun.NewRecorder(ctx, mgr, trackers, hasher)
	if err != nil {
		return err
	}
	charts := helm.New(operations, evaluator, hasher, options.Helm)
	charts.UseRecorder(jobs)
	board := custody.NewBoard(mgr.GetClient())
	charts.UseBoard(board)
	actions := charts.Actions()
	maps.Copy(actions, notify.New(operations, options.Notify).Actions())
	engineOptions := engine.Options{
		Evaluator: engine.Workers{Processes: evaluator}, Actions: actions, GiveUp: operations.CancelWhere, Clock: options.Clock,
	}
	workflows, err := engine.New(engineOptions)
	if err != nil {
		return err
	}
	accounts, err := identity.New(mgr.GetConfig(), mgr.GetScheme(), mgr.GetRESTMapper())
	if err != nil {
		return err
	}
	clusterName := ""
	if options.Trust != nil {
		clusterName = options.Trust.Cluster()
	}
	if options.WorkflowRuns {
		if err := workflowrun.Setup(mgr, accounts, clusterName, engineOptions, controllerOptions(options)); err != nil {
			return err
		}
	}
	parts := component.Parts{
		Evaluator: evaluator,
		Cluster:   cluster,
		Trackers:  trackers,
		Applier: apply.NewApplier(mgr.GetClient(), mgr.GetAPIReader(), objects, func() (meta.RESTMapper, error) {
			return apiutil.NewDynamicRESTMapper(mgr.GetConfig(), mgr.GetHTTPClient())
		}),
		Watcher:  objects,
		Changes:  objects.Source(),
		HashKey:  options.HashKey,
		Accounts: accounts,
		Engine:   workflows,
		Board:    board,
		Jobs:     jobs,
		Releases: charts.NewMonitor(accounts.Agent(), evaluator),

		Operations: operations, Clock: options.Clock, Wrap: options.Wrap,
	}
	if parts.Secrets = options.EncryptionKey != nil; parts.Secrets {
		if err := secrets.Setup(mgr, options.EncryptionKey, accounts, options.Trust); err != nil {
			return err
		}
	}
	var checker observation.Checker
	var keyChanges <-chan event.GenericEvent
	if options.Trust != nil {
		parts.Trust, parts.Keys = options.Trust, options.Trust.Changes()
		parts.ClusterName = clusterName
		checker, keyChanges = options.Trust, options.Trust.Changes()
		if err := trust.SetupKeys(ctx, mgr, options.Trust); err != nil {
			return err
		}
	}
	if err := observation.Setup(mgr, checker, evaluator, keyChanges); err != nil {
		return err
	}
	return component.Setup(ctx, mgr, parts, controllerOptions(options))
}

func controllerOptions(options Options) controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: options.Concurrency,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](minRetryDelay, maxRetryDelay),
	}
}
