package monitor

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/internal/state"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// decode builds the object team/shop from the fields of a YAML map.
func decode[T any, P interface {
	*T
	client.Object
}](t *testing.T, fields string) P {
	t.Helper()
	object := P(new(T))
	object.SetNamespace("team")
	object.SetName("shop")
	object.SetUID("uid")
	if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), object); err != nil {
		t.Fatal(err)
	}
	return object
}

// replay feeds versions of an object to a new leader: the first in the initial list, and the rest a minute apart. It
// returns the Events, and checks that each has a log line.
func replay[T any, P interface {
	*T
	client.Object
}](t *testing.T, summarize func(P) state.Summary, versions ...string) []string {
	t.Helper()
	recorder, now := record.NewFakeRecorder(100), start
	var events, logged []string
	log := funcr.NewJSON(func(line string) {
		var entry struct{ Namespace, Name, Type, Reason, Message string }
		if err := json.Unmarshal([]byte(line), &entry); err != nil || entry.Namespace != "team" || entry.Name != "shop" {
			t.Errorf("log line %s: %v", line, err)
		}
		if entry.Reason != "" {
			logged = append(logged, entry.Type+" "+entry.Reason+" "+entry.Message)
		}
	}, funcr.Options{})
	handler := newAnnouncer(outputs{recorder, log, func() time.Time { return now }}, "Test", summarize)
	last := decode[T, P](t, versions[0])
	handler.OnAdd(last, true)
	for _, version := range versions[1:] {
		next := decode[T, P](t, version)
		now = now.Add(time.Minute)
		handler.OnUpdate(last, next)
		handler.OnUpdate(next, next) // a resync
		last = next
	}
	if handler.OnDelete(last); len(handler.changed)+len(handler.gated) > 0 {
		t.Error("the timers of a deleted object remain")
	}
	for len(recorder.Events) > 0 {
		events = append(events, <-recorder.Events)
	}
	if diff := cmp.Diff(events, logged); diff != "" {
		t.Errorf("-Events +log:\n%s", diff)
	}
	return events
}

