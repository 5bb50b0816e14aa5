package fault

import (
	"net/http"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/gate"
)

const componentsPath = "/apis/core.wheelwright.dev/v1alpha1/components"

// newGate makes a gate that narrows an agent's view of Components to the lane's namespace, so that tests do not meet each other's. It
// is closed when the lane's agents are dead.
func (l *lane) newGate() *gate.Gate {
	l.t.Helper()
	made, err := gate.New(shared.config, func(r *http.Request) {
		if r.URL.Path == componentsPath {
			r.URL.Path = strings.Replace(componentsPath, "components", "namespaces/"+l.ns+"/components", 1)
		}
	})
	testkit.Must(l.t, err)
	l.gates = append(l.gates, made)
	return made
}
