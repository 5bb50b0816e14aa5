package health

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestExplainPodsUsesCurrentRevision(t *testing.T) {
	waiting := func(template string, created int64, reason string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Name: template, CreationTimestamp: metav1.NewTime(time.Unix(created, 0)),
				Labels: map[string]string{"app": "web", appsv1.DefaultDeploymentUniqueLabelKey: template},
			},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}}},
		}
	}
	cluster := fake.NewClientBuilder().WithObjects(waiting("a", 1, "ErrImagePull"), waiting("b", 2, "CrashLoopBackOff")).
		WithIndex(&corev1.Pod{}, metav1.ObjectNameField, func(pod client.Object) []string { return []string{pod.GetName()} }).Build()
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nspec: {selector: {matchLabels: {app: web}}}\n"
	for want, live := range map[string]string{
		"Pod b: CrashLoopBackOff": deployment,
		"FailedCreate: no quota":  deployment + `status: {conditions: [{type: ReplicaFailure, status: "True", reason: FailedCreate, message: no quota}]}`,
		"Pod a: ErrImagePull":     "{apiVersion: v1, kind: Pod, metadata: {name: a}, status: {phase: Pending}}",
	} {
		if got, err := ExplainPods(t.Context(), cluster, []Object{{Live: parse(t, live)}}); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
}
