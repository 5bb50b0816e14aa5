package change_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/change"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// hold runs Guard.Hold against a fake hub with the simulation's objects.
func hold(t *testing.T, world *simulation.World, revision *packagev1alpha1.PackageRevision) string {
	t.Helper()
	hub := fake.NewClientBuilder().WithScheme(scheme())
	for _, space := range world.Spaces {
		hub.WithObjects(space.DeepCopy())
	}
	for i := range world.Revisions {
		published := world.Revisions[i].DeepCopy()
		published.Namespace = revision.Namespace
		hub.WithObjects(published)
	}
	for i := range world.Orders {
		hub.WithObjects(world.Orders[i].DeepCopy())
	}
	held, err := change.Guard{HubClient: hub.Build()}.Hold(t.Context(), revision)
	if err != nil {
		t.Fatal(err)
	}
	return held
}

// Between the approval and the publication, a git server can be down for hours. The gate may have closed by then.
func TestGuardHoldsRevisionAtClosedGate(t *testing.T) {
	world := simulation.New(rand.New(rand.NewPCG(1, 2)))
	world.Add("shop", "", 0, nil)
	world.Add("shop-dev", "shop", 2, map[string]string{"Stage": "Development"})
	world.Add("shop-prod", "shop", 2, map[string]string{"Stage": "Production"})
	world.Publish(world.Spaces["shop"], "", "")
	order, err := world.Create("change", changev1alpha1.ChangeOrderSpec{Space: "shop", Author: "alice", PromoteTo: "prod"}, changev1alpha1.WorkflowSpec{
		Stages: []changev1alpha1.WorkflowStage{
			{Name: "dev", WhereSpace: "Labels.Stage = 'Development'"},
			{Name: "prod", WhereSpace: "Labels.Stage = 'Production'", Prerequisites: []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteHealthy}},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := world.Reconcile(order); err != nil {
		t.Fatal(err)
	}
	world.Pass(time.Hour)
	revision, err := gate.Upgrade(world.Facts(order), world.Spaces["shop-prod"])
	if err != nil {
		t.Fatal(err)
	}
	revision.Spec.Lifecycle, revision.Status.Lifecycle, revision.Status.Revision = packagev1alpha1.Published, packagev1alpha1.Proposed, 2
	if held := hold(t, world, revision); held != "" {
		t.Errorf("the gate is open, and it is held: %s", held)
	}
	for _, name := range []string{"another", "the-other"} { // Spaces with the same package, outside all stages
		twin := world.Spaces["shop-prod"].DeepCopy()
		twin.Name, twin.Labels = name, nil
		world.Spaces[name] = twin
	}
	if held := hold(t, world, revision); held != "" {
		t.Errorf("others have the same package, and it is held: %s", held)
	}
	delete(world.Spaces, "another")
	delete(world.Spaces, "the-other")
	edited := revision.DeepCopy()
	edited.Spec.Resources = "push-mine"
	if held := hold(t, world, edited); held != "" {
		t.Errorf("an edited and approved revision is held: %s", held)
	}
	order.Spec.Decisions = []changev1alpha1.Decision{{Number: 1, Type: changev1alpha1.DecisionReject, Stage: "prod", By: "carol", Reason: "too late"}}
	if held := hold(t, world, revision); !strings.Contains(held, "carol has rejected stage prod") {
		t.Errorf("carol has rejected it: %q", held)
	}
	order.Spec.Decisions = nil
	world.Clusters["shop-dev"][0] = simulation.Failed
	world.Report(world.Spaces["shop-dev"])
	for _, candidate := range []*packagev1alpha1.PackageRevision{revision, edited} {
		if held := hold(t, world, candidate); !strings.Contains(held, "waiting for Space shop-dev of stage dev: 1 cluster failed") {
			t.Errorf("dev has failed meanwhile: %q", held)
		}
	}
	order.UID = "another"
	if held := hold(t, world, revision); held == "" {
		t.Error("its order is gone, and it is published")
	}
}
