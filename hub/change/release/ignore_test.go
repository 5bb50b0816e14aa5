package release_test

import (
	"reflect"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestSpaceIgnoreFields(t *testing.T) {
	space, rules := prod(), []corev1alpha1.IgnoreRule{{Paths: []string{"/data"}}}
	space.Spec.IgnoreFields = &rules
	files := content.Files{"app.yaml": app, "config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n"}
	built, err := release.Build(space, files, nil)
	if err != nil || len(built.Applications) != 2 {
		t.Fatalf("got %+v, %v", built, err)
	}
	for _, released := range built.Applications {
		if got := released.Spec.Components[0].IgnoreFields; !reflect.DeepEqual(got, rules) {
			t.Errorf("%s ignores %v", released.Name, got)
		}
	}
	rules[0].Paths[0] = "data"
	if _, err := release.Build(space, files, nil); err == nil || !strings.Contains(err.Error(), "Space shop-prod, spec.ignoreFields[0]") {
		t.Errorf("malformed path: got %v", err)
	}
}
