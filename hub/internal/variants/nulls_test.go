package variants

import (
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

func TestNullValuesDependOnLockedDefinition(t *testing.T) {
	app := &corev1alpha1.Application{}
	app.Name = "shop"
	if err := yaml.UnmarshalStrict([]byte(`
components: [{name: chart, type: helm, properties: {chart: web, timeout: 1m, values: {a: 1}}}]
overrides: [{components: [{name: chart, properties: {timeout: null, values: {a: null, limits: {cpu: null}}}}]}]`), &app.Spec); err != nil {
		t.Fatal(err)
	}
	const kept, dropped = `{"chart":"web","values":{"a":null,"limits":{"cpu":null}}}`, `{"chart":"web","values":{"limits":{}}}`
	for locked, want := range map[string]string{"": kept, builtin.Component: kept, builtin.Former: dropped} {
		resolver, _ := NewResolver(app)
		if def, ok := builtin.Find(locked, "helm"); ok {
			NewBuilder(resolver, map[string]Definitions{"chart": {Components: map[string]definition.Definition{"helm": def.Definition}}}, nil, time.Now)
		}
		if got := string(resolver.Uniform().Spec.Components[0].Properties.Raw); got != want {
			t.Errorf("with the definition %q, got %s, want %s", locked, got, want)
		}
	}
	if got := NullValues(app, app.Spec.Components[0]); len(got) != 2 {
		t.Errorf("the nulls are %v", got)
	}
}
