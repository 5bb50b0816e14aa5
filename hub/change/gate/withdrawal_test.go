package gate_test

import (
	"fmt"
	"slices"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// soaking is a pipeline whose order shop-2 or shop-3 soaks in staging with these commits.
func soaking(t *testing.T, commits ...[]string) *pipeline {
	p := newPipeline(t)
	for _, keys := range commits {
		p.commit(keys...)
	}
	p.tick(4)
	p.expectKeys(p.shared("shop"), "shop-staging")
	p.expectKeys("first", "shop-prod-eu")
	return p
}

func TestRevertWithdrawsOrder(t *testing.T) {
	for name, test := range map[string]struct{ change, revert [][]string }{
		"revert":                      {[][]string{{"bad"}}, [][]string{{"-bad"}}},
		"with an unrelated commit":    {[][]string{{"bad"}}, [][]string{{"-bad", "other"}}},
		"between unrelated commits":   {[][]string{{"bad"}}, [][]string{{"other"}, {"-bad"}, {"more"}}},
		"one of two revisions":        {[][]string{{"bad"}, {"good"}}, [][]string{{"-bad"}}},
		"one of two combined commits": {[][]string{{"bad", "good"}}, [][]string{{"-bad", "other"}}},
	} {
		t.Run(name, func(t *testing.T) {
			p := soaking(t, test.change...)
			for _, keys := range test.revert {
				p.commit(keys...)
			}
			for range 15 {
				if p.tick(1); contains(p.shared("shop-prod-eu"), "bad") {
					p.fail("prod has the reverted change")
				}
			}
			p.expectOrder(p.Orders[0].Name, changev1alpha1.PhaseAborted, condition.ReasonWithdrawn, "undoes its change to settings.yaml")
			p.expectKeys(p.shared("shop"), variants...)
		})
	}
}

func TestRevertEndsFinalSoak(t *testing.T) {
	p := newPipeline(t)
	p.workflow.Final.Soak = minutes(60)
	p.commit("bad")
	p.tick(10)
	p.expectKeys("bad first", variants...)
	p.commit("-bad")
	p.tick(10)
	p.expectKeys("first", variants...)
}

func TestWithdrawnChangeCanBeRecommitted(t *testing.T) {
	for _, pause := range []int{1, 3} { // before and after the revert has its order
		p := soaking(t, []string{"a"})
		p.commit("-a")
		p.tick(pause)
		p.expectOrder("shop-2", changev1alpha1.PhaseAborted, condition.ReasonWithdrawn, "")
		p.commit("a")
		p.tick(25)
		p.expectKeys("a first", variants...)
	}
}

func TestPausedOrderIsWithdrawnOnResume(t *testing.T) {
	p := soaking(t, []string{"bad"})
	p.get("shop-2").Spec.Paused = true
	p.commit("-bad")
	p.tick(10)
	p.expectOrder("shop-2", changev1alpha1.PhaseWaiting, condition.ReasonPaused, "")
	p.get("shop-2").Spec.Paused = false
	p.tick(1)
	p.expectOrder("shop-2", changev1alpha1.PhaseAborted, condition.ReasonWithdrawn, "")
	p.expectKeys("first", "shop-prod-eu")
}

func TestAwaitsComparison(t *testing.T) {
	p := soaking(t, []string{"a"})
	awaits := func() bool { return gate.AwaitsComparison(p.Facts(p.get("shop-2"))) }
	for _, key := range []string{"b", "c"} {
		before := awaits()
		p.commit(key)
		after := awaits()
		if p.compare(); before || !after || awaits() {
			t.Errorf("it waits before commit %s: %v, after it: %v, and after the comparison: %v", key, before, after, awaits())
		}
	}
}

func TestRepeatedRevertsDoNotStarveProd(t *testing.T) {
	for name, keysOf := range map[string]func(i int) []string{
		"a key is renamed": func(i int) []string { return []string{fmt.Sprint("-key-", i-1), fmt.Sprint("key-", i)} },
		"a key is toggled": func(i int) []string { return []string{[]string{"flag", "-flag"}[i%2]} },
	} {
		t.Run(name, func(t *testing.T) {
			p, hasWarned := newPipeline(t), false
			for i := range 60 {
				p.commit(append(keysOf(i), fmt.Sprint("good-", i, "."))...)
				p.tick(1)
				hasWarned = hasWarned || slices.ContainsFunc(p.Orders[len(p.Orders)-1].Status.Warnings, func(text string) bool { return contains(text, "but it continues") })
			}
			if !contains(p.shared("shop-prod-eu"), "good-30.") || name == "a key is renamed" && !hasWarned {
				p.fail("prod has %s, by the orders %s; warned: %v", p.shared("shop-prod-eu"), p.names(), hasWarned)
			}
		})
	}
}

func TestCannotApplyYieldsBeforeDeadline(t *testing.T) {
	for _, cannotApply := range []bool{false, true} {
		p := soaking(t, []string{"a"})
		p.set("shop-staging", simulation.Progressing)
		p.Spaces["shop-staging"].Status.CannotApply = cannotApply
		p.tick(1)
		p.expectOrder("shop-2", changev1alpha1.PhaseWaiting, condition.ReasonGateClosed, "waiting for Space shop-staging")
		p.commit("fix")
		p.tick(1)
		if cannotApply {
			p.expectOrder("shop-2", changev1alpha1.PhaseAborted, condition.ReasonSuperseded, "revision 3 takes its place")
		} else {
			p.expectOrder("shop-2", changev1alpha1.PhaseWaiting, condition.ReasonGateClosed, "waiting for Space shop-staging")
		}
	}
}
