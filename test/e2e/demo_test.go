package e2e

import (
	"context"
	"fmt"
	"os"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/demo"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// examples/quickstart becomes healthy on clusters with nodes too, as its images exist, and all that the demonstration says of it holds there.
func TestTheDemonstrationHoldsOnAnyFleet(t *testing.T) {
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	if err := demo.Run(t.Context(), shared.fleet, steps); err != nil {
		t.Error(err)
	}
}

// A change gets to prod when staging has proven it, a broken one does not, and a third is taken back.
func TestChangesMoveOnProof(t *testing.T) {
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	if err := demo.RunChange(t.Context(), shared.fleet, steps); err != nil {
		t.Error(err)
	}
	// What Spaces have released would keep the agents on their clusters.
	team := client.InNamespace("team")
	if err := shared.hubClient.DeleteAllOf(t.Context(), &changev1alpha1.Space{}, team); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, patience, func(ctx context.Context) error {
		left := &changev1alpha1.SpaceList{}
		if err := shared.hubClient.List(ctx, left, team); err != nil {
			return err
		}
		if len(left.Items) > 0 {
			return fmt.Errorf("%d Spaces are left: %+v", len(left.Items), left.Items[0].Status)
		}
		return nil
	})
}
