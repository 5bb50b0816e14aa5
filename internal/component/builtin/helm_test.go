package builtin_test

import (
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/component/requirements"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestHelmProperties(t *testing.T) {
	for properties, want := range map[string]string{
		`chart: ./chart`: "",
		`chart: web, repository: "https://example.com", version: v1.2.3-rc.1+a`: "",
		`chart: "oci://example.com/web", version: 1.2.3, values: {a: null}`:     "",
		`chart: web, repository: "https://example.com"`:                         "version",
		`chart: web, repository: "https://example.com", version: ^1.2.3`:        "version",
		`chart: "oci://example.com/web"`:                                        "version",
		`chart: ./chart, digest: abc`:                                           "digest",
		`chart: ./chart, value: {}`:                                             "value",
		`version: 1.2.3`:                                                        "chart",
	} {
		_, err := renderSpec(t, "type: helm, properties: {"+properties+"}")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error about %q", properties, err, want)
		}
	}
}

func TestHelmRequiresACapability(t *testing.T) {
	def, _ := builtin.Find(builtin.Component, "helm")
	spec := &corev1alpha1.ComponentSpec{Type: "helm", DefinitionSnapshot: def.Definition.Snapshot()}
	if required := requirements.Of(spec); !slices.Contains(required, capability.Helm) {
		t.Errorf("the built-in type requires %q", required)
	}
	spec.DefinitionSnapshot.Files = map[string]string{"workflow.cue": `workflow: create: [{type: "helm-install"}]`}
	if required := requirements.Of(spec); len(required) > 0 {
		t.Errorf("a user's definition of the same name requires %q", required)
	}
}
