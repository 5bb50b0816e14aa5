package versions

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const (
	maxVersions = 8
	// maxUpstreams guards against upstream cycles.
	maxUpstreams = 32
)

// New returns the version of a release. Trace and Inspect fill in the remaining fields.
func New(release *changev1alpha1.Release) changev1alpha1.ReleaseVersion {
	return changev1alpha1.ReleaseVersion{Revision: release.Revision, UID: release.UID, Hash: release.Hash}
}

// Trace sets the base revision and the commit of a Space's version. They stay unset if an upstream revision or Space is
// gone. The reader must have the package controller's indexes.
func Trace(ctx context.Context, hubReader client.Reader, space *changev1alpha1.Space, version *changev1alpha1.ReleaseVersion) error {
	if space.Spec.Upstream == "" {
		version.BaseRevision = version.Revision
	}
	isWanted := func(revision packagev1alpha1.PackageRevision) bool { return revision.UID == version.UID }
	for range maxUpstreams {
		published, err := packages.Published(ctx, hubReader, space.Namespace, space.Spec.Package.Repository, space.Spec.Package.Name)
		at := slices.IndexFunc(published, isWanted)
		if err != nil || at < 0 {
			return err
		}
		if space.Spec.Upstream == "" {
			commit := commitOf(published, at)
			version.BaseRevision, version.Commit, version.Ref = published[at].Status.Revision, commit.ID, commit.Ref
			return nil
		}
		upstream, key := &changev1alpha1.Space{}, client.ObjectKey{Namespace: space.Namespace, Name: space.Spec.Upstream}
		if err := hubReader.Get(ctx, key, upstream); err != nil {
			return client.IgnoreNotFound(fmt.Errorf("reading Space %s: %w", key, err))
		}
		space, isWanted = upstream, func(revision packagev1alpha1.PackageRevision) bool {
			return revision.Name == published[at].Status.Upstream
		}
	}
	return nil
}

// commitOf returns the commit of published[at]. An unchanged copy of an earlier revision has that revision's commit.
func commitOf(published []packagev1alpha1.PackageRevision, at int) packagev1alpha1.Commit {
	revision := &published[at]
	if tasks := revision.Spec.Tasks; revision.Spec.Commit == nil && len(tasks) == 1 && tasks[0].Edit != nil && revision.Status.Pushed == "" {
		for i := range published[:at] {
			if packagerevision.IsNamed(&published[i], []string{tasks[0].Edit.Source.Name}) {
				return commitOf(published, i)
			}
		}
	}
	return ptr.Deref(revision.Spec.Commit, packagev1alpha1.Commit{})
}

// Push returns a new version, followed by the earlier ones that clusters of the Applications may still run. The last one always stays,
// since their statuses may not have caught up with its rollout.
func Push(version changev1alpha1.ReleaseVersion, earlier []changev1alpha1.ReleaseVersion, apps []*corev1alpha1.Application) []changev1alpha1.ReleaseVersion {
	versions := []changev1alpha1.ReleaseVersion{version}
	for i, before := range earlier {
		isNeededBy := func(app *corev1alpha1.Application) bool {
			revision := before.Applications[app.Name]
			isCovered := slices.ContainsFunc(versions, func(later changev1alpha1.ReleaseVersion) bool { return later.Applications[app.Name] == revision })
			return revision > 0 && !isCovered && mayRun(app, revision)
		}
		if len(versions) < maxVersions && (i == 0 && len(apps) > 0 || slices.ContainsFunc(apps, isNeededBy)) {
			versions = append(versions, before)
		}
	}
	return versions
}

func mayRun(app *corev1alpha1.Application, revision int64) bool {
	if rollout := app.Status.Rollout; rollout != nil && rollout.StableRevision == revision {
		return true
	}
	return slices.ContainsFunc(ptr.Deref(app.Status.Deliveries, corev1alpha1.ApplicationDeliveries{}).Components, func(delivered corev1alpha1.DeliveredComponent) bool {
		return delivered.Revision == revision
	})
}
