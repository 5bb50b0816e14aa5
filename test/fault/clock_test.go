package fault

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/gate"
)

// The agent compares a workflow's stored timestamps with its clock, so shifting them simulates a clock jump.
const notifyWorkflow = `
workflow: create: [
	{type: "notify", properties: {url: context.parameters.receiver}, %s},
	{type: "dispatch"},
]
`

const notifyTemplate = `
parameters: {receiver: string}
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-config"}}]
isHealthy: true
`

// shiftTimes shifts the timestamps of a stored run and its first step. No agent may be running.
func (e *testEnv) shiftTimes(name string, offset time.Duration) {
	e.t.Helper()
	stored := &workflow.Run{}
	testkit.Must(e.t, json.Unmarshal(e.get(name).Status.WorkflowRun.Raw, stored))
	step := &stored.Steps[0]
	for _, timestamp := range []*metav1.Time{&stored.StartedAt, step.StartedAt, step.RetryAt} {
		if timestamp != nil {
			timestamp.Time = timestamp.Add(offset)
		}
	}
	e.patchStatus(name, types.JSONPatchType, fmt.Sprintf(`[{"op":"replace","path":"/status/workflowRun","value":%s}]`, pretty(stored)))
}

// awaitRetry waits until the first step has failed and a retry is scheduled.
func (e *testEnv) awaitRetry(name string) {
	e.t.Helper()
	e.eventually("the step of "+name+" has failed", func() string {
		component := e.get(name)
		stored := &workflow.Run{}
		if component.Status.WorkflowRun != nil {
			testkit.Must(e.t, json.Unmarshal(component.Status.WorkflowRun.Raw, stored))
		}
		if len(stored.Steps) == 0 || stored.Steps[0].RetryAt == nil {
			return pretty(component.Status)
		}
		return ""
	})
}

// A clock jump of one day in either direction must not delay a retry.
func TestRetryAfterClockJump(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	for _, offset := range []time.Duration{24 * time.Hour, -24 * time.Hour} {
		e.start()
		name := map[bool]string{true: "set-back", false: "set-forth"}[offset > 0]
		e.receiver.set(func(func()) { gate.Drop() })
		definition := definitionOf("notifying", notifyTemplate, fmt.Sprintf(notifyWorkflow, ""))
		e.create(e.component(name, "r1", definition, fmt.Sprintf(`{"receiver":%q}`, e.receiver.server.URL)))
		e.awaitRetry(name)
		testkit.Must(e.t, e.agent.Kill())
		e.shiftTimes(name, offset)
		e.receiver.set(nil)
		e.start()
		e.awaitHealthy(name, "r1")
		testkit.Must(e.t, e.agent.Kill())
	}
	e.start()
}

// Setting the clock back must not extend a timeout by the same amount.
func TestTimeoutAfterClockSetBack(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	e.receiver.set(func(func()) { gate.Drop() })
	definition := definitionOf("notifying", notifyTemplate, fmt.Sprintf(notifyWorkflow, `timeout: "20s"`))
	e.create(e.component("late", "r1", definition, fmt.Sprintf(`{"receiver":%q}`, e.receiver.server.URL)))
	e.awaitRetry("late")
	testkit.Must(e.t, e.agent.Kill())
	e.shiftTimes("late", 24*time.Hour)
	e.start()
	e.eventually("the step has timed out", func() string {
		stored := &workflow.Run{}
		testkit.Must(e.t, json.Unmarshal(e.get("late").Status.WorkflowRun.Raw, stored))
		if stored.Steps[0].Reason != workflow.ReasonTimeout {
			return pretty(stored)
		}
		return ""
	})
}
