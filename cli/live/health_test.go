package live

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestTreeHealthMatchesAgent(t *testing.T) {
	root := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "site", UID: "uid-site"}}
	root.Spec.HealthRules = []corev1alpha1.HealthRule{{Kind: "Service", Failed: "metadata.name == 'edge'", Current: "true"}}
	started := metav1.Now()
	exempt := &corev1.Pod{ObjectMeta: owned("exempt", "site"), Status: corev1.PodStatus{Phase: corev1.PodFailed}}
	exempt.Annotations = map[string]string{corev1alpha1.HealthAnnotation: corev1alpha1.HealthIgnore}
	spoke := newCluster(t, root, exempt,
		&batchv1.Job{ObjectMeta: owned("migrate", "site"), Status: batchv1.JobStatus{StartTime: &started}},
		&corev1.Service{ObjectMeta: owned("edge", "site")},
		&corev1.Pod{ObjectMeta: owned("failed", "site"), Status: corev1.PodStatus{Phase: corev1.PodFailed}},
		ledger("site", tracked("batch/v1", "Job", "migrate"), tracked("v1", "Service", "edge"), tracked("v1", "Pod", "failed"), tracked("v1", "Pod", "exempt")))
	got := map[string]Health{}
	for _, node := range read(t, spoke, "site").Below {
		got[node.Name] = node.Health
	}
	if diff := cmp.Diff(map[string]Health{"migrate": InProgress, "edge": Failed, "failed": Failed, "exempt": Current}, got); diff != "" {
		t.Errorf("health (-want +got):\n%s", diff)
	}
}
