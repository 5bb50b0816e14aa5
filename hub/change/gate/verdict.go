package gate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// stage with its members as they are now.
type stage struct {
	changev1alpha1.WorkflowStage
	members []*member
	// outOfScope are the Spaces that only spec.inScopeSpaces keeps out of it. isBeyondScope: for that reason it is empty, and so are all later stages.
	outOfScope    []string
	isBeyondScope bool
}

func (s *stage) count(holds func(*member) bool) int {
	count := 0
	for _, one := range s.members {
		if holds(one) {
			count++
		}
	}
	return count
}

// tolerated is how many Spaces may fail.
func (s *stage) tolerated() int { return rollout.Portion(s.MaxFailures, len(s.members), 0) }

// isUnhealthy: it has the change, and fails with it. A Space that cannot take the change says nothing about it.
func isUnhealthy(m *member) bool { return m.taken && m.failed }

// lacks: it needs the change. One that has a newer change has this one too.
func lacks(m *member) bool { return !m.taken && !m.ahead }

// isStuck: it cannot take the change by itself.
func isStuck(m *member) bool { return lacks(m) && m.failed }

// reached: all Spaces have the change, but for those that may fail.
func (s *stage) reached() bool {
	missing := s.count(lacks)
	return len(s.members) > 0 && (missing == 0 || missing == s.count(isStuck) && missing+s.count(isUnhealthy) <= s.tolerated())
}

// verdict says whether a gate is open, and if not, why in a sentence.
type verdict struct {
	open    bool
	message string
	// at is when it opens, if it waits for a time.
	at time.Time
	// by are the Spaces that keep it closed.
	by []*member
	// overtaken is a Space that has moved on, so that it proves nothing about this change any more.
	overtaken  *member
	waitingFor changev1alpha1.WaitingFor
	// reason replaces GateClosed.
	reason string
	// needsFix: no Space has failed, but the gate will not open by itself. isMeasuring: not all checks have passed.
	needsFix, isMeasuring bool
}

var opened = verdict{open: true}

// isLeftOut: a stage without Spaces holds nothing up where a change is taken back, since it never had that, where the order's scope
// ends before it, or where somebody forces it.
func (l *look) isLeftOut(of *stage) bool {
	return len(of.members) == 0 && (l.Order.Spec.Reverts != "" || of.isBeyondScope || l.isForced(of.Name))
}

// before is the stage that proves a change for the next one, or nil for the first.
func (l *look) before(i int) *stage {
	for _, of := range slices.Backward(l.stages[:i]) {
		if !l.isLeftOut(of) {
			return of
		}
	}
	return nil
}

// entry is the verdict on the way into a stage. It is made anew each time: a stage that has degraded closes the gate ahead of it.
func (l *look) entry(i int) verdict {
	next := l.stages[i]
	if len(next.members) == 0 {
		cause := ": see status.warnings. Add one"
		if len(next.outOfScope) > 0 {
			cause = fmt.Sprintf(" in scope, so it cannot prove the change: spec.inScopeSpaces leaves out %s. Abort the order and create one with a wider scope", some(next.outOfScope))
		}
		return verdict{needsFix: l.isAllowed(i), message: fmt.Sprintf("stage %s has no Spaces%s, or skip the stage: wheel changeorder approve %s --stage %s --force --reason WHY -n %s",
			next.Name, cause, l.Order.Name, next.Name, l.Order.Namespace)}
	}
	if l.isForced(next.Name) {
		return opened
	}
	before := l.before(i)
	if before == nil { // which leaves nothing to prove, but something to approve
		return l.approved(next)
	}
	if found := l.soaked(before, next, next.WorkflowStage, "stage "+next.Name+" can begin"); !found.open {
		return found
	}
	return l.approved(next)
}

// soaked checks the prerequisites, the soak and the checks that a gate asks of a stage. then says what follows the soak, and next is nil
// after the last stage.
func (l *look) soaked(of, next *stage, gate changev1alpha1.WorkflowStage, then string) verdict {
	soaking := l.withoutUnchanged(of, next)
	checked := l.measure(soaking, gate.Soak, gate.Checks) // each Space is measured as soon as it is healthy
	checked.isMeasuring = !checked.open
	if found := l.proven(of, gate.Prerequisites, gate.Soak != nil); !found.open {
		return found
	}
	var end time.Time
	for _, one := range soaking.members {
		if start, paused := one.soak(); gate.Soak != nil && !one.failed && start.Add(paused+gate.Soak.Duration).After(end) {
			end = start.Add(paused + gate.Soak.Duration)
		}
	}
	if !l.Now.Before(end) || checked.reason != "" {
		return checked
	}
	return verdict{at: end, waitingFor: changev1alpha1.WaitingForSoak, isMeasuring: checked.isMeasuring, message: fmt.Sprintf(
		"%s at %s, when %s has been healthy for %s", then, end.UTC().Format(time.RFC3339), of.Name, gate.Soak.Duration)}
}

