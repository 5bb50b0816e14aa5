package application

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// claimsIndex finds the Applications that may read claims or annotations of clusters. A change of labels concerns all Applications anyway.
const claimsIndex = "readsClaimsOrAnnotations"

// mayReadClaims searches the spec as text, because parameters and patches can assemble a directive. False positives are
// possible.
func mayReadClaims(object client.Object) []string {
	app := object.(*corev1alpha1.Application)
	reads := app.Status.Rollback != nil // the spec does not show what is delivered
	mentions := len(app.Spec.Overrides) > 0 || directive.MentionsCluster(variants.RawProperties(app.Spec.Parameters))
	for i := range app.Spec.Components {
		_ = variants.EachProperties(&app.Spec.Components[i], func(properties **runtime.RawExtension) error {
			mentions = mentions || directive.MentionsCluster(variants.RawProperties(*properties))
			return nil
		})
	}
	if mentions && !reads {
		spec, _ := json.Marshal(app.Spec) // it was decoded from JSON
		reads = directive.MentionsCluster(spec) && (strings.Contains(string(spec), "claim") || strings.Contains(string(spec), "annotation"))
	}
	if !reads {
		return nil
	}
	return []string{"true"}
}

func claimsChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		DeleteFunc: func(event.DeleteEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, after := e.ObjectOld.(*clusterv1.ManagedCluster), e.ObjectNew.(*clusterv1.ManagedCluster)
			return !maps.Equal(before.Annotations, after.Annotations) || !slices.Equal(before.Status.ClusterClaims, after.Status.ClusterClaims)
		},
	}
}

func (r *Reconciler) readersOfClaims(ctx context.Context, _ client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.MatchingFields{claimsIndex: "true"})
}
