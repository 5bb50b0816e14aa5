package integration_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

var errCut = errors.New("the agent was cut off")

// cutAfter simulates a crash after a number of writes. The last write reaches the server, but its response is lost.
func (c *callLog) cutAfter(writes int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.writesLeft, c.cut = writes, true
}

// countDown counts a write, and reports whether its response is lost.
func (c *callLog) countDown() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !c.cut {
		return false
	}
	c.writesLeft--
	return c.writesLeft <= 0
}

func (c *callLog) isCut() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.cut && c.writesLeft <= 0
}

// restore lets the agent reach the cluster again.
func (c *callLog) restore() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.cut = false
}

// eventuallyThroughCuts waits for a condition while the agent crashes and restarts after every given number of writes.
// It returns the number of crashes.
func (s *spoke) eventuallyThroughCuts(writes int, what string, missing func() string) int {
	s.t.Helper()
	cuts := 0
	testkit.Until(s.t, waitTimeout, what, func() string {
		if s.calls().isCut() {
			cuts++
			s.stopAgent()
			s.calls().cutAfter(writes)
			s.startAgent()
		}
		return missing()
	})
	return cuts
}

// An agent that crashes every few writes still creates and deletes a Component, and each step takes effect exactly
// once.
func TestWorkflowSurvivesRepeatedCrashes(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	def := flow(strings.Join([]string{
		job("first", `context.parameters.text`), `{type: "set-workflow-state", properties: job: context.steps.first.job}`, `{type: "dispatch"}`,
	}, ", "), `{type: "dispatch-delete"}, `+job("undone", `"d"`))
	for writes := 1; writes <= 4; writes++ {
		name := fmt.Sprintf("life-%d", writes)
		s.calls().cutAfter(writes)
		s.create(s.component(name, "r1", def, `{"text":"a"}`))
		cuts := s.eventuallyThroughCuts(writes, name+" is healthy", func() string {
			if health := s.get(name).Status.Health; len(health) == 1 && health[0].IsHealthy {
				return ""
			}
			return pretty(s.get(name).Status)
		})
		testkit.Must(s.t, s.client.Delete(t.Context(), s.get(name)))
		cuts += s.eventuallyThroughCuts(writes, name+" is gone", func() string {
			component := &corev1alpha1.Component{}
			err := s.client.Get(context.Background(), client.ObjectKey{Namespace: s.ns, Name: name}, component)
			testkit.Must(s.t, client.IgnoreNotFound(err))
			if err != nil {
				return ""
			}
			return pretty(component.Status)
		})
		if want := 10 / writes; cuts < want {
			t.Errorf("the agent crashed %d times after %d writes each, want at least %d times", cuts, writes, want)
		}
		created := map[string]int{}
		for step, jobs := range s.jobs() {
			for _, stepJob := range jobs {
				if stepJob.Labels[corev1alpha1.ComponentNameLabel] == name {
					created[step]++
				}
			}
		}
		if created["first"] != 1 || created["undone"] != 1 {
			t.Errorf("%d writes each: Jobs by step are %v, want one of each", writes, created)
		}
	}
	s.restartAgent()
}
