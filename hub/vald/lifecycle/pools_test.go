package lifecycle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Agents hold vectors in memory, which they would lose on other nodes.
func TestAgentsStayOnTheirNodes(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	deactivate(0)(vor)
	f.create(vor)
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
	before := f.release("two")["spec"].(map[string]any)["agent"]
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) {
		vor.Spec.Infrastructure[1].NodePools["agent"] = vor.Spec.Infrastructure[0].NodePools["agent"]
	})
	f.await(vor, condition.SpecWarnings, condition.ReasonWarned, "spec.infrastructure[1].nodePools.agent")
	f.awaitCompleted(vor)
	if diff := cmp.Diff(before, f.release("two")["spec"].(map[string]any)["agent"]); diff != "" {
		t.Errorf("a new pool changes running agents (-before +after):\n%s", diff)
	}
}
