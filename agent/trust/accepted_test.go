package trust

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// spoke is a cluster whose next write can fail.
type spoke struct {
	client.Client
	failure error
}

func newSpoke(t *testing.T) (*spoke, *Trust) {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), workv1.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	s := &spoke{}
	s.Client = interceptor.NewClient(fake.NewClientBuilder().WithScheme(scheme).Build(), interceptor.Funcs{
		Update: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.UpdateOption) error {
			if s.failure != nil {
				return s.failure
			}
			return c.Update(ctx, object, options...)
		},
	})
	return s, New(Options{Cluster: "dev-eu", Namespace: "agent", SpokeClient: s.Client})
}

// claim returns the Claim of a Component delivered by OCM.
func (s *spoke) claim(t *testing.T, name string, uid types.UID) Claim {
	t.Helper()
	work := &workv1.AppliedManifestWork{ObjectMeta: metav1.ObjectMeta{Name: "0a1b-" + dispatch.WorkName("Component", "shop", name), UID: "of-" + types.UID(name)}}
	if err := client.IgnoreAlreadyExists(s.Create(t.Context(), work)); err != nil {
		t.Fatal(err)
	}
	return Claim{Kind: "Component", Signed: &corev1alpha1.Envelope{}, Object: &metav1.ObjectMeta{
		Namespace: "shop", Name: name, UID: uid,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: workv1.GroupVersion.String(), Kind: AppliedWork, Name: work.Name, UID: work.UID}},
	}}
}

func TestAcceptRequiresPersistence(t *testing.T) {
	s, trust := newSpoke(t)
	web := s.claim(t, "web", "first")
	s.failure = errors.New("the API server is down")
	if err := trust.accept(t.Context(), web, 5); !errors.Is(err, s.failure) {
		t.Fatalf("got %v", err)
	}
	if accepted, err := trust.HasAccepted(t.Context(), web.Kind, web.Object); accepted || err != nil {
		t.Errorf("it counts as accepted: %v, %v", accepted, err)
	}
	s.failure = nil
	for _, sequence := range []int64{5, 5, 6} {
		if err := trust.accept(t.Context(), web, sequence); err != nil {
			t.Errorf("%d: %v", sequence, err)
		}
	}
	restarted := New(trust.options)
	if refusal := (*Refusal)(nil); !errors.As(restarted.accept(t.Context(), web, 5), &refusal) {
		t.Error("a restarted agent accepted an older statement")
	}
	if accepted, err := restarted.HasAccepted(t.Context(), web.Kind, web.Object); !accepted || err != nil {
		t.Errorf("a restarted agent lost the accepted statement: %v, %v", accepted, err)
	}
}

// OCM sets the owner reference in a second call.
func TestOwnerGracePeriod(t *testing.T) {
	s, trust := newSpoke(t)
	web := s.claim(t, "web", "first")
	owners := web.Object.GetOwnerReferences()
	web.Object.SetOwnerReferences(nil)
	web.Object.SetCreationTimestamp(metav1.Now())
	if err := trust.accept(t.Context(), web, 5); !errors.Is(err, ErrUnowned) {
		t.Errorf("new Component: %v", err)
	}
	web.Object.SetCreationTimestamp(metav1.NewTime(time.Now().Add(-ownerGracePeriod)))
	if refusal := (*Refusal)(nil); !errors.As(trust.accept(t.Context(), web, 5), &refusal) {
		t.Error("an unowned Component was accepted")
	}
	web.Object.SetOwnerReferences(owners)
	if err := trust.accept(t.Context(), web, 5); err != nil {
		t.Error(err)
	}
}

// A full shard evicts its oldest entries, but never the new one.
func TestShardEviction(t *testing.T) {
	s, trust := newSpoke(t)
	web := s.claim(t, "web", "first")
	shard, err := trust.lockShard(t.Context(), web.key())
	if err != nil {
		t.Fatal(err)
	}
	for i := range maxEntries {
		shard.entries[fmt.Sprintf("Component.shop.%d", i)] = entry{sequence: int64(i), uid: "x"}.String()
	}
	shard.mutex.Unlock()
	if err := trust.accept(t.Context(), web, 1); err != nil {
		t.Fatal(err)
	}
	stored := &corev1.ConfigMap{}
	if err := s.Get(t.Context(), types.NamespacedName{Namespace: "agent", Name: shard.name}, stored); err != nil {
		t.Fatal(err)
	}
	_, oldest := stored.Data["Component.shop.0"]
	_, newest := stored.Data[fmt.Sprintf("Component.shop.%d", maxEntries-1)]
	if oldest || !newest || parseEntry(stored.Data[web.key()]).uid != "first" || len(stored.Data) != maxEntries*3/4+1 {
		t.Errorf("%d entries are left, oldest %v, newest %v, own %q", len(stored.Data), oldest, newest, stored.Data[web.key()])
	}
}
