package keys

import (
	"context"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/event"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/manifests"
	"wheelwright.dev/wheelwright/shared/sign"
)

const (
	namespace = "wheelwright-system"
	lease     = "wheelwright-hub"
	timeout   = 30 * time.Second
)

var (
	// admin has full access, and hubConfig has only the permissions of the hub's manager.
	admin     client.Client
	hubConfig *rest.Config
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	options := embedded.Options{Name: "hub", APIServerOnly: true}
	os.Exit(testplane.Run(m, options, func(plane *embedded.ControlPlane) (err error) {
		for _, file := range []string{"hub/namespace.yaml", "hub/rbac.yaml"} {
			content, err := manifests.FS.Open(file)
			if err != nil {
				return err
			}
			if err := apply.Stream(context.Background(), plane.RESTConfig(), content); err != nil {
				return err
			}
		}
		hubConfig = rest.CopyConfig(plane.RESTConfig())
		hubConfig.Impersonate.UserName = "system:serviceaccount:" + namespace + ":wheelwright-hub"
		if admin, err = client.New(plane.RESTConfig(), client.Options{}); err != nil {
			return err
		}
		now := metav1.NewMicroTime(time.Now())
		return admin.Create(context.Background(), &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: lease},
			Spec:       coordinationv1.LeaseSpec{HolderIdentity: ptr.To("another"), LeaseDurationSeconds: ptr.To[int32](3600), AcquireTime: &now, RenewTime: &now},
		})
	}))
}

func load(t *testing.T) (*Keeper, error) {
	t.Helper()
	hubClient, err := client.New(hubConfig, client.Options{})
	testkit.Must(t, err)
	return Load(t.Context(), hubClient, namespace)
}

func secret() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: SecretName}}
}

// run starts a replica of the hub's manager with a keeper that has loaded its keys, until the end of the test. Another replica leads.
func run(t *testing.T) (*Keeper, <-chan event.GenericEvent) {
	t.Helper()
	keeper, err := load(t)
	testkit.Must(t, err)
	changes := keeper.Changes()
	mgr, err := ctrl.NewManager(hubConfig, ctrl.Options{
		Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: ptr.To(true)},
		LeaderElection: true, LeaderElectionID: lease, LeaderElectionNamespace: namespace,
	})
	testkit.Must(t, err)
	testkit.Must(t, keeper.Setup(mgr))
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		testkit.Must(t, <-done)
		testkit.Must(t, client.IgnoreNotFound(admin.Delete(context.Background(), secret())))
	})
	return keeper, changes
}

// Replicas that start concurrently on a new hub sign with the same key.
func TestConcurrentLoad(t *testing.T) {
	t.Cleanup(func() { testkit.Must(t, admin.Delete(context.Background(), secret())) })
	rings := make([]*sign.Ring, 8)
	var group sync.WaitGroup
	for i := range rings {
		group.Go(func() {
			keeper, err := load(t)
			if err != nil {
				t.Error(err)
				return
			}
			rings[i] = keeper.Ring()
		})
	}
	group.Wait()
	for _, ring := range rings[1:] {
		if diff := cmp.Diff(rings[0], ring); diff != "" {
			t.Error(diff)
		}
	}
}

// Keys that cannot be read are not replaced: no cluster would trust the new ones.
func TestInvalidKeysAreNotReplaced(t *testing.T) {
	broken := secret()
	broken.Data = map[string][]byte{entry: []byte("{")}
	testkit.Must(t, admin.Create(t.Context(), broken))
	t.Cleanup(func() { testkit.Must(t, admin.Delete(context.Background(), secret())) })
	_, err := load(t)
	if err == nil || !strings.Contains(err.Error(), "Secret "+namespace+"/"+SecretName) || !strings.Contains(err.Error(), "restore the Secret from a backup") {
		t.Errorf("got %v", err)
	}
	testkit.Must(t, admin.Get(t.Context(), client.ObjectKeyFromObject(broken), broken))
	if string(broken.Data[entry]) != "{" {
		t.Errorf("the Secret holds %s", broken.Data[entry])
	}
}

func TestKeeperReloadsChanges(t *testing.T) {
	keeper, changes := run(t)
	changed, err := Change(t.Context(), admin, namespace, func(ring *sign.Ring) *sign.Ring { return ring.Prepare(sign.NewPrivateKey()) })
	testkit.Must(t, err)
	select {
	case <-changes:
	case <-time.After(timeout):
		t.Fatal("timed out waiting for a change event")
	}
	if diff := cmp.Diff(changed, keeper.Ring()); diff != "" {
		t.Error(diff)
	}

	t.Log("invalid keys are skipped, and later valid keys are loaded")
	stored := secret()
	testkit.Must(t, admin.Get(t.Context(), client.ObjectKeyFromObject(stored), stored))
	for _, encoded := range [][]byte{[]byte("{}"), changed.NextEpoch().Encode()} {
		stored.Data = map[string][]byte{entry: encoded}
		testkit.Must(t, admin.Update(t.Context(), stored))
	}
	last, err := Read(t.Context(), admin, namespace)
	testkit.Must(t, err)
	testkit.Eventually(t, timeout, func() string { return cmp.Diff(last, keeper.Ring()) })
}

func TestDeletedSecretIsRestored(t *testing.T) {
	keeper, _ := run(t)
	another, _ := run(t)
	before := keeper.Ring()
	testkit.Must(t, admin.Delete(t.Context(), secret()))
	testkit.Eventually(t, timeout, func() string {
		ring, err := Read(t.Context(), admin, namespace)
		if err != nil {
			return err.Error()
		}
		return cmp.Diff(before, ring)
	})
	if diff := cmp.Diff(before, another.Ring()); diff != "" {
		t.Error(diff)
	}
}

func TestConcurrentChangesAreSerialized(t *testing.T) {
	_, _ = run(t)
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			_, err := Change(t.Context(), admin, namespace, func(ring *sign.Ring) *sign.Ring {
				if ring.Next != nil {
					return nil
				}
				return ring.Prepare(sign.NewPrivateKey()).Promote().Retire()
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	ring, err := Read(t.Context(), admin, namespace)
	testkit.Must(t, err)
	if len(ring.Retired) != 4 {
		t.Errorf("%d of 4 changes are left", len(ring.Retired))
	}
}
