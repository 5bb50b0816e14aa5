package gate_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// fleet is a component with dev, staging and prod variants, and a current order.
type fleet struct {
	*testing.T
	*simulation.World
	workflow changev1alpha1.WorkflowSpec
	order    string
}

func defaultWorkflow() changev1alpha1.WorkflowSpec {
	released := []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteReleased}
	both := []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteReleased, changev1alpha1.PrerequisiteHealthy}
	return changev1alpha1.WorkflowSpec{
		Stages: []changev1alpha1.WorkflowStage{
			{Name: "base", WhereSpace: "Labels.Stage = 'Base'"}, {Name: "dev", WhereSpace: "Labels.Stage = 'Development'"},
			{Name: "staging", WhereSpace: "Labels.Stage = 'Staging'", Prerequisites: released}, {Name: "prod", WhereSpace: "Labels.Stage = 'Production'", Prerequisites: both},
		},
		Final: changev1alpha1.WorkflowFinal{Prerequisites: both},
	}
}

func newFleet(t *testing.T) *fleet {
	f := &fleet{T: t, World: simulation.New(rand.New(rand.NewPCG(1, 2))), workflow: defaultWorkflow(), order: "change"}
	f.Add("shop", "", 0, labels("Base"))
	f.Add("shop-dev", "shop", 2, labels("Development"))
	f.Add("shop-staging", "shop", 2, labels("Staging"))
	f.Add("shop-prod-eu", "shop", 3, labels("Production"))
	f.Add("shop-prod-us", "shop", 3, labels("Production"))
	f.Pass(time.Hour)
	return f
}

func labels(stage string) map[string]string {
	return map[string]string{"Component": "shop", "Stage": stage}
}

// change publishes a new revision of the base, and creates an order that promotes it to prod.
func (f *fleet) change(name string, edit ...func(*changev1alpha1.ChangeOrderSpec)) *changev1alpha1.ChangeOrder {
	f.Helper()
	f.Publish(f.Spaces["shop"], "", "")
	return f.create(name, edit...)
}

func (f *fleet) create(name string, edit ...func(*changev1alpha1.ChangeOrderSpec)) *changev1alpha1.ChangeOrder {
	f.Helper()
	f.order = name
	spec := changev1alpha1.ChangeOrderSpec{Space: "shop", Author: "alice", PromoteTo: "prod", PromotedBy: "alice"}
	for _, apply := range edit {
		apply(&spec)
	}
	order, err := f.Create(name, spec, f.workflow)
	if err != nil {
		f.Fatal(err)
	}
	return order
}

func (f *fleet) get(name string) *changev1alpha1.ChangeOrder {
	for i := range f.Orders {
		if f.Orders[i].Name == name {
			return &f.Orders[i]
		}
	}
	f.Fatalf("there is no order %s", name)
	return nil
}

// run reconciles the order a few times without advancing the clock, and returns the last decision.
func (f *fleet) run() gate.Decision {
	f.Helper()
	var last gate.Decision
	for range 10 {
		decision, err := f.Reconcile(f.get(f.order))
		if err != nil {
			f.Fatal(err)
		}
		if decision.Phase == "" { // it has ended
			break
		}
		last = decision
	}
	return last
}

// has lists the Spaces that have a revision of the order.
func (f *fleet) has(order string) string {
	var names []string
	for _, revision := range f.Revisions {
		if revision.Labels[changev1alpha1.OrderLabel] == order {
			names = append(names, strings.TrimPrefix(revision.Spec.PackageName, "shop-"))
		}
	}
	return strings.Join(names, " ")
}

func (f *fleet) set(space string, states ...simulation.ClusterState) {
	copy(f.Clusters[space], states)
	f.Report(f.Spaces[space])
}

func (f *fleet) decide(decision changev1alpha1.Decision) {
	order := f.get(f.order)
	decision.Number, decision.Contents = int32(len(order.Spec.Decisions)+1), order.Status.Contents
	order.Spec.Decisions = append(order.Spec.Decisions, decision)
}

func (f *fleet) expect(what string, got gate.Decision, has, message string) {
	f.Helper()
	if found := f.has(f.order); found != has {
		f.Errorf("%s: the change is in %q, want %q", what, found, has)
	}
	if !strings.Contains(got.Message, message) {
		f.Errorf("%s: message = %q, want %q", what, got.Message, message)
	}
}

func minutes(n int) *metav1.Duration {
	return &metav1.Duration{Duration: time.Duration(n) * time.Minute}
}
