package release_test

import (
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestSpaceHealthRules(t *testing.T) {
	space, rules := prod(), []corev1alpha1.HealthRule{{Group: "example.com", Kind: "Database", Current: "status.ready"}}
	space.Spec.HealthRules = &rules
	files := content.Files{"app.yaml": app, "config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n"}
	built, err := release.Build(space, files, nil)
	if err != nil || len(built.Applications) != 2 {
		t.Fatalf("got %+v, %v", built, err)
	}
	for _, released := range built.Applications {
		if got := released.Spec.Components[0].HealthRules; !slices.Equal(got, rules) {
			t.Errorf("%s has the rules %v", released.Name, got)
		}
	}
	rules[0].Current = "status.ready &&"
	if _, err := release.Build(space, files, nil); err == nil || !strings.Contains(err.Error(), "Space shop-prod, spec.healthRules[0].current") {
		t.Errorf("an invalid expression returns %v", err)
	}
}
