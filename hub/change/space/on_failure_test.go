package space

import (
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Otherwise the Application could return to the revision that the stage is rolling back.
func TestStageRollbackClearsOnFailure(t *testing.T) {
	stored := &packagev1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop.v1"}}
	stored.Spec.Resources = map[string]string{"app.yaml": `apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {name: shop}
spec: {onFailure: Rollback, components: [{name: web, type: worker}]}
`}
	hub := hubWith(t, stored)
	if err := errors.Join(clusterv1.Install(hub.Scheme()), clusterv1beta2.Install(hub.Scheme())); err != nil {
		t.Fatal(err)
	}
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "prod"}}
	space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: []string{"a"}}
	for _, order := range []string{"", "broken"} {
		revision := &packagev1alpha1.PackageRevision{}
		revision.Labels, revision.Status.Resources = map[string]string{changev1alpha1.RollbackLabel: order}, stored.Name
		built, _, err := (&Reconciler{hubClient: hub, hubReader: hub}).build(t.Context(), space, revision)
		if err != nil || len(built.Applications) != 1 {
			t.Fatalf("got %+v, %v", built, err)
		}
		if got := built.Applications[0].Spec.OnFailure; (got == corev1alpha1.FailureRollback) != (order == "") {
			t.Errorf("with the rollback label %q, onFailure is %q", order, got)
		}
	}
}
