package gate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxHeld limits the number of blocking Spaces that a status lists.
const maxHeld = 50

// Decision is the next step of an order.
type Decision struct {
	Phase changev1alpha1.ChangeOrderPhase
	// Reason and Message describe what the order is waiting for, or how it ended.
	Reason, Message string
	// Stages is the current status of each stage.
	Stages []changev1alpha1.StageStatus
	// Next is the stage that the change enters, or "".
	Next string
	// Promote lists the Spaces that receive the change now, sorted by name.
	Promote []string
	// Evidence lists the Spaces whose health opens the gate.
	Evidence []changev1alpha1.RecordedSpace
	// Confirm is true if the Evidence Spaces with a target must be confirmed healthy before the order proceeds.
	Confirm bool
	Held    []changev1alpha1.HeldSpace
	// Warnings are the warnings of the current plan.
	Warnings []string
	// Withheld are the revisions that must not be published when the order ends.
	Withheld []Withheld
	// At is when to reevaluate if no event arrives first, or zero.
	At time.Time
	// WaitingFor identifies the gate condition that the order is waiting for, if any.
	WaitingFor changev1alpha1.WaitingFor
	// Measurements are the state of the checks, Probes the measurements that are due, and MeasureAt when the next ones are.
	Measurements []changev1alpha1.Measurement
	Probes       []Probe
	MeasureAt    time.Time
	// Authors are the users whose approvals do not count, for each stage with an approval that is not recorded yet.
	Authors map[string][]string
	// Rollback is an order that must be created before this one ends, or nil.
	Rollback *changev1alpha1.ChangeOrder
}

// evaluation holds the state of one call of Decide.
type evaluation struct {
	Facts
	workflow *changev1alpha1.PinnedWorkflow
	stages   []*stage
	// entering is the stage that the change enters, and proving the one that has to prove it. Either can be nil.
	entering, proving *stage
	// needsFix is true if no Space has failed, but waiting will not help. hasArrived is true if the change is proven up
	// to the last allowed stage.
	needsFix, hasArrived bool
	decision             Decision
}

// Decide evaluates an order whose workflow is pinned.
func Decide(facts Facts) Decision {
	e := &evaluation{Facts: facts, workflow: facts.Order.Status.Workflow}
	plan, err := NewPlan(facts, e.workflow.WorkflowSpec)
	e.readStages(plan)
	if plan != nil {
		e.decision.Warnings = plan.Warnings
	}
	switch aborted, rollback, reverting := abortOf(facts.Order), rolledBackBy(facts), revertedBy(facts); {
	case rollback != nil:
		e.endRolledBack(rollback)
	case aborted != nil:
		e.end(changev1alpha1.PhaseAborted, condition.ReasonAborted, fmt.Sprintf("%s has aborted it: %s", aborted.By, aborted.Reason))
	case e.isRevisionDeleted():
		e.end(changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, fmt.Sprintf(
			"revision %d of Space %s, which it carries, was deleted: create another order", facts.Order.Status.RevisionNumber, facts.Order.Spec.Space))
	case reverting != nil:
		e.end(changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, fmt.Sprintf(
			"ChangeOrder %s rolls back change %d, which is in this one too: create another order for the rest when that one has ended",
			reverting.Name, min(reverting.Status.RevisionNumber, facts.Order.Status.RevisionNumber)))
	case plan == nil || err != nil:
		e.refusePlan(err.Error())
	default:
		e.advance()
	}
	e.endIfStuck()
	e.endIfWithdrawn()
	if e.decision.Phase.HasEnded() {
		e.decision.Measurements, e.decision.Probes, e.decision.MeasureAt, e.decision.WaitingFor = facts.Order.Status.Measurements, nil, time.Time{}, ""
	}
	e.describeStages()
	e.addWarnings()
	e.addAuthors()
	return e.decision
}

// isRevisionDeleted reports whether the order's revision was deleted. A revision with unapproved files may have reused
// its name and number.
func (e *evaluation) isRevisionDeleted() bool {
	base := e.Spaces[e.Order.Spec.Space]
	if base == nil {
		return false
	}
	carried := e.named(base, e.Order.Status.PackageRevision)
	return carried == nil || carried.UID != e.Order.Status.PackageRevisionUID
}

func (e *evaluation) readStages(plan *Plan) {
	for i, spec := range e.workflow.Stages {
		s := &stage{WorkflowStage: spec}
		if plan != nil && i < len(plan.Stages) {
			s.outOfScope, s.isBeyondScope = plan.outOfScope[i], plan.isBeyondScope(i)
			for _, name := range plan.Stages[i] {
				m := newMember(e.Facts, e.Spaces[name], spec.Offline)
				if m.ahead && !e.isPlanned(i, name) { // it joined with a newer change, so this order ignores it
					continue
				}
				s.members = append(s.members, m)
			}
		}
		e.readFailedChecks(s)
		e.stages = append(e.stages, s)
	}
}

