package components

import (
	"bytes"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func newCondition(typ, status, reason, message string) metav1.Condition {
	return metav1.Condition{Type: typ, Status: metav1.ConditionStatus(status), Reason: reason, Message: message, LastTransitionTime: metav1.NewTime(noon.Add(-time.Minute))}
}

func component(name string, generation, observed int64, conditions ...metav1.Condition) corev1alpha1.Component {
	return corev1alpha1.Component{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, Generation: generation, CreationTimestamp: metav1.NewTime(noon.Add(-time.Hour))},
		Spec:       corev1alpha1.ComponentSpec{Type: "webservice"},
		Status:     corev1alpha1.ComponentStatus{ObservedGeneration: observed, Conditions: conditions},
	}
}

func TestPrintOne(t *testing.T) {
	web := component("web", 3, 3, newCondition(condition.Healthy, "False", "Unhealthy", "0 of 1"), newCondition(condition.Ready, "False", "Unhealthy", "0 of 1"))
	web.Spec.Revision = "abc"
	web.Status.Lifecycle = &corev1alpha1.LifecycleChange{ID: "e1", Type: "upgrade"}
	web.Status.Details = map[string]string{"phase": "Running", "gateway.host": "a.example"}
	web.Status.Exports = &runtime.RawExtension{Raw: []byte(`{"port": 80}`)}
	web.Status.WorkflowRun = &runtime.RawExtension{Raw: []byte(`{"kind":"upgrade","phase":"running","steps":[
		{"name":"migrate","type":"run-job","phase":"succeeded","startedAt":"2026-01-02T11:00:00Z","finishedAt":"2026-01-02T11:30:00Z"},
		{"name":"wait","type":"wait-healthy","phase":"running","message":"0 of 1","startedAt":"2026-01-02T11:58:00Z"},{"name":"next","type":"notify","phase":"pending"}]}`)}
	var out bytes.Buffer
	if err := PrintOne(&out, &web, noon); err != nil {
		t.Fatal(err)
	}
	want := `Component:    shop/web
Type:         webservice
Age:          60m
Generation:   3, seen by the agent
Revision:     abc
Change:       upgrade e1, not completed

CONDITION   STATUS   REASON      SINCE   MESSAGE
Ready       False    Unhealthy   60s     0 of 1
Healthy     False    Unhealthy   60s     0 of 1

The upgrade workflow: running
STEP      TYPE           PHASE       SINCE   MESSAGE
migrate   run-job        succeeded   30m
wait      wait-healthy   running     2m      0 of 1
next      notify         pending     -

DETAIL         VALUE
gateway.host   a.example
phase          Running

Exports: {"port":80}

Next: wheel why component web -n shop
`
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", out.String(), want)
	}
	web.Status.WorkflowRun.Raw = []byte(`[5]`)
	out.Reset()
	if err := PrintOne(&out, &web, noon); err != nil || !strings.Contains(out.String(), "status.workflowRun was not written by the agent") || !strings.Contains(out.String(), "Exports:") {
		t.Errorf("a malformed run hides the later sections: %v\n%s", err, out.String())
	}
}
