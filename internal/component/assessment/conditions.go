package assessment

import (
	"slices"
	"strings"
)

// summaryTypes are the condition types that describe the whole object, in order of precedence.
var summaryTypes = []string{"Ready", "Available", "Healthy", "Succeeded"}

// essentialTypes indicate a problem when False, regardless of the summary.
var essentialTypes = []string{"Accepted", "Admitted", "Available", "Healthy", "Programmed", "Reconciled", "ResolvedRefs", "Succeeded", "Synced", "Valid"}

// verdictTypes indicate a failure when False. Other conditions are also False during normal progress.
var verdictTypes = []string{"Accepted", "Admitted", "ResolvedRefs", "Succeeded", "Valid"}

// conditionSet is a list of conditions with the context to interpret them.
type conditionSet struct {
	conditions []condition
	subject    *subject
	phase      meaning
	// summary is the zero condition if there is none.
	summary condition
}

func newConditionSet(conditions []condition, s *subject, phase meaning) conditionSet {
	set := conditionSet{conditions: conditions, subject: s, phase: phase}
	for _, summaryType := range summaryTypes {
		if i := slices.IndexFunc(conditions, func(c condition) bool { return strings.EqualFold(c.conditionType, summaryType) }); i >= 0 {
			set.summary = conditions[i]
			break
		}
	}
	return set
}

// isReady reports whether the condition Ready is True.
func (set conditionSet) isReady() bool {
	return set.summary.status == statusTrue && strings.EqualFold(set.summary.conditionType, "Ready")
}

// isConfirmed reports whether the summary or the phase says that the object has reached its goal.
func (set conditionSet) isConfirmed() bool {
	return set.summary.status == statusTrue || set.phase == achieved
}

// problem returns the worst problem, or the zero Result.
func (set conditionSet) problem() Result {
	var problem Result
	if state := set.stateOfSummary(); state != "" {
		problem = Result{State: state, Reason: set.summary.reason, Message: set.summary.describe()}
	}
	for _, c := range set.conditions {
		if problem.State == Failed || c.conditionType == set.summary.conditionType || c.isStale(set.subject.generation) {
			continue
		}
		if state := set.stateOf(c); state != "" && state != problem.State {
			problem = worse(problem, Result{State: state, Reason: c.reason, Message: c.describe()})
		}
	}
	return worse(problem, set.outdated())
}

// outdated requires the summary to be current. Other conditions may lag if something shows that the controller has seen the generation,
// because many controllers do not rewrite a condition that has not changed.
func (set conditionSet) outdated() Result {
	generation := set.subject.generation
	if set.summary.isStale(generation) {
		return set.summary.outdated(generation)
	}
	if observed, _ := observedGeneration(set.subject.status); observed == generation ||
		slices.ContainsFunc(set.conditions, func(c condition) bool { return c.generation >= generation }) {
		return Result{}
	}
	for _, c := range set.conditions {
		if c.isStale(generation) && (set.summary.conditionType == "" || slices.Contains(essentialTypes, c.conditionType)) {
			return c.outdated(generation)
		}
	}
	return Result{}
}

func (set conditionSet) stateOfSummary() State {
	c := set.summary
	if c.conditionType == "" || c.status == statusTrue || c.isStale(set.subject.generation) || set.isScaledToZero(c) {
		return ""
	}
	return stateOfUnmet(c)
}

// stateOf returns the state that a condition other than the summary calls for, or "" if it shows no problem.
func (set conditionSet) stateOf(c condition) State {
	class, partial := conditionMeaning(c.conditionType)
	switch {
	case c.status == statusTrue:
		return set.stateOfTrue(c, class, partial)
	case c.status == statusFalse && slices.Contains(essentialTypes, c.conditionType) && !set.isScaledToZero(c):
		return stateOfUnmet(c)
	case c.status == statusFalse && c.reason == "ProgressDeadlineExceeded":
		return Failed
	case set.summary.status == statusTrue || class == broken || class == transitional || isOptOut(c.reason) || set.isScaledToZero(c):
		return ""
	case partial && set.phase != neutral && isAboutSideTask(c.conditionType):
		return ""
	case c.status == statusFalse && meaningOf(c.reason) == broken:
		return Failed
	case c.status == statusFalse && strings.HasSuffix(c.conditionType, "Healthy"):
		return Progressing
	case class == achieved && set.phase != achieved && (!partial || set.phase != operating):
		return stateOfUnmet(c)
	}
	return ""
}

func (set conditionSet) stateOfTrue(c condition, class meaning, partial bool) State {
	switch {
	case c.conditionType == "Stalled":
		return Failed
	case c.conditionType == "Reconciling":
		return Progressing
	case class == broken && !(partial && (set.isReady() || isAboutSideTask(c.conditionType))) && !set.isSuperseded(c):
		return Failed
	case set.isReady() || set.phase == achieved:
		return ""
	case class == transitional && (!partial || set.summary.status != statusTrue) && !set.isSuperseded(c):
		if meaningOf(c.reason) != achieved { // a Deployment stays Progressing, with NewReplicaSetAvailable
			return Progressing
		}
	case strings.HasPrefix(c.conditionType, "Complete") && meaningOf(c.reason) == broken:
		return Failed
	case c.conditionType == "Running" && c.message == "Running reconciliation": // all operators built with Operator SDK's Ansible plugin
		return Progressing
	}
	return ""
}

// isSuperseded reports whether c is a historical entry that stays True: the phase is good, and a later condition
// reports success.
func (set conditionSet) isSuperseded(c condition) bool {
	return (set.phase == achieved || set.phase == operating) && c.transition != "" && slices.ContainsFunc(set.conditions, func(later condition) bool {
		class, partial := conditionMeaning(later.conditionType)
		return later.status == statusTrue && later.transition > c.transition && !partial && (class == achieved || class == operating)
	})
}

// isScaledToZero reports whether the object is unavailable because its spec asks for no replicas.
func (set conditionSet) isScaledToZero(c condition) bool {
	replicas, found := integerAt(set.subject.spec, "replicas")
	return c.conditionType == "Available" && found && replicas == 0
}

// stateOfUnmet classifies a condition that should be True and is not.
func stateOfUnmet(c condition) State {
	if c.status != statusFalse {
		return Progressing
	}
	if reason := meaningOf(c.reason); reason == broken || reason != transitional && slices.Contains(verdictTypes, c.conditionType) {
		return Failed
	}
	return Progressing
}
