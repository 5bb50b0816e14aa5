package e2e

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// During 200 rapid edits, the spokes must already have a generation's content whenever the hub reports it healthy.
// Stale feedback would show up as older content.
func TestHealthyFeedbackIsNeverStale(t *testing.T) {
	const edits = 200
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("n", "0")))
	awaitReady(t, app)

	monitor := monitorHealth(t, namespace, app)
	for n := 1; n <= edits; n++ {
		edit(t, app, setProperties("a", web("n", strconv.Itoa(n))))
	}
	awaitReady(t, app)
	counts := monitor.finish()
	for _, spoke := range shared.fleet.Spokes() {
		if got, err := spokeConfig(t.Context(), spoke.Name, namespace, "shop-a", "n"); err != nil || got != strconv.Itoa(edits) {
			t.Errorf("%s ends at %q (%v), want %d", spoke.Name, got, err, edits)
		}
	}
	if counts.healthy == 0 {
		t.Error("no healthy status was observed, so nothing was checked")
	}
	t.Logf("%d healthy statuses in %d status events; %d healthy feedback values in %d work events", counts.healthy, counts.events, counts.values, counts.works)
}

// healthMonitor checks the spokes whenever an Application's status or a work's feedback reports the current revision
// healthy.
type healthMonitor struct {
	t         *testing.T
	namespace string
	done      sync.WaitGroup
	watches   []watch.Interface
	seen      eventCounts
}

type eventCounts struct{ events, healthy, works, values int }

func monitorHealth(t *testing.T, namespace string, app *corev1alpha1.Application) *healthMonitor {
	t.Helper()
	m := &healthMonitor{t: t, namespace: namespace}
	apps, err := shared.hubClient.Watch(t.Context(), &corev1alpha1.ApplicationList{}, client.InNamespace(namespace))
	if err != nil {
		t.Fatal(err)
	}
	works, err := shared.hubClient.Watch(t.Context(), &workv1.ManifestWorkList{}, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)})
	if err != nil {
		t.Fatal(err)
	}
	m.watches = []watch.Interface{apps, works}
	m.done.Go(func() { m.checkApplications(apps) })
	m.done.Go(func() { m.checkWorks(works) })
	return m
}

func (m *healthMonitor) finish() eventCounts {
	for _, s := range m.watches {
		s.Stop()
	}
	m.done.Wait()
	return m.seen
}

func (m *healthMonitor) checkApplications(events watch.Interface) {
	for event := range events.ResultChan() {
		app, ok := event.Object.(*corev1alpha1.Application)
		if !ok || event.Type == watch.Deleted {
			continue
		}
		m.seen.events++
		ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
		if ready == nil || ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != app.Generation {
			continue
		}
		m.seen.healthy++
		wanted := number(m.t, app.Spec.Components[0].Properties.Raw)
		for _, spoke := range shared.fleet.Spokes() {
			m.check(spoke.Name, wanted, fmt.Sprintf("Application at generation %d", app.Generation))
		}
	}
}

func (m *healthMonitor) checkWorks(events watch.Interface) {
	for event := range events.ResultChan() {
		work, ok := event.Object.(*workv1.ManifestWork)
		if !ok || event.Type == watch.Deleted {
			continue
		}
		m.seen.works++
		for _, manifest := range work.Status.ResourceStatus.Manifests {
			for _, value := range manifest.StatusFeedbacks.Values {
				if value.Name == dispatch.FeedbackName(dispatch.Revision(work)) && value.Value.Boolean != nil && *value.Value.Boolean {
					m.seen.values++
					m.check(work.Namespace, number(m.t, work.Spec.Workload.Manifests[0].Raw), "work at revision "+dispatch.Revision(work))
				}
			}
		}
	}
}

// check fails if the spoke has a lower edit number than the one reported healthy. The numbers only increase.
func (m *healthMonitor) check(cluster string, wanted int, source string) {
	got, err := spokeConfig(m.t.Context(), cluster, m.namespace, "shop-a", "n")
	if err != nil {
		m.t.Errorf("reading %s: %v", cluster, err)
		return
	}
	if have, err := strconv.Atoi(got); err != nil || have < wanted {
		m.t.Errorf("%s was reported healthy with content %d, but %s has %q", source, wanted, cluster, got)
	}
}

