package delivery

import (
	"context"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/internal/autoscalers"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/tracker"
	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Watcher caches the kinds that Components use, and enqueues Components when their objects change.
type Watcher interface {
	// Use watches kinds for as long as component uses them. It returns those that cannot be watched, each with the reason.
	Use(ctx context.Context, component types.NamespacedName, kinds []schema.GroupVersionKind) map[schema.GroupVersionKind]error
	// Get returns the cached object of a kind in use, or nil. It must not be modified.
	Get(ctx context.Context, kind schema.GroupVersionKind, key object.Key) (*unstructured.Unstructured, error)
	// Await enqueues component once another Component's object differs from seen.
	Await(ctx context.Context, component types.NamespacedName, seen *unstructured.Unstructured)
	// OwnedBy returns all cached objects of owner. It covers at least the given kinds.
	OwnedBy(ctx context.Context, owner object.Owner, kinds []schema.GroupVersionKind) ([]*unstructured.Unstructured, error)
	// Observe returns an object that component reads but does not own, or nil, and starts watching it. It must not be
	// modified.
	Observe(ctx context.Context, component types.NamespacedName, kind schema.GroupVersionKind, key object.Key) (*unstructured.Unstructured, error)
	// ObserveOnly stops all observations of component except those of rendered.
	ObserveOnly(component types.NamespacedName, rendered []*unstructured.Unstructured)
	// Forget releases the watches of a deleted Component.
	Forget(ctx context.Context, component types.NamespacedName)
}

// Deliverer delivers the objects of all Components of a cluster. Fields are required unless noted.
type Deliverer struct {
	Mapper meta.RESTMapper
	// SpokeReader bypasses the cache, and uses the agent's own permissions.
	SpokeReader client.Reader
	Trackers    *tracker.Store
	Applier     *apply.Applier
	Watcher     Watcher
	// Hasher hashes the specs of Components in trackers.
	Hasher keyedhash.Hasher
	// Autoscalers may be nil. Only the HorizontalPodAutoscalers that a Component renders count then.
	Autoscalers *autoscalers.Index
	// Board may be nil. No objects pass between Components then.
	Board *custody.Board
	// Jobs may be nil. Jobs are applied like other objects then.
	Jobs *jobrun.Recorder

	readable permissionCache
}

// Delivery manages the objects of one Component during one reconcile.
type Delivery struct {
	// States lists the objects that were applied or found up to date.
	States []apply.State
	// Left lists the objects that are no longer rendered but still exist.
	Left apply.Failures
	// Repaired describes the damage of a tracker that was rebuilt, or is nil.
	Repaired error
	// RecheckAfter is the requeue delay, or 0.
	RecheckAfter time.Duration

	// KeepsStep reports whether the objects of a workflow step are kept.
	KeepsStep func(id string) bool
	// WithJobs enables the watch on Jobs, which a running workflow needs.
	WithJobs bool
	// NamespaceGoes is set if the Component is deleted with its namespace. Nothing waits for successors then.
	NamespaceGoes bool
	// WasDelivered is set if an earlier reconcile has applied all outputs of the current change.
	WasDelivered bool
	// KeepsDrift is set while drift repair is paused.
	KeepsDrift bool
	// Runs tracks the Component's Jobs. It is nil if Jobs is.
	Runs *jobrun.Runs

	*Deliverer
	component *corev1alpha1.Component
	owner     object.Owner
	identity  identity.Identity
	ledger    *tracker.Ledger
	// rendering is the applied rendering, and wanted its tracker entries.
	rendering *render.Rendering
	wanted    tracker.Wanted
	// observed lists the read-only outputs.
	observed []*unstructured.Unstructured
	// users keep leftovers from being pruned.
	users []*unstructured.Unstructured
	// mayHaveLostRuns is the result of mayBeIncomplete at the start of the reconcile.
	mayHaveLostRuns bool
	// usesLedger is set once the kinds in the ledger are watched.
	usesLedger bool
}

// Begin returns the Delivery for one reconcile of component.
func (d *Deliverer) Begin(ctx context.Context, component *corev1alpha1.Component, id identity.Identity) (*Delivery, error) {
	delivery := &Delivery{Deliverer: d, component: component, owner: object.OwnerFor(component), identity: id}
	var err error
	delivery.ledger, err = d.Trackers.Load(ctx, delivery.owner)
	if delivery.ledger != nil && !component.DeletionTimestamp.IsZero() {
		delivery.wanted.Resources = slices.DeleteFunc(slices.Clone(delivery.ledger.Resources), isStepResource) // no step may apply them
	}
	if d.Jobs != nil {
		delivery.beginRuns()
	}
	return delivery, err
}

// IsRecorded reports whether the tracker already holds a rendering.
func (d *Delivery) IsRecorded(rendering *render.Rendering) bool {
	return d.ledger != nil && d.ledger.RenderHash == rendering.Hash
}

// NoteVersions adds the versions of the tracker and all objects to read. It returns false if they have not settled.
func (d *Delivery) NoteVersions(read versions.Read) bool {
	if d.ledger == nil || len(d.Left) > 0 {
		return false
	}
	read.Note(versions.Tracker, d.name(), d.ledger.Version())
	for _, state := range d.States {
		if !state.Settled && !state.Absent {
			return false
		}
		rendered, version := state.Output.Object, ""
		if state.Live != nil {
			version = state.Live.GetResourceVersion()
		}
		ref := versions.Object{Kind: rendered.GroupVersionKind(), Key: client.ObjectKeyFromObject(rendered), Source: versions.Owned}
		if isReadOnly(rendered) {
			ref.Source = versions.Observed
		}
		read[ref] = version
	}
	return true
}

// Version returns the cached resource version of an object of component, or "".
func (d *Deliverer) Version(ctx context.Context, component types.NamespacedName, ref versions.Object) (string, error) {
	key := object.Key{Group: ref.Kind.Group, Kind: ref.Kind.Kind, Namespace: ref.Key.Namespace, Name: ref.Key.Name}
	var live *unstructured.Unstructured
	var err error
	if ref.Source == versions.Observed {
		live, err = d.Watcher.Observe(ctx, component, ref.Kind, key)
	} else {
		live, err = d.Watcher.Get(ctx, ref.Kind, key)
	}
	if live == nil || err != nil {
		return "", err
	}
	return live.GetResourceVersion(), nil
}

// ObserveOnlyRendered stops watching the objects that the Component no longer reads.
func (d *Delivery) ObserveOnlyRendered() {
	d.Watcher.ObserveOnly(d.name(), slices.Concat(d.observed, d.users))
}

func (d *Delivery) name() types.NamespacedName { return client.ObjectKeyFromObject(d.component) }

func (d *Delivery) recheckIn(after time.Duration) {
	if d.RecheckAfter == 0 || after < d.RecheckAfter {
		d.RecheckAfter = after
	}
}

// Job is the kind that steps of workflows wait for.
var Job = batchv1.SchemeGroupVersion.WithKind("Job")

// Watch watches all kinds that the Component owns, and returns the kinds that cannot be watched.
func (d *Delivery) Watch(ctx context.Context) map[schema.GroupVersionKind]error {
	return d.watch(ctx, nil)
}

func (d *Delivery) watch(ctx context.Context, objects []apply.Object) map[schema.GroupVersionKind]error {
	d.usesLedger = true
	kinds := map[schema.GroupVersionKind]bool{}
	if d.ledger != nil {
		for _, resource := range d.ledger.Resources {
			if kind := object.KindOfTracked(resource); !kinds[kind] && d.isServed(kind) {
				kinds[kind] = true
			}
		}
	}
	for _, obj := range objects {
		if !obj.Policy.ReadOnly() {
			kinds[obj.Output.Object.GroupVersionKind()] = true
		}
	}
	if d.WithJobs {
		kinds[Job] = true
	}
	return d.Watcher.Use(ctx, d.name(), slices.Collect(maps.Keys(kinds)))
}

// isServed reports whether the cluster serves a kind. The objects of a removed kind are gone with it.
func (d *Deliverer) isServed(kind schema.GroupVersionKind) bool {
	_, err := d.Mapper.RESTMapping(kind.GroupKind(), kind.Version)
	return err == nil
}

// IsApplied reports whether a rendering was applied in this reconcile.
func (d *Delivery) IsApplied(rendering *render.Rendering) bool {
	return rendering != nil && d.rendering == rendering
}
