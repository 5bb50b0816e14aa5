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
	f := newFakeFleet(t, "dev-eu", "prod-eu", "prod-us-away")
	before := f.ring()
	hub := f.hub()
	testkit.Must(f.t, hub.Rotate(t.Context()))
	hub.Steps.Close()
	ring := f.ring()
	if ring.Signing.ID() == before.Signing.ID() || ring.Next != nil || ring.Former != nil || len(ring.Retired) != 1 {
		t.Errorf("the keys are %+v", ring)
	}
	for f.step() { // let the unreachable cluster catch up
	}
	found, err := hub.Keys(t.Context())
	if diff := cmp.Diff([]Key{{ID: ring.Signing.ID(), Use: UseSigns, Works: 6}}, found); err != nil || diff != "" {
		t.Errorf("%v %s", err, diff)
	}
	for _, part := range []string{"✓ clusters trust key " + ring.Signing.ID(), "waiting for prod-eu", "✓ works are signed by key", "Component shop/api on dev-eu", "✓ clusters trust no other key"} {
		if !strings.Contains(f.out.String(), part) {
			t.Errorf("%q is not in\n%s", part, f.out.String())
		}
	}
}

// After an interruption at any call, the next rotation resumes and adds no second key.
func TestRotateResumesAfterInterruption(t *testing.T) {
	baseline := newFakeFleet(t, "dev-eu")
	testkit.Must(baseline.t, baseline.hub().Rotate(t.Context()))
	for at := 1; at <= baseline.calls; at++ {
		t.Run(fmt.Sprint(at), func(t *testing.T) {
			f := newFakeFleet(t, "dev-eu")
			ctx, interrupt := context.WithCancel(t.Context())
			f.before = func(call int) {
				if call == at {
					interrupt()
				}
			}
			hub := f.hub()
			defer hub.Steps.Close()
			if err := hub.Rotate(ctx); err == nil && at < baseline.calls {
				t.Error("it was not interrupted")
			}
			rotated := len(f.ring().Retired)
			testkit.Must(f.t, hub.Rotate(t.Context()))
			if ring := f.ring(); len(ring.Retired) != 1+rotated || ring.Former != nil || ring.Next != nil {
				t.Errorf("after %d completed rotations, the keys are %+v", rotated, ring)
			}
		})
	}
}

// A user who rotates a leaked key must learn that only an earlier rotation was completed.
func TestRotateReportsResumedRotation(t *testing.T) {
	f := newFakeFleet(t, "dev-eu")
	for _, next := range []func(*sign.Ring) *sign.Ring{func(ring *sign.Ring) *sign.Ring { return ring.Prepare(sign.NewPrivateKey()) }, (*sign.Ring).Promote} {
		_, err := keys.Change(t.Context(), f.api, namespace, next)
		testkit.Must(f.t, err)
		for f.step() {
		}
	}
	for _, want := range []bool{true, false} {
		f.out.Reset()
		hub := f.hub()
		testkit.Must(f.t, hub.Rotate(t.Context()))
		hub.Steps.Close()
		if got := strings.Contains(f.out.String(), "This completed an earlier rotation."); got != want {
			t.Errorf("message printed: %t, want %t\n%s", got, want, f.out.String())
		}
	}
}

