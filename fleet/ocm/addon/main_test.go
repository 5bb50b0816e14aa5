package addon

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// One control plane serves as both the hub and all of its clusters.
var (
	plane *embedded.ControlPlane
	hub   client.Client
)

func TestMain(m *testing.M) {
	os.Exit(testplane.Run(m, embedded.Options{Name: "addons", NoScheduler: true, NoNodes: true}, func(started *embedded.ControlPlane) error {
		plane = started
		scheme := runtime.NewScheme()
		utilruntime.Must(errors.Join(clientgoscheme.AddToScheme(scheme), addonv1alpha1.Install(scheme),
			clusterv1.Install(scheme), clusterv1beta1.Install(scheme), workv1.Install(scheme)))
		var err error
		hub, err = client.New(plane.RESTConfig(), client.Options{Scheme: scheme})
		return err
	}, testplane.HubCRDs, testplane.SpokeCRDs))
}

// runHub runs the hub-side controllers until the test ends.
func runHub(t *testing.T) {
	t.Helper()
	controllers, err := NewHub(plane.RESTConfig())
	testkit.Must(t, err)
	run(t, controllers.Run)
}

func run(t *testing.T, start func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	var group errgroup.Group
	group.Go(func() error { return start(ctx) })
	t.Cleanup(func() {
		cancel()
		testkit.Must(t, group.Wait())
	})
}

// newCluster creates a cluster and its namespace, as registration would.
func newCluster(t *testing.T, name string) *clusterv1.ManagedCluster {
	t.Helper()
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
	testkit.Must(t, hub.Create(t.Context(), cluster))
	testkit.Must(t, hub.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	return cluster
}

// awaitAddon waits until a cluster's addon passes the check.
func awaitAddon(t *testing.T, cluster, name string, check func(*addonv1alpha1.ManagedClusterAddOn) error) *addonv1alpha1.ManagedClusterAddOn {
	t.Helper()
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		if err := hub.Get(ctx, client.ObjectKey{Namespace: cluster, Name: name}, addon); err != nil {
			return err
		}
		return check(addon)
	})
	return addon
}

// hasCondition returns an error unless the addon's condition has this status and reason.
func hasCondition(addon *addonv1alpha1.ManagedClusterAddOn, kind string, status metav1.ConditionStatus, reason string) error {
	condition := meta.FindStatusCondition(addon.Status.Conditions, kind)
	if condition == nil || condition.Status != status || condition.Reason != reason {
		return fmt.Errorf("condition %s is not %s for %s: %+v", kind, status, reason, addon.Status.Conditions)
	}
	return nil
}
