package application

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	dependencygraph "wheelwright.dev/wheelwright/hub/internal/dependencies"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/courier"
)

// sharedDispatcher attributes works to Applications by the names of their Components.
type sharedDispatcher struct{ *courier.Courier }

func ownedBy(owner dispatch.Owner, works []dispatch.Work) []dispatch.Work {
	return slices.DeleteFunc(works, func(work dispatch.Work) bool { return !strings.HasPrefix(work.Object, owner.Name+"-") })
}

func (c sharedDispatcher) Owned(ctx context.Context, owner dispatch.Owner) ([]dispatch.Work, error) {
	works, err := c.Courier.Owned(ctx, owner)
	return ownedBy(owner, works), err
}

func (c sharedDispatcher) OwnedOn(ctx context.Context, owner dispatch.Owner, cluster string) ([]dispatch.Work, error) {
	works, err := c.Courier.OwnedOn(ctx, owner, cluster)
	return ownedBy(owner, works), err
}

func (c sharedDispatcher) Unreachable(_ context.Context, cluster string) (*dispatch.Feedback, error) {
	if c.Down[cluster] {
		return &dispatch.Feedback{State: dispatch.Unknown, Reason: dispatch.ReasonClusterUnavailable}, nil
	}
	return nil, nil
}

type fakeIndexer struct{ *fake.ClientBuilder }

func (i fakeIndexer) IndexField(_ context.Context, object client.Object, field string, values client.IndexerFunc) error {
	i.WithIndex(object, field, values)
	return nil
}

// stack is a hub with several Applications, which select all clusters.
type stack struct {
	*shop
	// woken has the Applications that the engine asks to reconcile.
	woken workqueue.TypedRateLimitingInterface[ctrl.Request]
}

func newStack(t *testing.T, clusters ...string) *stack {
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "global"}}
	set.Spec.ClusterSelector = clusterv1beta2.ManagedClusterSelector{SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{}}
	s := &stack{shop: &shop{Reconciler: hubWith(t), t: t, dispatcher: courier.New(), now: time.Unix(1_000_000, 0)}}
	testkit.Must(t, changev1alpha1.AddToScheme(s.hubClient.Scheme()))
	builder := fake.NewClientBuilder().WithScheme(s.hubClient.Scheme()).WithStatusSubresource(&corev1alpha1.Application{}).
		WithObjects(set, componentDefinition("web", webSource), &clusterv1beta2.ManagedClusterSetBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "global"}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "global"},
		})
	cache := &struct{ client.Reader }{}
	graph, err := dependencygraph.New(t.Context(), fakeIndexer{builder}, cache)
	testkit.Must(t, err)
	s.hubClient = builder.Build()
	s.hubReader, cache.Reader = s.hubClient, s.hubClient
	s.start()
	s.graph, s.engine = graph, rollout.New(sharedDispatcher{s.dispatcher}, rollout.Options{Now: s.Reconciler.now})
	s.dispatcher.OnConfirm = func(types.UID) (healthy, others []string) { return nil, nil }
	s.woken = workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[ctrl.Request]())
	t.Cleanup(s.woken.ShutDown)
	testkit.Must(t, s.engine.HandoverSource().Start(t.Context(), s.woken))
	s.join(clusters...)
	return s
}

func (s *stack) join(clusters ...string) {
	for _, name := range clusters {
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
		cluster.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
		testkit.Must(s.t, s.hubClient.Create(s.t.Context(), cluster))
	}
}

func keyInShop(name string) client.ObjectKey { return client.ObjectKey{Namespace: "shop", Name: name} }

func (s *stack) create(name string, changes ...func(*corev1alpha1.Application)) {
	app := applicationWith("web")
	app.Name, app.UID, app.Spec.Placement = name, types.UID(name), corev1alpha1.ApplicationPlacement{ClusterSelector: &metav1.LabelSelector{}}
	for _, change := range changes {
		change(app)
	}
	testkit.Must(s.t, s.hubClient.Create(s.t.Context(), app))
}

func (s *stack) get(name string) *corev1alpha1.Application {
	app := &corev1alpha1.Application{}
	testkit.Must(s.t, s.hubClient.Get(s.t.Context(), keyInShop(name), app))
	return app
}

func (s *stack) change(name string, change func(*corev1alpha1.Application)) {
	app := s.get(name)
	change(app)
	app.Generation++
	testkit.Must(s.t, s.hubClient.Update(s.t.Context(), app))
}

func (s *stack) run(name string) {
	s.now = s.now.Add(2 * time.Second)
	_, err := s.Reconcile(s.t.Context(), ctrl.Request{NamespacedName: keyInShop(name)})
	testkit.Must(s.t, err)
}

// expect reconciles an Application in full, and checks what is written and deleted.
func (s *stack) expect(name, want string) {
	s.t.Helper()
	s.engine.NoticeAll([]ctrl.Request{{NamespacedName: keyInShop(name)}})
	s.run(name)
	if got := strings.Join(slices.Sorted(slices.Values(strings.Fields(s.dispatcher.Take()))), " "); got != want {
		s.t.Fatalf("%s wrote %q, want %q", name, got, want)
	}
}

