package packages

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/packages/fieldlist"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Indexes of PackageRevisions in the manager's cache.
const (
	// byPackage indexes revisions by repository and package.
	byPackage = "package"
	// byUpstream indexes revisions by the revisions that they need.
	byUpstream = "upstream"
	// byFolder indexes revisions by repository and each parent folder of their package.
	byFolder = "folder"
	// byRepository indexes revisions by repository. It is also a field selector on the API server.
	byRepository = "spec.repository"
)

// Published returns the published revisions of a package, oldest first, including those not yet read from git. The
// reader must have the indexes of Setup. The revisions belong to its cache and must not be modified.
func Published(ctx context.Context, hubReader client.Reader, namespace, repository, name string) ([]v1alpha1.PackageRevision, error) {
	all, err := list(ctx, hubReader, namespace, byPackage, repository+" "+name)
	if err != nil {
		return nil, err
	}
	published := slices.DeleteFunc(slices.Clone(all), func(revision v1alpha1.PackageRevision) bool {
		return revision.Status.PublishTimestamp == nil && !IsUnread(&revision)
	})
	for i := range published {
		if IsUnread(&published[i]) {
			published[i].Status.Revision = numberInGit(&published[i])
		}
	}
	slices.SortFunc(published, func(a, b v1alpha1.PackageRevision) int { return cmp.Compare(a.Status.Revision, b.Status.Revision) })
	return published, nil
}

// Revisions returns all revisions of a package, in no order. The reader must have the indexes of Setup. They belong to its cache.
func Revisions(ctx context.Context, hubReader client.Reader, namespace, repository, name string) ([]v1alpha1.PackageRevision, error) {
	return list(ctx, hubReader, namespace, byPackage, repository+" "+name)
}

// IsUnread reports whether a revision is published in git with a number, and the hub has yet to read it from there.
func IsUnread(revision *v1alpha1.PackageRevision) bool {
	return nextStep(revision) == stepImport && packagerevision.Version(revision) == ""
}

// numberInGit returns the number of a revision that was found in git, or 0 if its workspace is not named v<number>.
func numberInGit(revision *v1alpha1.PackageRevision) int64 {
	digits, found := strings.CutPrefix(revision.Spec.WorkspaceName, "v")
	number, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || !found {
		return 0
	}
	return number
}

func addIndexes(ctx context.Context, indexer client.FieldIndexer) error {
	for name, keys := range map[string]func(*v1alpha1.PackageRevision) []string{
		byPackage:    func(revision *v1alpha1.PackageRevision) []string { return []string{packageOf(revision)} },
		byRepository: func(revision *v1alpha1.PackageRevision) []string { return []string{revision.Spec.Repository} },
		byUpstream:   packagerevision.Needs,
		byFolder: func(revision *v1alpha1.PackageRevision) []string {
			var keys []string
			for _, folder := range foldersOf(revision.Spec.PackageName) {
				keys = append(keys, revision.Spec.Repository+" "+folder)
			}
			return keys
		},
	} {
		err := indexer.IndexField(ctx, &v1alpha1.PackageRevision{}, name, func(object client.Object) []string {
			return keys(object.(*v1alpha1.PackageRevision))
		})
		if err != nil {
			return fmt.Errorf("indexing PackageRevisions by %s: %w", name, err)
		}
	}
	return nil
}

// foldersOf returns the folders that a package is in, such as apps and apps/web for apps/web/front.
func foldersOf(name string) []string {
	var folders []string
	for folder := path.Dir(name); folder != "."; folder = path.Dir(folder) {
		folders = append(folders, folder)
	}
	return folders
}

// checkOverlap rejects a package that is nested in an existing one or contains one, since publishing the outer package
// would replace the inner. Versions are ignored: catalogs also tag subpackages, and the folder is checked again in git.
func (r *Reconciler) checkOverlap(ctx context.Context, revision *v1alpha1.PackageRevision, exists func(v1alpha1.PackageRevisionStatus) bool) error {
	within := func(index, value string) error {
		found, err := list(ctx, r.hubClient, revision.Namespace, index, value)
		if err != nil {
			return err
		}
		for i := range found {
			if other := &found[i]; exists(other.Status) && packagerevision.Version(other) == "" {
				return fmt.Errorf("package %s overlaps with package %s of the same repository: choose a name in another folder", revision.Spec.PackageName, other.Spec.PackageName)
			}
		}
		return nil
	}
	for _, folder := range foldersOf(revision.Spec.PackageName) {
		if err := within(byPackage, revision.Spec.Repository+" "+folder); err != nil {
			return err
		}
	}
	return within(byFolder, packageOf(revision))
}

// checkNew refuses a revision that could never be published, or that would replace a package by an unrelated one.
func (r *Reconciler) checkNew(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) error {
	if repository.Spec.Git != nil {
		if err := r.git.remotes.Check(repository.Spec.Git.Repo); err != nil {
			return fmt.Errorf("nothing can be published in Repository %s: %w", repository.Name, err)
		}
	}
	siblings, err := list(ctx, r.hubClient, revision.Namespace, byPackage, packageOf(revision))
	if err != nil {
		return err
	}
	if err := packagerevision.CheckNew(revision.Spec, siblings); err != nil {
		return err
	}
	return r.checkOverlap(ctx, revision, func(other v1alpha1.PackageRevisionStatus) bool { return other.Resources != "" })
}

func packageOf(revision *v1alpha1.PackageRevision) string {
	return revision.Spec.Repository + " " + revision.Spec.PackageName
}

// list returns the revisions with a value in an index. They may belong to a cache and must not be modified.
func list(ctx context.Context, hubReader client.Reader, namespace, index, value string) ([]v1alpha1.PackageRevision, error) {
	found := &v1alpha1.PackageRevisionList{}
	err := fieldlist.List(ctx, hubReader, found, client.MatchingFields{index: value}, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("listing PackageRevisions whose %s is %s: %w", index, value, err)
	}
	return found.Items, nil
}

// requestsForRelated maps a revision to its dependents, its dependencies, and the published or approved revisions of
// its package, one of which is the latest.
func (r *Reconciler) requestsForRelated(ctx context.Context, object client.Object) []reconcile.Request {
	revision := object.(*v1alpha1.PackageRevision)
	names := packagerevision.Needs(revision)
	for _, index := range []struct{ name, value string }{
		{byUpstream, revision.Name}, {byUpstream, publishedName(revision)}, {byPackage, packageOf(revision)},
	} {
		found, err := list(ctx, r.hubClient, revision.Namespace, index.name, index.value)
		if err != nil { // only a cache that is shutting down fails to list
			return nil
		}
		for i := range found {
			if other := &found[i]; index.name == byUpstream || other.Status.Revision > 0 || other.Spec.Lifecycle == v1alpha1.Published {
				names = append(names, other.Name)
			}
		}
	}
	slices.Sort(names)
	var requests []reconcile.Request
	for _, name := range slices.Compact(names) {
		if name != revision.Name {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: revision.Namespace, Name: name}})
		}
	}
	return requests
}
