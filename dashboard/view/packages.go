package view

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/mask"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Package is the page of a package revision.
type Package struct {
	*packagev1alpha1.PackageRevision
	Health  Health
	Because string
	// Others are all revisions of the package, the newest first.
	Others []Item
	Files  []File
	// Before names the base of Differences. It is empty for the first revision.
	Before      string
	Differences []Line
	Results     []packagev1alpha1.FunctionResult
}

// File is a file of a package.
type File struct{ Name, Text string }

// Line is a line of a diff.
type Line struct {
	// Kind is added, removed, heading or same.
	Kind, Text string
}

func revisionPath(revision *packagev1alpha1.PackageRevision) string {
	return "/packages/" + revision.Namespace + "/" + revision.Name
}

func revisionHealth(revision *packagev1alpha1.PackageRevision) Health {
	ready := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready)
	switch {
	case revision.Status.ObservedGeneration != revision.Generation || ready == nil || ready.Reason == condition.ReasonProgressing:
		return Progressing
	case ready.Reason == condition.ReasonWaiting:
		return Waiting
	case ready.Status == metav1.ConditionTrue:
		return Good
	}
	return Failed
}

// Lines splits a unified diff into classified lines.
func Lines(diff string) []Line {
	var lines []Line
	for text := range strings.Lines(diff) {
		line := Line{Kind: "same", Text: strings.TrimSuffix(text, "\n")}
		switch {
		case strings.HasPrefix(text, "+++"), strings.HasPrefix(text, "---"), strings.HasPrefix(text, "@@"):
			line.Kind = "heading"
		case strings.HasPrefix(text, "+"):
			line.Kind = "added"
		case strings.HasPrefix(text, "-"):
			line.Kind = "removed"
		}
		lines = append(lines, line)
	}
	return lines
}

// NewPackage shows a revision with its files, in which the data of Secrets is masked.
func NewPackage(s *state.State, revision *packagev1alpha1.PackageRevision, files content.Files) Package {
	page := Package{PackageRevision: revision, Health: revisionHealth(revision)}
	if ready := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready); ready != nil {
		page.Because = sentence(ready.Message)
	}
	page.Files = shownFiles(files)
	all := slices.DeleteFunc(s.Revisions.All(), func(other *packagev1alpha1.PackageRevision) bool {
		return other.Namespace != revision.Namespace || other.Spec.Repository != revision.Spec.Repository || other.Spec.PackageName != revision.Spec.PackageName
	})
	slices.SortFunc(all, func(a, b *packagev1alpha1.PackageRevision) int {
		return b.CreationTimestamp.Compare(a.CreationTimestamp.Time)
	})
	for _, other := range all {
		page.Others = append(page.Others, Item{Name: other.Spec.WorkspaceName, Path: revisionPath(other), Health: revisionHealth(other), Cells: describeRevision(other)})
	}
	if rendered := revision.Status.RenderStatus; rendered != nil {
		page.Results = rendered.Result.Items
	}
	return page
}

func shownFiles(files content.Files) (shown []File) {
	masked := mask.Files(files)
	for _, name := range masked.Paths() {
		text := masked[name]
		if content.IsBinary(text) { // it cannot be masked
			text = fmt.Sprintf("A binary file of %d bytes.", len(text))
		}
		shown = append(shown, File{name, text})
	}
	return shown
}

func describeRevision(revision *packagev1alpha1.PackageRevision) []string {
	number := packagerevision.Version(revision)
	if revision.Status.PublishTimestamp != nil {
		number = fmt.Sprint(revision.Status.Revision)
	}
	return []string{number, string(revision.Status.Lifecycle), revision.Status.PublishedBy}
}

// NewPackages lists the newest revision of each package, including drafts.
func NewPackages(s *state.State) List {
	newest := map[string]*packagev1alpha1.PackageRevision{}
	for _, revision := range s.Revisions.All() {
		key := revision.Namespace + "/" + revision.Spec.Repository + "/" + revision.Spec.PackageName
		if other := newest[key]; other == nil || other.CreationTimestamp.Before(&revision.CreationTimestamp) {
			newest[key] = revision
		}
	}
	var all []*packagev1alpha1.PackageRevision
	for _, revision := range newest {
		all = append(all, revision)
	}
	return newList("Packages", "wheel pkg init --help", []string{"Newest", "Revision", "Lifecycle", "Published by"}, all, s.Revisions.Problem(), func(revision *packagev1alpha1.PackageRevision) Item {
		return Item{Name: revision.Namespace + "/" + revision.Spec.Repository + "/" + revision.Spec.PackageName, Path: revisionPath(revision), Health: revisionHealth(revision),
			Cells: append([]string{revision.Spec.WorkspaceName}, describeRevision(revision)...)}
	})
}
