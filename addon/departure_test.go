package addon

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/shared/condition"
)

const otherFinalizer = "example.com/hold"

// newCluster returns a ManagedCluster in the given state.
func newCluster(detached bool, available metav1.ConditionStatus) *clusterv1.ManagedCluster {
	managed := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "dev-eu", Finalizers: []string{otherFinalizer}}}
	managed.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: available}}
	if detached {
		now := metav1.Now()
		managed.DeletionTimestamp = &now
	}
	return managed
}

// newDisablingHub returns a fake hub on which a cluster's addon is being deleted while an Application still delivers to
// it.
func newDisablingHub(t *testing.T, policy string, joined *clusterv1.ManagedCluster) (*Departure, client.Client) {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(addonv1alpha1.Install(scheme), clusterv1.Install(scheme), workv1.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	now := metav1.Now()
	objects := []client.Object{
		&addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{
			Namespace: "dev-eu", Name: dispatch.AddonName, DeletionTimestamp: &now, Finalizers: []string{dispatch.AddonFinalizer, otherFinalizer},
			Annotations: map[string]string{OnDisableAnnotation: policy},
		}},
		&workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
			Namespace: "dev-eu", Name: "component-web", UID: "web",
			Labels:      map[string]string{dispatch.KindLabel: dispatch.KindObject, dispatch.OwnerUIDLabel: "shop"},
			Annotations: map[string]string{dispatch.OwnerAnnotation: "Application/shop/shop"},
		}},
	}
	if joined != nil {
		objects = append(objects, joined)
	}
	hubClient := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithStatusSubresource(&addonv1alpha1.ManagedClusterAddOn{}).Build()
	works := ocm.New(ocm.Options{HubClient: hubClient, HubReader: hubClient})
	return &Departure{hubClient: hubClient, hubReader: hubClient, works: works}, hubClient
}

func TestDisablePolicies(t *testing.T) {
	for name, tc := range map[string]struct {
		policy  string
		cluster *clusterv1.ManagedCluster
		// held means that the finalizer remains, and deleted that the works are gone.
		held, deleted bool
		message       string
	}{
		"no policy":                   {"", newCluster(false, metav1.ConditionTrue), true, false, "Application shop/shop"},
		"no policy, unreachable":      {"", newCluster(false, metav1.ConditionUnknown), true, false, "Application shop/shop"},
		"delete":                      {OnDisableDelete, newCluster(false, metav1.ConditionTrue), true, true, "deleting 1 object"},
		"unknown policy":              {"remove", newCluster(false, metav1.ConditionTrue), true, false, "Application shop/shop"},
		"detached":                    {"", newCluster(true, metav1.ConditionTrue), true, true, "deleting 1 object"},
		"detached with orphan policy": {OnDisableOrphan, newCluster(true, metav1.ConditionTrue), true, false, "releasing 1 object"},
		"detached and unreachable":    {"", newCluster(true, metav1.ConditionUnknown), false, false, ""},
		"gone":                        {"", nil, false, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			departure, hubClient := newDisablingHub(t, tc.policy, tc.cluster)
			key := types.NamespacedName{Namespace: "dev-eu", Name: dispatch.AddonName}
			if _, err := departure.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); err != nil {
				t.Fatal(err)
			}
			addon := &addonv1alpha1.ManagedClusterAddOn{}
			if err := hubClient.Get(t.Context(), key, addon); err != nil {
				t.Fatal(err)
			}
			if held := addon.Finalizers[0] == dispatch.AddonFinalizer; held != tc.held {
				t.Errorf("the addon is held: %v, want %v", held, tc.held)
			}
			cleared := meta.FindStatusCondition(addon.Status.Conditions, condition.Cleared)
			if (cleared != nil) != tc.held || cleared != nil && !strings.Contains(cleared.Message, tc.message) {
				t.Errorf("got condition %+v, want %q", cleared, tc.message)
			}
			works := &workv1.ManifestWorkList{}
			if err := hubClient.List(t.Context(), works); err != nil {
				t.Fatal(err)
			}
			if deleted := len(works.Items) == 0; deleted != tc.deleted {
				t.Errorf("works deleted: %v, want %v", deleted, tc.deleted)
			}
		})
	}
}

