package gitops

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/manifests/charts"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// failing are Components that fail in each way that the agent counts.
const failing = `
{apiVersion: core.wheelwright.dev/v1alpha1, kind: ComponentDefinition, metadata: {name: conflict}, spec: {files: {template.cue: "parameters: n: int\noutputs: [parameters.n & 2]"}}}
---
{apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {namespace: store, name: render}, spec: {type: conflict, properties: {"n": 1}}}
---
apiVersion: core.wheelwright.dev/v1alpha1
kind: ComponentDefinition
metadata: {name: timeout}
spec: {files: {template.cue: "parameters: {}\noutputs: []", workflow.cue: 'workflow: create: [{type: "suspend", timeout: "1s", retries: 0}]'}}
---
{apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {namespace: store, name: step}, spec: {type: timeout}}
---
{apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {namespace: store, name: unsigned}, spec: {type: timeout, revision: abc}}
`

// checkMetrics runs after the deliveries.
func checkMetrics(t *testing.T, server prometheus) {
	const agentFailures = `{__name__=~"wheelwright_agent_(render_failures|step_failures|drift_corrections|rejected_signatures)_total"}`
	server.await(t,
		`count(`+agentFailures+` == 0) == 4`,
		`count(up{job="wheelwright-hub"} == 1) == 2 and count(count by (instance) ({job="wheelwright-hub", __name__=~"wheelwright_.*"})) == 1`,
		`wheelwright_clusters{state="Ready"} == 3`,
		`count(wheelwright_application_state{namespace="store", state="Ready"}) == 3`,
		`count(wheelwright_delivery_duration_seconds_sum > 0) == 3`,
		`sum(wheelwright_gate_wait_seconds_sum{gate=~"Soak|Checks"}) > 6`,
		`time() - wheelwright_source_last_fetch_timestamp_seconds{namespace="store"} < 30`,
	)
	triggerRemainingMetrics(t)
	server.await(t, `count(`+agentFailures+` > 0) == 4`, `wheelwright_agent_step_duration_seconds_sum > 0`)

	dashboard, _, err := unstructured.NestedString(monitoring(t, charts.Hub, fleet.HubNamespace)["ConfigMap"].Object, "data", "wheelwright.json")
	testkit.Must(t, err)
	var parsed struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	testkit.Must(t, json.Unmarshal([]byte(dashboard), &parsed))
	used := server.rules
	for _, panel := range parsed.Panels {
		for _, target := range panel.Targets {
			used += "\n" + target.Expr
			if _, _, err := server.Query(t.Context(), strings.ReplaceAll(target.Expr, "$namespace", ".*"), time.Time{}); err != nil {
				t.Errorf("the dashboard's query %s: %v", target.Expr, err)
			}
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`wheelwright_\w+`).FindAllString(used, -1)))) {
		server.await(t, "count_over_time("+name+"[1h])")
	}

	var exposition strings.Builder
	for _, metric := range append(metrics.Hub.Definitions(), metrics.Agent.Definitions()...) {
		series := metric.Name
		if metric.Type == "histogram" {
			series += "_count"
		}
		server.await(t, "count_over_time("+series+"[1h])")
		fmt.Fprintf(&exposition, "# HELP %s %s\n# TYPE %[1]s %[3]s\n%s 0\n", metric.Name, metric.Help, metric.Type, series)
	}
	promtool(t, "", exposition.String(), "check", "metrics") // the naming rules
}

// triggerRemainingMetrics causes the states that a healthy delivery lacks: agent failures, drift, a proposal and a
// blocked deletion.
func triggerRemainingMetrics(t *testing.T) {
	testkit.Must(t, apply.Stream(t.Context(), shared.fleet.Spokes()[1].Config, strings.NewReader("---"+failing)))
	patch(t, "staging", &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: store, Name: store}}, `{"spec": {"replicas": 5}}`)

	hub := packages.Hub{Client: shared.clients["hub"], Namespace: store}
	draft, err := hub.Create(t.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "default", PackageName: "extra", WorkspaceName: "first"})
	testkit.Must(t, err)
	user, err := hub.User(t.Context())
	testkit.Must(t, err)
	_, err = hub.Change(t.Context(), draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
		spec.Lifecycle, spec.ProposedBy = packagev1alpha1.Proposed, user
	})
	testkit.Must(t, err)

	held := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: store, Name: "held", Finalizers: []string{"example.com/hold"}}}
	held.Spec.Package = changev1alpha1.SpacePackage{Repository: "default", Name: "held"}
	testkit.Must(t, hub.Client.Create(t.Context(), held))
	testkit.Must(t, hub.Client.Delete(t.Context(), held))
}
