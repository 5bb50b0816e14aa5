package packages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/fieldlist"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// published returns the published revisions of revision's package: numbered ones and then versions, each newest first.
func (h Hub) published(ctx context.Context, revision *v1alpha1.PackageRevision) ([]v1alpha1.PackageRevision, error) {
	found := &v1alpha1.PackageRevisionList{}
	err := fieldlist.List(ctx, h.Client, found, client.MatchingFields{"spec.repository": revision.Spec.Repository, "spec.packageName": revision.Spec.PackageName}, client.InNamespace(h.Namespace))
	if err != nil {
		return nil, fmt.Errorf("listing the revisions of package %s: %w", revision.Spec.PackageName, err)
	}
	revisions := slices.DeleteFunc(found.Items, func(other v1alpha1.PackageRevision) bool { return !packagerevision.IsPublished(&other) })
	slices.SortFunc(revisions, func(a, b v1alpha1.PackageRevision) int {
		if order := cmp.Compare(b.Status.Revision, a.Status.Revision); order != 0 {
			return order
		}
		return packagerevision.CompareVersions(packagerevision.Version(&b), packagerevision.Version(&a))
	})
	return revisions, nil
}

// Before returns the numbered revision that comes before this one, or nil if it is the first.
func (h Hub) Before(ctx context.Context, revision *v1alpha1.PackageRevision) (*v1alpha1.PackageRevision, error) {
	published, err := h.published(ctx, revision)
	for i := range published {
		if isBefore(&published[i], revision) {
			return &published[i], err
		}
	}
	return nil, err
}

func isBefore(other, revision *v1alpha1.PackageRevision) bool {
	return other.Status.PublishTimestamp != nil && (revision.Status.PublishTimestamp == nil || other.Status.Revision < revision.Status.Revision)
}

// Base returns the revision that this one is best compared with, or nil. Unlike Before, it considers versions.
func (h Hub) Base(ctx context.Context, revision *v1alpha1.PackageRevision) (*v1alpha1.PackageRevision, error) {
	published, err := h.published(ctx, revision)
	own, sources := packagerevision.Version(revision), packagerevision.NamedBy(revision.Spec.Tasks)
	for _, fits := range []func(other *v1alpha1.PackageRevision, version string) bool{
		func(other *v1alpha1.PackageRevision, version string) bool {
			return version != "" && packagerevision.IsNamed(other, sources)
		},
		func(other *v1alpha1.PackageRevision, _ string) bool { return own == "" && isBefore(other, revision) },
		func(_ *v1alpha1.PackageRevision, version string) bool {
			return version != "" && revision.Status.PublishTimestamp == nil && (own == "" || packagerevision.CompareVersions(version, own) < 0)
		},
	} {
		for i := range published {
			if fits(&published[i], packagerevision.Version(&published[i])) {
				return &published[i], nil
			}
		}
	}
	return nil, err
}

// Entry is one state in a package's history.
type Entry struct {
	// Contents is the name of the PackageRevisionResources.
	Contents string `json:"contents"`
	// Change is the cause: a task, push or published.
	Change string    `json:"change"`
	By     string    `json:"by,omitempty"`
	Time   time.Time `json:"time"`
}

// Log returns the changes of a draft, and the published revisions of its package, the newest first.
func (h Hub) Log(ctx context.Context, revision *v1alpha1.PackageRevision) ([]Entry, error) {
	published, err := h.published(ctx, revision)
	if err != nil {
		return nil, err
	}
	var entries []Entry
	for _, change := range revision.Status.History {
		entries = append(entries, Entry{Contents: change.Resources, Change: change.Cause, Time: change.Time.Time})
	}
	for _, other := range published {
		at := cmp.Or(other.Status.PublishTimestamp, &other.CreationTimestamp) // for a version, the time of discovery
		entries = append(entries, Entry{Contents: other.Status.Resources, Change: "published", By: other.Status.PublishedBy, Time: at.Time})
	}
	return entries, nil
}

// Delete deletes a revision.
func (h Hub) Delete(ctx context.Context, name string) error {
	revision, err := h.Get(ctx, name)
	if err != nil {
		return err
	}
	if err := h.Client.Delete(ctx, revision); err != nil {
		return fmt.Errorf("deleting PackageRevision %s: %w", name, err)
	}
	return nil
}
