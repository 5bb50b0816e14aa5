package ocm

import (
	"context"
	"errors"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// hub is a fake hub whose cache can be held back, and whose writes can be made to fail.
type hub struct {
	api        client.WithWatch // the API server
	frozen     *workv1.ManifestWork
	writes     int
	beforeNext func() error // runs before the next write
}

func newHub(t *testing.T) *hub {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(workv1.Install(scheme), clusterv1.Install(scheme), addonv1alpha1.Install(scheme), corev1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "dev-eu"}}
	cluster.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
	addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{
		Namespace: "dev-eu", Name: dispatch.AddonName, UID: "addon", Finalizers: []string{dispatch.AddonFinalizer},
	}}
	addon.Status.Conditions = []metav1.Condition{
		{Type: addonv1alpha1.ManagedClusterAddOnConditionAvailable, Status: metav1.ConditionTrue},
		{Type: addonv1alpha1.ManagedClusterAddOnManifestApplied, Status: metav1.ConditionTrue},
	}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(cluster, addon)
	for name, read := range indexes {
		builder.WithIndex(&workv1.ManifestWork{}, name, read)
	}
	return &hub{api: builder.Build()}
}

func (h *hub) dispatcher() *Dispatcher {
	write := func() error {
		h.writes++
		if before := h.beforeNext; before != nil {
			h.beforeNext = nil
			return before()
		}
		return nil
	}
	cached := interceptor.NewClient(h.api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			if work, ok := object.(*workv1.ManifestWork); ok && h.frozen != nil {
				h.frozen.DeepCopyInto(work)
				return nil
			}
			return c.Get(ctx, key, object, options...)
		},
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.CreateOption) error {
			if err := write(); err != nil {
				return err
			}
			return c.Create(ctx, object, options...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
			if err := write(); err != nil {
				return err
			}
			return c.Patch(ctx, object, patch, options...)
		},
	})
	return New(Options{HubClient: cached, HubReader: h.api, ProgressDeadline: time.Minute})
}

func delivery(t *testing.T, owner types.UID, image string) dispatch.Delivery {
	t.Helper()
	object := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "core.wheelwright.dev/v1alpha1", "kind": "Component",
		"metadata": map[string]any{"namespace": "shop", "name": "shop-web"},
		"spec":     map[string]any{"properties": map[string]any{"image": image}},
	}}
	content, err := dispatch.NewSignedContent(object, schema.GroupVersionResource{Group: "core.wheelwright.dev", Version: "v1alpha1", Resource: "components"})
	if err != nil {
		t.Fatal(err)
	}
	return dispatch.Delivery{Cluster: "dev-eu", Owner: dispatch.Owner{Kind: "Application", Namespace: "shop", Name: string(owner), UID: owner}, Content: content}
}

func (h *hub) work(t *testing.T, d dispatch.Delivery) *workv1.ManifestWork {
	t.Helper()
	work := &workv1.ManifestWork{}
	if err := h.api.Get(t.Context(), types.NamespacedName{Namespace: d.Cluster, Name: d.Content.WorkName()}, work); err != nil {
		t.Fatal(err)
	}
	return work
}

// answer marks the delivery's Component as healthy, as the two agents would.
func (h *hub) answer(t *testing.T, d dispatch.Delivery) {
	t.Helper()
	work := h.work(t, d)
	yes := true
	work.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, ObservedGeneration: work.Generation}}
	work.Status.ResourceStatus.Manifests = []workv1.ManifestCondition{{
		ResourceMeta: workv1.ManifestResourceMeta{Group: "core.wheelwright.dev", Kind: "Component", Namespace: "shop", Name: "shop-web"},
		Conditions: []metav1.Condition{
			{Type: workv1.ManifestApplied, Status: metav1.ConditionTrue, ObservedGeneration: work.Generation},
			{Type: workv1.ManifestAvailable, Status: metav1.ConditionTrue},
		},
		StatusFeedbacks: workv1.StatusFeedbackResult{Values: []workv1.FeedbackValue{{
			Name: dispatch.FeedbackName(dispatch.Revision(work)), Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: &yes}}}},
	}}
	if err := h.api.Update(t.Context(), work); err != nil {
		t.Fatal(err)
	}
}

