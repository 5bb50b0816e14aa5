package engine_test

import (
	"fmt"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// Runs templates of both styles, with the largest provider package, on one engine.
func TestConcurrentChangesAreIsolated(t *testing.T) {
	const changes = 100
	var group sync.WaitGroup
	shared := newFlow(t, "")
	shared.stubs["helm-install"] = nil
	engine := shared.engine()
	for n := range changes {
		group.Go(func() {
			f := newFlow(t, block(
				`{type: "helm-install"}`, `{type: "say", properties: n: context.parameters.n, outputs: [{name: "said", valueFrom: "said"}]}`,
				`{type: "set-workflow-state", inputs: [{from: "said", parameterKey: "said"}]}`, `{type: "dispatch"}`,
			))
			f.steps["say"] = "import \"vela/op\"\nparameter: n: int\nsaid: parameter.n\nsay: op.#Message & {message: \"\\(parameter.n)\"}\n"
			f.change.Component.UID = types.UID(fmt.Sprint(n))
			f.change.Context.TargetParams = map[string]any{"n": n}
			result, err := engine.Run(t.Context(), f.change)
			if err != nil {
				t.Error(err)
				return
			}
			if result.Run.Phase != workflow.PhaseSucceeded || fmt.Sprint(result.Workflow["said"]) != fmt.Sprint(n) {
				t.Errorf("event %d ended as %s", n, pretty(result))
			}
		})
	}
	group.Wait()
	if len(shared.created) != changes {
		t.Errorf("actions were called with %d identities, want %d", len(shared.created), changes)
	}
}
