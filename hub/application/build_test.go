package application

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// incompressible returns random base64 text, which compresses by only a quarter.
func incompressible(size int) string {
	random := make([]byte, size)
	_, _ = rand.Read(random) // never fails
	return base64.StdEncoding.EncodeToString(random)[:size]
}

func textProperties(t *testing.T, text string) *runtime.RawExtension {
	t.Helper()
	raw, err := json.Marshal(map[string]string{"text": text})
	if err != nil {
		t.Fatal(err)
	}
	return &runtime.RawExtension{Raw: raw}
}

// buildContent returns the content of an Application's only component.
func buildContent(t *testing.T, app *corev1alpha1.Application) *dispatch.Content {
	t.Helper()
	found := variants.Definitions{
		Components: map[string]definition.Definition{"web": definition.FromObject(componentDefinition("web", webSource))},
		Traits:     map[string]definition.Trait{"label": definition.FromTraitObject(traitDefinition("label", "", labelSource))},
	}
	all, err := variants.Contents(app, map[string]variants.Definitions{"front": found})
	if err != nil {
		t.Fatal(err)
	}
	return all["front"]
}

// packSpecs returns the visible and the signed spec of a packed component.
func packSpecs(t *testing.T, content *dispatch.Content) (shown, signed corev1alpha1.ComponentSpec) {
	t.Helper()
	work, err := dispatch.Pack(dispatch.Delivery{Cluster: "dev-eu", Content: content}, dispatch.Terms{Ring: sign.NewRing()}, 1)
	if err != nil {
		t.Fatal(err)
	}
	manifests, _, err := unstructured.NestedSlice(work.Object, "spec", "workload", "manifests")
	if err != nil {
		t.Fatal(err)
	}
	component := &corev1alpha1.Component{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(manifests[0].(map[string]any), component); err != nil {
		t.Fatal(err)
	}
	statement, err := sign.Unverified(component.Spec.Signed)
	if err != nil {
		t.Fatal(err)
	}
	if err := statement.DecodeSpec(&signed); err != nil {
		t.Fatal(err)
	}
	return component.Spec, signed
}

// Small values stay visible on the cluster. Large values are sent only in the signed statement.
func TestLargeValuesAreSentOnce(t *testing.T) {
	large := strings.Repeat("one line of many\n", 10_000)
	for name, c := range map[string]struct {
		properties, traitProperties  string
		hidesProperties, hidesTraits bool
	}{
		"both small":       {properties: "a", traitProperties: "b"},
		"large properties": {properties: large, traitProperties: "b", hidesProperties: true},
		"large trait":      {properties: "a", traitProperties: large, hidesTraits: true},
	} {
		t.Run(name, func(t *testing.T) {
			app := applicationWith("web", corev1alpha1.ComponentTrait{Type: "label", Properties: textProperties(t, c.traitProperties)})
			app.Spec.Components[0].Properties, app.Spec.Components[0].ProgressDeadlineSeconds = textProperties(t, c.properties), ptr.To[int32](1200)
			shown, signed := packSpecs(t, buildContent(t, app))
			if shown.Type != "web" || (shown.Properties == nil) != c.hidesProperties || (shown.Traits == nil) != c.hidesTraits {
				t.Errorf("the cluster shows %.300v", shown)
			}
			want := app.Spec.Components[0]
			diff := cmp.Diff(want.Properties.Raw, signed.Properties.Raw) + cmp.Diff(want.Traits, signed.Traits)
			if diff += cmp.Diff(want.ProgressDeadlineSeconds, signed.ProgressDeadlineSeconds); diff != "" {
				t.Errorf("other values are signed: %.300s", diff)
			}
		})
	}
}

// The maximum size depends on compressibility. docs/definitions.md documents these limits.
func TestWorkSizeLimit(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		fits bool
	}{
		"a MiB of configuration": {strings.Repeat("server.port = 8080\n", 1<<20/20), true},
		"370 kB of random text":  {incompressible(370_000), true},
		"400 kB of random text":  {incompressible(400_000), false},
	} {
		app := applicationWith("web")
		app.Spec.Components[0].Properties = textProperties(t, c.text)
		if err := buildContent(t, app).CheckSize(); (err == nil) != c.fits {
			t.Errorf("%s: %v", name, err)
		}
	}
}
