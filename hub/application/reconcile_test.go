package application

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/state"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/courier"
)

// shop is a test hub with the Application store, which rolls out to clusters a, b and c in sequence.
type shop struct {
	*Reconciler
	t          testing.TB
	dispatcher *courier.Courier
	now        time.Time
	// last is the state after the last reconcile, and entered has the states that the hub would have announced.
	last    state.Summary
	entered []state.State
}

func newShop(t *testing.T) *shop {
	t.Helper()
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "global"}}
	set.Spec.ClusterSelector = clusterv1beta2.ManagedClusterSelector{
		SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{},
	}
	app := applicationWith("web")
	app.Spec.Placement = corev1alpha1.ApplicationPlacement{Clusters: []string{"a", "b", "c"}, RolloutStrategy: &clusterv1alpha1.RolloutStrategy{
		Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{},
	}}
	app.Spec.Placement.RolloutStrategy.Progressive.MaxConcurrency.IntVal = 1
	objects := []client.Object{app, set, componentDefinition("web", webSource), &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "global"}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "global"},
	}}
	for _, name := range app.Spec.Placement.Clusters {
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
		cluster.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
		objects = append(objects, cluster)
	}
	s := &shop{Reconciler: hubWith(t, objects...), t: t, dispatcher: courier.New(), now: time.Unix(1_000_000, 0)}
	s.start()
	return s
}

// start simulates a restart of the hub.
func (s *shop) start() {
	clock := func() time.Time { return s.now }
	s.Reconciler = &Reconciler{
		hubClient: s.hubClient, hubReader: s.hubReader, checker: s.checker, recorder: record.NewFakeRecorder(1000), now: clock,
		engine: rollout.New(s.dispatcher, rollout.Options{Settle: time.Minute, Now: clock}),
		writer: owner.NewWriter[*corev1alpha1.Application](s.hubClient, ownerKind, corev1alpha1.ApplicationFinalizer, clock),
	}
}

// reconcile runs one reconcile, and returns the Application and a log of the works written and deleted.
func (s *shop) reconcile() (*corev1alpha1.Application, string) {
	s.t.Helper()
	s.now = s.now.Add(2 * time.Second) // counts are written once a second
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "store"}}
	if _, err := s.Reconcile(s.t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(app)}); err != nil {
		s.t.Fatal(err)
	}
	if err := s.hubClient.Get(s.t.Context(), client.ObjectKeyFromObject(app), app); err != nil {
		s.t.Fatal(err)
	}
	summary := state.OfApplication(app)
	s.last, s.entered = summary, append(s.entered, state.Changes(s.last, summary)...)
	return app, s.dispatcher.Take()
}

// rollOut reconciles until there are no more writes.
func (s *shop) rollOut() *corev1alpha1.Application {
	s.t.Helper()
	for {
		if app, log := s.reconcile(); log == "" {
			return app
		}
	}
}

func (s *shop) edit(change func(*corev1alpha1.Application)) {
	s.t.Helper()
	app := &corev1alpha1.Application{}
	if err := s.hubClient.Get(s.t.Context(), client.ObjectKey{Namespace: "shop", Name: "store"}, app); err != nil {
		s.t.Fatal(err)
	}
	change(app)
	app.Generation++
	if err := s.hubClient.Update(s.t.Context(), app); err != nil {
		s.t.Fatal(err)
	}
}

