package upgrade

import (
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A scenario sets up one feature with the old release, and returns the checks to run after the upgrade.
type scenario struct {
	name string
	// needs is a file that only releases with this feature have.
	needs string
	start func(*testing.T) (finish func(*testing.T))
	// changes are the prefixes of the snapshot's keys that finish changes.
	changes []string
}

var scenarios = []scenario{
	{"WorkflowsAndHelm", "", workflowsAndHelm, []string{"steady/store-db", "steady/store-chart", "steady/sh.helm"}},
	{"Standalone", "", standalone, []string{"standalone/"}},
	{"SuspendedWorkflow", "", suspendedWorkflow, []string{"suspended/"}},
	{"RolloutInMidWave", "hub/rollout", rolloutInMidWave, []string{"waves/"}},
	{"CorrectedHealth", "hub/application/rollback.go", correctedHealth, nil},
	{"FinishedJobs", "internal/builtin/definitions/component/helm", finishedJobs, []string{"jobs/"}},
	{"Vald", "", vald, nil},
	{"Packages", "hub/packages", packages, nil},
	{"ChangeOrders", "hub/change", changeOrders, []string{"shop-"}},
}

func TestUpgrade(t *testing.T) {
	start := time.Now()
	stage := func(name string) { t.Logf("%4.0fs %s", time.Since(start).Seconds(), name) }
	useKubeconfig(t)
	install(t, old, old, hub, dev, prod)
	hub.apply(t, old.path("examples/quickstart/definition.yaml"))
	hub.apply(t, old.path("examples/quickstart/application.yaml"))
	hub.awaitReady(t, application, "shop/shop")
	old.wheel(t, "keys rotate")
	// A rotation briefly closes the clusters, and released hubs miss the reopening for an Application that is created at that moment.
	changeFrontend(t, "web:rotated")
	finish := map[string]func(*testing.T){}
	for _, s := range scenarios {
		finish[s.name] = func(t *testing.T) { t.Skip("the release does not have this feature") }
		if old.has(s.needs) {
			stage("start " + s.name)
			finish[s.name] = s.start(t)
		}
	}
	awaitReconciled(t, "filled")
	state, keys, stopWatching := takeSnapshot(t), old.wheel(t, "keys"), watchHealth(t)

	stage("upgrade the hub")
	install(t, current, old, hub)
	if got := current.wheel(t, "keys"); got != keys {
		t.Errorf("the keys and their works were\n%s\nand are\n%s", keys, got)
	}
	changeFrontend(t, "web:2")
	checkWithheld(t)
	awaitReconciled(t, "hub")
	state = state.check(t, "shop/shop-frontend", "capability/")

	stage("upgrade the agents")
	install(t, current, current, hub, dev, prod)
	hub.awaitReady(t, application, "capability/new")
	dev.await(t, deployment, "capability/new-web", "status.readyReplicas", "1")
	awaitReconciled(t, "agents")
	state = state.check(t, "capability/")
	t.Run("OldCommandLine", oldCommandLine)
	stopWatching()

	for _, s := range scenarios {
		t.Run(s.name, finish[s.name])
		state = state.check(t, s.changes...)
	}
	stage("rotate the keys with the old wheel")
	old.wheel(t, "keys rotate")
	changeFrontend(t, "web:3")
	current.wheel(t, "hub reseal")
	hub.awaitReady(t, application, "steady/store")
}

func changeFrontend(t *testing.T, image string) {
	t.Helper()
	set(t, "shop/shop", "/spec/components/1/properties/image", `"`+image+`"`)
	hub.awaitReady(t, application, "shop/shop")
	for _, spoke := range spokes() {
		spoke.await(t, deployment, "shop/shop-frontend", "spec.template.spec.containers", image)
	}
}

// checkWithheld creates content that the old agents cannot handle.
func checkWithheld(t *testing.T) {
	t.Helper()
	bindNamespace(t, "capability")
	hub.apply(t, "testdata/capability.yaml")
	if old.has("shared/api/core/v1alpha1/ignore_types.go") {
		t.Log("the release's agents have the capability already")
		return
	}
	for _, path := range []string{"status.unhealthyComponents", "status.offenders"} {
		hub.await(t, application, "capability/new", path, "AgentOutdated", dev.Name)
	}
	if _, sent := takeSnapshot(t)["capability/new-web ManifestWork "+dev.Name]; sent || len(dev.list(t, component, client.InNamespace("capability"))) > 0 {
		t.Error("an old agent was sent content that needs a new capability")
	}
}

func oldCommandLine(t *testing.T) {
	if got := current.wheel(t, "get application store -n steady -o table"); !strings.Contains(got, "COMPONENT") {
		t.Errorf("the output format table of the first release prints:\n%s", got)
	}
	for line, want := range map[string]string{
		"get application store -n steady":                                                "Healthy",
		"get component store-db -n steady --context dev-eu":                              "migrate",
		"tree component store-db -n steady --context dev-eu":                             "Deployment",
		"workflow logs component task-main -n suspended --context dev-eu --step suspend": "suspend",
		"def diff examples/migration/definitions":                                        "",
	} {
		if got := old.wheel(t, line); !strings.Contains(got, want) {
			t.Errorf("wheel %s does not print %q:\n%s", line, want, got)
		}
	}
}
