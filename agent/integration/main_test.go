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

// spokeConfig reaches the control plane that all tests of this package share. Each test has a namespace and an agent of its
// own, which runs beside those of others.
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
		// client-go's metadata client leaves this one behind when a watch is stopped while it has something to say.
		stuck := goleak.IgnoreAnyFunction("k8s.io/apimachinery/pkg/watch.(*filteredWatch).loop")
		err := stopShared()
		left := testkit.Await(patience, func() string { // the metrics of a queue end up to half a second after it
			if leaked := goleak.Find(before, stuck); leaked != nil {
				return leaked.Error()
			}
			return ""
		})
		if err != nil || left != "" {
			fmt.Fprintf(os.Stderr, "the agents did not end as they should: %v %s\n", err, left)
			code = 1
		}
	}
	os.Exit(code)
}
