package render

import (
	"errors"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestLineage(t *testing.T) {
	for name, tc := range map[string]struct {
		ancestors, own, child string
		// want is the child's annotation, and refused a substring of the error.
		want, refused string
	}{
		"root":               {"", "stack", "web", "stack", ""},
		"nested":             {"a,b", "c", "d", "a,b,c", ""},
		"maximum depth":      {"a,b,c,d,e,f", "g", "h", "a,b,c,d,e,f,g", ""},
		"one too many":       {"a,b,c,d,e,f,g", "h", "i", "", "number 9 in a chain of nested Components, and at most 8 are allowed: a > b > c > d > e > f > g > h > i"},
		"direct recursion":   {"", "a", "a", "", "would be part of itself: a > a"},
		"indirect recursion": {"a,b", "c", "b", "", "would be part of itself: a > b > c > b"},
	} {
		t.Run(name, func(t *testing.T) {
			parent := &corev1alpha1.Component{Spec: corev1alpha1.ComponentSpec{Type: tc.own}}
			if tc.ancestors != "" {
				parent.Annotations = map[string]string{corev1alpha1.ComposedByAnnotation: tc.ancestors}
			}
			child := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"type": tc.child}}}
			child.SetAnnotations(map[string]string{"other": "stays"})
			err := lineageOf(parent).mark(child)
			refused := (*CompositionError)(nil)
			switch {
			case tc.refused != "" && (!errors.As(err, &refused) || !strings.Contains(err.Error(), tc.refused)):
				t.Errorf("got %v, want %q", err, tc.refused)
			case tc.refused == "" && err != nil:
				t.Error(err)
			case child.GetAnnotations()[corev1alpha1.ComposedByAnnotation] != tc.want || child.GetAnnotations()["other"] != "stays":
				t.Errorf("got annotations %v, want %q", child.GetAnnotations(), tc.want)
			}
		})
	}
}
