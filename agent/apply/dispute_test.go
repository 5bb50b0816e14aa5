package apply

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Only rendered fields are disputed, regardless of how the API server normalizes them.
func TestIsCorrected(t *testing.T) {
	object := func(text string) *unstructured.Unstructured {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &obj.Object); err != nil {
			t.Fatal(err)
		}
		obj.SetAnnotations(map[string]string{corev1alpha1.AppliedHashAnnotation: "h"})
		return obj
	}
	desired := Object{Hash: "h", Output: cue.Output{Object: object(`{spec: {hard: {memory: 1024Mi}, selector: {app: x}}}`)}}
	response := object(`{spec: {hard: {memory: 1Gi}, selector: {app: x}}, status: {used: {memory: 3Gi}}}`)
	for name, test := range map[string]struct {
		live *unstructured.Unstructured
		want bool
	}{
		"status changed":         {object(`{spec: {hard: {memory: 1Gi}, selector: {app: x}}, status: {used: {memory: 2Gi}}}`), false},
		"foreign field added":    {object(`{spec: {hard: {memory: 1Gi, cpu: 1}, selector: {app: x}}}`), false},
		"rendered field changed": {object(`{spec: {hard: {memory: 2Gi}, selector: {app: x}}}`), true},
		"rendered field removed": {object(`{spec: {selector: {app: x}}}`), true},
		"extra selector entry":   {object(`{spec: {hard: {memory: 1Gi}, selector: {app: x, more: z}}}`), true},
		"object deleted":         {nil, true},
	} {
		if got := isCorrected(desired, test.live, response); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
