package view

import (
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/preview"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The limits of the page of objects.
const maxObjects, maxObjectBytes = 1000, 1 << 20

// Objects is the page of an Application's rendered objects, grouped by clusters with identical output.
type Objects struct {
	Namespace, Name, Path string
	// Notes explain any missing objects.
	Notes  []string
	Groups []ObjectGroup
}

// ObjectGroup holds the objects of clusters with identical output.
type ObjectGroup struct {
	Title   string
	Notes   []string
	Objects []Object
}

// Object is a rendered object. The values of Secrets are masked in its YAML.
type Object struct{ Title, Note, YAML string }

// NewObjects shows the inventory of an Application, or the problem if there is none.
func NewObjects(app *corev1alpha1.Application, inventory *preview.Report, problem string) Objects {
	page := Objects{Namespace: app.Namespace, Name: app.Name, Path: applicationPath(app)}
	if inventory == nil {
		page.Notes = []string{problem}
		return page
	}
	page.Notes = slices.Concat(inventory.Errors, inventory.Unknown, inventory.Notes)
	objectsLeft, bytesLeft := maxObjects, maxObjectBytes
	for _, group := range inventory.Groups {
		shown := ObjectGroup{Title: group.Title(), Notes: slices.Concat(group.Errors, group.Unknown, group.Waiting)}
		fitting := group.Objects[:min(len(group.Objects), objectsLeft)]
		for _, object := range fitting {
			text := createdText(object.Diff)
			if bytesLeft -= len(text); bytesLeft < 0 {
				text = "This page has no room for its YAML."
			}
			shown.Objects = append(shown.Objects, Object{Title: object.String(), Note: object.Note, YAML: text})
		}
		if more := len(group.Objects) - len(fitting); more > 0 {
			shown.Notes = append(shown.Notes, fmt.Sprintf("%d more objects do not fit on this page", more))
		}
		objectsLeft -= len(fitting)
		page.Groups = append(page.Groups, shown)
	}
	return page
}

// createdText returns the text that the diff of a new object adds.
func createdText(diff string) string {
	var text strings.Builder
	for line := range strings.Lines(diff) {
		if added, isAdded := strings.CutPrefix(line, "+"); isAdded {
			text.WriteString(added)
		}
	}
	return text.String()
}
