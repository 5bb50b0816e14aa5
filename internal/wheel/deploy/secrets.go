package deploy

import (
	"slices"

	"k8s.io/utils/ptr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// withSecrets replaces a Space's Secrets with names, unless names is nil. Existing entries keep their settings.
func withSecrets(listed *[]corev1alpha1.SecretReference, names []string) *[]corev1alpha1.SecretReference {
	switch {
	case names == nil:
		return listed
	case len(names) == 0:
		return nil
	}
	secrets := make([]corev1alpha1.SecretReference, len(names))
	for i, name := range names {
		secrets[i].Name = name
		if j := slices.IndexFunc(ptr.Deref(listed, nil), func(secret corev1alpha1.SecretReference) bool { return secret.Name == name }); j >= 0 {
			secrets[i] = (*listed)[j]
		}
	}
	return &secrets
}
