package preview

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// history has the newest published revision of a package, and the newest one from git. Either may be nil.
type history struct {
	latest, latestFromGit *packagev1alpha1.PackageRevision
}

func (g *gitRun) historyOf(ctx context.Context, space *changev1alpha1.Space) (found history, err error) {
	ns := g.namespaces[space.Namespace]
	if ns.revisions == nil {
		ns.revisions = &packagev1alpha1.PackageRevisionList{}
		if err := g.hub.List(ctx, ns.revisions, client.InNamespace(space.Namespace)); err != nil {
			return found, fmt.Errorf("listing PackageRevisions: %w", err)
		}
	}
	for i := range ns.revisions.Items {
		revision := &ns.revisions.Items[i]
		if revision.Status.PublishTimestamp == nil || space.Spec.Package != (changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}) {
			continue
		}
		if found.latest == nil || revision.Status.Revision > found.latest.Status.Revision {
			found.latest = revision
		}
		if revision.Spec.Commit != nil && (found.latestFromGit == nil || revision.Status.Revision > found.latestFromGit.Status.Revision) {
			found.latestFromGit = revision
		}
	}
	return found, nil
}

// publishCheckout returns the revision that the hub would publish from the checkout, or nil. If the hub would reject
// the commit, isValid is false and the reason is added to the report.
func (g *gitRun) publishCheckout(ctx context.Context, space *changev1alpha1.Space, isEdited bool) (_ *packagev1alpha1.PackageRevision, isValid bool, err error) {
	source := gitsource.Of(space, g.namespaces[space.Namespace].spaces)
	repository, readErr := g.Checkout.Files(ctx, git.Selection(source.Selection()))
	if readErr != nil && !errors.As(readErr, new(git.ContentError)) {
		return nil, false, readErr
	}
	if !isEdited && g.isUntouched(ctx, source, repository, readErr) {
		return nil, true, nil
	}
	published, err := g.historyOf(ctx, space)
	if err != nil {
		return nil, false, err
	}
	var files content.Files
	if err = readErr; err == nil {
		files, err = g.build(ctx, source, repository, published.latestFromGit)
	}
	if err == nil && gitsource.IsPublished(files, published.latestFromGit) {
		return nil, true, nil
	}
	g.addRefNotes(ctx, space)
	var revision *packagev1alpha1.PackageRevision
	if err == nil {
		revision, err = g.push(ctx, space, files, published)
	}
	switch {
	case err == nil:
		return revision, true, nil
	case errors.As(err, new(task.RetriableError)):
		return nil, false, err
	case errors.As(err, new(*dependency.Error)):
		err = fmt.Errorf("%w; wheel downloads with your credentials, not with those of the Space", err)
	case errors.Is(err, git.ErrNotFound) && published.latest != nil:
		err = fmt.Errorf("%w; the hub would keep revision %d and delete nothing: restore the path, or change or delete the Space", err, published.latest.Status.Revision)
	}
	g.failed(space, err)
	return nil, false, nil
}

// isUntouched reports whether the files match the Space's last commit. As on the hub, the build is then skipped, so a
// pull request neither downloads the dependencies of unrelated Spaces nor fails on their errors.
func (g *gitRun) isUntouched(ctx context.Context, source gitsource.Source, files content.Files, readErr error) bool {
	space := source.Space
	ready, status := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady), space.Status.Git
	if ready == nil || status == nil || ready.ObservedGeneration != space.Generation || status.Parts != manifestset.HashParts(source.Parts) ||
		!slices.Contains([]string{condition.ReasonPublished, condition.ReasonApprovalRequired, condition.ReasonInvalidSource}, ready.Reason) {
		return false
	}
	before, err := g.Checkout.FilesAt(ctx, status.Commit, git.Selection(source.Selection()))
	if fmt.Sprint(err) != fmt.Sprint(readErr) || !maps.Equal(before, files) {
		return false
	}
	if ready.Reason == condition.ReasonInvalidSource {
		g.report.notef("Space %s is invalid without this change too: %s", space.Name, ready.Message)
	}
	return true
}

// addRefNotes adds a note if a Space's diff may include unrelated changes, or take effect later.
func (g *gitRun) addRefNotes(ctx context.Context, space *changev1alpha1.Space) {
	if space.Spec.Git.Semver != "" {
		g.report.notef("Space %s follows %s, so it gets this change only with such a tag", space.Name, describeRef(space))
	}
	if status := space.Status.Git; status != nil && g.Checkout.Lacks(ctx, status.Commit) {
		g.report.notef("Space %s has commit %.7s, which this checkout lacks, so the diff may undo it: merge or rebase first", space.Name, status.Commit)
	}
}

