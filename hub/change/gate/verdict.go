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

// stage is a workflow stage with its current members.
type stage struct {
	changev1alpha1.WorkflowStage
	members []*member
	// outOfScope lists the Spaces that only spec.inScopeSpaces excludes. isBeyondScope is true if that leaves this and
	// all later stages empty.
	outOfScope    []string
	isBeyondScope bool
}

func (s *stage) count(match func(*member) bool) int {
	count := 0
	for _, m := range s.members {
		if match(m) {
			count++
		}
	}
	return count
}

// tolerated returns how many Spaces may fail.
func (s *stage) tolerated() int { return rollout.Portion(s.MaxFailures, len(s.members), 0) }

// isUnhealthy reports whether a Space has the change and has failed. A failed merge says nothing about the change.
func isUnhealthy(m *member) bool { return m.hasChange && m.failed }

// lacksChange reports whether a Space needs the change. A newer change includes this one.
func lacksChange(m *member) bool { return !m.hasChange && !m.ahead }

// isStuck reports whether a Space cannot merge the change without intervention.
func isStuck(m *member) bool { return lacksChange(m) && m.failed }

// reached reports whether all Spaces have the change, apart from tolerated failures.
func (s *stage) reached() bool {
	missing := s.count(lacksChange)
	return len(s.members) > 0 && (missing == 0 || missing == s.count(isStuck) && missing+s.count(isUnhealthy) <= s.tolerated())
}

// verdict is the state of a gate, with a message if it is closed.
type verdict struct {
	open    bool
	message string
	// at is when it opens, if it waits for a time.
	at time.Time
	// blockers are the Spaces that keep the gate closed.
	blockers []*member
	// overtaken is a Space that has moved on, so that it proves nothing about this change any more.
	overtaken  *member
	waitingFor changev1alpha1.WaitingFor
	// reason replaces GateClosed.
	reason string
	// needsFix is true if no Space has failed, but the gate will not open by itself. isMeasuring is true until all
	// checks have passed.
	needsFix, isMeasuring bool
}

var opened = verdict{open: true}

// isSkipped reports whether a stage is empty and does not block: in a rollback, beyond the order's scope, or if it is
// forced.
func (e *evaluation) isSkipped(s *stage) bool {
	return len(s.members) == 0 && (e.Order.Spec.Reverts != "" || s.isBeyondScope || e.isForced(s.Name))
}

// previousStage returns the stage that proves the change for stage i, or nil for the first.
func (e *evaluation) previousStage(i int) *stage {
	for _, s := range slices.Backward(e.stages[:i]) {
		if !e.isSkipped(s) {
			return s
		}
	}
	return nil
}

// checkGate evaluates the gate of stage i. It runs on every reconcile, so a stage that degrades closes the next gate
// again.
func (e *evaluation) checkGate(i int) verdict {
	next := e.stages[i]
	if len(next.members) == 0 {
		cause := ": see status.warnings. Add one"
		if len(next.outOfScope) > 0 {
			cause = fmt.Sprintf(" in scope, so it cannot prove the change: spec.inScopeSpaces leaves out %s. Abort the order and create one with a wider scope", abbreviate(next.outOfScope))
		}
		return verdict{needsFix: e.isAllowed(i), message: fmt.Sprintf("stage %s has no Spaces%s, or skip the stage: wheel changeorder approve %s --stage %s --force --reason WHY -n %s",
			next.Name, cause, e.Order.Name, next.Name, e.Order.Namespace)}
	}
	if e.isForced(next.Name) {
		return opened
	}
	before := e.previousStage(i)
	if before == nil { // the first stage needs no evidence, but may need approvals
		return e.checkApprovals(next)
	}
	if result := e.checkSoak(before, next, next.WorkflowStage, "stage "+next.Name+" can begin"); !result.open {
		return result
	}
	return e.checkApprovals(next)
}

// checkSoak checks a gate's prerequisites, soak and metrics against a stage. then describes what follows the soak, and
// next is nil after the last stage.
func (e *evaluation) checkSoak(s, next *stage, gate changev1alpha1.WorkflowStage, then string) verdict {
	soaking := e.withoutUnchanged(s, next)
	checked := e.measure(soaking, gate.Soak, gate.Checks) // each Space is measured as soon as it is healthy
	checked.isMeasuring = !checked.open
	if result := e.checkPrerequisites(s, gate.Prerequisites, gate.Soak != nil); !result.open {
		return result
	}
	var end time.Time
	for _, m := range soaking.members {
		if start, paused := m.soak(); gate.Soak != nil && !m.failed && start.Add(paused+gate.Soak.Duration).After(end) {
			end = start.Add(paused + gate.Soak.Duration)
		}
	}
	if !e.Now.Before(end) || checked.reason != "" {
		return checked
	}
	return verdict{at: end, waitingFor: changev1alpha1.WaitingForSoak, isMeasuring: checked.isMeasuring, message: fmt.Sprintf(
		"%s at %s, when %s has been healthy for %s", then, end.UTC().Format(time.RFC3339), s.Name, gate.Soak.Duration)}
}

