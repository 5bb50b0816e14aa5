package signing

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

func TestRotate(t *testing.T) {
	w := newWorld(t, "dev-eu", "prod-eu", "prod-us-away")
	before := w.ring()
	hub := w.hub()
	testkit.Must(w.t, hub.Rotate(t.Context()))
	hub.Steps.Close()
	ring := w.ring()
	if ring.Signing.ID() == before.Signing.ID() || ring.Next != nil || ring.Former != nil || len(ring.Retired) != 1 {
		t.Errorf("the keys are %+v", ring)
	}
	for w.act() { // what the cluster that is away was not waited for with
	}
	found, err := hub.Keys(t.Context())
	if diff := cmp.Diff([]Key{{ID: ring.Signing.ID(), Use: UseSigns, Works: 6}}, found); err != nil || diff != "" {
		t.Errorf("%v %s", err, diff)
	}
	for _, part := range []string{"✓ clusters trust key " + ring.Signing.ID(), "waiting for prod-eu", "✓ works are signed by key", "Component shop/api on dev-eu", "✓ clusters trust no other key"} {
		if !strings.Contains(w.out.String(), part) {
			t.Errorf("%q is not in\n%s", part, w.out.String())
		}
	}
}

// Whenever it is interrupted, the next one goes on, and there is one new key at the end and not two.
func TestRotateGoesOnWhereItWasInterrupted(t *testing.T) {
	whole := newWorld(t, "dev-eu")
	testkit.Must(whole.t, whole.hub().Rotate(t.Context()))
	for at := 1; at <= whole.calls; at++ {
		t.Run(fmt.Sprint(at), func(t *testing.T) {
			w := newWorld(t, "dev-eu")
			ctx, interrupt := context.WithCancel(t.Context())
			w.before = func(call int) {
				if call == at {
					interrupt()
				}
			}
			hub := w.hub()
			defer hub.Steps.Close()
			if err := hub.Rotate(ctx); err == nil && at < whole.calls {
				t.Error("it was not interrupted")
			}
			rotated := len(w.ring().Retired)
			testkit.Must(w.t, hub.Rotate(t.Context()))
			if ring := w.ring(); len(ring.Retired) != 1+rotated || ring.Former != nil || ring.Next != nil {
				t.Errorf("after a rotation that had ended %d the keys are %+v", rotated, ring)
			}
		})
	}
}

// Who rotates because a key has leaked must know that it was not replaced.
func TestRotateTellsThatItOnlyWentOn(t *testing.T) {
	w := newWorld(t, "dev-eu")
	for _, next := range []func(*sign.Ring) *sign.Ring{func(ring *sign.Ring) *sign.Ring { return ring.Prepare(sign.NewPrivateKey()) }, (*sign.Ring).Promote} {
		_, err := keys.Change(t.Context(), w.api, namespace, next)
		testkit.Must(w.t, err)
		for w.act() {
		}
	}
	for _, want := range []bool{true, false} {
		w.out.Reset()
		hub := w.hub()
		testkit.Must(w.t, hub.Rotate(t.Context()))
		hub.Steps.Close()
		if got := strings.Contains(w.out.String(), "This completed an earlier rotation."); got != want {
			t.Errorf("it says so: %t, want %t\n%s", got, want, w.out.String())
		}
	}
}

