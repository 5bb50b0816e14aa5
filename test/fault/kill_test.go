package fault

import (
	"encoding/json"
	"fmt"
	"testing"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// envsPerSide is the number of parallel agents that share the kill points before side effects, and likewise after them.
const envsPerSide = 2

// Each Component lifecycle kills the agent once per event, at a new point, until all points are covered.
func TestAgentResumesAfterKillAtEveryPoint(t *testing.T) {
	all := &kills{}
	t.Run("agents", func(t *testing.T) {
		for _, after := range []bool{false, true} {
			points := map[string]*killPoints{"create": {}, "upgrade": {}, "delete": {}}
			for number := range envsPerSide {
				t.Run(fmt.Sprintf("after=%t,agent=%d", after, number), func(t *testing.T) {
					t.Parallel()
					e := newTestEnv(t)
					e.start()
					for round := 0; !t.Failed(); round++ {
						if e.runLifecycle(fmt.Sprintf("life-%d", round), points, after, all) == 0 {
							break
						}
					}
				})
			}
		}
	})
	all.report(t)
}

// runLifecycle creates, upgrades and deletes a fullComponent, and returns the number of kills.
func (e *testEnv) runLifecycle(name string, points map[string]*killPoints, after bool, all *kills) int {
	e.t.Helper()
	killed := 0
	for _, event := range []struct {
		name    string
		begin   func()
		missing func() string
	}{
		{"create", func() { e.create(e.fullComponent(name, "r1", "a")) }, func() string { return e.notHealthy(name, "r1") }},
		{"upgrade", func() { e.dispatch(name, "r2", e.fullProperties("b")) }, func() string { return e.notHealthy(name, "r2") }},
		{"delete", func() { e.delete(name) }, func() string { return e.notGone(name) }},
	} {
		trigger := newKillSwitch(points[event.name], after, func() { e.check(e.agent.Kill()) })
		e.gate.Set(trigger.request)
		e.receiver.set(trigger.notification)
		event.begin()
		performed, lost := e.awaitWithRestart(fmt.Sprintf("the %s event of %s is over", event.name, name), trigger, name, event.name, event.missing)
		result := kill{event: event.name, effects: performed, after: after}
		when := "not killed"
		if performed != nil {
			killed++
			when = result.String()
		}
		result.recovered = e.wantEffects(name, event.name, when)
		limit := 1
		if lost {
			limit = 2
		}
		result.notifications = e.wantNotified(name, event.name, when, limit)
		if performed != nil {
			all.add(result)
		}
		if e.t.Failed() {
			e.t.Log(when)
			return 0
		}
	}
	return killed
}

// awaitWithRestart waits for an event to finish, and restarts the agent if it is killed. It returns the side effects up
// to the kill, and whether a notification was sent but not recorded.
func (e *testEnv) awaitWithRestart(what string, trigger *killSwitch, name, event string, missing func() string) (performed []string, lost bool) {
	e.t.Helper()
	e.eventually(what, func() string {
		last := missing()
		if last == "" {
			trigger.disarm()
		}
		if soFar, ok := trigger.fired(); ok && performed == nil {
			performed = soFar
			lost = e.receiver.count(e.t, name, event) > 0 && !e.recorded(name, event, "notify")
			e.gate.Set(nil)
			e.receiver.set(nil)
			e.start()
			last = "its agent was killed"
		}
		return last
	})
	e.gate.Set(nil)
	e.receiver.set(nil)
	return performed, lost
}

// recorded reports whether the stored run of an event has step as succeeded. It returns true for a deleted Component.
func (e *testEnv) recorded(name, event, step string) bool {
	e.t.Helper()
	component := e.get(name)
	if component == nil {
		return true
	}
	if component.Status.WorkflowRun == nil {
		return false
	}
	stored := &workflow.Run{}
	testkit.Must(e.t, json.Unmarshal(component.Status.WorkflowRun.Raw, stored))
	for i := range stored.Steps {
		if stored.Steps[i].Name == step && string(stored.Kind) == event {
			return stored.Steps[i].Phase == workflow.StepSucceeded
		}
	}
	return false
}
