// Package integration_test runs the agent against a real API server. Start with newSpoke in harness_test.go.
package integration_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/go-logr/logr"
	"go.uber.org/goleak"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// spokeConfig is the config of the control plane that all tests share. Each test has its own namespace, and some have
// their own agent.
var spokeConfig *rest.Config

func TestMain(m *testing.M) {
	agent.ServeIfWorker()
	ctrl.SetLogger(logr.Discard())
	var stopShared func() error
	var before goleak.Option
	code := testplane.Run(m, embedded.Options{Name: "spoke"}, func(plane *embedded.ControlPlane) (err error) {
		spokeConfig, before = plane.RESTConfig(), goleak.IgnoreCurrent()
		evaluator = evaluate.New(evaluate.Options{})
		stopShared, err = startSharedAgent()
		return err
	}, "../../manifests/crds", "../../examples/vald/valdrelease-crd.yaml", testplane.SpokeCRDs)
	if code == 0 {
		evaluator.Close()
		// client-go's metadata client leaks this goroutine when a watch is stopped with an event pending.
		stuck := goleak.IgnoreAnyFunction("k8s.io/apimachinery/pkg/watch.(*filteredWatch).loop")
		err := stopShared()
		leaks := testkit.Await(waitTimeout, func() string { // a workqueue's metrics goroutine outlives it by up to half a second
			if leaked := goleak.Find(before, stuck); leaked != nil {
				return leaked.Error()
			}
			return ""
		})
		if err != nil || leaks != "" {
			fmt.Fprintf(os.Stderr, "the agents did not shut down cleanly: %v %s\n", err, leaks)
			code = 1
		}
	}
	os.Exit(code)
}