func deliver(t *testing.T, p *Dispatcher, d dispatch.Delivery) {
	t.Helper()
	if err := p.Deliver(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

func TestDeliverSkipsUnchangedContent(t *testing.T) {
	h := newHub(t)
	p, a, b := h.dispatcher(), delivery(t, "one", "web:1"), delivery(t, "one", "web:2")
	deliver(t, p, a)
	first := dispatch.Revision(h.work(t, a))
	deliver(t, p, a)
	if h.writes != 1 || dispatch.Revision(h.work(t, a)) != first {
		t.Errorf("equal content was written: %d writes", h.writes)
	}
	deliver(t, p, b)
	second := dispatch.Revision(h.work(t, a))
	deliver(t, p, a)
	third := dispatch.Revision(h.work(t, a))
	if h.writes != 3 || first == second || third == first {
		t.Errorf("A→B→A: %d writes, revisions %s, %s, %s", h.writes, first, second, third)
	}
	if got := h.work(t, a).Labels[dispatch.KindLabel]; got != dispatch.KindObject {
		t.Errorf("kind label is %q", got)
	}
}

// The cached epoch must not outlive its ring.
func TestDeliverResignsInNewEpoch(t *testing.T) {
	h := newHub(t)
	p, ring := h.dispatcher(), sign.NewRing()
	p.ring = func() *sign.Ring { return ring }
	query, err := newQuery(&addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: "dev-eu", Name: dispatch.AddonName, UID: "addon"}},
		corev1alpha1.QuestionAlive, time.Unix(0, 0))
	if err != nil {
		t.Fatal(err)
	}
	deliver(t, p, *query)
	deliver(t, p, *query)
	if h.writes != 1 {
		t.Errorf("got %d writes with an unchanged key, want 1", h.writes)
	}
	ring = ring.NextEpoch()
	deliver(t, p, *query)
	if got := h.work(t, *query).Labels[dispatch.SigningEpochLabel]; h.writes != 2 || got != ring.SigningEpoch() {
		t.Errorf("after %d writes the epoch is %s, want %s", h.writes, got, ring.SigningEpoch())
	}
}

// After a concurrent write fails the precondition, Deliver decides again from a live read.
func TestDeliverWithConcurrentWriters(t *testing.T) {
	cases := map[string]struct {
		prepare func(*testing.T, *hub, dispatch.Delivery)
		between func(*testing.T, *hub, dispatch.Delivery) error
		claimed bool
	}{
		"AgentAddsFinalizer": {
			prepare: func(t *testing.T, h *hub, _ dispatch.Delivery) {
				deliver(t, h.dispatcher(), delivery(t, "one", "web:0"))
			},
			between: func(t *testing.T, h *hub, d dispatch.Delivery) error {
				work := h.work(t, d)
				work.Finalizers = []string{"cluster.open-cluster-management.io/manifest-work-cleanup"}
				return h.api.Update(t.Context(), work)
			},
		},
		"OtherCreatesFirst": {
			prepare: func(*testing.T, *hub, dispatch.Delivery) {},
			between: func(t *testing.T, h *hub, _ dispatch.Delivery) error {
				deliver(t, h.dispatcher(), delivery(t, "two", "web:1"))
				return nil
			},
			claimed: true,
		},
		"OwnCreatedButNotCached": {
			prepare: func(*testing.T, *hub, dispatch.Delivery) {},
			between: func(t *testing.T, h *hub, d dispatch.Delivery) error { deliver(t, h.dispatcher(), d); return nil },
		},
		"DeletedMeanwhile": {
			prepare: func(t *testing.T, h *hub, _ dispatch.Delivery) {
				deliver(t, h.dispatcher(), delivery(t, "one", "web:0"))
			},
			between: func(t *testing.T, h *hub, d dispatch.Delivery) error { return h.api.Delete(t.Context(), h.work(t, d)) },
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			h, d := newHub(t), delivery(t, "one", "web:1")
			c.prepare(t, h, d)
			p := h.dispatcher()
			h.beforeNext = func() error { return c.between(t, h, d) }
			err := p.Deliver(t.Context(), d)
			var taken *dispatch.ClaimedError
			if errors.As(err, &taken) != c.claimed || (err != nil && !c.claimed) {
				t.Fatalf("got %v", err)
			}
			work := h.work(t, d)
			if c.claimed {
				if work.Labels[dispatch.OwnerUIDLabel] != "two" || taken.By != "Application shop/two" {
					t.Errorf("the first claim was not kept: %v, %v", work.Labels, taken)
				}
			} else if !d.Content.Is(work.Annotations[dispatch.ContentHashAnnotation]) {
				t.Errorf("the work carries %v", work.Annotations)
			}
		})
	}
}

func TestDeliverGivesUpOnEndlessConflicts(t *testing.T) {
	h, d := newHub(t), delivery(t, "one", "web:1")
	p := h.dispatcher()
	var again func() error
	again = func() error {
		h.beforeNext = again
		return apierrors.NewConflict(schema.GroupResource{Resource: "manifestworks"}, "w", errors.New("busy"))
	}
	h.beforeNext = again
	if err := p.Deliver(t.Context(), d); !apierrors.IsConflict(err) || h.writes != maxAttempts+1 {
		t.Errorf("after %d writes: %v", h.writes, err)
	}
}

