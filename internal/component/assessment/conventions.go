package assessment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// byConventions assesses a custom resource without a rule. It is healthy unless its status shows a problem.
func byConventions(s *subject) Result {
	if len(s.status) == 0 {
		return Result{State: Healthy, Unassessed: true, Message: "it was not assessed: it has no status, and its kind has no health rule"}
	}
	if problem := firstProblem(s); problem.State != "" {
		return problem
	}
	return healthy("its status shows no problem")
}

// firstProblem returns the worst problem that the status shows by common conventions, or the zero Result. A
// controller's own summary takes precedence over details, because it knows which of them matter.
func firstProblem(s *subject) Result {
	phase, phaseProblem := readPhases(s.status)
	conditions := newConditionSet(conditionsOf(s.status), s, phase)
	problem := worse(worse(conditions.problem(), phaseProblem), flagProblem(s.status))
	if conditions.isReady() {
		return problem
	}
	problem = worse(worse(problem, attachmentProblem(s)), replicaProblem(s))
	if conditions.isConfirmed() {
		return problem
	}
	if phase == neutral {
		problem = worse(problem, detailProblem(s.status))
	}
	if phase != operating {
		problem = worse(problem, errorProblem(s.status))
	}
	if problem.State == "" && phase == neutral && awaitsConditions(s.status) {
		return progressing("NoConditions", "its controller has reported no condition yet")
	}
	return problem
}

// phaseFields summarize a status in one word.
var phaseFields = []string{"phase", "state", "status", "health"}

// readPhases returns the worst meaning among the phaseFields, and their problem.
func readPhases(status map[string]any) (meaning, Result) {
	worst, problem := neutral, Result{}
	for _, field := range phaseFields {
		if value := stringAt(status, field); value != "" {
			class := meaningOf(value)
			worst, problem = max(worst, class), worse(problem, valueProblem(class, field, value, status))
		}
	}
	return worst, problem
}

// valueProblem describes a field of a status, with the message next to it.
func valueProblem(class meaning, path, value string, holder map[string]any) Result {
	if class != broken && class != transitional {
		return Result{}
	}
	result := progressing("", withDetail("status."+path+" is "+value, cmp.Or(stringAt(holder, "message"), stringAt(holder, "reason"))))
	if class == broken {
		result.State = Failed
	}
	if !strings.Contains(value, " ") {
		result.Reason = value
	}
	return result
}

func flagProblem(status map[string]any) Result {
	for _, field := range []string{"ready", "healthy", "readyToUse"} {
		if status[field] == false || strings.EqualFold(stringAt(status, field), statusFalse) {
			return progressing("", "status."+field+" is false")
		}
	}
	return Result{}
}

func errorProblem(status map[string]any) Result {
	for _, field := range []string{"error", "errMsg", "errorMessage", "failureMessage", "failureReason"} {
		if message := cmp.Or(stringAt(status, field), stringAt(mapAt(status, field), "message")); message != "" {
			return failed("", "status."+field+": "+message)
		}
	}
	return Result{}
}

// phaseSuffixes end the names of fields that hold a phase, or parts that have one.
var phaseSuffixes = []string{"Phase", "State", "Status", "Statuses", "statuses", "Health", "Result", "lastOperation"}

// detailProblem reads phases under other names, such as clusterStatus, and those of parts, such as applicationState.state or
// componentStatus.proxy.status.
func detailProblem(status map[string]any) Result {
	var fields []string
	for field := range status {
		hasSuffix := slices.ContainsFunc(phaseSuffixes, func(suffix string) bool { return strings.HasSuffix(field, suffix) })
		if (hasSuffix || slices.Contains(phaseFields, field)) && !isAboutSideTask(field) {
			fields = append(fields, field)
		}
	}
	slices.Sort(fields)
	var problem Result
	for _, field := range fields {
		value, nested := stringAt(status, field), mapAt(status, field)
		problem = worse(problem, valueProblem(meaningOf(value), field, value, status))
		problem = worse(problem, partProblem(field, nested))
		for _, name := range slices.Sorted(maps.Keys(nested)) {
			problem = worse(problem, partProblem(field+"."+name, mapAt(nested, name)))
		}
		for i, entry := range listAt(status, field) {
			part, _ := entry.(map[string]any)
			problem = worse(problem, partProblem(fmt.Sprintf("%s[%d]", field, i), part))
		}
	}
	return problem
}

func partProblem(path string, part map[string]any) Result {
	var problem Result
	for _, name := range phaseFields {
		if value := stringAt(part, name); value != "" {
			problem = worse(problem, valueProblem(meaningOf(value), path+"."+name, value, part))
		}
	}
	return problem
}

// replicaProblem reads the counters of workloads. An absent counter may be zero or unknown to the kind, so it is ignored.
func replicaProblem(s *subject) Result {
	desired, found := integerAt(s.spec, "replicas")
	if !found {
		desired, _ = integerAt(s.status, "replicas")
	}
	for _, field := range []string{"readyReplicas", "availableReplicas"} {
		if count, found := integerAt(s.status, field); found && count < desired {
			return progressing("LessReady", fmt.Sprintf("status.%s is %d of %d", field, count, desired))
		}
	}
	if count, _ := integerAt(s.status, "unavailableReplicas"); count > 0 {
		return progressing("LessAvailable", fmt.Sprintf("status.unavailableReplicas is %d", count))
	}
	return Result{}
}

// attachmentProblem reads the conditions that routes and policies have for each gateway, listener or router. Outdated entries count
// only if there are no others, since controllers leave behind those of former parents.
func attachmentProblem(s *subject) Result {
	var problem, outdated Result
	hasCurrent := false
	for _, field := range []string{"parents", "ancestors", "listeners", "ingress"} {
		for i, entry := range listAt(s.status, field) {
			holder, _ := entry.(map[string]any)
			found := newConditionSet(conditionsOf(holder), s, neutral).problem()
			if found.State != "" {
				found.Message = fmt.Sprintf("status.%s[%d]: %s", field, i, found.Message)
			}
			if found.Reason == reasonNotObserved {
				outdated = worse(outdated, found)
			} else {
				problem, hasCurrent = worse(problem, found), true
			}
		}
	}
	if hasCurrent {
		return problem
	}
	return outdated
}

// awaitsConditions reports whether a status is only a skeleton with an empty list of conditions. With any other content, such as an
// observedGeneration, it may be final: some controllers list only problems.
func awaitsConditions(status map[string]any) bool {
	if conditions, isList := status["conditions"].([]any); !isList || len(conditions) > 0 {
		return false
	}
	for _, value := range status {
		if list, isList := value.([]any); isList && len(list) == 0 {
			continue
		}
		if value != nil && value != "" && value != int64(0) {
			return false
		}
	}
	return true
}
