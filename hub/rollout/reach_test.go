package rollout

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestReach(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := clusterv1beta2.Install(scheme); err != nil {
		t.Fatal(err)
	}
	set := func(name string, selector clusterv1beta2.ManagedClusterSelector) client.Object {
		return &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: clusterv1beta2.ManagedClusterSetSpec{ClusterSelector: selector}}
	}
	exclusive := clusterv1beta2.ManagedClusterSelector{SelectorType: clusterv1beta2.ExclusiveClusterSetLabel}
	objects := []client.Object{
		set("eu", exclusive), set("us", exclusive),
		set("global", clusterv1beta2.ManagedClusterSelector{SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{}}),
	}
	for namespace, sets := range map[string][]string{"one": {"eu"}, "two": {"eu", "us", "no-such"}, "all": {"global"}} {
		for _, name := range sets {
			objects = append(objects, &clusterv1beta2.ManagedClusterSetBinding{
				ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: name},
			})
		}
	}
	hubClient := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build()
	for namespace, want := range map[string][]string{"none": nil, "one": {"eu"}, "two": {"eu", "us"}, "all": {"eu", "us", "asia"}} {
		reach, err := ReachOf(t.Context(), hubClient, namespace)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, setName := range []string{"eu", "us", "asia"} {
			if reach.Has(&clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{clusterv1beta2.ClusterSetLabel: setName}}}) {
				got = append(got, setName)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("namespace %s reaches %q, want %q", namespace, got, want)
		}
	}
}
