package fault

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/gate"
	"wheelwright.dev/wheelwright/test/invariant"
)

// waitTimeout limits each wait.
const waitTimeout = 90 * time.Second

// testEnv isolates one test: it has a namespace, an agent restricted to it, and a notification receiver.
type testEnv struct {
	t        testing.TB
	ns       string
	gate     *gate.Gate
	receiver *receiver
	agent    *process.Process
	gates    []*gate.Gate
	// agents holds every agent that was started.
	agents []*process.Process
	logs   []string
}

// newTestEnv returns an environment without an agent. Its cleanup checks for leftovers and agent panics.
func newTestEnv(t testing.TB) *testEnv {
	t.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "fault-"}}
	if err := shared.client.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	e := &testEnv{t: t, ns: namespace.Name, receiver: newReceiver(t)}
	e.gate = e.newGate()
	e.create(&rbacv1.RoleBinding{ // the identity of standalone Components
		ObjectMeta: metav1.ObjectMeta{Namespace: e.ns, Name: "default"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "cluster-admin"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: e.ns, Name: "default"}},
	})
	e.create(&corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: e.ns, Name: "settings"}, Data: map[string]string{"color": "blue"},
	})
	t.Cleanup(e.finish)
	return e
}

// start starts the agent and waits for its workers.
func (e *testEnv) start() {
	e.t.Helper()
	e.agent = e.startBehind(e.gate)
	e.awaitLog("Starting workers")
}

// awaitLog waits until the newest agent logs message. There is no other signal that its caches have synced.
func (e *testEnv) awaitLog(message string) {
	e.t.Helper()
	file, last := e.logs[len(e.logs)-1], e.agents[len(e.agents)-1]
	e.eventually("the agent logs "+message, func() string {
		select {
		case <-last.Done():
			e.t.Fatalf("the agent exited: %v", last.Err())
		default:
		}
		content, err := os.ReadFile(file)
		testkit.Must(e.t, err)
		if !bytes.Contains(content, []byte(message)) {
			return "see " + file
		}
		return ""
	})
}

// startBehind runs an agent that reaches the cluster through a gate.
func (e *testEnv) startBehind(g *gate.Gate, args ...string) *process.Process {
	e.t.Helper()
	kubeconfig := filepath.Join(e.t.TempDir(), "kubeconfig")
	testkit.Must(e.t, g.WriteKubeconfig(kubeconfig))
	logFile := filepath.Join(shared.dir, fmt.Sprintf("%s-%d.log", e.ns, len(e.logs)))
	e.logs = append(e.logs, logFile)
	started, err := process.Start(shared.ctx, process.Spec{
		Name: "the agent of " + e.ns, Path: shared.binary, LogFile: logFile,
		Args: append([]string{"--kubeconfig=" + kubeconfig, "--health-probe-bind-address=0", "--accept-unsigned"}, args...),
		Env:  []string{"POD_NAMESPACE=" + e.ns, "HOME=" + shared.dir, "TMPDIR=" + shared.dir},
	})
	testkit.Must(e.t, err)
	e.agents = append(e.agents, started)
	return started
}

// restart kills the agent and starts a new one.
func (e *testEnv) restart() {
	e.t.Helper()
	testkit.Must(e.t, e.agent.Kill())
	e.start()
}

func (e *testEnv) finish() {
	defer func() {
		for _, agent := range e.agents {
			e.check(agent.Kill())
		}
		for _, proxy := range e.gates {
			proxy.Close()
		}
	}()
	e.gate.Set(nil)
	e.receiver.set(nil)
	if e.t.Failed() {
		return // keep everything for debugging
	}
	list := e.components()
	for i := range list {
		testkit.Must(e.t, client.IgnoreNotFound(shared.client.Delete(context.Background(), &list[i])))
	}
	e.eventually("all Components are gone", func() string {
		if left := e.components(); len(left) > 0 {
			return fmt.Sprintf("%d are left, first: %s", len(left), pretty(left[0].Status))
		}
		return ""
	})
	for _, left := range e.owned() {
		e.t.Errorf("left behind: %s", left)
	}
	for _, file := range e.logs {
		content, err := os.ReadFile(file)
		testkit.Must(e.t, err)
		if index := bytes.Index(content, []byte("panic")); index >= 0 {
			e.t.Errorf("an agent panicked, see %s: %.500s", file, content[index:])
		}
	}
	testkit.Must(e.t, shared.client.Delete(context.Background(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: e.ns}}))
}

// owned lists the remaining outputs and trackers of the test's Components.
func (e *testEnv) owned() []string {
	e.t.Helper()
	var names []string
	configs := &corev1.ConfigMapList{}
	testkit.Must(e.t, shared.client.List(context.Background(), configs,
		client.MatchingLabels{corev1alpha1.ComponentNamespaceLabel: e.ns}, client.HasLabels{corev1alpha1.OutputLabel}))
	for i := range configs.Items {
		names = append(names, "ConfigMap "+configs.Items[i].Name)
	}
	trackers := &corev1alpha1.ResourceTrackerList{}
	testkit.Must(e.t, shared.client.List(context.Background(), trackers))
	for i := range trackers.Items {
		if trackers.Items[i].Spec.Component.Namespace == e.ns {
			names = append(names, "ResourceTracker "+trackers.Items[i].Name)
		}
	}
	return names
}

