package fault

import (
	"net/http"
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/gate"
)

const componentsPath = "/apis/core.wheelwright.dev/v1alpha1/components"

// newGate returns a proxy that restricts an agent's Component watch to the test's namespace. The cleanup closes it
// after killing the agents.
func (e *testEnv) newGate() *gate.Gate {
	e.t.Helper()
	proxy, err := gate.New(shared.config, func(r *http.Request) {
		if r.URL.Path == componentsPath {
			r.URL.Path = strings.Replace(componentsPath, "components", "namespaces/"+e.ns+"/components", 1)
		}
	})
	testkit.Must(e.t, err)
	e.gates = append(e.gates, proxy)
	return proxy
}
