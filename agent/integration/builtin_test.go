package integration_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestStandaloneComponentUsesBuiltInTypeUnlessReplaced(t *testing.T) {
	s := newSpoke(t)
	component := s.component("app", "", configDefinition(), `{"image":"busybox","schedule":"0 3 * * *"}`)
	component.Spec.Type, component.Spec.DefinitionSnapshot = "cron-task", nil
	s.create(component)
	s.awaitReason("app", condition.Ready, condition.ReasonReady)

	own := &corev1alpha1.ComponentDefinition{ObjectMeta: metav1.ObjectMeta{Name: "cron-task"}}
	own.Spec.Files = map[string]string{"template.cue": `parameters: {...}
outputs: [{name: "own", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "own", data: a: "b"}}]
isHealthy: false`}
	s.create(own)
	s.awaitReason("app", condition.Ready, condition.ReasonUnhealthy)

	testkit.Must(s.t, s.client.Delete(t.Context(), own))
	s.awaitReason("app", condition.Rendered, condition.ReasonDefinitionNotFound)
	if s.configData("own") == nil {
		t.Error("deleting the definition pruned its objects")
	}
}