// A deletion can be stuck for a long time, and its remaining works are not re-signed.
func TestRotateDoesNotWaitForDeletions(t *testing.T) {
	f := newFakeFleet(t, "dev-eu")
	shop := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "shop", UID: "1", Finalizers: []string{"example.com/stuck"}}}
	testkit.Must(f.t, f.api.Create(t.Context(), shop))
	testkit.Must(f.t, f.api.Delete(t.Context(), shop))
	for _, name := range []string{"web", "api"} {
		work := &workv1.ManifestWork{}
		testkit.Must(f.t, f.api.Get(t.Context(), client.ObjectKey{Namespace: "dev-eu", Name: name}, work))
		work.Labels[dispatch.OwnerUIDLabel], work.Finalizers = string(shop.UID), shop.Finalizers
		testkit.Must(f.t, f.api.Update(t.Context(), work))
		if name == "web" { // api is deleted after it
			testkit.Must(f.t, f.api.Delete(t.Context(), work))
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	hub := f.hub()
	defer hub.Steps.Close()
	testkit.Must(f.t, hub.Rotate(ctx))
	if ring := f.ring(); len(ring.Retired) != 1 {
		t.Errorf("the keys are %+v", ring)
	}
}

// The addon reports that it is not installed when a rewrite of its work meets a conflict, and a rotation rewrites it three times.
func TestRotateWaitsDuringAgentUpdate(t *testing.T) {
	f := newFakeFleet(t, "dev-eu")
	f.before = func(int) {
		addon := &addonv1alpha1.ManagedClusterAddOn{}
		testkit.Must(f.t, f.api.Get(t.Context(), client.ObjectKey{Namespace: "dev-eu", Name: dispatch.AddonName}, addon))
		if f.ring().Next != nil {
			addon.Status.Conditions[0].Status = metav1.ConditionFalse
			testkit.Must(f.t, f.api.Update(t.Context(), addon))
		}
	}
	hub := f.hub()
	defer hub.Steps.Close()
	testkit.Must(f.t, hub.Rotate(t.Context()))
	if left, err := hub.works(t.Context(), f.ring().SigningEpoch()); err != nil || len(left) > 0 {
		t.Errorf("the key was retired before %d works were re-signed (%v)", len(left), err)
	}
}

func TestRotateWaitsForUnreachableSecrets(t *testing.T) {
	f := newFakeFleet(t, "dev-eu", "prod-us-away")
	secret, key := &workv1.ManifestWork{}, client.ObjectKey{Namespace: "prod-us-away", Name: "web"} // the fake re-signs this one last
	testkit.Must(f.t, f.api.Get(t.Context(), key, secret))
	secret.Labels[dispatch.OwnerUIDLabel], secret.Annotations[dispatch.OwnerAnnotation] = "secret-1", dispatch.SecretOwner+"/shop/db"
	testkit.Must(f.t, f.api.Update(t.Context(), secret))
	f.before = func(int) {
		testkit.Must(f.t, f.api.Get(t.Context(), key, secret))
		if ring := f.ring(); len(ring.Retired) > 0 && dispatch.SigningEpochOf(secret) != ring.SigningEpoch() {
			t.Fatal("the key was retired before the Secret was re-signed")
		}
	}
	hub := f.hub()
	defer hub.Steps.Close()
	testkit.Must(f.t, hub.Rotate(t.Context()))
}

func TestConcurrentRotationsShareKey(t *testing.T) {
	f := newFakeFleet(t, "dev-eu")
	other := f.hub()
	defer other.Steps.Close()
	f.before = func(int) {
		if f.ring().Next != nil { // the first rotation is waiting for clusters to trust its key
			f.before = func(int) {}
			testkit.Must(f.t, other.Rotate(t.Context()))
		}
	}
	hub := f.hub()
	defer hub.Steps.Close()
	testkit.Must(f.t, hub.Rotate(t.Context()))
	if ring := f.ring(); len(ring.Retired) != 1 || ring.Former != nil || ring.Next != nil {
		t.Errorf("the keys are %+v", ring)
	}
}

func TestKeyUses(t *testing.T) {
	f := newFakeFleet(t, "dev-eu")
	hub := f.hub()
	defer hub.Steps.Close()
	f.idle = true
	change := func(next func(*sign.Ring) *sign.Ring) *sign.Ring {
		ring, err := keys.Change(t.Context(), f.api, namespace, next)
		testkit.Must(f.t, err)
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
	testkit.Must(f.t, Print(&out, []Key{{first, UseSigns, 2}}))
	if got, want := strings.Fields(out.String()), []string{"KEY", "USE", "WORKS", first, UseSigns, "2"}; !slices.Equal(got, want) {
		t.Errorf("printed %q", got)
	}
}

func TestResign(t *testing.T) {
	f := newFakeFleet(t, "dev-eu", "prod-us-away")
	before := f.ring()
	hub := f.hub()
	defer hub.Steps.Close()
	testkit.Must(f.t, hub.Resign(t.Context()))
	f.check()
	if ring := f.ring(); ring.SigningEpoch() == before.SigningEpoch() || ring.Signing.ID() != before.Signing.ID() {
		t.Errorf("the keys are %+v", ring)
	}
	works, err := hub.works(t.Context(), f.ring().SigningEpoch())
	if err != nil || len(works) > 1 {
		t.Errorf("%v, and %d works are not re-signed", err, len(works))
	}
}