func (s *stack) expectCondition(name, typ, reason, message string) {
	s.t.Helper()
	if got := meta.FindStatusCondition(s.get(name).Status.Conditions, typ); got == nil || got.Reason != reason || !strings.Contains(got.Message, message) {
		s.t.Fatalf("%s of %s is %+v, want %s: %s", typ, name, got, reason, message)
	}
}

// report sends the event of an Application's work, and returns the Applications that it wakes.
func (s *stack) report(name, cluster string) (woken []string) {
	take := func() (names []string) {
		for s.woken.Len() > 0 {
			request, _ := s.woken.Get()
			s.woken.Done(request)
			names = append(names, request.Name)
		}
		return names
	}
	take()
	s.engine.NoticeWorkOf(keyInShop(name), rollout.Change{Cluster: cluster, Work: "work"})
	return take()
}

func dependsOn(entries ...corev1alpha1.ApplicationDependency) func(*corev1alpha1.Application) {
	return func(app *corev1alpha1.Application) { app.Spec.DependsOn = entries }
}

func placedOn(clusters ...string) func(*corev1alpha1.Application) {
	return func(app *corev1alpha1.Application) {
		app.Spec.Placement = corev1alpha1.ApplicationPlacement{Clusters: clusters}
	}
}

var operator = corev1alpha1.ApplicationDependency{Name: "operator"}

func TestDependencyGatesEachCluster(t *testing.T) {
	s := newStack(t, "a", "b")
	s.create("store", dependsOn(operator))
	s.expect("store", "")
	s.expectCondition("store", condition.Ready, condition.ReasonProgressing, "waiting for Application shop/operator, which does not exist")
	s.create("operator")
	s.dispatcher.Sick["b"], s.dispatcher.Mute["a"] = true, true
	s.expect("operator", "+a/operator-front +b/operator-front")
	s.expect("store", "")
	s.dispatcher.Mute["a"] = false
	s.expect("store", "+a/store-front")
	s.dispatcher.Sick["b"] = false
	s.expect("store", "+b/store-front")

	t.Log("the health of the previous revision does not count, and what the new one drops stays meanwhile")
	s.change("operator", setImage("new"))
	s.change("store", func(app *corev1alpha1.Application) { app.Spec.Components[0].Name = "next" })
	s.expect("store", "")
	s.dispatcher.Sick["operator-front"] = true
	s.expect("operator", "+a/operator-front +b/operator-front")
	s.expect("store", "")
	s.dispatcher.Sick["operator-front"] = false
	s.expect("store", "+a/store-next +b/store-next -a/store-front -b/store-front")
	s.dispatcher.Finish()

	t.Log("a cluster that joins gets both in order")
	s.join("c")
	s.expect("store", "")
	s.expect("operator", "+c/operator-front")
	s.expect("store", "+c/store-next")
}

func TestDependencyWaitIsNotFailure(t *testing.T) {
	s := newStack(t, "a", "b")
	s.create("operator")
	s.create("store", dependsOn(operator), func(app *corev1alpha1.Application) {
		app.Spec.OnFailure, app.Spec.Placement.RolloutStrategy = corev1alpha1.FailureRollback, &clusterv1alpha1.RolloutStrategy{
			Type: clusterv1alpha1.All, All: &clusterv1alpha1.RolloutAll{RolloutConfig: clusterv1alpha1.RolloutConfig{ProgressDeadline: "1m"}},
		}
	})
	s.expect("operator", "+a/operator-front +b/operator-front")
	s.expect("store", "+a/store-front +b/store-front")
	s.expect("store", "")
	s.dispatcher.Sick["operator-front"], s.dispatcher.Late, s.dispatcher.Down["b"] = true, true, true
	s.change("store", setImage("new"))
	s.expect("store", "")
	s.now = s.now.Add(24 * time.Hour)
	s.expect("store", "")
	if status := s.get("store").Status; status.Rollback != nil || status.Rollout.Failed > 0 || status.Rollout.Offline != 1 {
		t.Errorf("after a day, got %+v and %+v", status.Rollout, status.Rollback)
	}

	t.Log("a rollback does not wait for the dependency")
	s.dispatcher.Sick["operator-front"], s.dispatcher.Down["b"] = false, false
	s.expect("store", "+a/store-front +b/store-front")
	s.dispatcher.Sick["operator-front"], s.dispatcher.Sick["store-front"], s.now = true, true, s.now.Add(time.Hour)
	s.expect("store", "")
	s.expect("store", "+a/store-front +b/store-front")
}

func TestOptionalDependency(t *testing.T) {
	s := newStack(t, "a", "b")
	s.create("operator", placedOn("a"))
	s.create("store", dependsOn(corev1alpha1.ApplicationDependency{Name: "operator", Optional: true}, corev1alpha1.ApplicationDependency{Name: "absent", Optional: true}))
	s.create("strict", dependsOn(operator))
	s.expect("store", "+b/store-front")
	s.expect("operator", "+a/operator-front")
	s.expect("store", "+a/store-front")
	s.expect("strict", "+a/strict-front")
	s.expect("strict", "")
	s.expectCondition("strict", condition.Ready, condition.ReasonProgressing, "on b: waiting for Application shop/operator, which is not delivered to this cluster")
}

