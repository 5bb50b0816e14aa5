package component

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/internal/autoscalers"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/tracker"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// ControllerName names the controller in logs, metrics and events.
const ControllerName = "component"

// Parts holds the dependencies of a Reconciler.
type Parts struct {
	// Evaluator evaluates definitions.
	Evaluator agentrender.Evaluator
	// Cluster is the cluster's version, which definitions can read.
	Cluster  agentrender.Cluster
	Trackers *tracker.Store
	Applier  *apply.Applier
	Watcher  delivery.Watcher
	// ClusterName is the name that the hub knows the cluster by. It is empty without a hub.
	ClusterName string
	// Accounts provides the identities that Components act as.
	Accounts *identity.Accounts
	// Engine runs the workflows of definitions.
	Engine *engine.Engine
	// Operations are canceled with the workflow that started them.
	Operations Operations
	// Releases assesses Helm releases. If it is nil, they do not count toward health.
	Releases *helm.Monitor
	// Board records the objects that each Component wants. Default: a new Board, not shared with Helm steps.
	Board *custody.Board
	// Jobs records the results of Jobs. Default: a new Recorder, not shared with Helm steps.
	Jobs *jobrun.Recorder
	// HashKey keys the hashes of resolved properties. Without it, a source that changes while the agent is down starts
	// no upgrade.
	HashKey []byte
	// Secrets is set if the cluster serves EncryptedSecrets, which a standalone agent does not need.
	Secrets bool
	// Clock drives progress deadlines.
	Clock clock.PassiveClock
	// Wrap, if set, wraps the reconciler.
	Wrap func(reconcile.Reconciler) reconcile.Reconciler
	// Changes enqueues Components when their objects change.
	Changes source.Source
	// Trust verifies that Components come from the hub. If it is nil, any Component with a revision is trusted.
	Trust identity.Trust
	// Keys, if set, signals each change of the trusted keys.
	Keys <-chan event.GenericEvent
}

// Setup adds the component-controller to mgr.
func Setup(ctx context.Context, mgr ctrl.Manager, parts Parts, options controller.Options) error {
	scalers, err := autoscalers.New(ctx, mgr.GetCache())
	if err != nil {
		return err
	}
	if parts.Board == nil {
		parts.Board = custody.NewBoard(mgr.GetClient())
	}
	hasher := keyedhash.New(parts.HashKey)
	if parts.Jobs == nil {
		if parts.Jobs, err = jobrun.NewRecorder(ctx, mgr, parts.Trackers, hasher); err != nil {
			return err
		}
	}
	reconciler := &Reconciler{
		spokeClient: mgr.GetClient(),
		spokeReader: mgr.GetAPIReader(),
		identities: &identity.Finder{
			SpokeClient: mgr.GetClient(), Trackers: parts.Trackers, Accounts: parts.Accounts, Trust: parts.Trust, Hasher: hasher,
		},
		evaluator:   parts.Evaluator,
		cluster:     parts.Cluster,
		clusterName: parts.ClusterName,
		hasher:      hasher,
		inspector:   health.NewInspector(mgr.GetAPIReader(), mgr.GetRESTMapper()),
		chunks:      chunk.NewCache(),
		deliverer: &delivery.Deliverer{
			Mapper: mgr.GetRESTMapper(), SpokeReader: mgr.GetAPIReader(),
			Trackers: parts.Trackers, Applier: parts.Applier, Watcher: parts.Watcher, Hasher: hasher, Autoscalers: scalers, Board: parts.Board,
			Jobs: parts.Jobs,
		},
		engine:     parts.Engine,
		operations: parts.Operations,
		releases:   parts.Releases,
		recorder:   mgr.GetEventRecorderFor("wheelwright-agent"),
		clock:      parts.Clock,
	}
	for field, index := range map[string]client.IndexerFunc{byDefinition: installedDefinition, byTrait: installedTraits, byDependency: dependencies} {
		if err := mgr.GetFieldIndexer().IndexField(ctx, &corev1alpha1.Component{}, field, index); err != nil {
			return fmt.Errorf("indexing Components by %s: %w", field, err)
		}
	}
	for _, kind := range []client.Object{&corev1alpha1.Component{}, &corev1alpha1.Observation{}} {
		if err := mgr.GetFieldIndexer().IndexField(ctx, kind, byRequestKey, requestKeys); err != nil {
			return fmt.Errorf("indexing the requests from the hub: %w", err)
		}
	}
	if err := mgr.GetFieldIndexer().IndexField(ctx, &corev1alpha1.Observation{}, byPausedComponent, pausedComponent); err != nil {
		return fmt.Errorf("indexing the pauses of drift repair: %w", err)
	}
	var wrapped reconcile.Reconciler = reconciler
	if parts.Wrap != nil {
		wrapped = parts.Wrap(reconciler)
	}
	controller := ctrl.NewControllerManagedBy(mgr).
		Named(ControllerName).
		For(&corev1alpha1.Component{}).
		WatchesRawSource(parts.Changes).
		Watches(&corev1alpha1.Component{}, reconciler.enqueueIndexed(byDependency)).
		Watches(&corev1alpha1.Component{}, reconciler.enqueueUsers(versions.Component.Kind)).
		Watches(&corev1alpha1.ComponentDefinition{}, reconciler.enqueueIndexed(byDefinition)).
		Watches(&corev1alpha1.TraitDefinition{}, reconciler.enqueueIndexed(byTrait)).
		WatchesMetadata(&corev1.ConfigMap{}, reconciler.enqueueUsers(directive.ConfigMap)).
		WatchesMetadata(&corev1.Secret{}, reconciler.enqueueUsers(directive.Secret)).
		WatchesMetadata(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(reconciler.usersOfChunk)).
		Watches(&corev1alpha1.ResourceTracker{}, reconciler.enqueueTracked()).
		Watches(&corev1alpha1.Observation{}, handler.EnqueueRequestsFromMapFunc(reconciler.requestsForObservation)).
		Watches(&corev1alpha1.Observation{}, handler.EnqueueRequestsFromMapFunc(reconciler.requestsForDriftPause)).
		WatchesRawSource(scalers.Source()).
		WatchesRawSource(parts.Board).
		WatchesRawSource(parts.Jobs.Source()).
		WithOptions(options)
	if parts.Releases != nil {
		controller.WatchesRawSource(parts.Releases)
	}
	if parts.Secrets {
		controller.Watches(&corev1alpha1.EncryptedSecret{}, reconciler.enqueueUsers(versions.EncryptedSecret.Kind))
	}
	if parts.Keys != nil {
		controller.WatchesRawSource(source.Channel(parts.Keys, handler.EnqueueRequestsFromMapFunc(reconciler.hubComponents)))
	}
	return controller.Complete(wrapped)
}