func setImage(image string) func(*corev1alpha1.Application) {
	return func(app *corev1alpha1.Application) {
		app.Spec.Components[0].Properties = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"image":%q}`, image)}
	}
}

// A rollout waits for its first cluster to become healthy, across a definition change and a hub restart.
func TestRolloutWaitsForHealth(t *testing.T) {
	s := newShop(t)
	if app := s.rollOut(); app.Status.Rollout.Revision != 1 || app.Status.Rollout.StableRevision != 1 || app.Status.Rollout.Healthy != 3 {
		t.Fatalf("initial rollout = %+v", app.Status.Rollout)
	}
	s.dispatcher.Sick["a"] = true
	s.edit(setImage("b"))
	app, log := s.reconcile()
	if want := (corev1alpha1.ApplicationRollout{Revision: 2, StableRevision: 1, Updated: 1, Waiting: 2}); log != "+a/store-front" || *app.Status.Rollout != want {
		t.Errorf("%s, and the rollout is %+v", log, *app.Status.Rollout)
	}
	cond := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut)
	if cond == nil || cond.Reason != condition.ReasonProgressing || !strings.Contains(cond.Message, `revision 2 is healthy on 0 of 3 clusters; waiting for "a"`) {
		t.Errorf("RolledOut = %+v", cond)
	}
	s.redefine("web")
	s.start()
	if _, log := s.reconcile(); log != "" {
		t.Errorf("after a restart, %s", log)
	}
	s.dispatcher.Sick["a"] = false
	if app := s.rollOut(); app.Status.Rollout.StableRevision != 2 || app.Status.Rollout.Healthy != 3 {
		t.Errorf("in the end the rollout is %+v", *app.Status.Rollout)
	}
}

// A rollback uses the old definitions, so clusters that still run the old revision are not written.
func TestRollbackUsesPinnedDefinitions(t *testing.T) {
	s := newShop(t)
	first := s.rollOut()
	s.redefine("web")
	s.dispatcher.Sick["a"] = true
	s.edit(setImage("b"))
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Components, app.Spec.DefinitionRevision = first.Spec.Components, ptr.To[int64](1)
	})
	s.dispatcher.Sick["a"] = false
	app, log := s.reconcile()
	if log != "+a/store-front" {
		t.Errorf("the rollback writes %q", log)
	}
	if !reflect.DeepEqual(app.Status.DefinitionLocks, first.Status.DefinitionLocks) {
		t.Errorf("it has %+v, want %+v", app.Status.DefinitionLocks[0], first.Status.DefinitionLocks[0])
	}
	s.edit(func(app *corev1alpha1.Application) { app.Spec.DefinitionRevision = ptr.To[int64](99) })
	app, _ = s.reconcile()
	if cond := meta.FindStatusCondition(app.Status.Conditions, condition.Accepted); !strings.Contains(cond.Message, `spec.definitionRevision is 99`) {
		t.Errorf("a revision that is not kept: %+v", cond)
	}
}

// An event of one cluster reads only that cluster.
func TestClusterEventIsIncremental(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	key := client.ObjectKey{Namespace: "shop", Name: "store"}
	expectReads := func(want int, healthy int32) {
		t.Helper()
		s.dispatcher.Reads = 0
		if app, _ := s.reconcile(); s.dispatcher.Reads != want || app.Status.Counts.Healthy != healthy || app.Status.Rollout.Healthy != healthy {
			t.Errorf("%d reads, want %d, and %+v", s.dispatcher.Reads, want, app.Status.Counts)
		}
	}
	s.dispatcher.Sick["b"] = true
	s.engine.Notice(key, rollout.Change{Cluster: "b"})
	expectReads(1, 2)
	s.dispatcher.Sick["b"] = false
	if requests := s.engine.Concerned("b"); len(requests) != 1 || len(s.engine.Concerned("elsewhere")) != 0 {
		t.Errorf("cluster b concerns %v", requests)
	}
	expectReads(1, 3)
	s.engine.Notice(key, rollout.Change{Cluster: "b"})
	s.engine.NoticeAll(s.engine.Concerned("b"))
	expectReads(3, 3)
	expectReads(3, 3) // no recorded cause, as after a timer or an error
	s.dispatcher.Works["a"] = nil
	s.engine.Notice(key, rollout.Change{Cluster: "a"})
	if _, log := s.reconcile(); log != "+a/store-front" {
		t.Errorf("deleted work was not recreated: %q", log)
	}
}

func TestClusterChangeDuringFirstReconcileRequeues(t *testing.T) {
	for cluster, want := range map[string]int{"a": 1, "elsewhere": 0} {
		s := newShop(t)
		queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[ctrl.Request]())
		t.Cleanup(queue.ShutDown)
		testkit.Must(t, s.engine.HandoverSource().Start(t.Context(), queue))
		s.dispatcher.OnDeliver = func(dispatch.Delivery) error {
			for _, request := range s.engine.Concerned(cluster) {
				queue.Add(request)
			}
			return &dispatch.ClosedError{Reason: dispatch.ReasonAddonNotEnabled, Message: "not installed yet"}
		}
		if s.reconcile(); queue.Len() != want {
			t.Errorf("a change of cluster %s queued %d reconciles, want %d", cluster, queue.Len(), want)
		}
	}
}

// The cache may show the work of a component only after the component has left the spec.
func TestLateCachedWorkIsPruned(t *testing.T) {
	s := newShop(t)
	key := client.ObjectKeyFromObject(s.rollOut())
	late := dispatch.Work{Cluster: "a", Name: "component-store-back", Object: "store-back"}
	s.dispatcher.Works["a"][late.Name] = late
	s.engine.Notice(key, rollout.Change{Cluster: "a", Work: late.Name})
	if _, log := s.reconcile(); log != "-a/store-back" {
		t.Errorf("it wrote %q, want it deleted", log)
	}
}

// After a restart, the cache may begin with an Application from before a component was added.
func TestStaleSpecDoesNotPrune(t *testing.T) {
	s := newShop(t)
	old := s.rollOut().DeepCopy()
	s.edit(func(app *corev1alpha1.Application) {
		app.Spec.Components = append(app.Spec.Components, corev1alpha1.ApplicationComponent{
			Name: "db", Type: "web", Properties: app.Spec.Components[0].Properties,
		})
	})
	now := s.rollOut()
	s.hubReader = hubWith(t, now.DeepCopy()).hubClient
	old.ResourceVersion = now.ResourceVersion
	if err := s.hubClient.Update(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	s.start()
	if _, log := s.reconcile(); log != "" {
		t.Errorf("the old spec wrote %q", log)
	}
	s.hubReader = s.hubClient
	s.start()
	if _, log := s.reconcile(); !strings.Contains(log, "-a/store-db") {
		t.Errorf("a spec that is the newest wrote %q", log)
	}
}

// Works are re-signed with the current key even while the newest spec is rejected.
func TestRejectedSpecStillResigns(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Components[0].Type = "wbe" })
	if app, log := s.reconcile(); log != "" || !meta.IsStatusConditionFalse(app.Status.Conditions, condition.Accepted) {
		t.Fatalf("%q is written for %+v", log, app.Status.Conditions)
	}
	s.dispatcher.SigningEpoch = "new"
	if app, log := s.reconcile(); strings.Count(log, "+") != 3 || !meta.IsStatusConditionFalse(app.Status.Conditions, condition.Accepted) {
		t.Errorf("re-signed %q, want all works", log)
	}
	if _, log := s.reconcile(); log != "" {
		t.Errorf("%q is signed once more", log)
	}
}

// A revision is stored while any cluster runs it, so that its works can be re-signed.
func TestRevisionInUseIsKept(t *testing.T) {
	s := newShop(t)
	s.edit(func(app *corev1alpha1.Application) { app.Spec.RevisionHistoryLimit = ptr.To[int32](0) })
	s.rollOut()
	s.dispatcher.Sick["a"] = true
	s.edit(setImage("b"))
	s.rollOut()
	for _, image := range []string{"c", "d"} {
		s.edit(func(app *corev1alpha1.Application) { app.Spec.Paused = true; setImage(image)(app) })
		s.rollOut()
	}
	s.dispatcher.SigningEpoch = "new"
	if log := s.settle(); strings.Count(log, "+") != 3 {
		t.Errorf("re-signed %q, want all works", log)
	}
}

func TestRevisionHistoryLimit(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) { app.Spec.RevisionHistoryLimit = ptr.To[int32](2) })
	for n := range 5 {
		s.edit(setImage(fmt.Sprint(n)))
		s.rollOut()
	}
	app := s.rollOut()
	kept, err := History(t.Context(), s.hubClient, app)
	if err != nil {
		t.Fatal(err)
	}
	var numbers []int64
	for _, revision := range kept {
		numbers = append(numbers, revision.Revision)
	}
	if fmt.Sprint(numbers) != "[4 5 6]" {
		t.Errorf("stored revisions = %v", numbers)
	}
	if cached := len(s.memory.Of(app.UID).previous); cached > 4 { // the newest rollout began before the oldest one was dropped
		t.Errorf("%d revisions are remembered", cached)
	}
}

// The status lists deselected clusters with the time and reason of their removal.
func TestStatusListsLeavingClusters(t *testing.T) {
	s := newShop(t)
	s.rollOut()
	s.edit(func(app *corev1alpha1.Application) { app.Spec.Placement.Clusters = []string{"a", "b"} })
	app, log := s.reconcile()
	if len(app.Status.Leaving) != 1 || app.Status.Leaving[0].Cluster != "c" || !app.Status.Leaving[0].RemovalTime.Equal(&metav1.Time{Time: s.now.Add(time.Minute)}) ||
		!strings.Contains(app.Status.Leaving[0].Message, "spec.placement.clusters") || log != "" {
		t.Errorf("%q, and %+v", log, app.Status.Leaving)
	}
	s.now = s.now.Add(time.Minute)
	if _, log := s.reconcile(); log != "-c/store-front" {
		t.Errorf("a minute later: %q", log)
	}
	s.dispatcher.Finish()
	if app, _ := s.reconcile(); len(app.Status.Leaving) > 0 || app.Status.Counts.Leaving != 0 {
		t.Errorf("it is still leaving: %+v", app.Status)
	}
}

// An Application deleted right after its first delivery keeps its finalizer until its works are gone.
func TestFinalizerWaitsForLiveWorks(t *testing.T) {
	s := newShop(t)
	app, _ := s.reconcile()
	if err := s.hubClient.Delete(t.Context(), app); err != nil {
		t.Fatal(err)
	}
	s.dispatcher.Behind = true
	request := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(app)}
	if _, err := s.Reconcile(t.Context(), request); err == nil {
		t.Error("want an error while the cache is stale")
	}
	s.dispatcher.Behind = false
	if _, log := s.reconcile(); log != "-a/store-front" {
		t.Errorf("it is deleted from its cluster by %q", log)
	}
	s.dispatcher.Finish()
	if _, err := s.Reconcile(t.Context(), request); err != nil {
		t.Fatal(err)
	}
	if err := s.hubClient.Get(t.Context(), request.NamespacedName, app); !apierrors.IsNotFound(err) {
		t.Errorf("it is still there: %v", err)
	}
}
