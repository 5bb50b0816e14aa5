package integration_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestCauseFollowsNestedComponents(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.install("leaf", `
parameters: host: string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap"}}]
isHealthy: false
message: "db://user:hunter2@\(parameters.host) is down"`)
	query := &corev1alpha1.Observation{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "query"}, Spec: corev1alpha1.ObservationSpec{
		Question: corev1alpha1.QuestionCause, Revision: "q1", Component: &corev1alpha1.ObservedComponent{Namespace: s.ns, Name: "shop", Revision: "r1"},
	}}
	s.create(query)
	await := func(want string) {
		t.Helper()
		testkit.Until(s.t, waitTimeout, "the answer is "+want, func() string {
			answered := &corev1alpha1.Observation{}
			testkit.Must(s.t, s.client.Get(t.Context(), client.ObjectKeyFromObject(query), answered))
			if !strings.Contains(pretty(answered.Status.Causes), want) || answered.Status.Health != nil {
				return pretty(answered.Status)
			}
			return ""
		})
	}
	s.create(s.component("shop", "r1", inline("parent", s.expandNames(parentOfLeaf)), `{"host":"one"}`))
	await(`"revision":"q1","message":"Nested Component shop-leaf: db://[redacted]@one is down`)
	s.dispatch("shop", "r2", `{"host":"two"}`)
	s.awaitReason("shop", "Ready", "Unhealthy")
	await("null")
}