func expect(t *testing.T, got []string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// cond is a condition whose message is its type.
func cond(typ, status, reason string) string {
	return fmt.Sprintf("{type: %s, status: '%s', reason: %s, message: %[1]s}", typ, status, reason)
}

// app is an Application whose generation is also its revision.
func app(generation, observed, stable int, conditions ...string) string {
	return fmt.Sprintf("metadata: {generation: %d}, status: {observedGeneration: %d, counts: {clusters: 2}, rollout: {revision: %[2]d, stableRevision: %d}, conditions: [%s]}",
		generation, observed, stable, strings.Join(conditions, ","))
}

var (
	ready       = cond("Ready", "True", "Ready")
	progressing = cond("Ready", "False", "Progressing")
)

func TestHealthyRolloutEvents(t *testing.T) {
	metrics.DeliveryDuration.Reset()
	expect(t, replay(t, state.OfApplication, app(1, 1, 1, ready), app(2, 1, 1, ready), app(2, 2, 1, progressing),
		strings.Replace(app(2, 2, 1, progressing), "message: Ready", "message: other", 1), app(2, 2, 2, ready), app(2, 2, 2, progressing), app(2, 2, 2, ready)),
		"Normal Progressing rolling out revision 2 to 2 clusters", "Normal Ready Ready", "Normal Progressing rolling out revision 2 to 2 clusters", "Normal Ready Ready")
	expect(t, scrape(t, &inventory{}, "wheelwright_delivery_duration_seconds_sum", "wheelwright_delivery_duration_seconds_count"),
		`wheelwright_delivery_duration_seconds_count{kind="Test"} 1`, `wheelwright_delivery_duration_seconds_sum{kind="Test"} 120`)
}

func TestFailedRolloutWarning(t *testing.T) {
	failed := app(2, 2, 1, progressing, cond("RolledOut", "False", "TooManyFailures"))
	rolledBack := strings.Replace(app(2, 2, 1, cond("Ready", "False", "RolledBack"), cond("RolledOut", "False", "RolledBack")), "counts:", "rollback: {}, counts:", 1)
	expect(t, replay(t, state.OfApplication, app(2, 2, 1, progressing), failed, failed, rolledBack), "Warning TooManyFailures RolledOut", "Warning RolledBack RolledOut")
	edited := strings.NewReplacer("generation: 2", "generation: 3", "Generation: 2", "Generation: 3").Replace(failed)
	expect(t, replay(t, state.OfApplication, failed, failed, edited)) // neither a new leader nor a pause repeats it
}

func TestLeavingClusterEvents(t *testing.T) {
	leaving := func(count string) string {
		return strings.Replace(app(1, 1, 1, ready, cond("Removing", "True", "Settling")), "clusters: 2", "leaving: "+count, 1)
	}
	expect(t, replay(t, state.OfApplication, app(1, 1, 1, ready), leaving("1"), leaving("2"), leaving("1")), "Warning Removing Removing", "Warning Removing Removing")
}

func order(phase, next, gate, reason string) string {
	return fmt.Sprintf("status: {phase: %s, next: '%s', waitingFor: '%s', conditions: [%s]}", phase, next, gate, cond("Ready", "False", reason))
}

func TestOrderStageAndGateEvents(t *testing.T) {
	metrics.GateWait.Reset()
	conflict := strings.Replace(order("Promoting", "prod", "", "Progressing"), "phase:",
		"stages: [{name: prod, failed: 1}], held: [{space: eu, stage: prod, reason: Conflicts, message: replicas}], phase:", 1)
	expect(t, replay(t, state.OfChangeOrder, "", order("Promoting", "dev", "", "Progressing"), order("Promoting", "staging", "", "Progressing"),
		order("Waiting", "prod", "Checks", "GateClosed"), order("Waiting", "prod", "Checks", "CheckInconclusive"), order("Waiting", "prod", "Approval", "GateClosed"),
		conflict, order("Aborted", "", "", "RolledBack")),
		"Normal Progressing Ready", "Normal Progressing Ready", "Normal GateClosed Ready", "Warning CheckInconclusive Ready", "Normal GateClosed Ready",
		"Warning Failed Space eu of stage prod failed: replicas", "Warning RolledBack Ready")
	expect(t, scrape(t, &inventory{}, "wheelwright_gate_wait_seconds_sum"),
		`wheelwright_gate_wait_seconds_sum{gate="Approval"} 60`, `wheelwright_gate_wait_seconds_sum{gate="Checks"} 120`)
}

func TestSpaceSourceAndReleaseEvents(t *testing.T) {
	space := func(commit string, revision int, source, status, reason string) string {
		return fmt.Sprintf("status: {git: {commit: %s, packageRevision: r%d}, release: {uid: r%[2]d, revision: %[2]d}, conditions: [%s, %s, %s]}",
			commit, revision, cond("SourceReady", "True", source), cond("Ready", status, reason), cond("Healthy", status, reason))
	}
	expect(t, replay(t, state.OfSpace, space("a", 1, "Published", "True", "Healthy"), space("b", 1, "Published", "True", "Healthy"),
		space("b", 1, "GitFailed", "True", "Healthy"), space("c", 2, "Published", "False", "Progressing"), space("c", 2, "Published", "False", "Unhealthy")),
		"Warning GitFailed SourceReady", "Normal Published SourceReady", "Normal Progressing releasing revision 2", "Warning Unhealthy revision 2: Ready")
}

func TestPackageRevisionLifecycleEvents(t *testing.T) {
	revision := func(lifecycle, status, reason string) string {
		return fmt.Sprintf("spec: {packageName: shop, workspaceName: w}, status: {lifecycle: %s, revision: 3, conditions: [%s]}", lifecycle, cond("Ready", status, reason))
	}
	expect(t, replay(t, state.OfPackageRevision, "", revision("Draft", "False", "Unusable"), revision("Draft", "False", "RenderFailed"), revision("Published", "True", "Ready")),
		"Normal Draft workspace w of package shop is in lifecycle Draft", "Warning RenderFailed Ready", "Normal Published revision 3 of package shop is published")
}

// scrape returns the sorted series that begin with one of the prefixes.
func scrape(t *testing.T, in *inventory, prefixes ...string) []string {
	t.Helper()
	sources := Sources{
		LastFetch: func(types.NamespacedName) (time.Time, bool) { return time.Unix(1000, 0), true },
		Interval:  func(*changev1alpha1.GitSource) time.Duration { return time.Minute },
	}
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(metrics.Hub.Collector(func(report metrics.Report) error {
		in.report(report, sources, start.Add(time.Hour))
		return nil
	}))
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(&text, family); err != nil {
			t.Fatal(err)
		}
	}
	return slices.DeleteFunc(slices.Sorted(strings.SplitSeq(text.String(), "\n")), func(line string) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(line, prefix) })
	})
}

func TestApplicationStateGauge(t *testing.T) {
	late := cond("Ready", "False", "ProgressDeadlineExceeded")
	for want, fields := range map[string]string{
		"Ready":       app(1, 1, 1, ready),
		"Progressing": app(2, 1, 1, ready),
		"Unknown":     app(1, 1, 1, cond("Ready", "Unknown", "ClusterUnavailable")),
		"Failed":      app(2, 2, 1, late),
		"Degraded":    app(2, 2, 2, late),
		"Paused":      app(2, 2, 1, progressing, cond("RolledOut", "False", "Paused")),
		"Blocked":     app(2, 2, 1, cond("Ready", "False", "InvalidProperties"), cond("Accepted", "False", "InvalidProperties"), cond("RolledOut", "False", "TooManyFailures")),
		"Deleting":    "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}",
	} {
		in := &inventory{}
		in.apps.Items = append(in.apps.Items, *decode[corev1alpha1.Application](t, fields))
		expect(t, scrape(t, in, "wheelwright_application_state"), fmt.Sprintf(`wheelwright_application_state{name="shop",namespace="team",state=%q} 1`, want))
	}
	expect(t, append([]string(nil), scrape(t, &inventory{}, "wheelwright_application")...)) // deleted objects leave no series
}

