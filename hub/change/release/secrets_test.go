package release_test

import (
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestSecretsAreLimitedToSpace(t *testing.T) {
	space, listed := prod(), []corev1alpha1.SecretReference{{Name: "db", RestartWorkloads: true}, {Name: "registry"}}
	files := content.Files{
		"app.yaml":    "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: own}\nspec: {secrets: [{name: db}], components: [{name: a, type: worker}]}\n",
		"config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n",
	}
	for _, insufficient := range []*[]corev1alpha1.SecretReference{nil, new(listed[1:])} {
		space.Spec.Secrets = insufficient
		if _, err := release.Build(space, files, nil); err == nil || !strings.Contains(err.Error(), "lists Secret db, which Space shop-prod does not") {
			t.Errorf("got %v", err)
		}
	}
	space.Spec.Secrets = &listed
	built, err := release.Build(space, files, nil)
	if err != nil || len(built.Applications) != 2 {
		t.Fatalf("got %+v, %v", built, err)
	}
	for i, want := range [][]corev1alpha1.SecretReference{listed[:1], listed} {
		if got := built.Applications[i]; !slices.Equal(got.Spec.Secrets, want) {
			t.Errorf("%s lists %v, want %v", got.Name, got.Spec.Secrets, want)
		}
	}
}
