package delivery

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// resourcesOf returns the tracker entries for objects, excluding read-only ones. Only a dispatched Component records
// the spec hashes of its children: children that a user had it render earlier must not inherit the agent's permissions.
func (d *Delivery) resourcesOf(objects []apply.Object) []corev1alpha1.TrackedResource {
	resources := make([]corev1alpha1.TrackedResource, 0, len(objects))
	for _, obj := range objects {
		if obj.Policy.ReadOnly() {
			continue
		}
		resource := object.Tracked(obj.Output.Object)
		resource.Retain, resource.Applied = obj.Policy.Retain, obj.Applied
		if resource.SpecHash = d.Hasher.Rehash(resource.SpecHash); !d.identity.Dispatched {
			resource.SpecHash = ""
		}
		resources = append(resources, resource)
	}
	return resources
}

// nowReadOnly returns the tracked objects whose outputs have become read-only. They are marked as retained, so that
// pruning orphans them instead of deleting them.
func (d *Delivery) nowReadOnly() []corev1alpha1.TrackedResource {
	if d.ledger == nil {
		return nil
	}
	var released []corev1alpha1.TrackedResource
	for _, resource := range d.ledger.Resources {
		if slices.ContainsFunc(d.observed, isObject(object.KeyOfTracked(resource))) {
			resource.Retain = true
			released = append(released, resource)
		}
	}
	return released
}

// markApplied flags the apply-once resources that have been applied, and sets wanted.Applied to the objects that match
// their rendering. An apply-once object may still have an earlier spec, unless it was just written.
func markApplied(wanted *tracker.Wanted, objects []apply.Object, states []apply.State) {
	wanted.Applied = map[object.Key]bool{}
	written := map[object.Key]bool{}
	for _, state := range states {
		key := object.KeyOf(state.Output.Object)
		wanted.Applied[key], written[key] = true, state.Written
	}
	for _, obj := range objects {
		if !obj.Policy.Once || !wanted.Applied[obj.Key] {
			continue
		}
		if !written[obj.Key] {
			delete(wanted.Applied, obj.Key)
		}
		for i := range wanted.Resources {
			if object.KeyOfTracked(wanted.Resources[i]) == obj.Key {
				wanted.Resources[i].Applied = true
			}
		}
	}
}

func isStepResource(resource corev1alpha1.TrackedResource) bool { return resource.Step != "" }

func isReadOnly(rendered *unstructured.Unstructured) bool {
	return rendered.GetAnnotations()[corev1alpha1.OwnershipAnnotation] == corev1alpha1.OwnershipReadOnly
}

func isTracked(key object.Key) func(corev1alpha1.TrackedResource) bool {
	return func(resource corev1alpha1.TrackedResource) bool { return object.KeyOfTracked(resource) == key }
}

func isObject(key object.Key) func(*unstructured.Unstructured) bool {
	return func(obj *unstructured.Unstructured) bool { return object.KeyOf(obj) == key }
}
