package deploy

import (
	"context"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// checkOrder validates hooks and waves before anything is published. The hub checks them only for a Space that exists.
func checkOrder(ctx context.Context, folder *manifestset.Folder) (warnings []string, err error) {
	isAnnotated := slices.ContainsFunc(folder.Files.Paths(), func(name string) bool {
		return strings.Contains(folder.Files[name], "argocd.argoproj.io/") || strings.Contains(folder.Files[name], "helm.sh/hook")
	})
	if !isAnnotated || folder.IsPackage { // the functions of a package may change its objects
		return nil, nil
	}
	set, err := manifestset.Of(ctx, folder.Files)
	if err != nil {
		return nil, ctx.Err() // the hub reports the rest
	}
	_, err = syncorder.Steps(set.Objects)
	return syncorder.Warnings(set.Objects), err
}

// withDependencies replaces a Space's dependencies with names, unless names is nil. Existing entries keep their
// settings.
func withDependencies(listed *[]corev1alpha1.ApplicationDependency, names []string) *[]corev1alpha1.ApplicationDependency {
	switch {
	case names == nil:
		return listed
	case len(names) == 0:
		return nil
	}
	entries := make([]corev1alpha1.ApplicationDependency, len(names))
	for i, name := range names {
		entry := corev1alpha1.ApplicationDependency{Name: name}
		if namespace, name, isQualified := strings.Cut(name, "/"); isQualified {
			entry.Namespace, entry.Name = namespace, name
		}
		entries[i] = entry
		for _, existing := range ptr.Deref(listed, nil) {
			if existing.Name == entry.Name && existing.Namespace == entry.Namespace && existing.Kind != corev1alpha1.DependencyApplication {
				entries[i] = existing
			}
		}
	}
	return &entries
}
