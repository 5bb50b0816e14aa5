// Package restore tests restoring a hub from a backup that is older than the state of its clusters. Start with
// restoreApplications.
package restore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

const (
	cluster     = "dev-eu"
	namespace   = "fault"
	waitTimeout = 2 * time.Minute
)

var (
	assets   build.Assets
	binaries string
	// logs is kept if a test fails.
	logs string
	// stops has a function for each fleet, since an interrupted test runs no cleanup.
	stops sync.Map
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "restore", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	if assets, binaries, err = build.All(ctx, os.Stderr); err != nil {
		return 1, err
	}
	logs = dir
	code, err = tests()
	for _, stop := range stops.Range {
		err = errors.Join(err, stop.(func() error)())
	}
	return code, err
}

// restored is a fleet whose hub is restored from a backup.
type restored struct {
	t           *testing.T
	fleet       *fleet.Embedded
	hubClient   client.Client
	spokeClient client.Client
}

// The backup predates one change and one Application. The clusters keep their state, and the hub reports nothing
// healthy until a user re-signs. The missing Application is then adopted without being recreated.
func TestRestoreDoesNotRollBackClusters(t *testing.T) {
	t.Parallel()
	t.Run("Snapshot", func(t *testing.T) { restoreApplications(t, (*restored).snapshot) })
	t.Run("DataDirectory", func(t *testing.T) { restoreApplications(t, (*restored).copyData) })
}

func restoreApplications(t *testing.T, backup func(*restored) (restore func())) {
	r := newRestored(t)
	r.apply("changed", "1")
	r.await("1 is delivered", r.runs("changed", "1"), r.isReady("changed", true))
	restore := backup(r)
	r.apply("changed", "2")
	r.apply("later", "1")
	r.await("2 is delivered", r.runs("changed", "2"), r.isReady("changed", true), r.isReady("later", true))
	later := r.component("later").UID

	restore()

	// The agent rejects the older revision, and the hub does not report it ready.
	r.await("the cluster rejects the older revision", func() string {
		verified := meta.FindStatusCondition(r.component("changed").Status.Conditions, condition.Verified)
		if verified == nil || verified.Status != metav1.ConditionFalse {
			return fmt.Sprintf("%+v", verified)
		}
		t.Logf("the agent reports: %s", verified.Message)
		return ""
	}, r.isReady("changed", false))
	if missing := r.runs("changed", "2")() + r.runs("later", "1")(); missing != "" {
		t.Errorf("the cluster was rolled back with its hub: %s", missing)
	}

	// The administrator's recovery steps.
	r.apply("later", "1")
	r.wheel("hub", "re-sign")
	r.await("the cluster follows", r.runs("changed", "1"), r.isReady("changed", true), r.isReady("later", true))
	if current := r.component("later").UID; current != later {
		t.Errorf("the Component that the backup lacked was recreated: it was %s and is %s", later, current)
	}
	r.apply("changed", "3")
	r.await("the next change is delivered", r.runs("changed", "3"), r.isReady("changed", true))
}

// newRestored starts a fleet for one test.
func newRestored(t *testing.T) *restored {
	t.Helper()
	t.Parallel()
	running, err := fleet.Up(t.Context(), assets, binaries, fleet.Options{
		Dir: filepath.Join(logs, t.Name()), Spokes: []fleet.Spoke{{Name: cluster, Labels: map[string]string{"region": "eu"}}},
		PollInterval: time.Second, HubFlags: []string{"--insecure-git"},
	})
	r := &restored{t: t, fleet: running}
	testkit.Must(r.t, err)
	stop := sync.OnceValue(func() error { return errors.Join(running.Err(), running.Stop(context.Background())) })
	stops.Store(t.Name(), stop)
	t.Cleanup(func() { testkit.Must(r.t, stop()) })
	r.hubClient, err = simulated.NewClient(r.fleet.Hub().Config)
	testkit.Must(r.t, err)
	r.spokeClient, err = simulated.NewClient(r.fleet.Spokes()[0].Config)
	testkit.Must(r.t, err)
	testkit.Must(r.t, simulated.PrepareHub(t.Context(), r.hubClient, namespace))
	return r
}

// wheel runs the program against the hub.
func (r *restored) wheel(args ...string) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), waitTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, filepath.Join(binaries, "wheel"), args...)
	command.Env = append(os.Environ(), "KUBECONFIG="+r.fleet.Kubeconfig())
	if output, err := command.CombinedOutput(); err != nil {
		r.t.Fatalf("wheel %v: %v\n%s", args, err, output)
	}
}

// await waits until each function in missing returns "".
func (r *restored) await(what string, missing ...func() string) {
	r.t.Helper()
	for _, check := range missing {
		if left := testkit.Await(waitTimeout, check); left != "" {
			r.t.Fatalf("waited %s until %s: %s", waitTimeout, what, left)
		}
	}
}

// apply creates or updates a single-component Application with the given config value.
func (r *restored) apply(name, value string) {
	r.t.Helper()
	app := fmt.Sprintf(`
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {namespace: %s, name: %s}
spec:
  placement: {clusters: [%s]}
  components: [{name: web, type: webservice, properties: {image: "registry.example/web:1", config: {value: "%s"}}}]
`, namespace, name, cluster, value)
	object := &corev1alpha1.Application{}
	testkit.Must(r.t, yaml.UnmarshalStrict([]byte(app), object))
	content, err := yaml.YAMLToJSON([]byte(app))
	testkit.Must(r.t, err)
	testkit.Must(r.t, r.hubClient.Patch(r.t.Context(), object, client.RawPatch(client.Apply.Type(), content), client.FieldOwner("person"), client.ForceOwnership))
}

func (r *restored) component(app string) *corev1alpha1.Component {
	r.t.Helper()
	live := &corev1alpha1.Component{}
	testkit.Must(r.t, r.spokeClient.Get(r.t.Context(), client.ObjectKey{Namespace: namespace, Name: app + "-web"}, live))
	return live
}

// runs returns a check for await that an Application's component has value.
func (r *restored) runs(app, value string) func() string {
	return func() string {
		config := &corev1.ConfigMap{}
		err := r.spokeClient.Get(r.t.Context(), client.ObjectKey{Namespace: namespace, Name: app + "-web-config"}, config)
		if err != nil || config.Data["value"] != value {
			return fmt.Sprintf("%s runs with %q, not %q (%v); ", app, config.Data["value"], value, err)
		}
		return ""
	}
}

// isReady returns a check for await that an Application's Ready condition matches ready.
func (r *restored) isReady(app string, ready bool) func() string {
	return func() string {
		live := &corev1alpha1.Application{}
		err := r.hubClient.Get(r.t.Context(), client.ObjectKey{Namespace: namespace, Name: app}, live)
		got := meta.FindStatusCondition(live.Status.Conditions, condition.Ready)
		if err != nil || got == nil || got.ObservedGeneration != live.Generation || (got.Status == metav1.ConditionTrue) != ready {
			return fmt.Sprintf("%s: %+v (%v); ", app, got, err)
		}
		return ""
	}
}
