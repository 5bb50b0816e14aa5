package integration_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/condition"
)

// An object that waits for a consumer by design is healthy, because that consumer may depend on its Component.
func TestObjectsThatWaitByDesignAreHealthy(t *testing.T) {
	s := newSpoke(t)
	for name, mode := range map[string]storagev1.VolumeBindingMode{
		"later": storagev1.VolumeBindingWaitForFirstConsumer, "at-once": storagev1.VolumeBindingImmediate,
	} {
		class := &storagev1.StorageClass{
			ObjectMeta:  metav1.ObjectMeta{Name: s.ns + "-" + name},
			Provisioner: "example.com/none", VolumeBindingMode: ptr.To(mode),
		}
		s.create(class)
		t.Cleanup(func() { testkit.Must(s.t, s.client.Delete(context.Background(), class)) })
	}
	claim := func(class string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: disk},
  spec: {storageClassName: %s-%s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`, s.ns, class)
	}
	const pods = `template: {spec: {restartPolicy: Never, containers: [{name: main, image: "app:1"}]}}`
	for name, tc := range map[string]struct {
		object  string
		healthy bool
	}{
		"a claim that is bound on first use": {claim("later"), true},
		"a claim that is bound immediately":  {claim("at-once"), false},
		"a suspended Job":                    {`{apiVersion: batch/v1, kind: Job, metadata: {name: queued}, spec: {suspend: true, ` + pods + `}}`, true},
		"a Pod with a scheduling gate": {`{apiVersion: v1, kind: Pod, metadata: {name: gated},
  spec: {schedulingGates: [{name: example.com/quota}], containers: [{name: main, image: "app:1"}]}}`, true},
	} {
		t.Run(name, func(t *testing.T) {
			s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, tc.object)))
			s.awaitHealth("app", "r1", tc.healthy)
			s.deleteComponent("app")
		})
	}
}

// The Component's conditions explain why its pods do not start.
func TestConditionsExplainPodFailure(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", inline("frozen", frozen), `{"image":"nowhere.example.com/app:1","freeze":true}`))
	var pod corev1.Pod
	testkit.Until(s.t, waitTimeout, "there is a pod", func() string {
		pods := &corev1.PodList{}
		testkit.Must(s.t, s.client.List(t.Context(), pods, client.InNamespace(s.ns)))
		if len(pods.Items) == 0 {
			return "none"
		}
		pod = pods.Items[0]
		return ""
	})
	before := pod.DeepCopy()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: "main", Image: "nowhere.example.com/app:1",
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: "no such host"}},
	}}
	testkit.Must(s.t, s.client.Status().Patch(t.Context(), &pod, client.MergeFrom(before)))
	for _, typ := range []string{condition.Healthy, condition.Ready} {
		testkit.Until(s.t, waitTimeout, "condition "+typ+" names the reason", func() string {
			for _, cond := range s.get("web").Status.Conditions {
				if cond.Type == typ && strings.Contains(cond.Message, "ImagePullBackOff") && strings.Contains(cond.Message, pod.Name) {
					return ""
				}
			}
			return pretty(s.get("web").Status)
		})
	}
}
