// Package restore brings a hub back from a backup that is older than what its clusters have, and looks at what becomes of them.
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
	cluster   = "dev-eu"
	namespace = "fault"
	patience  = 2 * time.Minute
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

// restored is a fleet whose hub goes back in time.
type restored struct {
	t           *testing.T
	fleet       *fleet.Embedded
	hubClient   client.Client
	spokeClient client.Client
}

// The hub goes back to before a change, and to before an Application was made. Its clusters stay where they are, and the hub says of
// nothing that it is healthy, until somebody has everything signed anew. What the backup lacks is taken up again as it runs.
func TestAHubThatWentBackInTimeTakesNoClusterAlong(t *testing.T) {
	t.Parallel()
	t.Run("Snapshot", func(t *testing.T) { restoreApplications(t, (*restored).snapshot) })
	t.Run("DataDirectory", func(t *testing.T) { restoreApplications(t, (*restored).copyData) })
}

func restoreApplications(t *testing.T, backup func(*restored) (restore func())) {
	r := newRestored(t)
	r.apply("changed", "1")
	r.await("1 is there", r.runs("changed", "1"), r.isReady("changed", true))
	restore := backup(r)
	r.apply("changed", "2")
	r.apply("later", "1")
	r.await("2 is there", r.runs("changed", "2"), r.isReady("changed", true), r.isReady("later", true))
	later := r.component("later").UID

	restore()

	// What the hub brings is refused, and the hub knows that it does not know.
	r.await("the cluster refuses what is older", func() string {
		found := meta.FindStatusCondition(r.component("changed").Status.Conditions, condition.Verified)
		if found == nil || found.Status != metav1.ConditionFalse {
			return fmt.Sprintf("%+v", found)
		}
		t.Logf("the cluster says: %s", found.Message)
		return ""
	}, r.isReady("changed", false))
	if missing := r.runs("changed", "2")() + r.runs("later", "1")(); missing != "" {
		t.Errorf("the cluster went back in time with its hub: %s", missing)
	}

	// What a person does.
	r.apply("later", "1")
	r.wheel("hub", "re-sign")
	r.await("the cluster follows", r.runs("changed", "1"), r.isReady("changed", true), r.isReady("later", true))
	if now := r.component("later").UID; now != later {
		t.Errorf("what the backup lacked was made anew: it was %s and is %s", later, now)
	}
	r.apply("changed", "3")
	r.await("life goes on", r.runs("changed", "3"), r.isReady("changed", true))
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
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	command := exec.CommandContext(ctx, filepath.Join(binaries, "wheel"), args...)
	command.Env = append(os.Environ(), "KUBECONFIG="+r.fleet.Kubeconfig())
	if output, err := command.CombinedOutput(); err != nil {
		r.t.Fatalf("wheel %v: %v\n%s", args, err, output)
	}
}

// await waits until nothing is missing of several things.
func (r *restored) await(what string, missing ...func() string) {
	r.t.Helper()
	for _, one := range missing {
		if left := testkit.Await(patience, one); left != "" {
			r.t.Fatalf("waited %s until %s: %s", patience, what, left)
		}
	}
}

// apply makes an Application of one component, which has a value, or changes it.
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
	found := &corev1alpha1.Component{}
	testkit.Must(r.t, r.spokeClient.Get(r.t.Context(), client.ObjectKey{Namespace: namespace, Name: app + "-web"}, found))
	return found
}

// runs tells what is missing until an Application's component runs with a value.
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

// isReady tells what is missing until the hub says whether an Application is ready.
func (r *restored) isReady(app string, ready bool) func() string {
	return func() string {
		found := &corev1alpha1.Application{}
		err := r.hubClient.Get(r.t.Context(), client.ObjectKey{Namespace: namespace, Name: app}, found)
		said := meta.FindStatusCondition(found.Status.Conditions, condition.Ready)
		if err != nil || said == nil || said.ObservedGeneration != found.Generation || (said.Status == metav1.ConditionTrue) != ready {
			return fmt.Sprintf("%s: %+v (%v); ", app, said, err)
		}
		return ""
	}
}