// A dead agent does not recover while its addon is being deleted, so the orphan policy must not wait for its answer.
func TestOrphanPolicySkipsDeadAgent(t *testing.T) {
	departure, hubClient := newDisablingHub(t, "", newCluster(false, metav1.ConditionTrue))
	installed := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
		Namespace: "dev-eu", Name: "addon-wheelwright-deploy-0", Labels: map[string]string{addonv1alpha1.AddonLabelKey: dispatch.AddonName},
	}}
	delivered := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: "dev-eu", Name: "component-web"}}
	if err := errors.Join(hubClient.Delete(t.Context(), delivered), hubClient.Create(t.Context(), installed)); err != nil {
		t.Fatal(err)
	}
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	reconcile := func(agent metav1.ConditionStatus, policy string) (message string, held bool, result ctrl.Result) {
		t.Helper()
		key := types.NamespacedName{Namespace: "dev-eu", Name: dispatch.AddonName}
		if err := hubClient.Get(t.Context(), key, addon); err != nil {
			t.Fatal(err)
		}
		addon.Annotations[OnDisableAnnotation] = policy
		err := hubClient.Update(t.Context(), addon)
		meta.SetStatusCondition(&addon.Status.Conditions, metav1.Condition{Type: addonv1alpha1.ManagedClusterAddOnConditionAvailable, Status: agent})
		if err == nil {
			err = hubClient.Status().Update(t.Context(), addon)
		}
		if err == nil {
			result, err = departure.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
		}
		if err := errors.Join(err, hubClient.Get(t.Context(), key, addon), hubClient.Get(t.Context(), client.ObjectKeyFromObject(installed), installed)); err != nil {
			t.Fatal(err)
		}
		return meta.FindStatusCondition(addon.Status.Conditions, condition.Cleared).Message, addon.Finalizers[0] == dispatch.AddonFinalizer, result
	}
	if message, held, _ := reconcile(metav1.ConditionUnknown, ""); !held || !strings.Contains(message, OnDisableAnnotation+"="+OnDisableOrphan) {
		t.Errorf("no policy: held %t, message %q", held, message)
	}
	if _, held, _ := reconcile(metav1.ConditionTrue, OnDisableOrphan); !held || installed.Spec.DeleteOption != nil {
		t.Errorf("a live agent was orphaned before it answered: %+v", installed.Spec)
	}
	if message, held, result := reconcile(metav1.ConditionUnknown, OnDisableOrphan); !held || installed.Spec.DeleteOption == nil || result.RequeueAfter == 0 {
		t.Errorf("orphan policy not acknowledged yet: held %t, %+v, message %q", held, result, message)
	}
	installed.Status.Conditions = []metav1.Condition{{Type: workv1.WorkApplied, Status: metav1.ConditionTrue, ObservedGeneration: installed.Generation}}
	if err := hubClient.Update(t.Context(), installed); err != nil {
		t.Fatal(err)
	}
	if message, held, _ := reconcile(metav1.ConditionUnknown, OnDisableOrphan); held {
		t.Errorf("the addon is still held: %s", message)
	}
}

// A database outlives its client, whether the addon is disabled or the cluster is detached.
func TestDependentsAreDeletedFirst(t *testing.T) {
	for _, detached := range []bool{false, true} {
		departure, hubClient := newDisablingHub(t, OnDisableDelete, newCluster(detached, metav1.ConditionTrue))
		web := &workv1.ManifestWork{}
		if err := hubClient.Get(t.Context(), types.NamespacedName{Namespace: "dev-eu", Name: "component-web"}, web); err != nil {
			t.Fatal(err)
		}
		db := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: "dev-eu", Name: "component-db", UID: "db", Labels: web.Labels}}
		web.Annotations["rollout.wheelwright.dev/depends-on"], web.Finalizers = db.Name, []string{otherFinalizer}
		if err := errors.Join(hubClient.Create(t.Context(), db), hubClient.Update(t.Context(), web)); err != nil {
			t.Fatal(err)
		}
		remaining := func() (names []string) {
			t.Helper()
			if _, err := departure.Reconcile(t.Context(), ctrl.Request{NamespacedName: types.NamespacedName{Namespace: "dev-eu", Name: dispatch.AddonName}}); err != nil {
				t.Fatal(err)
			}
			works := &workv1.ManifestWorkList{}
			if err := hubClient.List(t.Context(), works); err != nil {
				t.Fatal(err)
			}
			for i := range works.Items {
				if works.Items[i].DeletionTimestamp.IsZero() {
					names = append(names, works.Items[i].Name)
				}
			}
			return names
		}
		for range 2 {
			if got := remaining(); !slices.Equal(got, []string{db.Name}) {
				t.Errorf("detached %t: while its client leaves, %q stay", detached, got)
			}
		}
		if err := hubClient.Patch(t.Context(), web, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
			t.Fatal(err)
		}
		if got := remaining(); len(got) > 0 {
			t.Errorf("detached %t: its client has left, and %q stay", detached, got)
		}
	}
}

// A detaching cluster can become unreachable at any time, and only this event stops the wait for it.
func TestDeparturePredicate(t *testing.T) {
	healthy, lost := newCluster(true, metav1.ConditionTrue), newCluster(true, metav1.ConditionUnknown)
	for name, tc := range map[string]struct {
		before, after client.Object
		want          bool
	}{
		"a detached cluster is lost": {healthy, lost, true},
		"a member is detached":       {newCluster(false, metav1.ConditionTrue), healthy, true},
		"a member is lost":           {newCluster(false, metav1.ConditionTrue), newCluster(false, metav1.ConditionUnknown), false},
		"a member is back":           {newCluster(false, metav1.ConditionUnknown), newCluster(false, metav1.ConditionTrue), true},
		"a member reports":           {newCluster(false, metav1.ConditionTrue), newCluster(false, metav1.ConditionTrue), false},
	} {
		if got := departurePredicate().Update(event.UpdateEvent{ObjectOld: tc.before, ObjectNew: tc.after}); got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
	if !departurePredicate().Delete(event.DeleteEvent{Object: lost}) {
		t.Error("a cluster deletion was filtered out")
	}
}
