package syncorder

import (
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

const helmWeightAnnotation = "helm.sh/hook-weight"

// helmPhases are the phases in which Argo CD runs Helm's hooks. Without a release, an install is the same as an upgrade.
var helmPhases = map[string]Phase{"pre-install": PreSync, "pre-upgrade": PreSync, "post-install": PostSync, "post-upgrade": PostSync}

// fromChart translates the hooks of an object that the chart of a kustomization has rendered into Argo CD's.
func fromChart(hooks string) (string, error) {
	var phases []string
	for hook := range strings.SplitSeq(hooks, ",") {
		phase, isKnown := helmPhases[strings.TrimSpace(hook)]
		if !isKnown {
			return "", fmt.Errorf("the annotation %s: %s needs a Helm release: set skipTests or skipHooks for the chart, or deliver it with a component of type helm",
				content.HelmHookAnnotation, strings.TrimSpace(hook))
		}
		phases = append(phases, phase.String())
	}
	return strings.Join(phases, ","), nil
}
