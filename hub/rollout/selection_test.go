package rollout

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// member returns a cluster with labels given as key=value. The mark "down" makes it unavailable.
func member(name string, marks ...string) *clusterv1.ManagedCluster {
	c := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{}}}
	status := metav1.ConditionTrue
	for _, mark := range marks {
		if mark == "down" {
			status = metav1.ConditionUnknown
			continue
		}
		key, value, _ := strings.Cut(mark, "=")
		c.Labels[key] = value
	}
	c.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: status}}
	return c
}

// within returns the Reach of one cluster set.
func within(set string) Reach {
	return Reach{labels.SelectorFromSet(labels.Set{setLabel: set})}
}

const setLabel = clusterv1beta2.ClusterSetLabel

func europe() Fleet {
	return fleetOf(within("eu"), member("prod-eu", setLabel+"=eu", "env=prod"), member("dev-eu", setLabel+"=eu", "env=dev"),
		member("dev-us", setLabel+"=us", "env=dev"))
}

func fleetOf(reach Reach, members ...*clusterv1.ManagedCluster) Fleet {
	f := Fleet{Clusters: map[string]*clusterv1.ManagedCluster{}, Reach: reach}
	for _, cluster := range members {
		f.Clusters[cluster.Name] = cluster
	}
	return f
}

func TestSelectClusters(t *testing.T) {
	labelled := func(key, value string) corev1alpha1.ApplicationPlacement {
		return corev1alpha1.ApplicationPlacement{ClusterSelector: &metav1.LabelSelector{MatchLabels: map[string]string{key: value}}}
	}
	named := func(names ...string) corev1alpha1.ApplicationPlacement {
		return corev1alpha1.ApplicationPlacement{Clusters: names}
	}
	decided := corev1alpha1.ApplicationPlacement{PlacementRef: &corev1alpha1.PlacementReference{Name: "p"}}
	everywhere := corev1alpha1.ApplicationPlacement{ClusterSelector: &metav1.LabelSelector{}}
	cases := map[string]struct {
		placement corev1alpha1.ApplicationPlacement
		reach     Reach
		decided   []string
		want      []string
		problem   string
		message   string
	}{
		"Named":             {named("prod-eu", "dev-eu"), within("eu"), nil, []string{"dev-eu", "prod-eu"}, "", ""},
		"NamedUnknown":      {named("dev-eu", "prod-ue"), within("eu"), nil, []string{"dev-eu"}, condition.ReasonUnknownCluster, `"prod-ue"`},
		"NamedUnbound":      {named("dev-eu", "dev-us"), within("eu"), nil, []string{"dev-eu"}, condition.ReasonClusterNotBound, `"dev-us"`},
		"NamedNothingBound": {named("dev-eu"), nil, nil, nil, condition.ReasonClusterNotBound, "ManagedClusterSetBinding"},
		"Selector":          {labelled("env", "dev"), within("eu"), nil, []string{"dev-eu"}, "", ""},
		"SelectorAll":       {everywhere, within("eu"), nil, []string{"dev-eu", "prod-eu"}, "", ""},
		"SelectorNothing":   {labelled("env", "test"), within("eu"), nil, nil, condition.ReasonNoClusters, "existing deliveries are kept"},
		"SelectorUnbound":   {labelled("env", "dev"), nil, nil, nil, condition.ReasonNoClusters, "ManagedClusterSetBinding"},
		"SelectorBroken":    {labelled("env", "-"), within("eu"), nil, nil, condition.ReasonInvalidSelector, "clusterSelector"},
		"Placement":         {decided, within("eu"), []string{"prod-eu", "dev-us"}, []string{"prod-eu"}, "", ""},
		"PlacementNothing":  {decided, within("eu"), nil, nil, condition.ReasonNoClusters, "existing deliveries are kept"},
		"PlacementGone":     {decided, within("eu"), []string{"no-such"}, nil, condition.ReasonNoClusters, "existing deliveries are kept"},
		"GlobalSet":         {everywhere, Reach{labels.Everything()}, nil, []string{"dev-eu", "dev-us", "prod-eu"}, "", ""},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			f := europe()
			f.Reach = c.reach
			decided := map[string]Group{}
			for _, name := range c.decided {
				decided[name] = Group{}
			}
			got := f.resolve(c.placement, decided)
			if diff := cmp.Diff(c.want, got.Clusters); diff != "" {
				t.Error(diff)
			}
			switch {
			case c.problem == "" && got.Problem != nil:
				t.Errorf("unexpected problem %+v", *got.Problem)
			case c.problem != "" && (got.Problem == nil || got.Problem.Reason != c.problem || !strings.Contains(got.Problem.Message, c.message)):
				t.Errorf("got problem %+v, want %s containing %s", got.Problem, c.problem, c.message)
			}
		})
	}
}

// The message for an unknown cluster lists only clusters that are bound to the namespace.
func TestUnknownClusterMessageHidesUnbound(t *testing.T) {
	problem := europe().resolve(corev1alpha1.ApplicationPlacement{Clusters: []string{"prod-ue"}}, nil).Problem
	if problem == nil || !strings.Contains(problem.Message, `"dev-eu", "prod-eu"`) || strings.Contains(problem.Message, "dev-us") {
		t.Errorf("got %+v", problem)
	}
}