// proven checks what must hold of the members of a stage: always that they have the change.
func (l *look) proven(of *stage, prerequisites []changev1alpha1.Prerequisite, healthy bool) verdict {
	if len(of.members) == 0 {
		return verdict{message: fmt.Sprintf("stage %s has no Spaces, so that nothing is proven: see status.warnings", of.Name)}
	}
	healthy = healthy || slices.Contains(prerequisites, changev1alpha1.PrerequisiteHealthy)
	released := healthy || slices.Contains(prerequisites, changev1alpha1.PrerequisiteReleased)
	tolerated := of.tolerated()
	var by []*member
	for _, one := range of.members {
		if one.ahead {
			if released {
				return verdict{overtaken: one}
			}
			continue
		}
		isFailed := one.failed && (healthy || !one.taken)
		if isFailed && tolerated > 0 {
			tolerated--
			continue
		}
		if isFailed || !one.taken || released && !one.released || healthy && one.health != dispatch.Healthy {
			by = append(by, one)
		}
	}
	if len(by) == 0 {
		return opened
	}
	slices.SortStableFunc(by, func(a, b *member) int { // what has failed before what is on its way
		if a.failed == b.failed {
			return 0
		}
		if a.failed {
			return -1
		}
		return 1
	})
	message := fmt.Sprintf("waiting for Space %s of stage %s: %s", by[0].Name, of.Name, strings.TrimSuffix(by[0].message, "."))
	if len(by) > 1 {
		message += fmt.Sprintf("; and for %s more", condition.Count(len(by)-1, "Space"))
	}
	found := verdict{message: message, by: by, waitingFor: changev1alpha1.WaitingForPrerequisites, needsFix: by[0].reason == condition.ReasonNoTarget}
	if by[0].reason == condition.ReasonCheckFailed {
		found.reason, found.waitingFor = condition.ReasonCheckFailed, changev1alpha1.WaitingForChecks
	}
	return found
}

// approved counts the people who approve a stage. Of each, the last word counts. Authors do not count.
func (l *look) approved(next *stage) verdict {
	var authors []string
	if next.Approvals > 0 {
		authors = l.authors(next)
	}
	last := map[string]changev1alpha1.Decision{}
	for _, one := range l.decisions(next.Name) {
		last[one.By] = one
	}
	count := int32(0)
	for _, by := range sortedKeys(last) {
		switch one := last[by]; {
		case one.Type == changev1alpha1.DecisionReject:
			return verdict{needsFix: true, message: fmt.Sprintf("%s has rejected stage %s: %s", by, next.Name, one.Reason)}
		case !slices.Contains(authors, by):
			count++
		}
	}
	if missing := next.Approvals - count; missing > 0 {
		return verdict{waitingFor: changev1alpha1.WaitingForApproval, message: fmt.Sprintf("stage %s needs %s from users other than %s: wheel changeorder approve %s --stage %s -n %s",
			next.Name, condition.Count(int(missing), "more approval"), strings.Join(authors, " and "), l.Order.Name, next.Name, l.Order.Namespace)}
	}
	return opened
}

// authors are the people whose approvals do not count: who made the order, and who proposed any of what it brings to a stage.
func (l *look) authors(next *stage) []string {
	var found []string
	if base := l.Spaces[l.Order.Spec.Space]; base != nil {
		if carried := l.named(base, l.Order.Status.PackageRevision); carried != nil {
			found = append(found, carried.Spec.ProposedBy)
		}
	}
	for _, one := range next.members {
		if !lacks(one) {
			continue
		}
		for _, revision := range brought(l.Facts, one.Space, one.has) {
			found = append(found, revision.Spec.ProposedBy)
		}
	}
	slices.Sort(found)
	found = slices.DeleteFunc(slices.Compact(found), func(by string) bool { return by == "" || by == l.Order.Spec.Author })
	return append([]string{l.Order.Spec.Author}, found...)
}

// decisions to approve or reject a stage, with what the order carries.
func (l *look) decisions(stage string) []changev1alpha1.Decision {
	var found []changev1alpha1.Decision
	for _, one := range l.Order.Spec.Decisions {
		isApproval := one.Type == changev1alpha1.DecisionApprove && one.Contents == l.Order.Status.Contents
		if one.Stage == stage && (isApproval || one.Type == changev1alpha1.DecisionReject) {
			found = append(found, one)
		}
	}
	slices.SortFunc(found, func(a, b changev1alpha1.Decision) int { return int(a.Number - b.Number) }) // the list can be in any order
	return found
}

func (l *look) isForced(stage string) bool {
	return slices.ContainsFunc(l.Order.Spec.Decisions, func(one changev1alpha1.Decision) bool {
		return one.Type == changev1alpha1.DecisionForce && one.Stage == stage && one.Contents == l.Order.Status.Contents
	})
}