func (e *evaluation) isPlanned(i int, space string) bool {
	return i < len(e.Order.Status.Stages) && slices.Contains(e.Order.Status.Stages[i].Spaces, space)
}

func (e *evaluation) end(phase changev1alpha1.ChangeOrderPhase, reason, message string) {
	e.decision.Phase, e.decision.Reason, e.decision.Message = phase, reason, message
}

func (e *evaluation) wait(reason, message string) {
	e.end(changev1alpha1.PhaseWaiting, reason, message)
}

func (e *evaluation) refusePlan(message string) {
	e.needsFix = true
	e.wait(condition.ReasonPlanRefused, message)
}

// waitAt waits at a closed gate, which the Spaces of a stage have to open.
func (e *evaluation) waitAt(closed verdict, s *stage, prefix string) {
	e.decision.At, e.decision.WaitingFor, e.needsFix = closed.at, closed.waitingFor, closed.needsFix
	e.hold(s, closed.blockers)
	e.wait(cmp.Or(closed.reason, condition.ReasonGateClosed), prefix+closed.message)
}

func (e *evaluation) waitPaused() {
	e.wait(condition.ReasonPaused, fmt.Sprintf("it is paused: wheel changeorder resume %s -n %s", e.Order.Name, e.Order.Namespace))
}

// supersede ends an order whose evidence has moved on to a newer change.
func (e *evaluation) supersede(by *member) {
	e.end(changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, fmt.Sprintf(
		"Space %s has revision %d, which was made from a newer change, and proves nothing about this one", by.Name, by.latest.Status.Revision))
}

// advance finds the first stage that lacks the change, and promotes as far as its gate allows.
func (e *evaluation) advance() {
	i := slices.IndexFunc(e.stages, func(s *stage) bool {
		return !s.reached() && !e.isSkipped(s)
	})
	if i < 0 {
		e.complete()
		return
	}
	next := e.stages[i]
	e.decision.Next, e.entering, e.proving = next.Name, next, e.previousStage(i)
	result := e.checkGate(i)
	e.hasArrived = !e.isAllowed(i) && len(result.blockers) == 0 && !result.isMeasuring
	before := cmp.Or(e.proving, next)
	if before != next {
		e.decision.Evidence, e.decision.Confirm = evidence(before), needsHealth(next.WorkflowStage) && !e.isForced(next.Name)
	}
	switch {
	case result.overtaken != nil:
		e.supersede(result.overtaken)
	case e.Order.Spec.PromoteTo != "" && !hasStage(*e.workflow, e.Order.Spec.PromoteTo):
		e.refusePlan(unknownStage(e.Order.Spec.PromoteTo, *e.workflow))
	case !result.open:
		e.waitAt(result, before, "")
	case e.Order.Spec.Paused:
		e.waitPaused()
	case !e.isAllowed(i):
		e.decision.WaitingFor = changev1alpha1.WaitingForPromotion
		e.wait(condition.ReasonWaiting, fmt.Sprintf("stage %s is waiting for promotion: wheel changeorder promote %s --to %s -n %s", next.Name, e.Order.Name, next.Name, e.Order.Namespace))
	case next.count(isUnhealthy) > next.tolerated():
		failed := filter(next.members, isUnhealthy)
		e.hold(next, failed)
		e.wait(condition.ReasonTooManyFailures, fmt.Sprintf("stage %s has stopped, since Space %s failed: %s", next.Name, failed[0].Name, failed[0].message))
	default:
		e.promote(next)
	}
}

func filter(members []*member, match func(*member) bool) []*member {
	return slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return !match(m) })
}

func needsHealth(next changev1alpha1.WorkflowStage) bool {
	return next.Soak != nil || slices.Contains(next.Prerequisites, changev1alpha1.PrerequisiteHealthy)
}

// isAllowed reports whether spec.promoteTo permits stage i.
func (e *evaluation) isAllowed(i int) bool {
	last := slices.IndexFunc(e.stages, func(s *stage) bool { return s.Name == e.Order.Spec.PromoteTo })
	return last >= i || e.stages[i].Name == baseStage && last == i-1
}

