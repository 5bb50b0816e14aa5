package deploy

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Publish publishes the files as the next revision of the package Name if they changed. It writes no Space and waits for no rollout.
func (d *Deployment) Publish(ctx context.Context) error {
	repository, err := d.repositoryOfPackage(ctx)
	if err != nil {
		return err
	}
	unchanged := &v1alpha1.Space{Spec: v1alpha1.SpaceSpec{Package: v1alpha1.SpacePackage{Repository: repository, Name: d.Name}}}
	_, err = d.publish(ctx, &spaceChange{current: unchanged, desired: unchanged})
	return err
}

// repositoryOfPackage returns the Repository that the user chose, or else the only one that has the package, or else the only one.
func (d *Deployment) repositoryOfPackage(ctx context.Context) (string, error) {
	revisions, repositories := &packagev1alpha1.PackageRevisionList{}, &packagev1alpha1.RepositoryList{}
	for _, list := range []client.ObjectList{revisions, repositories} {
		if err := d.Hub.Client.List(ctx, list, client.InNamespace(d.Hub.Namespace)); err != nil {
			return "", fmt.Errorf("reading namespace %s of the hub: %w", d.Hub.Namespace, err)
		}
	}
	var candidates []string
	for i := range revisions.Items {
		if spec := revisions.Items[i].Spec; spec.PackageName == d.Name && !slices.Contains(candidates, spec.Repository) {
			candidates = append(candidates, spec.Repository)
		}
	}
	switch {
	case d.Repository != "" && !hasRepository(repositories.Items, d.Repository):
		return "", fmt.Errorf("there is no Repository %s in namespace %s", d.Repository, d.Hub.Namespace)
	case d.Repository != "":
		return d.Repository, nil
	case len(candidates) == 1:
		return candidates[0], nil
	case len(repositories.Items) == 1:
		return repositories.Items[0].Name, nil
	}
	return "", fmt.Errorf("namespace %s has %d Repositories: name one with --repository", d.Hub.Namespace, len(repositories.Items))
}
