package rollouts

import (
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// restoredSecrets returns spec.secrets for the names of a revision. Secrets that are still listed keep their settings.
func restoredSecrets(listed []corev1alpha1.SecretReference, names []string) []corev1alpha1.SecretReference {
	var restored []corev1alpha1.SecretReference
	for _, name := range names {
		entry := corev1alpha1.SecretReference{Name: name}
		if index := slices.IndexFunc(listed, func(secret corev1alpha1.SecretReference) bool { return secret.Name == name }); index >= 0 {
			entry = listed[index]
		}
		restored = append(restored, entry)
	}
	return restored
}
