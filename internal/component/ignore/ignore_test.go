package ignore

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func parse(t *testing.T, fields string) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte("{"+fields+"}"), &object.Object); err != nil {
		t.Fatal(err)
	}
	return object
}

func TestPreserve(t *testing.T) {
	const secret = "apiVersion: v1, kind: Secret, "
	for name, c := range map[string]struct{ path, desired, live, want string }{
		"changed":            {"/s/a", "s: {a: 1, b: 1}", "s: {a: 0, b: 2}", "s: {a: 0, b: 1}"},
		"no longer rendered": {"/s/a", "", "s: {a: 2, b: 2}", "s: {a: 2}"},
		"removed by others":  {"/s/a", "s: {a: 1}", "", ""},
		"absent in both":     {"/s/a/b", "s: {}", "", "s: {}"},
		"through a scalar":   {"/s/a", "s: 1", "s: {a: 2}", "s: 1"},
		"escaped key":        {"/a~1b~01", "a/b~1: 1", "a/b~1: 2", "a/b~1: 2"},
		"all keys":           {"/s/*", "s: {a: 1, b: 1}", "s: {b: 2, c: 2}", "s: {b: 2, c: 2}"},
		"all items":          {"/l/*", "l: [1]", "l: [2, 3]", "l: [2, 3]"},
		"all items removed":  {"/l/*", "l: [1]", "", ""},
		"index":              {"/l/1", "l: [1, 1]", "l: [2, 2]", "l: [1, 2]"},
		"index out of range": {"/l/1", "l: [1, 1]", "l: [2]", "l: [1, 1]"},
		"shifted item":       {"/l/0/v", "l: [{name: a, v: 1}]", "l: [{name: b, v: 3}, {name: a, v: 2}]", "l: [{name: a, v: 2}]"},
		"new item":           {"/l/*/v", "l: [{name: b, v: 1}, {name: a, v: 1}]", "l: [{name: a, v: 2}]", "l: [{name: b, v: 1}, {name: a, v: 2}]"},
		"dropped item":       {"/l/a/v", "", "l: [{name: a, v: 2}]", ""},
		"injected item":      {"/l/b", "l: [{name: a}]", "l: [{name: b}, {name: a}]", "l: [{name: b}, {name: a}]"},
		"stringData":         {"/data/a", secret + "stringData: {a: x, b: x}", "data: {a: eg==}", secret + "data: {a: eg==}, stringData: {b: x}"},
		"ownership labels": {"/metadata/labels", "metadata: {labels: {a: x, core.wheelwright.dev/component: web}}", "metadata: {labels: {b: x}}",
			"metadata: {labels: {b: x, core.wheelwright.dev/component: web}}"},
	} {
		t.Run(name, func(t *testing.T) {
			desired, live := parse(t, c.desired), parse(t, c.live)
			if diff := cmp.Diff(parse(t, c.want), Paths{c.path}.Preserve(desired, live)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if !cmp.Equal(Paths{c.path}.Preserve(desired, nil), parse(t, c.desired)) || !cmp.Equal(live, parse(t, c.live)) {
				t.Error("an argument was modified, or a new object is not created as rendered")
			}
		})
	}
}

func TestRulesAndAutoscalersSelectObjects(t *testing.T) {
	fields := Fields{Rules: []corev1alpha1.IgnoreRule{
		{Paths: []string{"/all"}}, {Group: "apps", Kind: "deployment", Namespace: "a", Name: "web", Paths: []string{"/one"}},
	}}.With(parse(t, `apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {namespace: a},
		spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}`))
	for object, want := range map[string]Paths{
		"apiVersion: apps/v1, kind: Deployment, metadata: {namespace: a, name: web}":  {"/all", "/one", "/spec/replicas"},
		"apiVersion: x.io/v1, kind: Deployment, metadata: {namespace: a, name: web}":  {"/all"},
		"apiVersion: apps/v1, kind: StatefulSet, metadata: {namespace: a, name: web}": {"/all"},
		"apiVersion: apps/v1, kind: Deployment, metadata: {namespace: b, name: web}":  {"/all"},
		"apiVersion: apps/v1, kind: Deployment, metadata: {namespace: a, name: api}":  {"/all"},
		"apiVersion: core.wheelwright.dev/v1alpha1, kind: Component":                  nil,
	} {
		if got, err := fields.Of(t.Context(), parse(t, object)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %v, %v, want %v", object, got, err, want)
		}
	}
}

func TestValidate(t *testing.T) {
	for want, paths := range map[string][]string{
		"":             {"/spec", "/data/tls.crt", "/metadata/annotations/example.com~1a", "/webhooks/*/clientConfig"},
		"JSON pointer": {"", "/", "spec.replicas", "/spec/", "/a~2", "/spec/ports[0]"},
		"identity":     {"/*", "/kind", "/metadata", "/metadata/*", "/metadata/resourceVersion"},
		"as ~1":        {"/metadata/labels/example.com/a", "/spec/template/metadata/annotations/example.com/a"},
	} {
		for _, path := range paths {
			err := Validate([]corev1alpha1.IgnoreRule{{Paths: []string{path}}})
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%q: got %v, want %q", path, err, want)
			}
		}
	}
}
