package packagerevision

import (
	"fmt"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Annotations that wheel deploy sets on its revisions.
const (
	// SourceAnnotation records the local files and the push that a revision was created from. The stored files may
	// differ, because package functions can change them.
	SourceAnnotation = "package.wheelwright.dev/source"
	// ReleaseNameAnnotation records --release-name, because forgetting the flag in a later run would replace the release.
	ReleaseNameAnnotation = "package.wheelwright.dev/release-name"
	// TargetNamespaceAnnotation records --target-namespace for the same reason.
	TargetNamespaceAnnotation = "package.wheelwright.dev/target-namespace"
)

// Source returns the value of SourceAnnotation for a revision that has the files with this hash.
func Source(hash string, revision *v1alpha1.PackageRevision) string {
	return fmt.Sprintf("%s/%s/%d", hash, revision.Spec.Resources, len(revision.Spec.Tasks))
}

// Restoring returns the annotations for an unedited copy of a published revision.
func Restoring(original, restored *v1alpha1.PackageRevision) map[string]string {
	annotations := map[string]string{v1alpha1.RestoresAnnotation: strconv.FormatInt(original.Status.Revision, 10)}
	for _, key := range []string{ReleaseNameAnnotation, TargetNamespaceAnnotation} {
		if value := original.Annotations[key]; value != "" {
			annotations[key] = value
		}
	}
	if hash, _, _ := strings.Cut(original.Annotations[SourceAnnotation], "/"); original.Annotations[SourceAnnotation] == Source(hash, original) {
		annotations[SourceAnnotation] = Source(hash, restored)
	}
	return annotations
}

// Restores returns the number of the earlier revision that a published one is a copy of, or 0.
func Restores(revision *v1alpha1.PackageRevision) int64 {
	number, err := strconv.ParseInt(revision.Annotations[v1alpha1.RestoresAnnotation], 10, 64)
	if err != nil || number < 1 || number >= revision.Status.Revision || revision.Spec.Resources != "" || len(revision.Spec.Tasks) != 1 {
		return 0
	}
	return number
}
