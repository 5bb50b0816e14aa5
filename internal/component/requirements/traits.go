package requirements

import (
	"regexp"
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxMarkers bounds the markers that are read from one file. It exceeds the number of capabilities.
const maxMarkers = 64

var requiresMarker = regexp.MustCompile(`// \+wheelwright:requires=([a-z-]{1,40})`)

// requiredByTraits returns the capabilities that trait definitions declare in a marker comment.
func requiredByTraits(snapshot *corev1alpha1.DefinitionSnapshot) []string {
	if snapshot == nil {
		return nil
	}
	var required []string
	for _, trait := range snapshot.Traits {
		for _, source := range trait.Files {
			for _, match := range requiresMarker.FindAllStringSubmatch(source, maxMarkers) {
				required = append(required, match[1])
			}
		}
	}
	slices.Sort(required)
	return slices.Compact(required)
}
