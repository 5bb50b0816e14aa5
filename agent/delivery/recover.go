package delivery

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/retain"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// recovered are resources with what the Component owns beside them that its tracker should name and does not: somebody deleted or edited
// that. What is not found stays for good: the agent watches the kinds that are in use, and no others.
func (d *Delivery) recovered(ctx context.Context, resources []corev1alpha1.TrackedResource) ([]corev1alpha1.TrackedResource, error) {
	if !d.mayLack() {
		return resources, nil
	}
	var kinds []schema.GroupVersionKind
	for _, resource := range resources {
		if kind := object.KindOfTracked(resource); d.isServed(kind) && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	found, err := d.Watcher.OwnedBy(ctx, d.owner, kinds)
	if err != nil {
		return nil, err
	}
	known := keysOf(resources).Union(keysOf(d.Tracked()))
	for _, live := range found {
		if known.Has(object.KeyOf(live)) {
			continue
		}
		applied, err := d.hasApplied(ctx, live)
		if err != nil {
			return nil, err
		}
		if applied {
			resource := object.Tracked(live)
			resource.SpecHash = "" // that it is there does not say that it was rendered so
			resource.Step = live.GetLabels()[corev1alpha1.StepLabel]
			resource.Retain = retain.Is(live)
			resource.After = resource.Step == "" // else what a post trait added would go until the Component is healthy
			resources = append(resources, resource)
		}
	}
	return resources, nil
}

// mayLack reports whether the tracker of a Component that was processed before may be incomplete. A lost tracker can be written again
// by a workflow step, or before a watch has listed its kind. So the search goes on until a whole rendering is recorded, which happens only
// when all of its kinds are listed.
func (d *Delivery) mayLack() bool {
	if d.ledger == nil {
		return d.component.Status.Lifecycle != nil
	}
	return d.recordedHash() == ""
}

// recordedHash is the hash of the whole rendering that the tracker lists, or "" if it may list only a part.
func (d *Delivery) recordedHash() string {
	if d.ledger == nil || d.ledger.IsEdited() {
		return ""
	}
	return d.ledger.RenderHash
}

// hasApplied tells whether the agent applied an object for the Component. Labels alone do not say so: a copy of an object that a person
// makes has them too.
func (d *Delivery) hasApplied(ctx context.Context, live *unstructured.Unstructured) (bool, error) {
	found := &metav1.PartialObjectMetadata{}
	found.SetGroupVersionKind(live.GroupVersionKind())
	err := d.SpokeReader.Get(ctx, client.ObjectKeyFromObject(live), found)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("reading who applied %s: %w", object.KeyOf(live), err)
	}
	return object.IsOwnedBy(found.Labels, d.owner) && slices.ContainsFunc(found.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == apply.FieldManager && entry.Operation == metav1.ManagedFieldsOperationApply
	}), nil
}
