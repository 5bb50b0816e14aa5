package requirements

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The hub does not evaluate workflows, so it looks at their source. This also covers copies of the helm type under another name,
// and exempts a user's older definition that is named helm. An agent rejects step parameters that it does not know.
var (
	helmStep      = regexp.MustCompile(`"helm-(install|upgrade)"`)
	helmParameter = regexp.MustCompile(`\bcorrectDrift:`)
)

// helmPropertiesMarker marks a definition that forwards its properties to a Helm step. In other definitions, the same
// names can mean anything.
const helmPropertiesMarker = "// +wheelwright:helm-properties"

var helmProperties = map[string]string{
	"patches":         capability.HelmPatches,
	"targetNamespace": capability.HelmTargetNamespace,
	"createNamespace": capability.HelmTargetNamespace,
	"test":            capability.HelmTests,
	"testTimeout":     capability.HelmTests,
}

// requiredByHelmProperties counts a property whatever its value, because an older agent rejects its name.
func requiredByHelmProperties(spec *corev1alpha1.ComponentSpec) []string {
	isMarked := func(source string) bool { return strings.Contains(source, helmPropertiesMarker) }
	if spec.DefinitionSnapshot == nil || !slices.ContainsFunc(slices.Collect(maps.Values(spec.DefinitionSnapshot.Files)), isMarked) {
		return nil
	}
	var properties map[string]json.RawMessage
	_ = json.Unmarshal(corev1alpha1.Raw(spec.Properties), &properties) // the definition rejects non-objects
	required := sets.New[string]()
	for name := range properties {
		if needed, ok := helmProperties[name]; ok {
			required.Insert(needed)
		}
	}
	return sets.List(required)
}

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
