package fault

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

var plainDefinition = definitionOf("plain", plain, "")

func text(value string) string { return fmt.Sprintf(`{"text":%q}`, value) }

// wantPlain checks that a plain Component has exactly the objects for value.
func (e *testEnv) wantPlain(name, value, when string) {
	e.t.Helper()
	list := &corev1.ConfigMapList{}
	testkit.Must(e.t, shared.client.List(context.Background(), list, client.InNamespace(e.ns)))
	got := map[string]string{}
	for i := range list.Items {
		if e.labelled(&list.Items[i], name) {
			got[list.Items[i].Name] = list.Items[i].Data["text"]
		}
	}
	diff := cmp.Diff(map[string]string{name + "-config": value, name + "-" + value: ""}, got)
	if diff += cmp.Diff([]string{name + "-" + value, name + "-config"}, e.tracked(name)); diff != "" {
		e.t.Errorf("%s: objects and tracker (-want +got):\n%s", when, diff)
	}
}

func (e *testEnv) labelled(config *corev1.ConfigMap, component string) bool {
	return config.Labels["core.wheelwright.dev/component"] == component
}

func (e *testEnv) uid(config string) types.UID {
	e.t.Helper()
	found := e.config(config)
	if found == nil {
		return ""
	}
	return found.UID
}

// An agent that never saw B must not act on it.
func TestUnobservedChangeHasNoEffect(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	e.create(e.component("web", "r0", plainDefinition, text("a")))
	e.awaitHealthy("web", "r0")
	before := []types.UID{e.uid("web-config"), e.uid("web-a")}
	for round := 1; round <= 5; round++ {
		testkit.Must(e.t, e.agent.Kill())
		e.dispatch("web", fmt.Sprintf("b%d", round), text("b"))
		e.dispatch("web", fmt.Sprintf("r%d", round), text("a"))
		e.start()
		e.awaitHealthy("web", fmt.Sprintf("r%d", round))
	}
	if diff := cmp.Diff(before, []types.UID{e.uid("web-config"), e.uid("web-a")}); diff != "" {
		t.Errorf("objects of A were recreated (-before +after):\n%s", diff)
	}
	e.wantPlain("web", "a", "after A, B, A")
}

func TestRapidFlipsConverge(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	e.create(e.component("web", "r0", plainDefinition, text("a")))
	e.awaitHealthy("web", "r0")
	config := e.uid("web-config")
	const flips = 200
	for flip := 1; flip <= flips; flip++ {
		e.dispatch("web", fmt.Sprintf("r%d", flip), text([]string{"a", "b"}[flip%2]))
		if flip%50 == 0 {
			e.restart()
		}
	}
	e.awaitHealthy("web", fmt.Sprintf("r%d", flips))
	if e.uid("web-config") != config {
		t.Error("the object that A and B have in common was recreated")
	}
	e.wantPlain("web", "a", fmt.Sprintf("after %d flips", flips))
}

// The agent is killed at each side effect of applying B, and the Component reverts to A before it restarts.
func TestRevertInterruptedChange(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	killed := 0
	for _, after := range []bool{false, true} {
		points := &killPoints{}
		for number := 0; ; number++ {
			name := fmt.Sprintf("web-%d-%t", number, after)
			e.create(e.component(name, "r1", plainDefinition, text("a")))
			e.awaitHealthy(name, "r1")
			before := e.uid(name + "-config")
			trigger := newKillSwitch(points, after, func() { e.check(e.agent.Kill()) })
			e.gate.Set(trigger.request)
			e.dispatch(name, "r2", text("b"))
			performed := e.awaitKillOr(trigger, func() string { return e.notHealthy(name, "r2") })
			e.dispatch(name, "r3", text("a"))
			if performed != nil {
				killed++
				e.start()
			}
			e.awaitHealthy(name, "r3")
			if e.uid(name+"-config") != before {
				t.Errorf("%s: the object that A and B have in common was recreated", name)
			}
			e.wantPlain(name, "a", fmt.Sprintf("killed at %v", performed))
			e.delete(name)
			e.awaitGone(name)
			if performed == nil {
				break
			}
		}
	}
	t.Logf("%d agents were killed", killed)
}

// awaitKillOr waits until the agent is killed or missing returns "". It returns the side effects up to a kill.
func (e *testEnv) awaitKillOr(trigger *killSwitch, missing func() string) (performed []string) {
	e.t.Helper()
	e.eventually("the agent is killed, or done", func() string {
		last := missing()
		if last == "" {
			trigger.disarm()
		}
		if soFar, ok := trigger.fired(); ok {
			performed = soFar
			return ""
		}
		return last
	})
	e.gate.Set(nil)
	return performed
}
