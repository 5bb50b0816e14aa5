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

// stages are the conditions that the pipeline passes, in its order. Ready sums them up. Only a definition that has a workflow
// passes Workflow.
var stages = []string{condition.Verified, condition.Rendered, condition.Workflow, condition.Applied, condition.Healthy}

// statusAfter is the whole status that a pass leads to.
func statusAfter(pass *pass) corev1alpha1.ComponentStatus {
	component := pass.component
	healthy := pass.halt == nil && pass.verdict.Healthy
	status := corev1alpha1.ComponentStatus{
		ObservedGeneration: component.Generation,
		Conditions:         component.DeepCopy().Status.Conditions,
	}
	keepLifecycle(pass, &status)
	status.Assessment = assessmentAfter(component, pass.judged, healthy, pass.now)
	if waits := pass.halt != nil && pass.halt.waits; !waits {
		status.IsHealthy = &healthy
		if component.Spec.Revision != "" && status.Assessment.WithheldRevision == "" {
			status.Health = []corev1alpha1.RevisionHealth{{Revision: component.Spec.Revision, IsHealthy: healthy}}
		}
	}
	if pass.verdict != nil {
		status.Details = details(pass.verdict.Details)
	}
	var exportsError error
	if healthy {
		exportsError = pass.verdict.ExportsError
		if len(pass.verdict.Exports) > 0 {
			status.Exports = encodeKept(pass.verdict.Exports, component.Status.Exports)
		}
	}
	conditions, skipped := conditionsAfter(pass)
	status.SkippedConditions = skipped
	if !pass.showsWorkflow() {
		meta.RemoveStatusCondition(&status.Conditions, condition.Workflow)
	}
	sum := ready(conditions, skipped, exportsError, pass.afterError)
	if healthy {
		sum.Message += unassessedNote(pass)
	}
	for _, one := range append(conditions, sum) {
		setCondition(&status, pass, one)
	}
	pass.progress(sum, exportsError).set(&status, pass)
	setPruning(&status, pass)
	setRetained(&status, pass)
	setSpecWarnings(&status, pass)
	status.AwaitedActions = hubrequest.Awaited(component, status, pass.awaitedReason(), pass.began)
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

// setPruning says what is not rendered any more and is still there. A pass that did not come so far leaves what was said before.
func setPruning(status *corev1alpha1.ComponentStatus, pass *pass) {
	pruning := conditionOf(*status, condition.Pruning)
	switch {
	case len(pass.left()) > 0:
		pruning = metav1.Condition{Type: condition.Pruning, Status: metav1.ConditionTrue, Reason: condition.ReasonDeleting,
			Message: pass.resolved.Text(fmt.Sprintf("No longer rendered, but not deleted yet: %v.", pass.left()))}
	case pass.halt == nil || pruning.Status == "":
		meta.RemoveStatusCondition(&status.Conditions, condition.Pruning)
		return
	}
	setCondition(status, pass, pruning)
}

// left is what is not rendered any more and is still there.
func (p *pass) left() apply.Failures {
	if p.delivery == nil {
		return nil
	}
	return p.delivery.Left
}

// setCondition makes one a condition of status. It keeps the time of its last transition where it made none.
func setCondition(status *corev1alpha1.ComponentStatus, pass *pass, one metav1.Condition) {
	one.ObservedGeneration = pass.component.Generation
	one.Message = pass.withHint(one.Message)
	one.LastTransitionTime = metav1.NewTime(pass.now)
	meta.SetStatusCondition(&status.Conditions, one)
}

// keepLifecycle keeps what the next passes need to know of lifecycle changes and workflows.
func keepLifecycle(pass *pass, status *corev1alpha1.ComponentStatus) {
	before := pass.component.Status
	status.Lifecycle, status.Workflow, status.WorkflowRun = before.Lifecycle, before.Workflow, before.WorkflowRun
	status.WorkflowRequest, status.HubRequest, status.HelmReleases = pass.lifecycle.request, before.HubRequest, pass.releases
	if pass.lifecycle.change != nil {
		status.Lifecycle = pass.lifecycle.change
	}
	if pass.lifecycle.run != nil {
		status.WorkflowRun = encodeKept(pass.lifecycle.run, before.WorkflowRun)
	}
	if len(pass.lifecycle.state) > 0 {
		status.Workflow = encodeKept(pass.lifecycle.state, before.Workflow)
	}
}

// conditionsAfter gives the stages: those that were passed are True, the one that was not has the reason, and those
// behind it refer to it. The types of the latter are in skipped.
func conditionsAfter(pass *pass) (conditions []metav1.Condition, skipped []string) {
	conditions = make([]metav1.Condition, 0, len(stages)+1)
	heldUp := pass.halt != nil && pass.halt.at == condition.Workflow && pass.halt.reason == condition.ReasonEvaluationExceeded
	for _, stage := range stages {
		switch {
		case stage == condition.Workflow && heldUp: // the run knows nothing of it
			conditions = append(conditions, stoppedAt(pass, stage))
		case stage == condition.Workflow && !pass.showsWorkflow():
		case stage == condition.Workflow && pass.lifecycle.current() != nil:
			conditions = append(conditions, workflowCondition(pass))
		case pass.halt != nil && pass.halt.at == stage:
			conditions = append(conditions, stoppedAt(pass, stage))
		case pass.hasPassed(stage):
			conditions = append(conditions, passed(pass, stage))
		default:
			conditions, skipped = append(conditions, notReached(pass, stage)), append(skipped, stage)
		}
	}
	return conditions, skipped
}

// hasPassed tells whether the pipeline came further than stage.
func (p *pass) hasPassed(stage string) bool {
	if p.halt == nil || stage == condition.Verified {
		return true
	}
	if p.halt.at == condition.Workflow {
		return stage != condition.Healthy && p.lifecycle.isDispatched() && p.rendering != nil
	}
	if stage == condition.Rendered && p.rendering == nil {
		return false
	}
	return slices.Index(stages, stage) < slices.Index(stages, p.halt.at)
}

// showsWorkflow tells whether there is something to say of a workflow.
func (p *pass) showsWorkflow() bool {
	if p.lifecycle.change == nil {
		return conditionOf(p.component.Status, condition.Workflow).Status != "" || p.halt != nil && p.halt.at == condition.Workflow
	}
	return p.lifecycle.hasWorkflow
}

func stoppedAt(pass *pass, stage string) metav1.Condition {
	stopped := metav1.Condition{Type: stage, Status: metav1.ConditionFalse, Reason: pass.halt.reason, Message: pass.halt.message}
	if (stage == condition.Workflow || stage == condition.Healthy) && pass.halt.waits {
		stopped.Status = metav1.ConditionUnknown
	}
	return stopped
}

// workflowCondition says how far the workflow of the lifecycle change has come, wherever the pipeline ended.
func workflowCondition(pass *pass) metav1.Condition {
	if made := pass.lifecycle.current(); made.Phase == workflow.PhaseSucceeded {
		return metav1.Condition{Type: condition.Workflow, Status: metav1.ConditionTrue, Reason: condition.ReasonWorkflowSucceeded,
			Message: fmt.Sprintf("The %s workflow has succeeded.", made.Kind)}
	}
	halted := pass.workflowHalt()
	said := metav1.Condition{Type: condition.Workflow, Status: metav1.ConditionFalse, Reason: halted.reason, Message: halted.message}
	if halted.waits && (pass.halt == nil || pass.halt.waits) {
		said.Status = metav1.ConditionUnknown
	}
	return said
}

func passed(pass *pass, stage string) metav1.Condition {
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
	judged := metav1.Condition{Type: stage, Status: metav1.ConditionFalse, Reason: pass.verdict.Reason, Message: pass.verdict.Message}
	if pass.verdict.Healthy {
		judged.Status, judged.Message = metav1.ConditionTrue, judged.Message+unassessedNote(pass)
	}
	return judged
}

// notReached is the condition of a stage that an earlier one kept the pipeline from. What waits is not known to be
// anything; what failed is not applied, and not healthy.
func notReached(pass *pass, stage string) metav1.Condition {
	status := metav1.ConditionFalse
	if pass.halt.waits {
		status = metav1.ConditionUnknown
	}
	message := condition.NotJudged(pass.halt.at)
	if stage == condition.Applied {
		message = condition.NotApplied(pass.halt.at)
	}
	return metav1.Condition{Type: stage, Status: status, Reason: pass.halt.reason, Message: message}
}

// ready is True when all stages are, and else says what the first one does that is not. One that refers to another leaves the
// word to that.
func ready(conditions []metav1.Condition, skipped []string, exportsError, afterError error) metav1.Condition {
	var said *metav1.Condition
	for i, one := range conditions {
		if one.Status != metav1.ConditionTrue && (said == nil || slices.Contains(skipped, said.Type)) {
			said = &conditions[i]
		}
	}
	if said != nil {
		return metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: said.Reason, Message: said.Message}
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

// encodeKept is value as status holds it, in the bytes that it has already where they say the same. It comes from JSON, and so
// can always be encoded.
func encodeKept(value any, before *runtime.RawExtension) *runtime.RawExtension {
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
