package commands

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
)

// clusterConfig points to the control plane that all tests of this package share. Each test has a namespace of its own.
// Tests that run the root command, which sets process-wide hints, or that start controllers, do not run in parallel.
var clusterConfig *rest.Config

func TestMain(m *testing.M) {
	workers.Serve()
	ctrl.SetLogger(logr.Discard())
	os.Exit(testplane.Run(m, embedded.Options{Name: "spoke"}, func(plane *embedded.ControlPlane) error {
		clusterConfig = plane.RESTConfig()
		return os.Setenv("KUBECONFIG", plane.Kubeconfig())
	}, "../../../manifests/crds", testplane.HubCRDs))
}

// waitTimeout limits the wait for an expected state.
const waitTimeout = 3 * time.Minute

// fixture holds a test's namespace and client.
type fixture struct {
	t         *testing.T
	client    client.WithWatch
	namespace string
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	kubeClient, err := live.Connect(clusterConfig)
	if err != nil {
		t.Fatal(err)
	}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	f := &fixture{t: t, client: kubeClient}
	f.create(namespace)
	f.namespace = namespace.Name
	f.grant()
	return f
}

// grant gives directly applied Components full access to the test's namespace.
func (f *fixture) grant() {
	f.t.Helper()
	admin, err := kubernetes.NewForConfig(clusterConfig)
	if err != nil {
		f.t.Fatal(err)
	}
	binding := &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "default"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "cluster-admin"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: f.namespace, Name: "default"}},
	}
	if _, err := admin.RbacV1().RoleBindings(f.namespace).Create(f.t.Context(), binding, metav1.CreateOptions{}); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) create(object client.Object) {
	f.t.Helper()
	if err := f.client.Create(f.t.Context(), object); err != nil {
		f.t.Fatalf("creating %T %s: %v", object, object.GetName(), err)
	}
}

func (f *fixture) writeStatus(object client.Object) {
	f.t.Helper()
	if err := f.client.Status().Update(f.t.Context(), object); err != nil {
		f.t.Fatalf("writing the status of %T %s: %v", object, object.GetName(), err)
	}
}

func (f *fixture) patch(object client.Object, patch string) {
	f.t.Helper()
	if err := f.client.Patch(f.t.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		f.t.Fatalf("changing %T %s: %v", object, object.GetName(), err)
	}
}

func (f *fixture) clientset() kubernetes.Interface {
	f.t.Helper()
	clientset, err := kubernetes.NewForConfig(clusterConfig)
	if err != nil {
		f.t.Fatal(err)
	}
	return clientset
}

// lockedBuffer is written to by a command that runs while the test reads.
type lockedBuffer struct {
	mutex  sync.Mutex
	buffer bytes.Buffer
}

func (b *lockedBuffer) Write(content []byte) (int, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.buffer.Write(content)
}

func (b *lockedBuffer) String() string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.buffer.String()
}

// missing describes the first part that text lacks, or returns "".
func missing(text string, parts ...string) string {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return fmt.Sprintf("%q is not in %s", part, text)
		}
	}
	return ""
}

// wheel runs a command in the test's namespace, and returns its output and exit code.
func (f *fixture) wheel(command *cobra.Command, args ...string) (string, int) {
	f.t.Helper()
	var out, errOut bytes.Buffer
	command.SetOut(&out)
	command.SetErr(&errOut)
	command.SilenceUsage, command.SilenceErrors = true, true
	command.SetArgs(append(args, "-n", f.namespace))
	code := 0
	if err := command.ExecuteContext(f.t.Context()); err != nil {
		code = 1
		if exitErr := (*exitError)(nil); errors.As(err, &exitErr) {
			code = exitErr.code
		}
		out.WriteString(err.Error())
	}
	if strings.ContainsAny(out.String()+errOut.String(), "\x1b\x07\u009b\u202e") {
		f.t.Errorf("output contains terminal control characters: %q", out.String())
	}
	return out.String(), code
}

// forSubtest returns a copy of the fixture that is bound to t.
func (f *fixture) forSubtest(t *testing.T) *fixture {
	return &fixture{t: t, client: f.client, namespace: f.namespace}
}

// awaitOutput reruns a command until its output contains all parts, ignoring column widths, and returns the output.
func (f *fixture) awaitOutput(command func() *cobra.Command, args []string, parts ...string) string {
	f.t.Helper()
	var out string
	testkit.Until(f.t, waitTimeout, fmt.Sprintf("%q is shown", parts), func() string {
		out, _ = f.wheel(command(), args...)
		return missing(strings.Join(strings.Fields(out), " "), parts...)
	})
	f.t.Logf("%s %s\n%s", command().Name(), strings.Join(args, " "), out)
	return out
}

// startAgent runs the agent until the end of the test.
func (f *fixture) startAgent() {
	f.t.Helper()
	scheme, err := agent.NewScheme()
	if err != nil {
		f.t.Fatal(err)
	}
	mgr, err := ctrl.NewManager(clusterConfig, ctrl.Options{
		Scheme: scheme, Cache: agent.CacheOptions(), Metrics: metricsserver.Options{BindAddress: "0"},
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		f.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	if err := agent.Setup(ctx, mgr, agent.Options{HashKey: []byte("a key of tests")}); err != nil {
		f.t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	f.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			f.t.Errorf("the agent failed: %v", err)
		}
	})
}
