package builtin_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/component/requirements"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestHelmProperties(t *testing.T) {
	for properties, want := range map[string]string{
		`chart: ./chart`: "",
		`chart: web, repository: "https://example.com", version: v1.2.3-rc.1+a`:                     "",
		`chart: "oci://example.com/web", version: 1.2.3, values: {a: null}`:                         "",
		`chart: web, repository: "https://example.com"`:                                             "version",
		`chart: web, repository: "https://example.com", version: ^1.2.3`:                            "version",
		`chart: "oci://example.com/web"`:                                                            "version",
		`chart: ./chart, digest: abc`:                                                               "digest",
		`chart: ./chart, value: {}`:                                                                 "value",
		`chart: ./chart, targetNamespace: shop, createNamespace: true, test: true, testTimeout: 1m`: "",
		`chart: ./chart, patches: [{patch: a, target: {kind: Job}, optional: true}]`:                "",
		`chart: ./chart, patches: [{patch: a, target: {kinds: Job}}]`:                               "kinds",
		`chart: ./chart, patches: [{path: a.yaml}]`:                                                 "path",
		`chart: ./chart, targetNamespace: Shop`:                                                     "targetNamespace",
		`version: 1.2.3`:                                                                            "chart",
	} {
		_, err := renderSpec(t, "type: helm, properties: {"+properties+"}")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error about %q", properties, err, want)
		}
	}
}

func TestHelmRequiresCapability(t *testing.T) {
	def, _ := builtin.Find(builtin.Component, "helm")
	spec := &corev1alpha1.ComponentSpec{Type: "helm", DefinitionSnapshot: def.Definition.Snapshot()}
	if required := requirements.Of(spec); !slices.Contains(required, capability.Helm) {
		t.Errorf("the built-in type requires %q", required)
	}
	for properties, want := range map[string]string{
		`{"chart":"./chart","values":{"test":true}}`: "", `{"patches":[]}`: capability.HelmPatches, `{"test":false}`: capability.HelmTests,
		`{"targetNamespace":"a","createNamespace":true}`: capability.HelmTargetNamespace,
	} {
		spec.Properties = &runtime.RawExtension{Raw: []byte(properties)}
		if required := requirements.Of(spec); strings.Join(required[1:], " ") != want {
			t.Errorf("%s requires %q, want %q too", properties, required, want)
		}
	}
	spec.Properties.Raw = []byte(`{"test":true}`)
	spec.DefinitionSnapshot.Files = map[string]string{"workflow.cue": `workflow: create: [{type: "helm-install"}]`}
	if required := requirements.Of(spec); len(required) > 0 {
		t.Errorf("a user's definition of the same name requires %q", required)
	}
}