// checkPrerequisites checks that the members of a stage have the change and meet the prerequisites.
func (e *evaluation) checkPrerequisites(s *stage, prerequisites []changev1alpha1.Prerequisite, healthy bool) verdict {
	if len(s.members) == 0 {
		return verdict{message: fmt.Sprintf("stage %s has no Spaces, so that nothing is proven: see status.warnings", s.Name)}
	}
	healthy = healthy || slices.Contains(prerequisites, changev1alpha1.PrerequisiteHealthy)
	released := healthy || slices.Contains(prerequisites, changev1alpha1.PrerequisiteReleased)
	tolerated := s.tolerated()
	var blockers []*member
	for _, m := range s.members {
		if m.ahead {
			if released {
				return verdict{overtaken: m}
			}
			continue
		}
		isFailed := m.failed && (healthy || !m.hasChange)
		if isFailed && tolerated > 0 {
			tolerated--
			continue
		}
		if isFailed || !m.hasChange || released && !m.released || healthy && m.health != dispatch.Healthy {
			blockers = append(blockers, m)
		}
	}
	if len(blockers) == 0 {
		return opened
	}
	slices.SortStableFunc(blockers, func(a, b *member) int { // failed Spaces first
		if a.failed == b.failed {
			return 0
		}
		if a.failed {
			return -1
		}
		return 1
	})
	message := fmt.Sprintf("waiting for Space %s of stage %s: %s", blockers[0].Name, s.Name, strings.TrimSuffix(blockers[0].message, "."))
	if len(blockers) > 1 {
		message += fmt.Sprintf("; and for %s more", condition.Count(len(blockers)-1, "Space"))
	}
	result := verdict{message: message, blockers: blockers, waitingFor: changev1alpha1.WaitingForPrerequisites, needsFix: blockers[0].reason == condition.ReasonNoTarget}
	if blockers[0].reason == condition.ReasonCheckFailed {
		result.reason, result.waitingFor = condition.ReasonCheckFailed, changev1alpha1.WaitingForChecks
	}
	return result
}

// checkApprovals counts the approvals of a stage. Each user's latest decision applies, and authors cannot approve.
func (e *evaluation) checkApprovals(next *stage) verdict {
	var authors []string
	if next.Approvals > 0 {
		authors = e.authors(next)
	}
	last := map[string]changev1alpha1.Decision{}
	for _, decision := range e.decisions(next.Name) {
		last[decision.By] = decision
	}
	count := int32(0)
	for _, user := range sortedKeys(last) {
		switch decision := last[user]; {
		case decision.Type == changev1alpha1.DecisionReject:
			return verdict{needsFix: true, message: fmt.Sprintf("%s has rejected stage %s: %s", user, next.Name, decision.Reason)}
		case !slices.Contains(authors, user):
			count++
		}
	}
	if missing := next.Approvals - count; missing > 0 {
		return verdict{waitingFor: changev1alpha1.WaitingForApproval, message: fmt.Sprintf("stage %s needs %s from users other than %s: wheel changeorder approve %s --stage %s -n %s",
			next.Name, condition.Count(int(missing), "more approval"), strings.Join(authors, " and "), e.Order.Name, next.Name, e.Order.Namespace)}
	}
	return opened
}

// authors returns the users whose approvals do not count: the order's author, and the proposers of all revisions that
// it delivers to the stage.
func (e *evaluation) authors(next *stage) []string {
	var result []string
	if base := e.Spaces[e.Order.Spec.Space]; base != nil {
		if carried := e.named(base, e.Order.Status.PackageRevision); carried != nil {
			result = append(result, carried.Spec.ProposedBy)
		}
	}
	for _, m := range next.members {
		if !lacksChange(m) {
			continue
		}
		for _, revision := range incomingRevisions(e.Facts, m.Space, m.latest) {
			result = append(result, revision.Spec.ProposedBy)
		}
	}
	slices.Sort(result)
	result = slices.DeleteFunc(slices.Compact(result), func(user string) bool { return user == "" || user == e.Order.Spec.Author })
	return append([]string{e.Order.Spec.Author}, result...)
}

// decisions returns a stage's rejections, and its approvals of the order's contents, in order.
func (e *evaluation) decisions(stage string) []changev1alpha1.Decision {
	var result []changev1alpha1.Decision
	for _, decision := range e.Order.Spec.Decisions {
		isApproval := decision.Type == changev1alpha1.DecisionApprove && decision.Contents == e.Order.Status.Contents
		if decision.Stage == stage && (isApproval || decision.Type == changev1alpha1.DecisionReject) {
			result = append(result, decision)
		}
	}
	slices.SortFunc(result, func(a, b changev1alpha1.Decision) int { return int(a.Number - b.Number) }) // the list can be in any order
	return result
}

func (e *evaluation) isForced(stage string) bool {
	return slices.ContainsFunc(e.Order.Spec.Decisions, func(decision changev1alpha1.Decision) bool {
		return decision.Type == changev1alpha1.DecisionForce && decision.Stage == stage && decision.Contents == e.Order.Status.Contents
	})
}
