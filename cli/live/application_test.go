package live

import (
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestApplicationTreeRootHealth(t *testing.T) {
	unreachable := func(string) (client.Reader, string, error) { return nil, "", errors.New("no context") }
	for _, c := range []struct {
		observed, accepted int64
		ready              metav1.ConditionStatus
		reason             string
		want               Health
	}{
		{2, 2, metav1.ConditionTrue, condition.ReasonReady, Current},
		{1, 1, metav1.ConditionTrue, condition.ReasonReady, InProgress},
		{2, 2, metav1.ConditionFalse, condition.ReasonProgressing, InProgress},
		{2, 2, metav1.ConditionFalse, condition.ReasonProgressDeadlineExceeded, Failed},
		{2, 1, metav1.ConditionFalse, condition.ReasonInvalidProperties, Failed},
	} {
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 2}, Status: corev1alpha1.ApplicationStatus{
			ObservedGeneration: c.observed, AcceptedGeneration: c.accepted, Conditions: []metav1.Condition{{Type: condition.Ready, Status: c.ready, Reason: c.reason}},
		}}
		if root, err := ApplicationTree(t.Context(), app, []string{"a"}, unreachable); err != nil || root.Health != c.want {
			t.Errorf("%+v: got %s, %v", c, root.Health, err)
		}
	}
}
