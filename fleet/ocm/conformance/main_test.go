package conformance

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/ocm/rbac"
	"wheelwright.dev/wheelwright/fleet/testplane"
)

// testGroup is the API group of the kinds in testdata that the agent may apply.
const testGroup = "conformance.wheelwright.dev"

// The control planes that all tests share. Agents move to the second hub. Only that hub has the admission webhooks,
// which would reject the works of some tests.
var (
	hub       *cluster
	secondHub *cluster
	spoke     *cluster
)

// cluster is a control plane with an admin client.
type cluster struct {
	*embedded.ControlPlane
	client.WithWatch
}

func TestMain(m *testing.M) {
	flag.Parse()
	if testing.Short() {
		fmt.Println("conformance: skipped, because it starts three control planes")
		return
	}
	// The tests mostly wait, so run many more in parallel than there are cores.
	if err := flag.Set("test.parallel", "12"); err != nil {
		panic(err)
	}
	os.Exit(testplane.Main(m, "conformance", runAll))
}

func runAll(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	if err := startClusters(ctx, dir); err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, stopClusters(ctx)) }()
	stopAdmission, err := startAdmission(ctx)
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, stopAdmission()) }()
	defer stopSharedAgents()
	return tests()
}

func startClusters(ctx context.Context, dir string) error {
	assets, err := build.ControlPlane(ctx, os.Stderr)
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	start := func(name string, into **cluster, crds ...string) {
		group.Go(func() error {
			plane, err := embedded.Start(ctx, embedded.Options{
				Name: name, Dir: filepath.Join(dir, name), Assets: assets, NoScheduler: true, NoNodes: true,
				APIServerOnly: into != &spoke, // only the spoke needs garbage collection and aggregated roles
			})
			if err != nil {
				return err
			}
			*into, err = connect(plane, crds)
			return err
		})
	}
	start("hub", &hub, assets.HubCRDs())
	start("second-hub", &secondHub, assets.HubCRDs())
	start("spoke", &spoke, assets.SpokeCRDs(), "testdata/kinds.yaml")
	if err := group.Wait(); err != nil {
		return errors.Join(err, stopClusters(context.WithoutCancel(ctx)))
	}
	return prepareSpoke(context.WithoutCancel(ctx))
}

// connect installs the CRDs and returns the control plane with a client.
func connect(plane *embedded.ControlPlane, crds []string) (*cluster, error) {
	config := plane.RESTConfig()
	if _, err := envtest.InstallCRDs(config, envtest.CRDInstallOptions{Paths: crds, ErrorIfPathMissing: true, MaxTime: time.Minute}); err != nil {
		return nil, fmt.Errorf("cannot install the CRDs of %s: %w", plane.Name(), err)
	}
	admin, err := newClient(config)
	return &cluster{ControlPlane: plane, WithWatch: admin}, err
}

func newClient(config *rest.Config) (client.WithWatch, error) {
	config.QPS, config.Burst = -1, -1
	return client.NewWithWatch(config, client.Options{Scheme: scheme()})
}

// prepareSpoke creates the agents' ServiceAccount, and allows it to apply the test kinds.
func prepareSpoke(ctx context.Context) error {
	if err := rbac.InstallSpoke(ctx, spoke.RESTConfig()); err != nil {
		return err
	}
	return spoke.Create(ctx, &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: "conformance", Labels: map[string]string{rbac.AggregateLabel: "true"}},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{testGroup}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	})
}

func stopClusters(ctx context.Context) error {
	var errs []error
	for _, cluster := range []*cluster{hub, secondHub, spoke} {
		if cluster != nil {
			errs = append(errs, cluster.Stop(ctx))
		}
	}
	return errors.Join(errs...)
}
