package application

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// clustersOf returns the selected ManagedClusters.
func clustersOf(fleet rollout.Fleet, names []string) []*clusterv1.ManagedCluster {
	clusters := make([]*clusterv1.ManagedCluster, len(names))
	for i, name := range names {
		if clusters[i] = fleet.Clusters[name]; clusters[i] == nil {
			clusters[i] = &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
		}
	}
	return clusters
}

// assign sets the objects of each plan member's variant. It stores the variants' inputs first.
func (r *Reconciler) assign(ctx context.Context, app *corev1alpha1.Application, desired accepted, plan *rollout.Plan, works rollout.Works) error {
	names, inputs := make([]string, len(plan.Members)), make(map[string]variants.Inputs, len(plan.Members))
	for i, member := range plan.Members {
		names[i] = member.Cluster
	}
	for _, cluster := range clustersOf(plan.Fleet, names) {
		inputs[cluster.Name] = desired.variants.InputsOf(cluster)
	}
	entries, err := r.record(ctx, app, desired.revision, inputs)
	if err != nil {
		return err
	}
	distinct := map[string]variants.Inputs{}
	for _, recorded := range entries {
		distinct[recorded.Key] = recorded.Inputs
	}
	if err := desired.variants.BuildAll(ctx, distinct); err != nil {
		return err
	}
	for i := range plan.Members {
		member := &plan.Members[i]
		entry := entries[member.Cluster]
		built := desired.variants.Built[entry.Key]
		member.Objects, member.Variant, member.Blocked = built.Objects, entry.Variant(), (*rollout.Problem)(built.Blocked)
		if held := app.Annotations[corev1alpha1.HoldRemovalAnnotation]; held != "" && built.Blocked == nil && isRelabeling(entry, member.Objects, works[member.Cluster]) {
			member.Blocked = &rollout.Problem{Reason: condition.ReasonPaused, Message: "the cluster's new values are held back: " + held}
		}
	}
	return nil
}

// isRelabeling reports whether a cluster is about to be changed because its inputs changed, and has not begun.
func isRelabeling(entry revisions.Entry, desired []rollout.Object, works []dispatch.Work) bool {
	hasBegun := slices.ContainsFunc(works, func(work dispatch.Work) bool {
		_, variant := rollout.WrittenFor(work)
		return variant == entry.Variant()
	})
	differs := len(works) != len(desired) || slices.ContainsFunc(works, func(work dispatch.Work) bool { return !isWanted(work, desired) })
	return entry.Changed && len(works) > 0 && !hasBegun && differs
}

// isWanted reports whether a work has the content of one of the objects.
func isWanted(work dispatch.Work, desired []rollout.Object) bool {
	return slices.ContainsFunc(desired, func(object rollout.Object) bool {
		return object.Content != nil && object.Content.Is(work.Annotations[dispatch.ContentHashAnnotation])
	})
}
