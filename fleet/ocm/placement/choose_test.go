package placement

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
)

func TestChoose(t *testing.T) {
	now := time.Now()
	taint := func(key string, effect clusterv1.TaintEffect) []clusterv1.Taint {
		return []clusterv1.Taint{{Key: key, Value: "v", Effect: effect, TimeAdded: metav1.NewTime(now.Add(-10 * time.Second))}}
	}
	clusters := []*clusterv1.ManagedCluster{
		{ObjectMeta: metav1.ObjectMeta{Name: "a", Labels: map[string]string{"env": "dev"}}},
		{ObjectMeta: metav1.ObjectMeta{Name: "b", Labels: map[string]string{"env": "prod"}},
			Status: clusterv1.ManagedClusterStatus{ClusterClaims: []clusterv1.ManagedClusterClaim{{Name: "pools", Value: "gpu"}}}},
		{ObjectMeta: metav1.ObjectMeta{Name: "c", Labels: map[string]string{"env": "prod"}}},
		{ObjectMeta: metav1.ObjectMeta{Name: "full"}, Spec: clusterv1.ManagedClusterSpec{Taints: taint("full", clusterv1.TaintEffectNoSelectIfNew)}},
		{ObjectMeta: metav1.ObjectMeta{Name: "gone"}, Spec: clusterv1.ManagedClusterSpec{Taints: taint("gone", clusterv1.TaintEffectNoSelect)}},
		{ObjectMeta: metav1.ObjectMeta{Name: "poor"}, Spec: clusterv1.ManagedClusterSpec{Taints: taint("poor", clusterv1.TaintEffectPreferNoSelect)}},
	}
	type (
		spec       = clusterv1beta1.PlacementSpec
		toleration = clusterv1beta1.Toleration
	)
	tolerating := func(tol toleration) spec { return spec{Tolerations: []toleration{tol}} }
	required := func(key string, operator metav1.LabelSelectorOperator, values ...string) (predicate clusterv1beta1.ClusterPredicate) {
		predicate.RequiredClusterSelector.LabelSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: key, Operator: operator, Values: values}}
		return predicate
	}
	var claimed clusterv1beta1.ClusterPredicate
	claimed.RequiredClusterSelector.ClaimSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: "pools", Operator: "Exists"}}
	two, six := ptr.To[int32](2), ptr.To[int32](6)

	for name, tc := range map[string]struct {
		spec   spec
		before []string
		want   choice
	}{
		"all without taints": {
			want: choice{clusters: []string{"a", "b", "c", "poor"}}},
		"NoSelectIfNew keeps the old": {before: []string{"full"},
			want: choice{clusters: []string{"a", "b", "c", "full", "poor"}}},
		"NoSelect drops the old": {before: []string{"gone"},
			want: choice{clusters: []string{"a", "b", "c", "poor"}}},
		"predicates are alternatives": {spec: spec{Predicates: []clusterv1beta1.ClusterPredicate{required("env", "In", "dev"), claimed}},
			want: choice{clusters: []string{"a", "b"}}},
		"invalid operator": {spec: spec{Predicates: []clusterv1beta1.ClusterPredicate{required("env", "Is")}},
			want: choice{misconfigured: `Predicate:"Is" is not a valid label selector operator`}},
		"the first by name": {spec: spec{NumberOfClusters: two},
			want: choice{clusters: []string{"a", "b"}}},
		"keeps previous selection": {spec: spec{NumberOfClusters: two}, before: []string{"c"},
			want: choice{clusters: []string{"a", "c"}}},
		"too few": {spec: spec{NumberOfClusters: six},
			want: choice{clusters: []string{"a", "b", "c", "poor"}, missing: 2}},
		"tolerated by key": {spec: tolerating(toleration{Key: "gone", Operator: "Exists"}),
			want: choice{clusters: []string{"a", "b", "c", "gone", "poor"}}},
		"tolerated by value": {spec: tolerating(toleration{Key: "gone", Value: "v"}),
			want: choice{clusters: []string{"a", "b", "c", "gone", "poor"}}},
		"another value": {spec: tolerating(toleration{Key: "gone", Value: "w"}),
			want: choice{clusters: []string{"a", "b", "c", "poor"}}},
		"another effect": {spec: tolerating(toleration{Operator: "Exists", Effect: clusterv1.TaintEffectNoSelectIfNew}),
			want: choice{clusters: []string{"a", "b", "c", "full", "poor"}}},
		"tolerated for a while": {spec: tolerating(toleration{Key: "gone", Value: "v", TolerationSeconds: ptr.To[int64](15)}),
			want: choice{clusters: []string{"a", "b", "c", "gone", "poor"}, recheck: 5 * time.Second}},
		"expired toleration": {spec: tolerating(toleration{Key: "gone", Value: "v", TolerationSeconds: ptr.To[int64](5)}),
			want: choice{clusters: []string{"a", "b", "c", "poor"}}},
		"empty toleration": {spec: tolerating(toleration{}),
			want: choice{misconfigured: "TaintToleration:If the key is empty, operator must be Exists."}},
	} {
		t.Run(name, func(t *testing.T) {
			got := choose(tc.spec, clusters, sets.New(tc.before...), now)
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(choice{})); diff != "" {
				t.Errorf("choice (-want +got):\n%s", diff)
			}
		})
	}
}
