package release

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// addSecrets defaults each Application's Secrets to the Space's, and rejects any others. The hub writes these
// Applications as itself, so only the Space's author has been checked for access.
func (b *builder) addSecrets() error {
	allowed := ptr.Deref(b.space.Spec.Secrets, nil)
	for _, app := range b.result.Applications {
		if app.Spec.Secrets == nil {
			app.Spec.Secrets = slices.Clone(allowed)
		}
		for i, secret := range app.Spec.Secrets {
			at := slices.IndexFunc(allowed, func(listed corev1alpha1.SecretReference) bool { return listed.Name == secret.Name })
			if at < 0 {
				return fmt.Errorf("the Application %s lists Secret %s, which Space %s does not: add it to spec.secrets of the Space", app.Name, secret.Name, b.space.Name)
			}
			app.Spec.Secrets[i].RestartWorkloads = secret.RestartWorkloads || allowed[at].RestartWorkloads
			if secret.Namespaces == nil {
				app.Spec.Secrets[i].Namespaces = allowed[at].Namespaces
			}
			for _, namespace := range ptr.Deref(secret.Namespaces, nil) {
				if !slices.Contains(ptr.Deref(allowed[at].Namespaces, nil), namespace) {
					return fmt.Errorf("the Application %s copies Secret %s to namespace %s, which Space %s does not: add it to spec.secrets of the Space",
						app.Name, secret.Name, namespace, b.space.Name)
				}
			}
		}
	}
	return nil
}
