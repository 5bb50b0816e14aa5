package component

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// rejectingTrust accepts no signature.
type rejectingTrust struct{ identity.Trust }

func (rejectingTrust) Check(trust.Claim) (*sign.Statement, error) {
	return nil, &trust.Refusal{Message: "it is not signed"}
}

// The Observation stays while the hub is unreachable, so only the agent's own timer can end the pause.
func TestDriftPauseExpiresLocally(t *testing.T) {
	scheme, expires := runtime.NewScheme(), time.Unix(1_000_000, 0)
	testkit.Must(t, corev1alpha1.AddToScheme(scheme))
	spokeClient := fake.NewClientBuilder().WithScheme(scheme).WithIndex(&corev1alpha1.Observation{}, byPausedComponent, pausedComponent).WithObjects(&corev1alpha1.Observation{
		ObjectMeta: metav1.ObjectMeta{Namespace: "agent", Name: "request"},
		Spec: corev1alpha1.ObservationSpec{
			Component: &corev1alpha1.ObservedComponent{Namespace: "shop", Name: "web"},
			Request:   &corev1alpha1.ObservedRequest{Action: corev1alpha1.ActionPauseDriftRepair, Expires: expires.Unix()},
		},
	}).Build()
	for name, tc := range map[string]struct {
		root       string
		trust      identity.Trust
		left, want time.Duration
	}{
		"in force":          {root: "web", left: time.Hour, want: time.Hour},
		"expired":           {root: "web"},
		"another Component": {root: "db", left: time.Hour},
		"not signed":        {root: "web", left: time.Hour, trust: rejectingTrust{}},
	} {
		r, pass := &Reconciler{spokeClient: spokeClient, identities: &identity.Finder{Trust: tc.trust}}, newPass(&corev1alpha1.Component{}, expires.Add(-tc.left))
		pass.identity = identity.Identity{Dispatched: true, Root: types.NamespacedName{Namespace: "shop", Name: tc.root}}
		if halted := r.readDriftPause(t.Context(), pass); halted != nil || pass.keepsDrift != (tc.want > 0) || pass.recheckAfter() != tc.want {
			t.Errorf("%s: got %+v, %t, and a recheck after %s", name, halted, pass.keepsDrift, pass.recheckAfter())
		}
	}
}
