package packages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/gitsecret"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// gitPackages reads packages from git repositories, and publishes them there.
type gitPackages struct {
	hubClient client.Reader // has the indexes
	hubReader client.Reader // reads live: Secrets are not cached
	remotes   *git.Remotes
	now       func() time.Time
}

func (g *gitPackages) remote(ctx context.Context, namespace, url string, reference *v1alpha1.SecretRef) (*git.Remote, error) {
	return OpenRemote(ctx, g.hubReader, g.remotes, namespace, url, reference)
}

// OpenRemote opens a repository with the credentials in a Secret. The reference may be nil.
func OpenRemote(ctx context.Context, hubReader client.Reader, remotes *git.Remotes, namespace, url string, reference *v1alpha1.SecretRef) (*git.Remote, error) {
	var credentials git.Credentials
	if reference != nil {
		var err error
		if credentials, err = gitsecret.Read(ctx, hubReader, namespace, reference.Name); err != nil {
			return nil, task.Retriable(err)
		}
	}
	remote, err := remotes.Get(url, credentials)
	return remote, task.Retriable(err) // the Secret may be fixed later
}

// retriable marks an error as retriable, unless the repository is too large or a commit has invalid content. Retrying
// cannot fix those.
func retriable(err error) error {
	if errors.Is(err, git.ErrTooLarge) || errors.As(err, new(git.ContentError)) {
		return err
	}
	return task.Retriable(err)
}

func (g *gitPackages) remoteOf(ctx context.Context, repository *v1alpha1.Repository) (*git.Remote, error) {
	return g.remote(ctx, repository.Namespace, repository.Spec.Git.Repo, repository.Spec.Git.SecretRef)
}

// Read returns a package that a clone task names.
func (g *gitPackages) Read(ctx context.Context, namespace string, reference v1alpha1.GitPackage) (*task.Package, error) {
	if err := g.remotes.Check(reference.Repo); err != nil {
		return nil, err
	}
	remote, err := g.remote(ctx, namespace, reference.Repo, reference.SecretRef)
	if retried := (task.RetriableError{}); reference.SecretRef == nil && errors.As(err, &retried) { // there is no Secret to fix
		err = retried.Unwrap()
	}
	if err != nil {
		return nil, err
	}
	found, err := remote.Read(ctx, reference.Ref, reference.Directory)
	if errors.As(err, new(git.ContentError)) && !git.IsCommit(reference.Ref) { // the folder may come with the next push
		return nil, task.Retriable(err)
	}
	if err != nil {
		return nil, retriable(err)
	}
	return &task.Package{Files: found.Files, Published: true, Lock: lockOf(reference.Repo, reference.Ref, reference.Directory, found.Commit)}, nil
}

// lockOf returns a git location in kpt's format.
func lockOf(repo, ref, directory, commit string) *v1alpha1.Locator {
	return &v1alpha1.Locator{Type: "git", Git: &v1alpha1.GitLock{Repo: repo, Ref: ref, Directory: strings.Trim(directory, "/"), Commit: commit}}
}

// directoryOf returns a package's directory in the repository, which is also the prefix of its tags.
func directoryOf(repository *v1alpha1.Repository, packageName string) string {
	return strings.Trim(path.Join("/", repository.Spec.Git.Directory, packageName), "/")
}

func tagOf(repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) string {
	return directoryOf(repository, revision.Spec.PackageName) + "/" + labelOf(revision)
}

// replaceable returns the commits whose files a revision may replace on the branch, newest first: the commits of the
// hub's numbered revisions, and of the versions that the revision derives from. It also returns the highest of the
// other versions, if any.
func replaceable(revision *v1alpha1.PackageRevision, siblings []v1alpha1.PackageRevision) (commits []string, highest *v1alpha1.PackageRevision) {
	var known []*v1alpha1.PackageRevisionStatus
	sources := packagerevision.NamedBy(revision.Spec.Tasks)
	for i := range siblings {
		other := &siblings[i]
		switch version := packagerevision.Version(other); {
		case !packagerevision.IsPublished(other) || other.Status.SelfLock == nil:
		case other.Status.Revision > 0 || packagerevision.IsNamed(other, sources):
			known = append(known, &other.Status)
		case version != "" && (highest == nil || packagerevision.CompareVersions(version, packagerevision.Version(highest)) > 0):
			highest = other
		}
	}
	slices.SortFunc(known, func(a, b *v1alpha1.PackageRevisionStatus) int { return cmp.Compare(b.Revision, a.Revision) })
	commits = make([]string, len(known)) // not nil, which would stand for all tags
	for i, status := range known {
		commits[i] = status.SelfLock.Git.Commit
	}
	return commits, highest
}