// A revision whose pods cannot start is unhealthy, even if the old pods satisfy an expression over readyReplicas.
func TestTrueMeansLive(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	properties := func(image string) map[string]any {
		return map[string]any{"image": image, "replicas": 2, "config": map[string]any{}}
	}
	app := newApplication(t, namespace, "shop", component("a", typ, properties("web:1")), onClusters("dev-eu"))
	awaitReady(t, app)
	old, err := getWork(t, "dev-eu", namespace, "shop-a")
	if err != nil {
		t.Fatal(err)
	}

	cordon(t, "dev-eu", true)
	t.Cleanup(func() { cordon(t, "dev-eu", false) })
	history := recordHealth(t, "dev-eu", namespace, "shop-a")
	edit(t, app, setProperties("a", properties("web:2")))
	key := types.NamespacedName{Namespace: namespace, Name: "shop-a"}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		deployment := &appsv1.Deployment{}
		if err := shared.spokeClients["dev-eu"].Get(ctx, key, deployment); err != nil {
			return err
		}
		s := deployment.Status
		if deployment.Spec.Template.Spec.Containers[0].Image != "web:2" || s.ObservedGeneration != deployment.Generation || s.UpdatedReplicas == 0 || s.ReadyReplicas != 2 {
			return fmt.Errorf("the rollout is not stuck yet: %+v", s)
		}
		return nil
	})
	// Wait for the hub to report the new revision unhealthy.
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(app), app); err != nil {
			return err
		}
		if app.Status.ObservedGeneration != app.Generation || app.Status.Counts.Unhealthy != 1 {
			return fmt.Errorf("the hub has no feedback yet: %s", dump(app))
		}
		return nil
	})
	if unhealthy := app.Status.UnhealthyComponents[0]; unhealthy.Revision == dispatch.Revision(old) {
		t.Errorf("the hub reports the old revision: %+v", unhealthy)
	}
	uncordonedAt := len(history.excluding(app, old))
	cordon(t, "dev-eu", false)
	awaitReady(t, app)
	for i, healthy := range history.excluding(app, old) {
		if healthy && i < uncordonedAt {
			t.Errorf("health entry %d of the new revision was true before its pods could start", i)
		}
	}
}

func cordon(t *testing.T, cluster string, unschedulable bool) {
	t.Helper()
	ctx, spokeClient := context.WithoutCancel(t.Context()), shared.spokeClients[cluster]
	nodes := &corev1.NodeList{}
	if err := spokeClient.List(ctx, nodes); err != nil {
		t.Fatal(err)
	}
	for i := range nodes.Items {
		before := nodes.Items[i].DeepCopy()
		nodes.Items[i].Spec.Unschedulable = unschedulable
		if err := spokeClient.Patch(ctx, &nodes.Items[i], client.MergeFrom(before)); err != nil {
			t.Fatal(err)
		}
	}
}

// healthLog records every status.health entry of a Component.
type healthLog struct {
	mu   sync.Mutex
	list []corev1alpha1.RevisionHealth
}

func recordHealth(t *testing.T, cluster, namespace, name string) *healthLog {
	t.Helper()
	events, err := shared.spokeClients[cluster].Watch(t.Context(), &corev1alpha1.ComponentList{}, client.InNamespace(namespace))
	if err != nil {
		t.Fatal(err)
	}
	l := &healthLog{}
	var done sync.WaitGroup
	done.Go(func() {
		for event := range events.ResultChan() {
			if c, ok := event.Object.(*corev1alpha1.Component); ok && c.Name == name {
				l.mu.Lock()
				l.list = append(l.list, c.Status.Health...)
				l.mu.Unlock()
			}
		}
	})
	t.Cleanup(func() { events.Stop(); done.Wait() })
	return l
}

// excluding returns the health values of all revisions except that of old.
func (l *healthLog) excluding(_ *corev1alpha1.Application, old *workv1.ManifestWork) []bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	var values []bool
	for _, health := range l.list {
		if health.Revision != dispatch.Revision(old) {
			values = append(values, health.IsHealthy)
		}
	}
	return values
}
