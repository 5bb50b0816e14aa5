package deploy

import (
	"slices"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestWithSecrets(t *testing.T) {
	listed := &[]corev1alpha1.SecretReference{{Name: "db", RestartWorkloads: true}, {Name: "old"}}
	if withSecrets(listed, nil) != listed || withSecrets(listed, []string{}) != nil {
		t.Error("want nil to keep the list, and an empty slice to clear it")
	}
	want := []corev1alpha1.SecretReference{{Name: "new"}, {Name: "db", RestartWorkloads: true}}
	if got := *withSecrets(listed, []string{"new", "db"}); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
