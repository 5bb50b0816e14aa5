package rollouts

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestConfirm(t *testing.T) {
	type removals = []corev1alpha1.ClusterRemoval
	earlier := removals{{ID: "former", Clusters: []string{"b"}}, {ID: "now", Clusters: []string{"a"}}}
	for name, row := range map[string]struct {
		confirmation Confirmation
		waiting      []string
		want         removals
		wantMessage  string
	}{
		"all":         {Confirmation{}, []string{"b", "c"}, removals{{ID: "now", Clusters: []string{"a", "b", "c"}}}, "the removal from b, c is confirmed"},
		"some":        {Confirmation{Clusters: []string{"c"}}, []string{"b", "c"}, removals{{ID: "now", Clusters: []string{"a", "c"}}}, "from c is confirmed"},
		"a typo":      {Confirmation{Clusters: []string{"c", "x"}}, []string{"b", "c"}, earlier, "no removal from x waits for confirmation: choose from b, c"},
		"none waits":  {Confirmation{}, nil, earlier, "no removal waits"},
		"with GitOps": {Confirmation{DryRun: true}, []string{"b"}, earlier, "confirmedRemovals:\n  - clusters:\n    - a\n    - b\n    id: now\n"},
	} {
		hubClient, key := hub(t)
		err := patchApplication(t.Context(), hubClient, key, func(app *corev1alpha1.Application) {
			app.Spec.ConfirmedRemovals, app.Status.PendingRemoval = earlier, &corev1alpha1.ClusterRemoval{ID: "now", Clusters: row.waiting}
		})
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		row.confirmation.Key = key
		if err := row.confirmation.Run(t.Context(), &out, hubClient); err != nil {
			out.WriteString(err.Error())
		}
		app := &corev1alpha1.Application{}
		if err := hubClient.Get(t.Context(), key, app); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(row.want, app.Spec.ConfirmedRemovals); diff != "" || !strings.Contains(out.String(), row.wantMessage) {
			t.Errorf("%s: output %q; (-want +got):\n%s", name, out.String(), diff)
		}
	}
}

func TestAwaitReportsRemovals(t *testing.T) {
	for reason, want := range map[string]Outcome{condition.ReasonSettling: Healthy, condition.ReasonConfirmationRequired: Failed} {
		hubClient, key := hub(t)
		err := patchApplication(t.Context(), hubClient, key, func(app *corev1alpha1.Application) {
			app.Status.Conditions = []metav1.Condition{
				{Type: condition.Accepted, Status: metav1.ConditionTrue}, {Type: condition.RolledOut, Status: metav1.ConditionTrue, Message: "healthy"},
				{Type: condition.Removing, Status: metav1.ConditionTrue, Reason: reason, Message: "prod will lose it"},
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		var lines []string
		got, err := Await(t.Context(), hubClient, key, func(line string) { lines = append(lines, line) })
		if err != nil || got != want || lines[0] != "Warning: prod will lose it" {
			t.Errorf("%s: got %q, %q, %v", reason, got, lines, err)
		}
	}
}
