package apply

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Only what is rendered is disputed, however the API server writes it.
func TestIsCorrected(t *testing.T) {
	object := func(text string) *unstructured.Unstructured {
		made := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &made.Object); err != nil {
			t.Fatal(err)
		}
		made.SetAnnotations(map[string]string{corev1alpha1.AppliedHashAnnotation: "h"})
		return made
	}
	wanted := Object{Hash: "h", Output: cue.Output{Object: object(`{spec: {hard: {memory: 1024Mi}, selector: {app: x}}}`)}}
	answer := object(`{spec: {hard: {memory: 1Gi}, selector: {app: x}}, status: {used: {memory: 3Gi}}}`)
	for name, test := range map[string]struct {
		live *unstructured.Unstructured
		want bool
	}{
		"a status of others": {object(`{spec: {hard: {memory: 1Gi}, selector: {app: x}}, status: {used: {memory: 2Gi}}}`), false},
		"a field of others":  {object(`{spec: {hard: {memory: 1Gi, cpu: 1}, selector: {app: x}}}`), false},
		"a rendered field":   {object(`{spec: {hard: {memory: 2Gi}, selector: {app: x}}}`), true},
		"a field taken away": {object(`{spec: {selector: {app: x}}}`), true},
		"more in a selector": {object(`{spec: {hard: {memory: 1Gi}, selector: {app: x, more: z}}}`), true},
		"all of it":          {nil, true},
	} {
		if got := isCorrected(wanted, test.live, answer); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
