package changes

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestChecks(t *testing.T) {
	world := simulation.New(rand.New(rand.NewPCG(1, 1)))
	base := world.Add("shop", "", 0, nil)
	world.Add("dev", "shop", 1, nil)
	world.Add("prod", "shop", 1, nil)
	world.Publish(base, "", "")
	order, err := world.Create("fix", v1alpha1.ChangeOrderSpec{Space: "shop", PromoteTo: "dev"}, v1alpha1.WorkflowSpec{Stages: []v1alpha1.WorkflowStage{
		{Name: "dev", WhereSpace: "Slug = 'dev'", OnFailure: v1alpha1.StageFailureRollback},
		{Name: "prod", WhereSpace: "Slug = 'prod'", Soak: &metav1.Duration{Duration: 2 * time.Minute}, Checks: []v1alpha1.Check{{Name: "up", Query: "min(\n  up{app=\"{{ space }}\"})", Min: ptr.To(1.0)}}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := Simulate(&out, world.Facts(order), order, Chances{}); err != nil || !strings.Contains(out.String(), "All stages have the change") {
		t.Errorf("Simulate returned %v: %s", err, &out)
	}
	pass := func(minutes int) {
		for range minutes {
			world.Pass(time.Minute)
			if _, err := world.Reconcile(order); err != nil {
				t.Fatal(err)
			}
		}
	}
	world.Metric = func(gate.Probe) gate.Sample { return gate.Sample{} }
	pass(5)
	out.Reset()
	if err := PrintPlan(&out, order); err != nil {
		t.Fatal(err)
	}
	if err := (View{}).Print(&out, order); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"at once; rolls back on failure", "for 2m0s and passed 1 check", "holds the gate: the query returns no data",
		"Check up of Space dev: Inconclusive, 0 of 2 measurements passed, last value none\n  min( up{app=\"dev\"})\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in %s", want, &out)
		}
	}
	if hasSettled, _ := Arrival(order); hasSettled {
		t.Error("it has arrived without data")
	}
	world.Metric = nil
	pass(3)
	if hasSettled, isHealthy := Arrival(order); !hasSettled || !isHealthy {
		t.Errorf("it has not arrived: %s", Message(order))
	}
}
