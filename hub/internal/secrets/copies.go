package secrets

import (
	"cmp"
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// withCopies adds the copies that an Application asks for, as its account. The result is sorted, since it is part of the content.
func withCopies(copies []corev1alpha1.SecretCopy, app lister, account string) []corev1alpha1.SecretCopy {
	for _, namespace := range app.namespaces {
		at, found := slices.BinarySearchFunc(copies, namespace, func(existing corev1alpha1.SecretCopy, namespace string) int {
			return cmp.Compare(existing.Namespace, namespace)
		})
		if !found {
			copies = slices.Insert(copies, at, corev1alpha1.SecretCopy{Namespace: namespace})
		}
		to := &copies[at]
		if i, found := slices.BinarySearch(to.ServiceAccountNames, account); !found {
			to.ServiceAccountNames = slices.Insert(to.ServiceAccountNames, i, account)
		}
		to.RestartWorkloads = to.RestartWorkloads || app.restart
	}
	return copies
}

// entryOf returns the entry of an Application for a Secret, and its further namespaces.
func entryOf(app *corev1alpha1.Application, name string) (entry corev1alpha1.SecretReference, namespaces []string) {
	for _, entry = range app.Spec.Secrets {
		if entry.Name != name {
			continue
		}
		if entry.Namespaces != nil {
			namespaces = slices.DeleteFunc(slices.Clone(*entry.Namespaces), func(namespace string) bool { return namespace == app.Namespace })
		}
		return entry, namespaces
	}
	return corev1alpha1.SecretReference{}, nil
}
