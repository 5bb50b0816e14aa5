package packagerevision

import (
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Needs returns the revisions that a revision depends on: its upstream, for the next upgrade, and the references of its
// pending tasks.
func Needs(revision *v1alpha1.PackageRevision) []string {
	tasks := revision.Spec.Tasks
	names := NamedBy(tasks[min(len(tasks), int(revision.Status.Tasks)):])
	if revision.Status.Upstream != "" {
		names = append(names, revision.Status.Upstream)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// NamedBy returns the revisions that tasks refer to.
func NamedBy(tasks []v1alpha1.Task) []string {
	var names []string
	for _, task := range tasks {
		switch {
		case task.Clone != nil && task.Clone.Upstream.UpstreamRef != nil:
			names = append(names, task.Clone.Upstream.UpstreamRef.Name)
		case task.Edit != nil:
			names = append(names, task.Edit.Source.Name)
		case task.Upgrade != nil:
			names = append(names, task.Upgrade.OldUpstream.Name, task.Upgrade.NewUpstream.Name, task.Upgrade.LocalPackageRevisionRef.Name)
		}
	}
	return names
}

// IsNamed reports whether one of the names refers to a published revision, either directly or through its contents.
func IsNamed(revision *v1alpha1.PackageRevision, names []string) bool {
	return slices.Contains(names, revision.Name) || slices.Contains(names, revision.Status.Resources)
}

// CheckNew rejects tasks that create a new package if the package already has a numbered revision, which their result
// would replace.
func CheckNew(spec v1alpha1.PackageRevisionSpec, siblings []v1alpha1.PackageRevision) error {
	if slices.ContainsFunc(spec.Tasks, func(task v1alpha1.Task) bool { return task.Edit != nil || task.Upgrade != nil }) {
		return nil
	}
	var latest *v1alpha1.PackageRevision
	for i := range siblings {
		other := &siblings[i]
		if other.Status.PublishTimestamp != nil && other.DeletionTimestamp.IsZero() && (latest == nil || other.Status.Revision > latest.Status.Revision) {
			latest = other
		}
	}
	if latest == nil {
		return nil
	}
	return fmt.Errorf("package %s exists in repository %s already: edit or upgrade its revision %s, or choose another name for the new package",
		spec.PackageName, spec.Repository, latest.Name)
}