func TestSeriesDoNotGrowWithClustersOrComponents(t *testing.T) {
	fleet := func(size int) *inventory {
		in, delivered := &inventory{}, decode[corev1alpha1.Application](t, app(1, 1, 0, progressing))
		for i := range size {
			name, available := fmt.Sprint("c", i), []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
			cluster, addon := clusterv1.ManagedCluster{}, addonv1alpha1.ManagedClusterAddOn{}
			cluster.Name, addon.Namespace, addon.Name = name, name, "wheelwright"
			if i%10 < 9 {
				cluster.Status.Conditions = available
			}
			if i%10 < 7 {
				addon.Status.Conditions = []metav1.Condition{{Type: addonv1alpha1.ManagedClusterAddOnConditionAvailable, Status: metav1.ConditionTrue}}
			}
			if i%10 < 3 {
				addon.Name = "another"
			}
			in.clusters.Items, in.addons.Items = append(in.clusters.Items, cluster), append(in.addons.Items, addon)
			delivered.Spec.Components = append(delivered.Spec.Components, corev1alpha1.ApplicationComponent{Name: name})
			delivered.Status.UnhealthyComponents = append(delivered.Status.UnhealthyComponents, corev1alpha1.ComponentReading{Cluster: name, Component: name})
		}
		in.apps.Items = append(in.apps.Items, *delivered)
		return in
	}
	if small, large := len(scrape(t, fleet(1), "wheelwright_")), len(scrape(t, fleet(100), "wheelwright_")); small != large {
		t.Errorf("%d series for one cluster, %d for 100", small, large)
	}
	expect(t, scrape(t, fleet(10), "wheelwright_clusters"), `wheelwright_clusters{state="AgentUnavailable"} 2`, `wheelwright_clusters{state="NoAgent"} 3`,
		`wheelwright_clusters{state="Ready"} 4`, `wheelwright_clusters{state="Unavailable"} 1`)
}

func TestRollbackReportedUntilNextOrder(t *testing.T) {
	in := &inventory{}
	add := func(name string, minute time.Duration, fields string) {
		object := decode[changev1alpha1.ChangeOrder](t, fields)
		object.Name, object.Spec.Space, object.CreationTimestamp = name, "shop", metav1.NewTime(start.Add(minute*time.Minute))
		if object.Status.Phase.HasEnded() {
			object.Status.EndTime = &object.CreationTimestamp
		}
		in.orders.Items = append(in.orders.Items, *object)
	}
	series := func(name, state string) string {
		return fmt.Sprintf(`wheelwright_changeorder_state{name=%q,namespace="team",space="shop",state=%q} 1`, name, state)
	}
	add("a", 1, order("Complete", "", "", "Ready"))
	add("b", 2, order("Aborted", "", "", "RolledBack"))
	add("b-back", 3, "spec: {automatic: true, reverts: b}, "+order("Complete", "", "", "Ready"))
	expect(t, scrape(t, in, "wheelwright_changeorder"), series("b", "RolledBack"))
	add("c", 59, order("Aborted", "", "", "RolledBack"))
	add("d", 60, order("Waiting", "prod", "Approval", "GateClosed"))
	expect(t, scrape(t, in, "wheelwright_changeorder"), series("c", "RolledBack"), series("d", "Waiting"),
		`wheelwright_changeorder_waiting{gate="Approval",name="d",namespace="team",stage="prod"} 1`)
}

func TestPendingUserActionGauges(t *testing.T) {
	in := &inventory{}
	in.spaces.Items = append(in.spaces.Items, *decode[changev1alpha1.Space](t, fmt.Sprintf("spec: {git: {repo: r}}, status: {conditions: [%s, %s]}",
		cond("Removing", "True", "ConfirmationRequired"), cond("SourceReady", "False", "InvalidSource"))))
	for _, labels := range []string{"{}", "{}", "{" + changev1alpha1.OrderLabel + ": o}"} {
		in.revisions.Items = append(in.revisions.Items,
			*decode[packagev1alpha1.PackageRevision](t, "metadata: {labels: "+labels+"}, spec: {repository: r, packageName: p}, status: {lifecycle: Proposed}"))
	}
	expect(t, scrape(t, in, "wheelwright_deletion", "wheelwright_package", "wheelwright_source"),
		`wheelwright_deletion_waiting{kind="Space",name="shop",namespace="team",reason="ConfirmationRequired"} 1`,
		`wheelwright_package_proposed_revisions{namespace="team",package="p",repository="r"} 2`,
		`wheelwright_source_last_fetch_timestamp_seconds{name="shop",namespace="team"} 1000`,
		`wheelwright_source_poll_interval_seconds{name="shop",namespace="team"} 60`,
		`wheelwright_source_state{name="shop",namespace="team",state="InvalidSource"} 1`)
}
