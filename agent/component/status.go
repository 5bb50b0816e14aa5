package component

import (
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/dispatchertrait"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// stages lists the conditions of the pipeline in order; Ready summarizes them. Workflow applies only to definitions
// that have one.
var stages = []string{condition.Verified, condition.Rendered, condition.Workflow, condition.Applied, condition.Healthy}

// statusAfter computes the complete status from a pass.
func statusAfter(pass *pass) corev1alpha1.ComponentStatus {
	component := pass.component
	healthy := pass.halt == nil && pass.verdict.Healthy
	status := corev1alpha1.ComponentStatus{
		ObservedGeneration: component.Generation,
		Conditions:         component.DeepCopy().Status.Conditions,
	}
	keepLifecycle(pass, &status)
	status.Assessment = assessmentAfter(component, pass.assessed, healthy, pass.now)
	if waits := pass.halt != nil && pass.halt.waits; !waits {
		status.IsHealthy = &healthy
		if component.Spec.Revision != "" && status.Assessment.WithheldRevision == "" {
			status.Health = []corev1alpha1.RevisionHealth{{Revision: component.Spec.Revision, IsHealthy: healthy}}
		}
	}
	if pass.verdict != nil {
		status.Details = truncateDetails(pass.verdict.Details)
	}
	var exportsError error
	if healthy {
		exportsError = pass.verdict.ExportsError
		if len(pass.verdict.Exports) > 0 {
			status.Exports = encodeStable(pass.verdict.Exports, component.Status.Exports)
		}
	}
	conditions, skipped := conditionsAfter(pass)
	status.SkippedConditions = skipped
	if !pass.showsWorkflow() {
		meta.RemoveStatusCondition(&status.Conditions, condition.Workflow)
	}
	summary := readyCondition(conditions, skipped, exportsError, pass.afterError)
	if healthy {
		summary.Message += unassessedNote(pass)
	}
	for _, cond := range append(conditions, summary) {
		setCondition(&status, pass, cond)
	}
	pass.progress(summary, exportsError).set(&status, pass)
	setPruning(&status, pass)
	setRetained(&status, pass)
	setSpecWarnings(&status, pass)
	status.AwaitedActions = hubrequest.Awaited(component, status, pass.awaitedReason(), pass.startTime)
	return status
}

// setSpecWarnings reports a dispatcher that is ignored. A pass that rendered nothing leaves the condition as it is.
func setSpecWarnings(status *corev1alpha1.ComponentStatus, pass *pass) {
	if pass.rendering == nil {
		return
	}
	if warning := dispatchertrait.Warning(pass.rendering.Dispatcher()); warning != "" {
		setCondition(status, pass, metav1.Condition{
			Type: condition.SpecWarnings, Status: metav1.ConditionTrue, Reason: condition.ReasonWarned, Message: warning,
		})
		return
	}
	meta.RemoveStatusCondition(&status.Conditions, condition.SpecWarnings)
}

// setPruning reports the objects that await pruning. If the pipeline halted earlier, the previous condition is kept.
func setPruning(status *corev1alpha1.ComponentStatus, pass *pass) {
	pruning := conditionOf(*status, condition.Pruning)
	switch {
	case len(pass.unpruned()) > 0:
		pruning = metav1.Condition{Type: condition.Pruning, Status: metav1.ConditionTrue, Reason: condition.ReasonDeleting,
			Message: pass.resolved.Text(fmt.Sprintf("No longer rendered, but not deleted yet: %v.", pass.unpruned()))}
	case pass.halt == nil || pruning.Status == "":
		meta.RemoveStatusCondition(&status.Conditions, condition.Pruning)
		return
	}
	setCondition(status, pass, pruning)
}

// unpruned returns the objects that are no longer rendered but still exist.
func (p *pass) unpruned() apply.Failures {
	if p.delivery == nil {
		return nil
	}
	return p.delivery.Left
}

// setCondition sets a condition. The transition time changes only if the condition's status does.
func setCondition(status *corev1alpha1.ComponentStatus, pass *pass, cond metav1.Condition) {
	cond.ObservedGeneration = pass.component.Generation
	cond.Message = pass.withHint(cond.Message)
	cond.LastTransitionTime = metav1.NewTime(pass.now)
	meta.SetStatusCondition(&status.Conditions, cond)
}

// keepLifecycle copies the lifecycle and workflow state into status, for later reconciles.
func keepLifecycle(pass *pass, status *corev1alpha1.ComponentStatus) {
	before := pass.component.Status
	status.Lifecycle, status.Workflow, status.WorkflowRun = before.Lifecycle, before.Workflow, before.WorkflowRun
	status.WorkflowRequest, status.HubRequest, status.HelmReleases = pass.lifecycle.request, before.HubRequest, pass.releases
	if pass.lifecycle.change != nil {
		status.Lifecycle = pass.lifecycle.change
	}
	if pass.lifecycle.run != nil {
		status.WorkflowRun = encodeStable(pass.lifecycle.run, before.WorkflowRun)
	}
	if len(pass.lifecycle.state) > 0 {
		status.Workflow = encodeStable(pass.lifecycle.state, before.Workflow)
	}
}

// conditionsAfter returns a condition for each stage. Passed stages are True, the halted stage has the reason, and
// later stages refer to it. skipped lists the types of those later stages.
func conditionsAfter(pass *pass) (conditions []metav1.Condition, skipped []string) {
	conditions = make([]metav1.Condition, 0, len(stages)+1)
	blocked := pass.halt != nil && pass.halt.stage == condition.Workflow && pass.halt.reason == condition.ReasonEvaluationExceeded
	for _, stage := range stages {
		switch {
		case stage == condition.Workflow && blocked: // the run does not record this error
			conditions = append(conditions, haltedCondition(pass, stage))
		case stage == condition.Workflow && !pass.showsWorkflow():
		case stage == condition.Workflow && pass.lifecycle.current() != nil:
			conditions = append(conditions, workflowCondition(pass))
		case pass.halt != nil && pass.halt.stage == stage:
			conditions = append(conditions, haltedCondition(pass, stage))
		case pass.hasPassed(stage):
			conditions = append(conditions, passedCondition(pass, stage))
		default:
			conditions, skipped = append(conditions, skippedCondition(pass, stage)), append(skipped, stage)
		}
	}
	return conditions, skipped
}

// hasPassed reports whether the pipeline completed stage.
func (p *pass) hasPassed(stage string) bool {
	if p.halt == nil || stage == condition.Verified {
		return true
	}
	if p.halt.stage == condition.Workflow {
		return stage != condition.Healthy && p.lifecycle.isDispatched() && p.rendering != nil
	}
	if stage == condition.Rendered && p.rendering == nil {
		return false
	}
	return slices.Index(stages, stage) < slices.Index(stages, p.halt.stage)
}

// showsWorkflow reports whether the status has a Workflow condition.
func (p *pass) showsWorkflow() bool {
	if p.lifecycle.change == nil {
		return conditionOf(p.component.Status, condition.Workflow).Status != "" || p.halt != nil && p.halt.stage == condition.Workflow
	}
	return p.lifecycle.hasWorkflow
}

func haltedCondition(pass *pass, stage string) metav1.Condition {
	stopped := metav1.Condition{Type: stage, Status: metav1.ConditionFalse, Reason: pass.halt.reason, Message: pass.halt.message}
	if (stage == condition.Workflow || stage == condition.Healthy) && pass.halt.waits {
		stopped.Status = metav1.ConditionUnknown
	}
	return stopped
}

// workflowCondition reports the progress of the change's workflow, regardless of where the pipeline halted.
func workflowCondition(pass *pass) metav1.Condition {
	if run := pass.lifecycle.current(); run.Phase == workflow.PhaseSucceeded {
		return metav1.Condition{Type: condition.Workflow, Status: metav1.ConditionTrue, Reason: condition.ReasonWorkflowSucceeded,
			Message: fmt.Sprintf("The %s workflow has succeeded.", run.Kind)}
	}
	halted := pass.workflowHalt()
	cond := metav1.Condition{Type: condition.Workflow, Status: metav1.ConditionFalse, Reason: halted.reason, Message: halted.message}
	if halted.waits && (pass.halt == nil || pass.halt.waits) {
		cond.Status = metav1.ConditionUnknown
	}
	return cond
}

func passedCondition(pass *pass, stage string) metav1.Condition {
	switch stage {
	case condition.Verified:
		reason, message := pass.identity.Describe()
		return metav1.Condition{Type: stage, Status: metav1.ConditionTrue, Reason: reason, Message: message}
	case condition.Rendered:
		return metav1.Condition{Type: stage, Status: metav1.ConditionTrue, Reason: condition.ReasonRendered,
			Message: fmt.Sprintf("The definition renders %s.", condition.Count(len(pass.rendering.Outputs), "object"))}
	case condition.Workflow:
		return metav1.Condition{Type: stage, Status: metav1.ConditionTrue, Reason: condition.ReasonWorkflowSucceeded,
			Message: "There is no workflow to run."}
	case condition.Applied:
		return metav1.Condition{Type: stage, Status: metav1.ConditionTrue, Reason: condition.ReasonApplied,
			Message: fmt.Sprintf("%s as rendered on the cluster.", objectsAre(len(pass.delivery.States)))}
	}
	cond := metav1.Condition{Type: stage, Status: metav1.ConditionFalse, Reason: pass.verdict.Reason, Message: pass.verdict.Message}
	if pass.verdict.Healthy {
		cond.Status, cond.Message = metav1.ConditionTrue, cond.Message+unassessedNote(pass)
	}
	return cond
}

// skippedCondition returns the condition of a stage that was not reached: Unknown during a wait, and False after a
// failure.
func skippedCondition(pass *pass, stage string) metav1.Condition {
	status := metav1.ConditionFalse
	if pass.halt.waits {
		status = metav1.ConditionUnknown
	}
	message := condition.NotJudged(pass.halt.stage)
	if stage == condition.Applied {
		message = condition.NotApplied(pass.halt.stage)
	}
	return metav1.Condition{Type: stage, Status: status, Reason: pass.halt.reason, Message: message}
}

// readyCondition is True if all stages are. Otherwise it mirrors the first stage that is not True, preferring one that
// was not skipped.
func readyCondition(conditions []metav1.Condition, skipped []string, exportsError, afterError error) metav1.Condition {
	var cause *metav1.Condition
	for i, cond := range conditions {
		if cond.Status != metav1.ConditionTrue && (cause == nil || slices.Contains(skipped, cause.Type)) {
			cause = &conditions[i]
		}
	}
	if cause != nil {
		return metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: cause.Reason, Message: cause.Message}
	}
	if exportsError != nil {
		return metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonExportsFailed,
			Message: fmt.Sprintf("Healthy, but exports cannot be evaluated: %v.", exportsError)}
	}
	if afterError != nil {
		return metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonTraitFailed,
			Message: fmt.Sprintf("Healthy, but a trait cannot add its objects: %v.", afterError)}
	}
	return metav1.Condition{Type: condition.Ready, Status: metav1.ConditionTrue, Reason: condition.ReasonReady,
		Message: "Everything is applied and healthy."}
}

// encodeStable encodes value, but returns before if that is equivalent JSON. The value was decoded from JSON, so
// encoding cannot fail.
func encodeStable(value any, before *runtime.RawExtension) *runtime.RawExtension {
	encoded, err := json.Marshal(value)
	if err != nil || before != nil && sameJSON(before.Raw, encoded) {
		return before
	}
	return &runtime.RawExtension{Raw: encoded}
}

func sameJSON(a, b []byte) bool {
	var first, second any
	return json.Unmarshal(a, &first) == nil && json.Unmarshal(b, &second) == nil && equality.Semantic.DeepEqual(first, second)
}

func objectsAre(n int) string {
	if n == 1 {
		return "1 object is"
	}
	return fmt.Sprintf("%d objects are", n)
}

func isReady(status corev1alpha1.ComponentStatus) bool {
	return meta.IsStatusConditionTrue(status.Conditions, condition.Ready)
}