// Publish implements engine.Git.
func (g *gitPackages) Publish(
	ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision, files content.Files,
) (*v1alpha1.Locator, error) {
	remote, err := g.remoteOf(ctx, repository)
	if err != nil {
		return nil, err
	}
	directory, tag := directoryOf(repository, revision.Spec.PackageName), tagOf(repository, revision)
	siblings, err := list(ctx, g.hubClient, revision.Namespace, byPackage, packageOf(revision))
	if err != nil {
		return nil, task.Retriable(err)
	}
	exactModes, err := g.clearsExecutables(ctx, revision, siblings, files)
	if err != nil {
		return nil, task.Retriable(err)
	}
	known, version := replaceable(revision, siblings)
	commit, err := remote.Publish(ctx, git.Publication{
		Branch: repository.Spec.Git.Branch, Directory: directory, Tag: tag, Files: files, ExactModes: exactModes, ID: string(revision.UID),
		Order: orderOf(repository, revision), Author: revision.Spec.Approval.By, Time: g.now(), Known: known,
	})
	if errors.Is(err, git.ErrChanged) && version != nil {
		err = fmt.Errorf("%w; if they are those of version %s, make the draft from that instead: wheel pkg edit %s -n %s", err, labelOf(version), version.Name, version.Namespace)
	}
	if errors.Is(err, git.ErrTagTaken) {
		return nil, engine.ErrNumberTaken
	}
	if err != nil {
		return nil, retriable(err)
	}
	return lockOf(repository.Spec.Git.Repo, tag, directory, commit), nil
}

// clearsExecutables reports whether a revision has no executables although one of its sources does. Revisions stored by
// earlier releases list none, regardless of the modes on the branch.
func (g *gitPackages) clearsExecutables(ctx context.Context, revision *v1alpha1.PackageRevision, siblings []v1alpha1.PackageRevision, files content.Files) (bool, error) {
	if len(files.Executables()) > 0 {
		return false, nil
	}
	sources := packagerevision.NamedBy(revision.Spec.Tasks)
	for i := range siblings {
		if other := &siblings[i]; packagerevision.IsPublished(other) && packagerevision.IsNamed(other, sources) {
			stored, err := contentstore.Read(ctx, g.hubReader, client.ObjectKey{Namespace: other.Namespace, Name: other.Status.Resources})
			if err != nil || len(stored.Files.Executables()) > 0 {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// orderOf identifies the ChangeOrder that created a revision. It is qualified by the Repository's UID, so other
// Repositories import the tag as an ordinary revision.
func orderOf(repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) string {
	order := revision.Labels[changev1alpha1.OrderLabel]
	if order == "" {
		return ""
	}
	return string(repository.UID) + "/" + order
}

// Import implements engine.Git.
func (g *gitPackages) Import(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) (*engine.Imported, error) {
	remote, err := g.remoteOf(ctx, repository)
	if err != nil {
		return nil, err
	}
	directory, tag := directoryOf(repository, revision.Spec.PackageName), tagOf(repository, revision)
	found, err := remote.ReadTag(ctx, tag, directory)
	if found == nil {
		return nil, retriable(err)
	}
	if _, isPackage := found.Files[content.KptfileName]; err == nil && !isPackage && packagerevision.Version(revision) != "" { // Go modules have such tags too
		err = git.ContentError{Err: fmt.Errorf("the folder %s has no Kptfile at the tag %s, so it is not a package", directory, tag)}
	}
	lock := lockOf(repository.Spec.Git.Repo, tag, directory, found.Commit)
	imported := &engine.Imported{Files: found.Files, Lock: lock, Time: found.Time}
	if publisher, order, _ := strings.Cut(found.Order(tag), "/"); publisher == string(repository.UID) {
		imported.Order = order
	}
	return imported, retriable(err)
}

// cannotRemove reports whether an error from remove is permanent.
func cannotRemove(err error) bool {
	return git.IsRefused(err) || errors.Is(err, git.ErrTooLarge) || errors.Is(err, git.ErrAddress)
}

// remove deletes the tag of a fully or partly published revision. Otherwise the next poll would import the revision
// again.
func (g *gitPackages) remove(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) error {
	lock, status := revision.Status.SelfLock, revision.Status
	if status.Revision == 0 || status.Resources == "" { // this hub never published it
		return nil
	}
	namespace := &corev1.Namespace{}
	if err := g.hubReader.Get(ctx, client.ObjectKey{Name: revision.Namespace}, namespace); err != nil || !namespace.DeletionTimestamp.IsZero() {
		return client.IgnoreNotFound(err) // deleting a namespace leaves git untouched
	}
	remote, err := g.remoteOf(ctx, repository)
	if err != nil {
		return err
	}
	if lock == nil {
		return remote.Withdraw(ctx, tagOf(repository, revision), string(revision.UID))
	}
	return remote.DeleteTag(ctx, lock.Git.Ref, lock.Git.Commit)
}
