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

// withRecovered appends to resources the owned objects that are missing from a deleted or edited tracker. Only kinds in
// use are watched, so objects of other kinds are not found and are never pruned.
func (d *Delivery) withRecovered(ctx context.Context, resources []corev1alpha1.TrackedResource) ([]corev1alpha1.TrackedResource, error) {
	if !d.mayBeIncomplete() {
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
			resource.SpecHash = "" // the live spec is not necessarily the rendered one
			resource.Step = live.GetLabels()[corev1alpha1.StepLabel]
			resource.Retain = retain.Is(live)
			resource.After = resource.Step == "" // otherwise objects of post traits would be pruned until the Component is healthy
			resources = append(resources, resource)
		}
	}
	return resources, nil
}

// mayBeIncomplete reports whether the tracker of a previously processed Component may lack objects. A lost tracker can
// be recreated by a workflow step, or before a watch has synced. Recovery therefore continues until a whole rendering
// is recorded, which requires all of its kinds to be synced.
func (d *Delivery) mayBeIncomplete() bool {
	if d.ledger == nil {
		return d.component.Status.Lifecycle != nil
	}
	return d.recordedHash() == ""
}

// recordedHash returns the hash of the rendering in the tracker, or "" if its list may be partial.
func (d *Delivery) recordedHash() string {
	if d.ledger == nil || d.ledger.IsEdited() {
		return ""
	}
	return d.ledger.RenderHash
}

// hasApplied reports whether the agent applied an object for the Component. Labels are not enough, since a user's copy
// has them too.
func (d *Delivery) hasApplied(ctx context.Context, live *unstructured.Unstructured) (bool, error) {
	found := &metav1.PartialObjectMetadata{}
	found.SetGroupVersionKind(live.GroupVersionKind())
	err := d.SpokeReader.Get(ctx, client.ObjectKeyFromObject(live), found)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("reading the field managers of %s: %w", object.KeyOf(live), err)
	}
	return object.IsOwnedBy(found.Labels, d.owner) && slices.ContainsFunc(found.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == apply.FieldManager && entry.Operation == metav1.ManagedFieldsOperationApply
	}), nil
}
