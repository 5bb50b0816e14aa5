package component

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// reasonRequest is the reason of the Kubernetes event that tells what came of a request.
const reasonRequest = "WorkflowRequest"

// actOnRequest does once what a person asks of the workflow of the change of that id. That it was done is written together
// with what it did.
func (r *Reconciler) actOnRequest(pass *pass, changeID string) {
	asked := pass.component.Annotations[corev1alpha1.WorkflowRequestAnnotation]
	if asked == "" || asked == pass.component.Status.WorkflowRequest {
		return
	}
	pass.lifecycle.request = asked
	answer := notice{corev1.EventTypeNormal, reasonRequest, fmt.Sprintf("Request %q was applied.", asked)}
	if err := pass.lifecycle.act(asked, changeID); err != nil && !pass.lifecycle.retriesJobs {
		answer = notice{corev1.EventTypeWarning, reasonRequest, fmt.Sprintf("Request %q cannot be applied: %v.", asked, err)}
	} else if strings.HasPrefix(asked, "terminate") {
		r.operations.Cancel(pass.component.UID)
	}
	r.publish(pass.component, []notice{answer})
}

// act changes the stored run as <verb>/<id> or <verb>:<step>/<id> asks.
func (l *lifecycleState) act(asked, changeID string) error {
	if l.run == nil || l.run.ChangeID != changeID {
		return fmt.Errorf("no workflow has started since the Component was last changed")
	}
	next, err := workflow.Act(*l.run, asked, metav1.Now())
	if err == nil {
		l.run, l.restarted = &next, strings.HasPrefix(asked, "restart")
	}
	return err
}
