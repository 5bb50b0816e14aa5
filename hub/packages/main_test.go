package packages_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/fleet/testplane/hubchart"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const (
	hubNamespace = "wheelwright-system"
	timeout      = 3 * time.Minute
)

// hubConfig has admin access to the API server that all tests share. The controllers run with the chart's permissions
// and admission policies.
var hubConfig *rest.Config

func TestMain(m *testing.M) {
	function.ServeIfWorker()
	ctrl.SetLogger(logr.Discard())
	var stop func() error
	code := testplane.Run(m, embedded.Options{Name: "hub", NoScheduler: true, NoNodes: true}, func(plane *embedded.ControlPlane) (err error) {
		hubConfig = plane.RESTConfig()
		if err := hubchart.Install(context.Background(), hubConfig, hubNamespace, "namespace.yaml", "rbac.yaml", "packages.yaml"); err != nil {
			return err
		}
		stop, err = startControllers()
		return err
	}, "../../manifests/crds")
	if stop != nil {
		if err := stop(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

func scheme() *runtime.Scheme {
	s := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(s), v1alpha1.AddToScheme(s)); err != nil {
		panic(err)
	}
	return s
}

// startControllers runs the controllers with the permissions of the hub's ServiceAccount.
func startControllers() (stop func() error, err error) {
	config := rest.CopyConfig(hubConfig)
	config.Impersonate.UserName = "system:serviceaccount:" + hubNamespace + ":wheelwright-hub"
	config.QPS = -1
	mgr, err := ctrl.NewManager(config, ctrl.Options{Scheme: scheme(), Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	if err := packages.Setup(ctx, mgr, packages.Options{
		Workers: 4, Runtime: function.Builtin{}, GitDir: filepath.Join(os.TempDir(), "git"), InsecureGit: true,
	}); err != nil {
		cancel()
		return nil, err
	}
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	return func() error { cancel(); return <-done }, nil
}

// team is a namespace with a Repository. Its users are alice, who may write packages, and bob, who may approve them too.
type team struct {
	*testing.T
	namespace         string
	admin, alice, bob client.Client
}

func newTeam(t *testing.T, repository v1alpha1.RepositorySpec) *team {
	t.Parallel()
	fixture := &team{T: t}
	fixture.admin = fixture.client("")
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "team-"}}
	testkit.Must(fixture, fixture.admin.Create(t.Context(), namespace))
	fixture.namespace = namespace.Name
	writes := rbacv1.PolicyRule{APIGroups: []string{v1alpha1.GroupVersion.Group}, Resources: []string{"packagerevisions", "packagerevisionresources", "repositories"}, Verbs: []string{"*"}}
	approves := rbacv1.PolicyRule{APIGroups: writes.APIGroups, Resources: []string{"packagerevisions/approval"}, Verbs: []string{"update"}}
	fixture.alice = fixture.newUser("alice", writes)
	fixture.bob = fixture.newUser("bob", writes, approves)
	testkit.Must(fixture, fixture.admin.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: fixture.named("blueprints"), Spec: repository}))
	return fixture
}

func (t *team) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: t.namespace, Name: name}
}

func (t *team) client(user string) client.WithWatch {
	t.Helper()
	config := rest.CopyConfig(hubConfig)
	config.Impersonate.UserName = user
	config.QPS = -1
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme()})
	testkit.Must(t, err)
	return c
}

// newUser returns a client for a user with the given permissions in the team's namespace.
func (t *team) newUser(name string, rules ...rbacv1.PolicyRule) client.Client {
	t.Helper()
	testplane.Grant(t, hubConfig, t.namespace, name, rules...)
	return t.client(name)
}

// draft returns a revision of the package web with the given workspace and tasks.
func (t *team) draft(workspace string, tasks ...v1alpha1.Task) *v1alpha1.PackageRevision {
	return &v1alpha1.PackageRevision{ObjectMeta: t.named("blueprints.web." + workspace), Spec: v1alpha1.PackageRevisionSpec{
		Repository: "blueprints", PackageName: "web", WorkspaceName: workspace, Tasks: tasks,
	}}
}

// await waits until the revision's spec is observed and check returns "".
func (t *team) await(revision *v1alpha1.PackageRevision, check func(*v1alpha1.PackageRevision) string) {
	t.Helper()
	if last := testkit.Await(timeout, func() string {
		testkit.Must(t, t.admin.Get(t.Context(), client.ObjectKeyFromObject(revision), revision))
		if revision.Status.ObservedGeneration != revision.Generation {
			return "the spec is not observed"
		}
		return check(revision)
	}); last != "" {
		t.Fatalf("%s: %s\n%+v", revision.Name, last, revision.Status)
	}
}

// change updates the latest version of a revision as the given user.
func (t *team) change(user client.Client, revision *v1alpha1.PackageRevision, change func(*v1alpha1.PackageRevisionSpec)) error {
	t.Helper()
	for {
		testkit.Must(t, t.admin.Get(t.Context(), client.ObjectKeyFromObject(revision), revision))
		change(&revision.Spec)
		if err := user.Update(t.Context(), revision); !apierrors.IsConflict(err) {
			return err
		}
	}
}

func (t *team) contents(revision *v1alpha1.PackageRevision) *v1alpha1.PackageRevisionResources {
	t.Helper()
	found := &v1alpha1.PackageRevisionResources{}
	testkit.Must(t, t.admin.Get(t.Context(), client.ObjectKey{Namespace: t.namespace, Name: revision.Status.Resources}, found))
	return found
}
