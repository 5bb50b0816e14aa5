package release_test

import (
	"reflect"
	"testing"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestLegacyRevisionReleasesOnlyYAML(t *testing.T) {
	target := &changev1alpha1.Space{Spec: changev1alpha1.SpaceSpec{Target: &corev1alpha1.ApplicationPlacement{Clusters: []string{"a"}}}}
	files := content.Files{"a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"}
	want, err := release.Of(t.Context(), target, contentstore.Contents{Files: files}, nil)
	if err != nil {
		t.Fatal(err)
	}
	files["b.json"] = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "b"}}`
	files["prod/kustomization.yaml"] = "namePrefix: prod-"
	if got, err := release.Of(t.Context(), target, contentstore.Contents{Files: files, Legacy: true}, nil); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}
