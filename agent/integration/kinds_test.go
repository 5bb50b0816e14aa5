package integration_test

import (
	"fmt"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/condition"
)

// A Component with a step before dispatch looks for its objects in the watches of all kinds, including those of other Components.
func TestKindsOfOneComponentDoNotBlockAnother(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	forbidden := newGadgets(s)
	forbidden.install()
	forbidden.forbid()
	crd := gadgets{group: s.ns + ".example.org"}.definition()
	crd.Name, crd.Spec.Names = "allowlists."+crd.Spec.Group, apiextensionsv1.CustomResourceDefinitionNames{Plural: "allowlists", Kind: "AllowList"}
	_, err := envtest.InstallCRDs(spokeConfig, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{crd}, MaxTime: waitTimeout})
	testkit.Must(s.t, err)
	for name, object := range map[string]string{
		"suffix":    fmt.Sprintf(`{apiVersion: %s/v1, kind: AllowList, metadata: {name: a}}`, crd.Spec.Group),
		"list":      `{apiVersion: v1, kind: List, items: []}`,
		"forbidden": forbidden.object("a"),
	} {
		s.create(s.component(name, "r1", objectsDefinition(), objectsOf(t, object)))
	}
	s.awaitHealth("suffix", "r1", true)
	s.awaitHealth("forbidden", "r1", false)
	if got := s.awaitReason("list", condition.Applied, condition.ReasonApplyFailed).Message; !strings.Contains(got, "make each of its items an output") {
		t.Errorf("a List is rejected with: %s", got)
	}
	s.create(s.component("other", "r1", inline("other", `
parameters: {}
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap"}}]
workflow: create: [{type: "set-workflow-state", properties: a: "b"}, {type: "dispatch"}]`), `{}`))
	s.awaitHealth("other", "r1", true)
}
