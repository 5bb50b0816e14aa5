package rollouts

import (
	"slices"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestRestoredSecrets(t *testing.T) {
	copies := &[]string{"jobs"}
	listed := []corev1alpha1.SecretReference{{Name: "new"}, {Name: "kept", RestartWorkloads: true, Namespaces: copies}}
	want := []corev1alpha1.SecretReference{{Name: "kept", RestartWorkloads: true, Namespaces: copies}, {Name: "old"}}
	if got := restoredSecrets(listed, []string{"kept", "old"}); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := changes(&corev1alpha1.ApplicationRevision{}, &corev1alpha1.ApplicationRevision{Secrets: []string{"db"}}); !slices.Equal(got, []string{"secrets"}) {
		t.Errorf("the history names %v", got)
	}
}
