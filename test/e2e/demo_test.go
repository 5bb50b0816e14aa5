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

// The demo must also pass on clusters with real nodes, since the images of examples/quickstart exist.
func TestDemo(t *testing.T) {
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	if err := demo.Run(t.Context(), shared.fleet, steps); err != nil {
		t.Error(err)
	}
}

// One change reaches prod after staging is healthy, a broken one does not, and a third is rolled back.
func TestChangeDemo(t *testing.T) {
	steps := terminal.NewSteps(os.Stderr)
	defer steps.Close()
	if err := demo.RunChange(t.Context(), shared.fleet, steps); err != nil {
		t.Error(err)
	}
	// The Spaces' Applications would block later tests from removing the agents.
	team := client.InNamespace("team")
	if err := shared.hubClient.DeleteAllOf(t.Context(), &changev1alpha1.Space{}, team); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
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
