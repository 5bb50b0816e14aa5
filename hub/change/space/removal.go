package space

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// removal is the plan for what a Space may remove from its clusters now.
type removal struct {
	// frozen describes the ChangeWindow that is closed for the Space. An exception for an order does not cover a relabeling.
	frozen string
	// stopped is the reason why the current release may not continue.
	stopped string
	// retire is true if the release is completely written, so that all other objects are outdated.
	retire bool
	// successors are the Applications whose content has just changed.
	successors []string
}

// next returns the desired state of an object of the Space, or nil if it should be deleted.
func (p removal) next(space *changev1alpha1.Space, object released, protection application.Protection) client.Object {
	next, hold := object.DeepCopyObject().(client.Object), p.frozen
	app, isApplication := next.(*corev1alpha1.Application)
	switch {
	case isReleased(space, object.GetUID()):
	case !p.retire:
		hold = cmp.Or(p.stopped, p.frozen)
	case !isApplication:
		if unconfirmed(space, object, protection) == nil {
			return nil
		}
	case app.Spec.Retirement != nil && object.current && object.ready.Reason == condition.ReasonRetired:
		return nil
	default:
		hold = ""
		retire(app, space, p.successors)
	}
	annotations := withGatedStages(space, next.GetAnnotations())
	if delete(annotations, corev1alpha1.HoldRemovalAnnotation); hold != "" {
		annotations = labels.Merge(annotations, labels.Set{corev1alpha1.HoldRemovalAnnotation: hold})
	}
	next.SetAnnotations(annotations)
	return next
}

// remaining returns the objects that the release dropped and that reachable clusters still have, sorted by name.
func (p removal) remaining(space *changev1alpha1.Space, existing []released) []released {
	return slices.DeleteFunc(sortedByName(outdated(space, existing)), func(object released) bool {
		app, isApplication := object.Object.(*corev1alpha1.Application)
		isRetiring := isApplication && app.Spec.Retirement != nil
		hasLeft := isRetiring && object.current && (object.ready.Reason == condition.ReasonRetired || object.ready.Reason == condition.ReasonClustersOffline)
		// Without p.retire, it can belong to a newer release that was only partly written.
		return hasLeft || !object.GetDeletionTimestamp().IsZero() || !p.retire && !isRetiring
	})
}

// retire makes an Application leave each cluster once the current release has reached it. The Application keeps its own
// strategy and protection, if it has them.
func retire(app *corev1alpha1.Application, space *changev1alpha1.Space, successors []string) {
	if app.Spec.Retirement != nil {
		successors = slices.Concat(successors, app.Spec.Retirement.Successors)
	}
	retirement := &corev1alpha1.Retirement{Namespace: release.Namespace(space)}
	for _, object := range space.Status.Objects {
		if object.Kind != "Application" {
			continue
		}
		retirement.After = append(retirement.After, object.Name)
		if slices.Contains(successors, object.Name) {
			retirement.Successors = append(retirement.Successors, object.Name)
		}
	}
	spec := space.Spec.DeepCopy()
	app.Spec.Retirement, app.Spec.Paused, app.Spec.ConfirmedRemovals = retirement, false, ptr.Deref(spec.ConfirmedRemovals, nil)
	app.Spec.RemovalLimit = cmp.Or(spec.RemovalLimit, app.Spec.RemovalLimit)
	if ptr.Deref(spec.DeletionProtection, false) {
		app.Spec.DeletionProtection = spec.DeletionProtection
	}
	if spec.Target != nil {
		app.Spec.Placement.RolloutStrategy = cmp.Or(app.Spec.Placement.RolloutStrategy, spec.Target.RolloutStrategy)
	}
}

// unconfirmed returns the clusters that must be confirmed before an outdated ValdOperatorRelease is deleted, or nil. It
// is removed from all clusters simultaneously.
func unconfirmed(space *changev1alpha1.Space, object released, protection application.Protection) *corev1alpha1.ClusterRemoval {
	vald, isVald := object.Object.(*valdv1.ValdOperatorRelease)
	limit := protection.Limit(space.Spec.DeletionProtection, space.Spec.RemovalLimit)
	if !isVald || limit == nil {
		return nil
	}
	id, clusters := fmt.Sprintf("%s-%d", vald.UID, vald.Generation), sets.New[string]()
	for _, infrastructure := range vald.Spec.Infrastructure {
		for _, cluster := range infrastructure.Clusters {
			clusters.Insert(cluster.ID)
		}
	}
	if clusters.Delete(""); !rollout.Exceeds(len(clusters), len(clusters), *limit) {
		return nil
	}
	for _, confirmed := range ptr.Deref(space.Spec.ConfirmedRemovals, nil) {
		if confirmed.ID == id {
			clusters.Delete(confirmed.Clusters...)
		}
	}
	if len(clusters) == 0 {
		return nil
	}
	return &corev1alpha1.ClusterRemoval{ID: id, Clusters: sets.List(clusters)}
}

