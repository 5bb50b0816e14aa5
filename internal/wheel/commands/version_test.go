package commands

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/internal/platform/version"
)

func TestVersions(t *testing.T) {
	f := newFixture(t)
	if out, code := f.wheel(versionCommand(), "--client", "--context", "mars", "-o", "json"); code != 0 || out != "{\n  \"client\": \"dev\"\n}\n" {
		t.Errorf("the client's version needs a cluster: %d %s", code, out)
	}
	if out, code := f.wheel(versionCommand()); code != 1 || !strings.Contains(out, "client    dev") || !strings.Contains(out, "choose the hub by --context") {
		t.Errorf("without a hub, got %d %s", code, out)
	}
	labels := map[string]string{"app": "hub"}
	f.create(&appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "wheelwright-hub"},
		Spec: appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "hub", Image: "registry.example:5000/wheelwright:v0.3.0@sha256:" + strings.Repeat("a", 64)}}},
		}},
	})
	hub, err := clusterClient("")
	if err != nil {
		t.Fatal(err)
	}
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "old-" + f.namespace}}
	if err := hub.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: version.ClaimName, Value: "v0.1.0"}}
	cluster.Status.Conditions = []metav1.Condition{}
	if err := hub.Status().Update(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	f.awaitOutput(versionCommand, nil, "hub v0.3.0", "agent v0.1.0 1: "+cluster.Name)
	f.awaitOutput(versionCommand, []string{"-o", "yaml"}, "agents: "+cluster.Name+": v0.1.0", "hub: v0.3.0")
}
