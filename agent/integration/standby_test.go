package integration_test

import (
	"context"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/sign"
)

// An agent that waits for its turn gets to know new keys. Otherwise it would refuse everything at first when its turn comes.
func TestAStandbyKnowsTheKeys(t *testing.T) {
	h := newHub(t)
	const lease = "held"
	now := metav1.NewMicroTime(time.Now())
	h.create(&coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: h.agentNamespace, Name: lease},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: ptr.To("another"), LeaseDurationSeconds: ptr.To[int32](3600), AcquireTime: &now, RenewTime: &now},
	})
	mgr, err := ctrl.NewManager(spokeConfig, ctrl.Options{
		Scheme: h.client.Scheme(), Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: ptr.To(true)},
		LeaderElection: true, LeaderElectionID: lease, LeaderElectionNamespace: h.agentNamespace,
	})
	testkit.Must(h.t, err)
	standby, _ := h.newTrust(t)
	changes := standby.Changes()
	testkit.Must(h.t, trust.SetupKeys(t.Context(), mgr, standby))
	<-changes // those that are there
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	h.bringKeys(h.ring.Prepare(sign.NewPrivateKey()))
	select {
	case <-changes:
	case <-mgr.Elected():
		t.Error("it leads")
	case <-time.After(patience):
		t.Error("it does not know the new keys")
	}
	cancel()
	testkit.Must(h.t, <-ended)
}