// promote selects the Spaces that receive the change, up to the stage's maxConcurrency.
func (e *evaluation) promote(next *stage) {
	busy := filter(next.members, func(m *member) bool { return m.hasChange && !m.settled() })
	free := rollout.Portion(next.MaxConcurrency, len(next.members), len(next.members)) - len(busy)
	held := filter(next.members, isStuck)
	var open []*member
	for _, m := range next.members {
		if !lacksChange(m) || m.failed {
			continue
		}
		if m.latest == nil { // there is no clone to merge into yet
			held = append(held, m)
			continue
		}
		if reason, message := e.blocker(m); message != "" {
			m.reason, m.message = reason, message
			held = append(held, m)
			continue
		}
		open = append(open, m)
	}
	slices.SortStableFunc(open, func(a, b *member) int { // Spaces that already have a draft go first
		return boolToInt(a.draft == nil) - boolToInt(b.draft == nil)
	})
	for _, m := range open[:min(len(open), max(free, 0))] {
		e.decision.Promote = append(e.decision.Promote, m.Name)
	}
	if len(e.decision.Promote) == 0 && len(open) > 0 { // all slots are in use; report stalled Spaces first
		slices.SortStableFunc(busy, func(a, b *member) int {
			return boolToInt(a.reason == condition.ReasonProgressing) - boolToInt(b.reason == condition.ReasonProgressing)
		})
		held, open = append(busy, held...), nil
	}
	e.hold(next, held)
	switch taken := next.count(func(m *member) bool { return m.hasChange }); {
	case len(open) > 0:
		e.end(changev1alpha1.PhasePromoting, condition.ReasonProgressing, fmt.Sprintf("stage %s is getting the change: %d of %d Spaces have it", next.Name, taken, len(next.members)))
	case len(held) > 0:
		e.decision.WaitingFor = map[string]changev1alpha1.WaitingFor{
			condition.ReasonWindowClosed: changev1alpha1.WaitingForWindow, condition.ReasonQueued: changev1alpha1.WaitingForQueue,
		}[held[0].reason]
		e.wait(held[0].reason, fmt.Sprintf("Space %s of stage %s: %s", held[0].Name, next.Name, held[0].message))
	}
}

func boolToInt(value bool) int {
	if value {
		return 1
	}
	return 0
}

// blocker returns what keeps a Space from changing, for reasons unrelated to this change.
func (e *evaluation) blocker(m *member) (reason, message string) {
	if other := otherGate(e.Order, m.Space, e.entering.Name); other != "" {
		e.needsFix = true
		return condition.ReasonPlanRefused, other
	}
	// A rollback is published during a pause, so that the Space resumes with it.
	if by := PausedBy(m.Space, e.Spaces); by != "" && e.Order.Spec.Reverts == "" {
		return condition.ReasonPaused, DescribePause(m.Namespace, by)
	}
	closed, nextTransition := CheckWindows(WindowsFor(m.Space, e.Windows), Attributes(m.Space, e.Spaces), e.Order.Namespace+"/"+e.Order.Name, e.Now)
	e.decision.At = rollout.Earlier(e.decision.At, nextTransition)
	if closed != nil {
		return condition.ReasonWindowClosed, closed.String()
	}
	if m.draft == nil {
		if _, _, err := changeRange(e.Facts, m.Space, m.latest); err != nil {
			return condition.ReasonWaiting, err.Error()
		}
	}
	if other := holder(e.Facts, m.Name); other != "" {
		return condition.ReasonQueued, fmt.Sprintf("it waits for ChangeOrder %s, which is in progress: wheel changeorder status %s -n %s", other, other, e.Order.Namespace)
	}
	return "", ""
}

// complete evaluates the final gate, once every stage has the change.
func (e *evaluation) complete() {
	last, final := slices.DeleteFunc(slices.Clone(e.stages), e.isSkipped), e.workflow.Final.Prerequisites
	summary, proof := "rolled back in all stages", "all are healthy"
	if e.Order.Spec.Reverts == "" && len(last) > 0 { // otherwise the last stage is the base, which proves nothing
		last = last[len(last)-1:]
		summary, proof = "all stages have the change", last[0].Name+" is healthy with it"
		if slices.ContainsFunc(e.stages, func(s *stage) bool { return s.isBeyondScope }) {
			summary = "all stages in scope have the change"
		}
		if e.isNoOp() {
			summary = "it changed nothing: " + summary + " already"
		}
	}
	e.decision.Confirm = slices.Contains(final, changev1alpha1.PrerequisiteHealthy)
	for _, s := range last {
		e.decision.Evidence = append(e.decision.Evidence, evidence(s)...)
		e.proving = s
		result := e.checkSoak(s, nil, changev1alpha1.WorkflowStage{Prerequisites: final, Soak: e.workflow.Final.Soak, Checks: e.workflow.Final.Checks}, "it can complete")
		if result.overtaken != nil {
			e.supersede(result.overtaken)
			return
		}
		if !result.open {
			e.waitAt(result, s, summary+"; ")
			return
		}
	}
	if e.Order.Spec.Paused { // ending would lift the pause from clusters that still wait for the change
		e.waitPaused()
		return
	}
	if e.decision.Confirm {
		e.end(changev1alpha1.PhaseComplete, condition.ReasonReady, summary+", and "+proof)
		return
	}
	e.end(changev1alpha1.PhaseUnverified, condition.ReasonReady, summary+"; the workflow asks for no proof that they are healthy with it")
}