func (e *testEnv) components() []corev1alpha1.Component {
	e.t.Helper()
	list := &corev1alpha1.ComponentList{}
	testkit.Must(e.t, shared.client.List(context.Background(), list, client.InNamespace(e.ns)))
	return list.Items
}

func (e *testEnv) create(object client.Object) {
	e.t.Helper()
	testkit.Must(e.t, shared.client.Create(context.Background(), object))
}

// dispatch replaces a Component's properties and revision, as the hub does.
func (e *testEnv) dispatch(name, revision, properties string) {
	e.t.Helper()
	e.patch(name, types.JSONPatchType, fmt.Sprintf(
		`[{"op":"add","path":"/spec/revision","value":%q},{"op":"add","path":"/spec/properties","value":%s}]`, revision, properties))
}

func (e *testEnv) patch(name string, kind types.PatchType, patch string) {
	e.t.Helper()
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: e.ns, Name: name}}
	testkit.Must(e.t, shared.client.Patch(context.Background(), component, client.RawPatch(kind, []byte(patch))))
}

// patchStatus simulates a manual edit of the status.
func (e *testEnv) patchStatus(name string, kind types.PatchType, patch string) {
	e.t.Helper()
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: e.ns, Name: name}}
	testkit.Must(e.t, shared.client.Status().Patch(context.Background(), component, client.RawPatch(kind, []byte(patch))))
}

func (e *testEnv) delete(name string) {
	e.t.Helper()
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: e.ns, Name: name}}
	testkit.Must(e.t, shared.client.Delete(context.Background(), component))
}

// get returns a Component, or nil if it does not exist.
func (e *testEnv) get(name string) *corev1alpha1.Component {
	e.t.Helper()
	component := &corev1alpha1.Component{}
	err := shared.client.Get(context.Background(), client.ObjectKey{Namespace: e.ns, Name: name}, component)
	testkit.Must(e.t, client.IgnoreNotFound(err))
	if err != nil {
		return nil
	}
	return component
}

func (e *testEnv) config(name string) *corev1.ConfigMap {
	e.t.Helper()
	config := &corev1.ConfigMap{}
	err := shared.client.Get(context.Background(), client.ObjectKey{Namespace: e.ns, Name: name}, config)
	testkit.Must(e.t, client.IgnoreNotFound(err))
	if err != nil {
		return nil
	}
	return config
}

// notHealthy returns the reason why a Component is not healthy at revision, or "".
func (e *testEnv) notHealthy(name, revision string) string {
	e.t.Helper()
	component := e.get(name)
	if component == nil {
		return "not found"
	}
	if health := component.Status.Health; len(health) == 1 && health[0].Revision == revision && health[0].IsHealthy {
		return ""
	}
	return pretty(component.Status)
}

func (e *testEnv) awaitHealthy(name, revision string) {
	e.t.Helper()
	e.eventually(fmt.Sprintf("%s is healthy at %s", name, revision), func() string { return e.notHealthy(name, revision) })
	if component := e.get(name); component != nil {
		for _, violation := range invariant.OfComponent(component, nil) {
			e.t.Errorf("%s at %s: %s", name, revision, violation)
		}
	}
}

func (e *testEnv) notGone(name string) string {
	e.t.Helper()
	if component := e.get(name); component != nil {
		return pretty(component.Status)
	}
	return ""
}

func (e *testEnv) awaitGone(name string) {
	e.t.Helper()
	e.eventually(name+" is gone", func() string { return e.notGone(name) })
}

// eventually polls missing, which describes the unmet condition, until it returns "".
func (e *testEnv) eventually(what string, missing func() string) {
	e.t.Helper()
	if last := testkit.Await(waitTimeout, missing); last != "" {
		e.t.Fatalf("waited %s until %s (namespace %s); last: %s\n%s", waitTimeout, what, e.ns, last, e.diagnosis())
	}
}

// diagnosis describes the agent's pending requests and last writes. It sends SIGQUIT to dump the goroutines to the log.
func (e *testEnv) diagnosis() string {
	if e.agent == nil {
		return "there is no agent"
	}
	pending, writes := e.gate.Pending(), writesOf(e.gate)
	_ = syscall.Kill(e.agent.Pid(), syscall.SIGQUIT) // it may be gone
	select {
	case <-e.agent.Done():
	case <-time.After(5 * time.Second):
	}
	return fmt.Sprintf("in flight: %q; last writes: %q; log: %s", pending, writes[max(len(writes)-5, 0):], e.logs[len(e.logs)-1])
}

// check reports err without stopping the test, so any goroutine may call it.
func (e *testEnv) check(err error) {
	if err != nil {
		e.t.Error(err)
	}
}

func pretty(value any) string {
	encoded, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(encoded)
}