// A→B→A while the cache still shows the first A, healthy: it must not be taken for the second A.
func TestReadDetectsStaleCache(t *testing.T) {
	h := newHub(t)
	p, a, b := h.dispatcher(), delivery(t, "one", "web:1"), delivery(t, "one", "web:2")
	deliver(t, p, a)
	h.answer(t, a)
	if got, err := p.Read(t.Context(), a); err != nil || got.State != dispatch.Healthy {
		t.Fatalf("the first A reads %+v, %v", got, err)
	}
	old := h.work(t, a)
	deliver(t, p, b)
	deliver(t, p, a)
	h.frozen = old
	if got, err := p.Read(t.Context(), a); err != nil || got.Reason != dispatch.ReasonStaleCache {
		t.Errorf("from the old cache the second A reads %+v, %v", got, err)
	}
	h.frozen = nil
	if got, err := p.Read(t.Context(), a); err != nil || got.State == dispatch.Healthy || got.Reason == dispatch.ReasonStaleCache {
		t.Errorf("from the caught-up cache the second A reads %+v, %v", got, err)
	}
}

func TestWithdraw(t *testing.T) {
	h, d := newHub(t), delivery(t, "one", "web:1")
	p := h.dispatcher()
	deliver(t, p, d)
	works, err := p.Owned(t.Context(), d.Owner)
	if err != nil || len(works) != 1 || works[0].Object != "Component shop/shop-web" || works[0].Namespace != "shop" {
		t.Fatalf("owned: %+v, %v", works, err)
	}
	if none, err := p.Owned(t.Context(), delivery(t, "two", "web:1").Owner); err != nil || len(none) != 0 {
		t.Fatalf("owned by another: %+v, %v", none, err)
	}
	if err := p.Withdraw(t.Context(), works[0]); err != nil {
		t.Fatal(err)
	}
	if err := p.Withdraw(t.Context(), works[0]); err != nil {
		t.Errorf("withdrawing twice: %v", err)
	}
}

// Restoring a backup, or removing a finalizer manually, leaves works whose owner was replaced by an object of the same
// name.
func TestAdoptWorksOfPredecessor(t *testing.T) {
	for name, tc := range map[string]struct {
		live  types.UID // UID of the live object; empty if it does not exist
		owner string    // name of the adopting owner
		taken bool
	}{
		"successor":         {"new", "shop", true},
		"stale successor":   {"newest", "shop", false},
		"deleted successor": {"", "shop", false},
		"different name":    {"new", "other", false},
	} {
		t.Run(name, func(t *testing.T) {
			h, before, after := newHub(t), delivery(t, "old", "web:1"), delivery(t, "new", "web:1")
			before.Owner.Name, after.Owner.Name = "shop", tc.owner
			p := h.dispatcher()
			deliver(t, p, before)
			previous := h.work(t, before)
			if tc.live != "" {
				app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: tc.owner, UID: tc.live}}
				if err := h.api.Create(t.Context(), app); err != nil {
					t.Fatal(err)
				}
			}
			works, err := p.Owned(t.Context(), after.Owner)
			if err != nil || len(works) == 1 != tc.taken || tc.taken && works[0].Owner != after.Owner {
				t.Errorf("Owned() = %+v, %v", works, err)
			}
			h.frozen = previous // the cache is behind
			var taken *dispatch.ClaimedError
			if err := p.Deliver(t.Context(), after); errors.As(err, &taken) == tc.taken || tc.taken && err != nil {
				t.Errorf("delivering: %v", err)
			}
			current := h.work(t, before)
			if got := current.Labels[dispatch.OwnerUIDLabel]; got == "new" != tc.taken || dispatch.Revision(current) != dispatch.Revision(previous) {
				t.Errorf("the work belongs to %s, at revision %s, which was %s", got, dispatch.Revision(current), dispatch.Revision(previous))
			}
		})
	}
}

func TestReleaseNamespaceWaitsForLastUser(t *testing.T) {
	h, d := newHub(t), delivery(t, "one", "web:1")
	p := h.dispatcher()
	if err := p.EnsureNamespace(t.Context(), "dev-eu", "shop"); err != nil {
		t.Fatal(err)
	}
	deliver(t, p, d)
	exists := func() bool {
		err := h.api.Get(t.Context(), types.NamespacedName{Namespace: "dev-eu", Name: dispatch.WorkName("Namespace", "", "shop")}, &workv1.ManifestWork{})
		return err == nil
	}
	if err := p.ReleaseNamespace(t.Context(), "dev-eu", "shop"); err != nil || !exists() {
		t.Errorf("released while it is needed: %v", err)
	}
	if err := h.api.Delete(t.Context(), h.work(t, d)); err != nil {
		t.Fatal(err)
	}
	if err := p.ReleaseNamespace(t.Context(), "dev-eu", "shop"); err != nil || exists() {
		t.Errorf("not released: %v", err)
	}
	if err := p.EnsureNamespace(t.Context(), "dev-eu", ""); err != nil {
		t.Errorf("a cluster-scoped object needs no namespace: %v", err)
	}
}
