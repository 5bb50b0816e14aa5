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

// The rules of the CRD for names, so that a tag that breaks them costs no request with each poll.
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
	// mended are revisions whose files could not be used, and whose tags lead to another commit now.
	mended []*v1alpha1.PackageRevision
	// moved are the other tags that lead to another commit than when they were read.
	moved []string
	// Tags are ignored for their form, for their names, or because another revision has the name that theirs would have.
	malformed, invalid, taken []string
}

// labelOf is the last part of the tag of a revision, such as v3 or v1.2.3.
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
			if made := published(repository, name, label); names[made.Name] {
				report.taken = append(report.taken, tag)
			} else {
				report.missing = append(report.missing, made)
			}
		case revision.Status.SelfLock == nil || revision.Status.SelfLock.Git.Commit == git.CommitOf(references, reference):
		case revision.Status.Resources == "":
			report.mended = append(report.mended, revision)
		default:
			report.moved = append(report.moved, tag)
		}
	}
	// The highest first: who uses the package waits for that one, and takes none of those before it.
	slices.SortFunc(report.missing, func(a, b *v1alpha1.PackageRevision) int { return cmp.Compare(numberInGit(b), numberInGit(a)) })
	return report
}

// published returns the revision for a tag. The hub never deletes the tag of a version, since it does not make such tags.
func published(repository *v1alpha1.Repository, name, label string) *v1alpha1.PackageRevision {
	workspace := packagerevision.Workspace(label)
	made := &v1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: repository.Namespace, Name: repository.Name + "." + strings.ReplaceAll(name, "/", ".") + "." + workspace},
		Spec:       v1alpha1.PackageRevisionSpec{Repository: repository.Name, PackageName: name, WorkspaceName: workspace, Lifecycle: v1alpha1.Published},
	}
	if packagerevision.IsVersion(label) {
		metav1.SetMetaDataAnnotation(&made.ObjectMeta, packagerevision.VersionAnnotation, label)
	} else {
		controllerutil.AddFinalizer(made, v1alpha1.GitFinalizer)
	}
	return made
}

// remarks says which tags are not as they should be.
func (r tagReport) remarks() []string {
	var said []string
	add := func(why string, tags []string) {
		if len(tags) == 0 {
			return
		}
		list := strings.Join(slices.Sorted(slices.Values(tags))[:min(len(tags), maxListed)], ", ")
		if len(tags) > maxListed {
			list += fmt.Sprintf(" and %d more", len(tags)-maxListed)
		}
		said = append(said, why+": "+list)
	}
	add("tags that were moved since they were published, which changes nothing here", r.moved)
	add("tags that are ignored, since no package can have these names", r.invalid)
	add("tags that are ignored, since other PackageRevisions have their names", r.taken)
	add("tags that are ignored, since they have neither the form PACKAGE/v1 nor PACKAGE/v1.2.3", r.malformed)
	return said
}