// build returns the files of the package.
func (g *gitRun) build(ctx context.Context, source gitsource.Source, repository content.Files, latestFromGit *packagev1alpha1.PackageRevision) (content.Files, error) {
	dir, err := os.MkdirTemp("", "wheel-diff-")
	if err != nil {
		return nil, task.Retriable(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	space := source.Space
	status := ptr.Deref(space.Status.Git, changev1alpha1.GitSourceStatus{})
	fetcher := &dependency.Fetcher{Access: spaceAccess{g.Access, space.Spec.Git}, Cache: g.downloads, Published: status.Dependencies}
	folder, err := source.Build(ctx, dir, fetcher, repository, latestFromGit)
	if err != nil {
		return nil, err
	}
	for _, line := range manifestset.Summary(folder.Notices) {
		if !slices.Contains(status.Skipped, diagnosis.Bound(line)) {
			g.report.notef("Space %s does not deliver %s", space.Name, line)
		}
	}
	known := hostsOf(status.Dependencies)
	if added := slices.DeleteFunc(hostsOf(fetcher.Records()), func(host string) bool { return slices.Contains(known, host) }); len(added) > 0 {
		g.report.notef("Space %s begins to download from %s: check that the hub's dependencyHosts allow that", space.Name, firstFew(added))
	}
	return folder.Files, nil
}

func hostsOf(records []dependency.Record) (hosts []string) {
	for _, record := range records {
		if address, err := dependency.ParseAddress(record.URL); err == nil {
			hosts = append(hosts, address.Host)
		}
	}
	return sorted(hosts)
}

// spaceAccess downloads with the user's credentials, but only from sources that the hub could resolve for the Space.
type spaceAccess struct {
	dependency.Access
	spec *changev1alpha1.GitSource
}

func (a spaceAccess) Repository(name string) (string, error) {
	return gitsource.ChartRepository(a.spec, name)
}

func (a spaceAccess) Check(address *url.URL) error {
	if address.Host == "" || address.Scheme == "file" {
		return errors.New("it is on this machine, where the hub cannot read it: use a relative path or a server")
	}
	return a.Access.Check(address)
}

// push renders and validates files with the hub's engine, and publishes them in memory. A task.RetriableError does not
// mean that they are invalid.
func (g *gitRun) push(ctx context.Context, space *changev1alpha1.Space, files content.Files, published history) (*packagev1alpha1.PackageRevision, error) {
	if published.latestFromGit != nil && files.HasRendered() {
		previous, err := contentstore.Read(ctx, g.hub, client.ObjectKey{Namespace: space.Namespace, Name: published.latestFromGit.Status.Resources})
		if client.IgnoreNotFound(err) != nil {
			return nil, task.Retriable(err)
		}
		files.KeepRendered(previous.Files)
	}
	if _, err := g.hideTarget(ctx, space); err != nil { // the guard selects its clusters
		return nil, task.Retriable(err)
	}
	revision := nextRevision(space, published.latest)
	revision.Spec.Commit = &packagev1alpha1.Commit{Repo: space.Spec.Git.Repo, ContentHash: files.SourceHash()}
	result, err := packages.PreviewPush(ctx, g.hub, g.runtime(), change.Guard{HubClient: g.hub, Checker: g.evaluator}, revision, files)
	switch {
	case err != nil:
		return nil, err
	case result.Invalid != "":
		return nil, errors.New(result.Invalid)
	case result.Unusable != "":
		return nil, errors.New(result.Unusable)
	case len(result.UnmetGates) > 0:
		return nil, fmt.Errorf("conditions in the status of the Kptfile are not True: %s", strings.Join(result.UnmetGates, ", "))
	}
	revision.Status.Resources = result.Resources
	return revision, task.Retriable(g.hub.Create(ctx, revision))
}

// nextRevision returns a published revision without contents, which follows latest if that is not nil.
func nextRevision(space *changev1alpha1.Space, latest *packagev1alpha1.PackageRevision) *packagev1alpha1.PackageRevision {
	const workspace = "diff-of-a-checkout"
	pkg := space.Spec.Package
	name := pkg.Repository + "." + strings.ReplaceAll(pkg.Name, "/", ".") + "." + workspace
	revision := &packagev1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: space.Namespace, Name: name, UID: types.UID(name)},
		Spec:       packagev1alpha1.PackageRevisionSpec{Repository: pkg.Repository, PackageName: pkg.Name, WorkspaceName: workspace},
		Status:     packagev1alpha1.PackageRevisionStatus{Lifecycle: packagev1alpha1.Published, Revision: 1},
	}
	if latest != nil {
		revision.Status.Revision += latest.Status.Revision
	}
	return revision
}
