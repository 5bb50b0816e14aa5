package component

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// reasonRequest is the reason of the event that reports the result of a request.
const reasonRequest = "WorkflowRequest"

// handleRequest applies the request in the Component's annotation to the workflow of a change, once. The acknowledgment
// is written atomically with the effect.
func (r *Reconciler) handleRequest(pass *pass, changeID string) {
	request := pass.component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	if request == "" || request == pass.component.Status.WorkflowRequest {
		return
	}
	pass.lifecycle.request = request
	result := notice{corev1.EventTypeNormal, reasonRequest, fmt.Sprintf("Request %q was applied.", request)}
	if err := pass.lifecycle.act(request, changeID); err != nil && !pass.lifecycle.retriesJobs {
		result = notice{corev1.EventTypeWarning, reasonRequest, fmt.Sprintf("Request %q cannot be applied: %v.", request, err)}
	} else if strings.HasPrefix(request, "terminate") {
		r.operations.Cancel(pass.component.UID)
	}
	r.publish(pass.component, []notice{result})
}

// act applies a request of the form <verb>/<id> or <verb>:<step>/<id> to the stored run.
func (l *lifecycleState) act(request, changeID string) error {
	if l.run == nil || l.run.ChangeID != changeID {
		return fmt.Errorf("no workflow has started since the Component was last changed")
	}
	next, err := workflow.Act(*l.run, request, metav1.Now())
	if err == nil {
		l.run, l.restarted = &next, strings.HasPrefix(request, "restart")
	}
	return err
}
