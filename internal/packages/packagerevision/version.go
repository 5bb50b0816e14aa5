package packagerevision

import (
	"regexp"
	"strings"

	"github.com/Masterminds/semver/v3"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// VersionAnnotation holds the version of a revision that the hub created for a git tag such as web/v1.2.3. Such a revision is published and can be an
// upstream, but it has neither a number nor a publishTimestamp, so no Space delivers it and it never counts as the latest.
const VersionAnnotation = "package.wheelwright.dev/version"

var version = regexp.MustCompile(`^v[0-9]+(\.[0-9]+){1,2}([-+][0-9A-Za-z]+([-+.][0-9A-Za-z]+)*)?$`)

// IsVersion reports whether the last part of a tag is a version, such as v1.2, v1.2.3 or v1.2.3-rc.1.
func IsVersion(text string) bool { return version.MatchString(text) }

// Workspace returns the workspace name of a version, which cannot have dots.
func Workspace(version string) string {
	return strings.ToLower(strings.NewReplacer(".", "-", "+", "-").Replace(version))
}

// Version returns the version of a revision, or "". Users can write the annotation, but only the hub creates published revisions without an approval.
func Version(revision *v1alpha1.PackageRevision) string {
	version, spec := revision.Annotations[VersionAnnotation], revision.Spec
	if version == "" || !isPublished(spec.Lifecycle) || spec.Approval != nil || !IsVersion(version) || Workspace(version) != spec.WorkspaceName {
		return ""
	}
	return version
}

// IsPublished reports whether a revision is published and has its contents, with a number or with a version.
func IsPublished(revision *v1alpha1.PackageRevision) bool {
	return revision.Status.PublishTimestamp != nil || isPublished(revision.Status.Lifecycle)
}

func isPublished(lifecycle v1alpha1.Lifecycle) bool {
	return lifecycle == v1alpha1.Published || lifecycle == v1alpha1.DeletionProposed
}

// CompareVersions orders two versions by the rules of semantic versioning. Invalid versions sort first.
func CompareVersions(a, b string) int {
	parse := func(text string) *semver.Version {
		if parsed, err := semver.NewVersion(text); err == nil {
			return parsed
		}
		return &semver.Version{}
	}
	if order := parse(a).Compare(parse(b)); order != 0 {
		return order
	}
	return strings.Compare(a, b)
}
