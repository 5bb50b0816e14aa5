package packages

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// These rules mirror the CRD's name validation, so that an invalid tag does not cost a request on each poll.
const maxPackageName, maxWorkspaceName = 120, 45

var (
	packageName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`)
	numbered    = regexp.MustCompile(`^v[1-9][0-9]{0,17}$`)
)

// maxListed bounds each list of tags in the condition of a Repository.
const maxListed = 10

// tagReport compares the tags of a repository with its revisions.
type tagReport struct {
	// missing are new revisions, for the tags that have none.
	missing []*v1alpha1.PackageRevision
	// retagged are unusable revisions whose tags now point to another commit.
	retagged []*v1alpha1.PackageRevision
	// moved are the other tags that have moved since they were read.
	moved []string
	// Ignored tags: wrong form, invalid name, or a revision name that is already taken.
	malformed, invalid, taken []string
}

// labelOf returns the last part of the tag of a revision, such as v3 or v1.2.3.
func labelOf(revision *v1alpha1.PackageRevision) string {
	return cmp.Or(packagerevision.Version(revision), fmt.Sprintf("v%d", revision.Status.Revision))
}

func compareTags(repository *v1alpha1.Repository, references map[string]string, known []v1alpha1.PackageRevision) tagReport {
	byTag, names := map[string]*v1alpha1.PackageRevision{}, map[string]bool{}
	for i := range known {
		revision := &known[i]
		names[revision.Name], byTag[revision.Spec.PackageName+"/"+labelOf(revision)] = true, revision
		if revision.Spec.Lifecycle == v1alpha1.Published && revision.Status.Revision == 0 { // found before, and not read yet
			byTag[revision.Spec.PackageName+"/"+revision.Spec.WorkspaceName] = revision
		}
	}
	var report tagReport
	prefix := path.Join("refs/tags", directoryOf(repository, "")) + "/"
	for reference := range references {
		inside, isInside := strings.CutPrefix(reference, prefix)
		if !isInside || strings.HasSuffix(reference, "^{}") {
			continue
		}
		tag, name, label := strings.TrimPrefix(reference, "refs/tags/"), path.Dir(inside), path.Base(inside)
		switch revision := byTag[inside]; {
		case name == "." || !numbered.MatchString(label) && !packagerevision.IsVersion(label):
			report.malformed = append(report.malformed, tag)
		case !packageName.MatchString(name) || len(name) > maxPackageName || len(label) > maxWorkspaceName:
			report.invalid = append(report.invalid, tag)
		case revision == nil:
			if imported := revisionForTag(repository, name, label); names[imported.Name] {
				report.taken = append(report.taken, tag)
			} else {
				report.missing = append(report.missing, imported)
			}
		case revision.Status.SelfLock == nil || revision.Status.SelfLock.Git.Commit == git.CommitOf(references, reference):
		case revision.Status.Resources == "":
			report.retagged = append(report.retagged, revision)
		default:
			report.moved = append(report.moved, tag)
		}
	}
	// Highest first, so that consumers wait for that revision and do not release an earlier one.
	slices.SortFunc(report.missing, func(a, b *v1alpha1.PackageRevision) int { return cmp.Compare(numberInGit(b), numberInGit(a)) })
	return report
}

// revisionForTag returns the revision for a tag. The hub never deletes version tags, since it does not create them.
func revisionForTag(repository *v1alpha1.Repository, name, label string) *v1alpha1.PackageRevision {
	workspace := packagerevision.Workspace(label)
	imported := &v1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: repository.Namespace, Name: repository.Name + "." + strings.ReplaceAll(name, "/", ".") + "." + workspace},
		Spec:       v1alpha1.PackageRevisionSpec{Repository: repository.Name, PackageName: name, WorkspaceName: workspace, Lifecycle: v1alpha1.Published},
	}
	if packagerevision.IsVersion(label) {
		metav1.SetMetaDataAnnotation(&imported.ObjectMeta, packagerevision.VersionAnnotation, label)
	} else {
		controllerutil.AddFinalizer(imported, v1alpha1.GitFinalizer)
	}
	return imported
}

// warnings describes the moved and ignored tags.
func (r tagReport) warnings() []string {
	var messages []string
	add := func(heading string, tags []string) {
		if len(tags) == 0 {
			return
		}
		list := strings.Join(slices.Sorted(slices.Values(tags))[:min(len(tags), maxListed)], ", ")
		if len(tags) > maxListed {
			list += fmt.Sprintf(" and %d more", len(tags)-maxListed)
		}
		messages = append(messages, heading+": "+list)
	}
	add("tags that were moved since they were published, which changes nothing here", r.moved)
	add("tags that are ignored, since no package can have these names", r.invalid)
	add("tags that are ignored, since other PackageRevisions have their names", r.taken)
	add("tags that are ignored, since they have neither the form PACKAGE/v1 nor PACKAGE/v1.2.3", r.malformed)
	return messages
}
