package manifestset_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestSpaceOptionsBecomeProperties(t *testing.T) {
	options := []string{"createNamespace: true", "patches:\n      - optional: true\n        patch: a", "targetNamespace: shop", "test: true", "testTimeout: 1m0s"}
	helm := &changev1alpha1.GitHelm{}
	testkit.Must(t, yaml.UnmarshalStrict([]byte(strings.Join(options, "\n")), helm))
	properties, err := manifestset.PropertiesOf(helm, "shop", nil)
	files := content.Files{}
	testkit.Must(t, err, manifestset.AddHelmApplication(files, "shop", properties))
	for _, option := range options {
		if !strings.Contains(files["application.yaml"], option) {
			t.Errorf("want %q in:\n%s", option, files["application.yaml"])
		}
	}
}