func TestOptionalSiblingIsAwaited(t *testing.T) {
	s := newStack(t, "a")
	s.create("store", dependsOn(corev1alpha1.ApplicationDependency{Name: "operator", Optional: true}), func(app *corev1alpha1.Application) {
		app.Annotations = map[string]string{handover.ReleaseAnnotation: `{"operator":1}`}
	})
	s.expect("store", "")
	s.create("operator", func(app *corev1alpha1.Application) { app.Generation = 1 })
	s.dispatcher.Sick["operator-front"] = true
	s.expect("operator", "+a/operator-front")
	testkit.Must(t, s.hubClient.Delete(t.Context(), s.get("operator"))) // a Space deletes its Applications one by one
	s.expect("store", "")
}

func TestDependencyFeedbackIsIncremental(t *testing.T) {
	clusters := make([]string, 200)
	for i := range clusters {
		clusters[i] = fmt.Sprint("c", i)
	}
	s := newStack(t, clusters...)
	s.create("operator")
	s.create("store", dependsOn(operator))
	s.create("unrelated")
	s.dispatcher.Sick["operator-front"] = true
	for _, name := range []string{"operator", "unrelated", "store", "store"} {
		s.run(name)
	}
	s.dispatcher.Take()
	s.dispatcher.Sick["operator-front"], s.dispatcher.Reads = false, 0
	if woken := s.report("unrelated", "c7"); len(woken) > 0 {
		t.Errorf("an unrelated work wakes %v", woken)
	}
	if woken := s.report("operator", "c7"); !slices.Equal(woken, []string{"store"}) {
		t.Fatalf("the dependency wakes %v", woken)
	}
	s.run("store")
	if log := s.dispatcher.Take(); log != "+c7/store-front" || s.dispatcher.Reads > 3 {
		t.Errorf("it wrote %q after %d reads", log, s.dispatcher.Reads)
	}
}

func TestDependencyCycleIsRejected(t *testing.T) {
	s := newStack(t, "a")
	s.create("operator")
	s.create("store", dependsOn(operator))
	s.expect("operator", "+a/operator-front")
	s.expect("store", "+a/store-front")
	s.change("operator", dependsOn(corev1alpha1.ApplicationDependency{Name: "store"}))
	s.expect("operator", "")
	s.expectCondition("operator", condition.Accepted, condition.ReasonDependencyCycle, "Application shop/operator -> Application shop/store -> Application shop/operator")
	if woken := s.graph.Affected(t.Context(), s.get("store")); !slices.Contains(woken, ctrl.Request{NamespacedName: keyInShop("operator")}) {
		t.Errorf("an edit that ends the cycle wakes only %v", woken)
	}
	if planned, err := DryRun(t.Context(), client.NewDryRunClient(s.hubClient), s.checker, s.get("store")); err != nil || len(planned.Members) != 1 {
		t.Errorf("the preview of a dependent is %+v (%v)", planned, err)
	}
	t.Log("a cycle does not block the removal of its members")
	testkit.Must(t, s.hubClient.Delete(t.Context(), s.get("operator")))
	s.expect("operator", "-a/operator-front")
}

func TestDependencyIsRemovedAfterDependents(t *testing.T) {
	s := newStack(t, "a", "b")
	s.create("operator")
	s.create("store", dependsOn(operator))
	s.create("loose", dependsOn(corev1alpha1.ApplicationDependency{Name: "operator", BlocksRemoval: new(false)}))
	for _, name := range []string{"operator", "store", "loose"} {
		s.expect(name, fmt.Sprintf("+a/%[1]s-front +b/%[1]s-front", name))
	}
	s.change("operator", placedOn("a"))
	s.expect("operator", "")
	s.expectCondition("operator", condition.Removing, condition.ReasonWaitingForDependents, `first: "Application shop/store";`)
	s.change("store", placedOn("a"))
	s.expect("store", "-b/store-front")
	s.expect("operator", "")
	s.dispatcher.Finish()
	if woken := s.report("store", "b"); !slices.Contains(woken, "operator") {
		t.Errorf("the end of the dependent wakes %v", woken)
	}
	s.expect("operator", "-b/operator-front")
	s.dispatcher.Finish()

	testkit.Must(t, s.hubClient.Delete(t.Context(), s.get("operator")))
	s.expect("operator", "")
	s.expectCondition("operator", condition.Ready, condition.ReasonDeleting, `on "a", waiting for its dependents to leave first: "Application shop/store"`)
	if woken := s.graph.Providers(t.Context(), s.get("store")); len(woken) != 1 || woken[0].Name != "operator" {
		t.Errorf("dropping the entry wakes %v", woken)
	}
	s.change("store", dependsOn())
	s.expect("operator", "-a/operator-front")
}
