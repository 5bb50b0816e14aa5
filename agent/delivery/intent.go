package delivery

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/tracker"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

func (d *Delivery) applier() *apply.Applier { return d.Applier.Guarded(d.guard()) }

func (d *Delivery) guard() custody.Guard {
	return custody.Guard{Board: d.Board, Owner: d.owner, Agent: d.SpokeReader, Actor: d.identity.Actor.Client, Alone: d.NamespaceGoes}
}

// Announce publishes the objects of a rendering on the board. isFinal is false if a workflow may still change it.
func (d *Delivery) Announce(rendering *render.Rendering, isFinal bool) {
	outputs, children := make(map[object.Key]bool, len(rendering.Outputs)), map[types.NamespacedName]string{}
	for _, output := range rendering.Outputs {
		if isReadOnly(output.Object) {
			continue
		}
		key, annotations := apply.KeyFor(d.Mapper, output.Object, d.owner.Namespace), output.Object.GetAnnotations()
		outputs[key] = annotations[corev1alpha1.OwnershipAnnotation] == corev1alpha1.OwnershipShared
		if cue.IsComponent(output.Object) && !outputs[key] && annotations[corev1alpha1.ApplyStrategyAnnotation] != corev1alpha1.ApplyOnce {
			children[types.NamespacedName{Namespace: key.Namespace, Name: key.Name}] = object.SpecHashOf(output.Object)
		}
	}
	isComplete := isFinal && len(rendering.Pending()) == 0
	d.Board.Update(d.owner, func(intent *custody.Intent) {
		if !intent.Rendered {
			intent.Extras = keysOf(slices.DeleteFunc(d.Tracked(), func(resource corev1alpha1.TrackedResource) bool {
				return !resource.After && !isStepResource(resource)
			}))
		}
		if !isComplete { // what is missing may be among the last known outputs
			maps.Copy(outputs, intent.Outputs)
		}
		intent.Outputs, intent.Children, intent.Rendered = outputs, children, isComplete
	})
}

func (d *Delivery) announceExtras(added, dropped []corev1alpha1.TrackedResource) {
	d.Board.Update(d.owner, func(intent *custody.Intent) {
		intent.Extras = intent.Extras.Union(keysOf(added)).Difference(keysOf(dropped))
	})
}

// Tracked returns a copy of the tracker's entries.
func (d *Delivery) Tracked() []corev1alpha1.TrackedResource {
	if d.ledger == nil {
		return nil
	}
	return slices.Clone(d.ledger.Resources)
}

// TrackDeferred records the objects that Helm operations have left to the tracker's garbage collection.
func (d *Delivery) TrackDeferred(ctx context.Context) error {
	return d.Board.TakeDeferred(d.owner, func(deferred []corev1alpha1.TrackedResource) error {
		return d.record(ctx, tracker.Wanted{Hash: d.recordedHash(), Resources: deferred})
	})
}

func keysOf(resources []corev1alpha1.TrackedResource) sets.Set[object.Key] {
	keys := sets.New[object.Key]()
	for _, resource := range resources {
		keys.Insert(object.KeyOfTracked(resource))
	}
	return keys
}
