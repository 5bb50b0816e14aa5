package secrets

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// messageDelay batches status updates that only change a cluster count.
const messageDelay = time.Second

// finding is why a Secret is not current. The zero value means that it is.
type finding struct{ reason, message string }

func (f finding) severity() int {
	switch f.reason {
	case "":
		return 0
	case condition.ReasonWaitingForSecret:
		return 1
	}
	return 2
}

// summarize returns a finding for each Application that lists the Secret: its own problem, or the worst one of the Application's
// clusters. There is one finding for each plan.
func summarize(listers map[string]lister, unusable finding, plans []plan, findings []finding) map[string]finding {
	byApplication, affected := make(map[string]finding, len(listers)), map[string]int{}
	for app := range listers {
		byApplication[app] = unusable
	}
	for i, found := range findings {
		for _, app := range plans[i].receivers {
			if found.severity() > 0 {
				affected[app]++
			}
			if found.severity() > byApplication[app].severity() {
				byApplication[app] = found
			}
		}
	}
	for app, count := range affected {
		if worst := byApplication[app]; count > 1 {
			byApplication[app] = finding{worst.reason, fmt.Sprintf("on %d clusters, a Secret is not current; %s", count, worst.message)}
		}
	}
	return byApplication
}

// Reports passes findings to the Application controller, which is the only writer of an Application's status. It is a source of that
// controller.
type Reports struct {
	mutex sync.Mutex
	queue queue
	// findings are by Secret and by the name of an Application.
	findings map[types.NamespacedName]map[string]finding
}

// Start implements source.Source.
func (r *Reports) Start(_ context.Context, queue queue) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.queue = queue
	return nil
}

// String keeps the controller's log from printing the fields.
func (r *Reports) String() string { return "reports on listed Secrets" }

func (r *Reports) publish(secret types.NamespacedName, findings map[string]finding) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for app, found := range findings {
		request := reconcile.Request{NamespacedName: types.NamespacedName{Namespace: secret.Namespace, Name: app}}
		switch before, known := r.findings[secret][app]; {
		case r.queue == nil: // the controller reconciles all Applications when it starts
		case !known || before.reason != found.reason:
			r.queue.Add(request)
		case before != found:
			r.queue.AddAfter(request, messageDelay)
		}
	}
	if r.findings == nil {
		r.findings = map[types.NamespacedName]map[string]finding{}
	}
	if r.findings[secret] = findings; len(findings) == 0 {
		delete(r.findings, secret)
	}
}

// worst returns false until all Secrets of the Application have been reconciled.
func (r *Reports) worst(app *corev1alpha1.Application) (finding, bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	var worst finding
	for _, secret := range app.Spec.Secrets {
		found, known := r.findings[types.NamespacedName{Namespace: app.Namespace, Name: secret.Name}][app.Name]
		if !known {
			return finding{}, false
		}
		if found.severity() > worst.severity() {
			worst = found
		}
	}
	return worst, true
}

// Report sets the condition SecretsSynced in the next status of an Application. A problem that does not resolve itself also becomes
// the reason of Ready, unless the spec was rejected.
func (r *Reports) Report(app *corev1alpha1.Application, next *corev1alpha1.ApplicationStatus) {
	if len(app.Spec.Secrets) == 0 || app.Spec.Retirement != nil {
		meta.RemoveStatusCondition(&next.Conditions, condition.SecretsSynced)
		return
	}
	if found, known := r.worst(app); known { // otherwise the last report stays, so that a restart changes no status
		synced := metav1.Condition{Type: condition.SecretsSynced, Status: metav1.ConditionFalse, Reason: found.reason, ObservedGeneration: app.Generation}
		if found.reason == "" {
			synced.Status, synced.Reason, found.message = metav1.ConditionTrue, condition.ReasonSecretsWritten, "the Secrets are current on all selected clusters that have components"
		}
		synced.Message = condition.Message(found.message)
		meta.SetStatusCondition(&next.Conditions, synced)
	}
	synced := meta.FindStatusCondition(next.Conditions, condition.SecretsSynced)
	if synced == nil || synced.Status == metav1.ConditionTrue || synced.Reason == condition.ReasonWaitingForSecret || next.AcceptedGeneration != app.Generation {
		return
	}
	ready := metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: synced.Reason, Message: synced.Message, ObservedGeneration: app.Generation}
	meta.SetStatusCondition(&next.Conditions, ready)
	// The components may have made Ready true in between, which is not a transition.
	if before := meta.FindStatusCondition(app.Status.Conditions, condition.Ready); before != nil && before.Status == metav1.ConditionFalse {
		meta.FindStatusCondition(next.Conditions, condition.Ready).LastTransitionTime = before.LastTransitionTime
	}
}
