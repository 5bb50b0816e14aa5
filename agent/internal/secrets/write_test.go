package secrets

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/protocol/encryption"
)

func TestFailureRedactsValues(t *testing.T) {
	content := encryption.Content{Data: map[string][]byte{"a": []byte("hunter2"), "b": []byte("hunter2\nmore"), "c": []byte("e")}}
	result, err := failureResult(types.NamespacedName{Namespace: "a", Name: "b"}, content, errors.New(`denied: aHVudGVyMg==, "hunter2\nmore", hunter2`))
	if want := `Secret a/b cannot be written: denied: [redacted], "[redacted]", [redacted]`; err != nil || result.message != want {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestPodUsesSecret(t *testing.T) {
	db := corev1.LocalObjectReference{Name: "db"}
	volume := func(source corev1.VolumeSource) corev1.PodSpec {
		return corev1.PodSpec{Volumes: []corev1.Volume{{VolumeSource: source}}}
	}
	for name, pod := range map[string]corev1.PodSpec{
		"Volume":    volume(corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "db"}}),
		"Projected": volume(corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{{}, {Secret: &corev1.SecretProjection{LocalObjectReference: db}}}}}),
		"EnvFrom":   {InitContainers: []corev1.Container{{EnvFrom: []corev1.EnvFromSource{{}, {SecretRef: &corev1.SecretEnvSource{LocalObjectReference: db}}}}}},
		"Env":       {Containers: []corev1.Container{{Env: []corev1.EnvVar{{}, {ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: db}}}}}}},
	} {
		if !uses(pod, "db") || uses(pod, "other") {
			t.Errorf("%s: it must use db, and no other", name)
		}
	}
	if uses(corev1.PodSpec{ImagePullSecrets: []corev1.LocalObjectReference{db}}, "db") {
		t.Error("a pull secret causes a restart")
	}
}
