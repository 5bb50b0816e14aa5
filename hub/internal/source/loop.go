package source

import (
	"context"
	"fmt"
	"path"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// findLoop returns a problem if the hub publishes the Space or one of its variants into the directory that it follows: each publication
// would be a new commit.
func (r *Reconciler) findLoop(ctx context.Context, f *facts, ref string) (problem, err error) {
	for _, space := range f.family() {
		repository := &packagev1alpha1.Repository{}
		err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: space.Spec.Package.Repository}, repository)
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("reading Repository %s: %w", space.Spec.Package.Repository, err)
		}
		if writesInto(repository.Spec.Git, space.Spec.Package.Name, f.space.Spec.Git, ref) {
			return fmt.Errorf("the hub publishes Space %s into the followed directory, through Repository %s: use another branch or directory",
				space.Name, repository.Name), nil
		}
	}
	return nil, nil
}

func writesInto(output *packagev1alpha1.GitRepository, packageName string, input *changev1alpha1.GitSource, ref string) bool {
	if output == nil || ref != branches+output.Branch || gitsource.Location(output.Repo) != gitsource.Location(input.Repo) {
		return false
	}
	asPrefix := func(parts ...string) string {
		return strings.TrimSuffix(path.Join("/", path.Join(parts...)), "/") + "/"
	}
	written, followed := asPrefix(output.Directory, packageName), asPrefix(input.Directory)
	return strings.HasPrefix(written, followed) || strings.HasPrefix(followed, written)
}

// family returns the Space and its transitive variants.
func (f *facts) family() []*changev1alpha1.Space { return gitsource.Family(f.space, f.spaces) }