// withNewContent returns the names of the written Applications that are new or whose content has changed.
func withNewContent(written []*unstructured.Unstructured, before []released) []string {
	var names []string
	for _, object := range written {
		var former map[string]any
		if at := slices.IndexFunc(before, func(old released) bool { return old.GetUID() == object.GetUID() }); at >= 0 {
			former, _ = runtime.DefaultUnstructuredConverter.ToUnstructured(before[at].Object) // it was decoded from JSON
		}
		differs := func(field string) bool {
			oldValue, _, _ := unstructured.NestedFieldNoCopy(former, "spec", field)
			newValue, _, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", field)
			return !equality.Semantic.DeepEqual(oldValue, newValue)
		}
		if slices.ContainsFunc([]string{"components", "parameters", "overrides", "definitions", "retirement"}, differs) {
			names = append(names, object.GetName())
		}
	}
	return names
}

// executeRemoval applies the plan to all objects of a Space. It continues after errors.
func (r *Reconciler) executeRemoval(ctx context.Context, space *changev1alpha1.Space, existing []released, plan removal) error {
	var failures []error
	for _, object := range existing {
		next := plan.next(space, object, r.protection)
		switch {
		case !object.GetDeletionTimestamp().IsZero(), equality.Semantic.DeepEqual(next, object.Object):
		case next == nil:
			failures = append(failures, r.remove(ctx, []released{object}))
		default:
			// Validate strictly: with an outdated CRD, the API server would silently drop spec.retirement and the
			// Application would stay.
			err := r.hubClient.Patch(ctx, next, client.MergeFrom(object.Object), client.FieldOwner(fieldManager), client.FieldValidation(metav1.FieldValidationStrict))
			if client.IgnoreNotFound(err) != nil {
				failures = append(failures, fmt.Errorf("changing %s %s: %w", object.kind, client.ObjectKeyFromObject(object), err))
			}
		}
	}
	return errors.Join(failures...)
}

// setRemovalStatus summarizes the pending cluster removals of the Space's objects.
func setRemovalStatus(space *changev1alpha1.Space, existing []released, protection application.Protection) {
	var reason string
	var messages []string
	space.Status.PendingRemovals = nil
	for _, object := range sortedByName(existing) {
		removing, pending := removalOf(space, object, protection)
		if pending != nil {
			space.Status.PendingRemovals = append(space.Status.PendingRemovals, *pending)
		}
		if removing == nil {
			continue
		}
		if messages = append(messages, removing.Message); reason == "" || removing.Reason == condition.ReasonConfirmationRequired {
			reason = removing.Reason
		}
	}
	if reason == "" {
		meta.RemoveStatusCondition(&space.Status.Conditions, condition.Removing)
		return
	}
	set, message := conditionSetter(space), strings.Join(messages, ". ")
	set(condition.Removing, metav1.ConditionTrue, reason, message)
	if ready := meta.FindStatusCondition(space.Status.Conditions, condition.Ready); ready != nil && ready.Status == metav1.ConditionTrue {
		prefix := noTargetMessage // do not reuse Ready's message: after an error it is stale and already includes the removal
		if healthy := meta.FindStatusCondition(space.Status.Conditions, condition.Healthy); healthy != nil {
			prefix = healthy.Message
		}
		set(condition.Ready, ready.Status, ready.Reason, prefix+"; "+message)
	}
}

func sortedByName(objects []released) []released {
	return slices.SortedFunc(slices.Values(objects), func(a, b released) int {
		return cmp.Or(cmp.Compare(a.GetName(), b.GetName()), cmp.Compare(a.GetUID(), b.GetUID()))
	})
}

// removalOf returns an object's Removing condition and the removal that awaits confirmation, if any.
func removalOf(space *changev1alpha1.Space, object released, protection application.Protection) (*metav1.Condition, *corev1alpha1.ClusterRemoval) {
	if !object.GetDeletionTimestamp().IsZero() {
		return nil, nil
	}
	if app, isApplication := object.Object.(*corev1alpha1.Application); isApplication {
		return meta.FindStatusCondition(app.Status.Conditions, condition.Removing), app.Status.PendingRemoval
	}
	pending := unconfirmed(space, object, protection)
	if pending == nil || isReleased(space, object.GetUID()) {
		return nil, nil
	}
	return &metav1.Condition{Reason: condition.ReasonConfirmationRequired, Message: fmt.Sprintf(
		"ValdOperatorRelease %s is no longer released, and its removal from %s needs confirmation: run wheel rollout confirm space %s -n %s",
		object.GetName(), rollout.Quoted(pending.Clusters), space.Name, space.Namespace)}, pending
}
