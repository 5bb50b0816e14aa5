package requirements

import (
	"regexp"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The hub does not evaluate workflows, so it looks at their source. This also covers copies of the helm type under another name,
// and exempts a user's older definition that is named helm. An agent rejects step parameters that it does not know.
var (
	helmStep      = regexp.MustCompile(`"helm-(install|upgrade)"`)
	helmParameter = regexp.MustCompile(`\bcorrectDrift:`)
)

func needsHelm(snapshot *corev1alpha1.DefinitionSnapshot) bool {
	if snapshot == nil {
		return false
	}
	for _, nested := range snapshot.Components {
		if usesHelmParameter(nested.Files) {
			return true
		}
	}
	return usesHelmParameter(snapshot.Files)
}

func usesHelmParameter(files map[string]string) bool {
	for _, source := range files {
		if helmStep.MatchString(source) && helmParameter.MatchString(source) {
			return true
		}
	}
	return false
}
