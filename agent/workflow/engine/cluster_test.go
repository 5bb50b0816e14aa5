package engine_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/agent/workflow"
)

func TestStepCanTargetOwnCluster(t *testing.T) {
	f := newFlow(t, block(`{type: "look"}`))
	f.change.Context.Values = map[string]any{"cluster": "east"}
	f.change.Client = fake.NewClientBuilder().WithObjects(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "x"}}).Build()
	f.steps["look"] = `import "vela/kube"
	x: kube.#Read & {$params: {cluster: context.cluster, value: {apiVersion: "v1", kind: "ConfigMap", metadata: {namespace: "shop", name: "x"}}}}`
	wantPhase(t, f.finish().Run, workflow.PhaseSucceeded)
}
