package release_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
)

func TestSpaceOverridesAndClusterValues(t *testing.T) {
	const chart = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
	const objectOverride = "{objects: [{kind: ConfigMap, name: b, merge: {data: {more: {fromCluster: {template: '${name}'}}}}}]}"
	small := content.Files{"app.yaml": app, "b.yaml": configMap("b", "x"), "c.yaml": configMap("c", "{fromCluster: {label: region}}")}
	large := content.Files{"a.yaml": configMap("a", strings.Repeat("x", 1_100_000)), "b.yaml": small["b.yaml"], "c.yaml": small["c.yaml"]}
	for name, tc := range map[string]struct {
		files    content.Files
		override string
		want     []string
	}{
		"plain objects":   {small, objectOverride, []string{`"more":"eu-1"`, `"text":"eu"`, `{"image":"nginx"}`}},
		"a large package": {large, objectOverride, []string{`"more":"eu-1"`, `"text":"eu"`, `"stored":1`}},
		"a chart":         {content.Files{"Chart.yaml": chart}, "{components: [{name: chart, properties: {values: {a: 1}}}]}", []string{`"values":{"a":1}`}},
		"another chart":   {content.Files{"Chart.yaml": chart}, "{components: [{name: chart, properties: {chart: ./b}}]}", []string{"cannot change the property chart"}},
		"no such object":  {small, "{objects: [{kind: Secret, name: b}]}", []string{"spec.overrides[0]: the package has no plain object Secret b"}},
		"no such name":    {small, "{components: [{name: chart}]}", []string{`the package has no component "chart"`}},
	} {
		t.Run(name, func(t *testing.T) {
			space, got := prod(), ""
			if err := yaml.UnmarshalStrict([]byte("overrides: ["+tc.override+"]"), &space.Spec); err != nil {
				t.Fatal(err)
			}
			built, err := release.Build(space, tc.files, nil)
			for i := 0; err == nil && i < len(built.Applications); i++ {
				cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "eu-1", Labels: map[string]string{"region": "eu"}}}
				if built.Applications[i], err = application.ForCluster(built.Applications[i], cluster); err == nil {
					got += string(built.Applications[i].Spec.Components[0].Properties.Raw)
				}
			}
			if err != nil {
				got = err.Error()
			}
			for _, want := range tc.want {
				if !strings.Contains(got, want) {
					t.Errorf("got %.600s, want %s", got, want)
				}
			}
		})
	}
}