// A deletion can be stuck for long, and what it waits for is not signed again either.
func TestRotateDoesNotWaitForDeletions(t *testing.T) {
	w := newWorld(t, "dev-eu")
	shop := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "shop", UID: "1", Finalizers: []string{"example.com/stuck"}}}
	testkit.Must(w.t, w.api.Create(t.Context(), shop))
	testkit.Must(w.t, w.api.Delete(t.Context(), shop))
	for _, name := range []string{"web", "api"} {
		work := &workv1.ManifestWork{}
		testkit.Must(w.t, w.api.Get(t.Context(), client.ObjectKey{Namespace: "dev-eu", Name: name}, work))
		work.Labels[dispatch.OwnerUIDLabel], work.Finalizers = string(shop.UID), shop.Finalizers
		testkit.Must(w.t, w.api.Update(t.Context(), work))
		if name == "web" { // api goes after it
			testkit.Must(w.t, w.api.Delete(t.Context(), work))
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	hub := w.hub()
	defer hub.Steps.Close()
	testkit.Must(w.t, hub.Rotate(ctx))
	if ring := w.ring(); len(ring.Retired) != 1 {
		t.Errorf("the keys are %+v", ring)
	}
}

// The addon reports that it is not installed when a rewrite of its work meets a conflict, and a rotation rewrites it three times.
func TestRotateWaitsForAClusterWhoseAgentIsBeingUpdated(t *testing.T) {
	w := newWorld(t, "dev-eu")
	w.before = func(int) {
		addon := &addonv1alpha1.ManagedClusterAddOn{}
		testkit.Must(w.t, w.api.Get(t.Context(), client.ObjectKey{Namespace: "dev-eu", Name: dispatch.AddonName}, addon))
		if w.ring().Next != nil {
			addon.Status.Conditions[0].Status = metav1.ConditionFalse
			testkit.Must(w.t, w.api.Update(t.Context(), addon))
		}
	}
	hub := w.hub()
	defer hub.Steps.Close()
	testkit.Must(w.t, hub.Rotate(t.Context()))
	if left, err := hub.works(t.Context(), w.ring().SigningEpoch()); err != nil || len(left) > 0 {
		t.Errorf("the key was retired before %d works were re-signed (%v)", len(left), err)
	}
}

func TestRotateWaitsForTheSecretsOfUnreachableClusters(t *testing.T) {
	w := newWorld(t, "dev-eu", "prod-us-away")
	secret, key := &workv1.ManifestWork{}, client.ObjectKey{Namespace: "prod-us-away", Name: "web"} // the last that the world re-signs
	testkit.Must(w.t, w.api.Get(t.Context(), key, secret))
	secret.Labels[dispatch.OwnerUIDLabel], secret.Annotations[dispatch.OwnerAnnotation] = "secret-1", dispatch.SecretOwner+"/shop/db"
	testkit.Must(w.t, w.api.Update(t.Context(), secret))
	w.before = func(int) {
		testkit.Must(w.t, w.api.Get(t.Context(), key, secret))
		if ring := w.ring(); len(ring.Retired) > 0 && dispatch.SigningEpochOf(secret) != ring.SigningEpoch() {
			t.Fatal("the key was retired before the Secret was re-signed")
		}
	}
	hub := w.hub()
	defer hub.Steps.Close()
	testkit.Must(w.t, hub.Rotate(t.Context()))
}

// Two people who rotate at once get one new key, and both wait for it.
func TestWhoRotatesTogetherGetsOneKey(t *testing.T) {
	w := newWorld(t, "dev-eu")
	other := w.hub()
	defer other.Steps.Close()
	w.before = func(int) {
		if w.ring().Next != nil { // the first one has drawn a key, and looks who trusts it
			w.before = func(int) {}
			testkit.Must(w.t, other.Rotate(t.Context()))
		}
	}
	hub := w.hub()
	defer hub.Steps.Close()
	testkit.Must(w.t, hub.Rotate(t.Context()))
	if ring := w.ring(); len(ring.Retired) != 1 || ring.Former != nil || ring.Next != nil {
		t.Errorf("the keys are %+v", ring)
	}
}

func TestKeysTellWhatEachIsFor(t *testing.T) {
	w := newWorld(t, "dev-eu")
	hub := w.hub()
	defer hub.Steps.Close()
	w.idle = true
	change := func(next func(*sign.Ring) *sign.Ring) *sign.Ring {
		ring, err := keys.Change(t.Context(), w.api, namespace, next)
		testkit.Must(w.t, err)
		return ring
	}
	want := func(want ...Key) {
		t.Helper()
		found, err := hub.Keys(t.Context())
		if diff := cmp.Diff(want, found); err != nil || diff != "" {
			t.Errorf("%v %s", err, diff)
		}
	}
	prepared := change(func(ring *sign.Ring) *sign.Ring { return ring.Prepare(sign.NewPrivateKey()) })
	first, second := prepared.Signing.ID(), prepared.Next.ID()
	want(Key{first, UseSigns, 2}, Key{second, UseNext, 0})
	change((*sign.Ring).Promote)
	want(Key{second, UseSigns, 0}, Key{first, UseFormer, 2})
	change((*sign.Ring).Retire)
	want(Key{second, UseSigns, 0}, Key{first, UseNone, 2})
	var out bytes.Buffer
	testkit.Must(w.t, Print(&out, []Key{{first, UseSigns, 2}}))
	if got, want := strings.Fields(out.String()), []string{"KEY", "USE", "WORKS", first, UseSigns, "2"}; !slices.Equal(got, want) {
		t.Errorf("printed %q", got)
	}
}

func TestResign(t *testing.T) {
	w := newWorld(t, "dev-eu", "prod-us-away")
	before := w.ring()
	hub := w.hub()
	defer hub.Steps.Close()
	testkit.Must(w.t, hub.Resign(t.Context()))
	w.check()
	if ring := w.ring(); ring.SigningEpoch() == before.SigningEpoch() || ring.Signing.ID() != before.Signing.ID() {
		t.Errorf("the keys are %+v", ring)
	}
	works, err := hub.works(t.Context(), w.ring().SigningEpoch())
	if err != nil || len(works) > 1 {
		t.Errorf("%v, and %d works are not signed anew", err, len(works))
	}
}
