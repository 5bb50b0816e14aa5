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

// A standby agent must track new keys, or it would refuse everything right after becoming the leader.
func TestStandbyTracksKeys(t *testing.T) {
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
	<-changes // the initial keys
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	h.deliverKeys(h.ring.Prepare(sign.NewPrivateKey()))
	select {
	case <-changes:
	case <-mgr.Elected():
		t.Error("the standby was elected")
	case <-time.After(waitTimeout):
		t.Error("the standby did not see the new keys")
	}
	cancel()
	testkit.Must(h.t, <-done)
}
