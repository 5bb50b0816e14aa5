package change_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/fleet/testplane/hubchart"
	"wheelwright.dev/wheelwright/hub"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/vald"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

const (
	hubNamespace = "wheelwright-system"
	waitTimeout  = 3 * time.Minute
	clusters     = 4
)

// hubConfig is the admin config of the hub that all tests share.
var hubConfig *rest.Config

func TestMain(m *testing.M) {
	hub.ServeIfWorker()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	prometheus = httptest.NewServer(http.HandlerFunc(answerQuery))
	var stop func() error
	code := testplane.Run(m, embedded.Options{Name: "hub", NoScheduler: true, NoNodes: true}, func(plane *embedded.ControlPlane) (err error) {
		hubConfig = plane.RESTConfig()
		hubConfig.QPS = -1
		stop, err = start(context.Background())
		return err
	}, testplane.HubCRDs, "../../manifests/crds")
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
	if err := errors.Join(hub.AddToScheme(s), authenticationv1.AddToScheme(s)); err != nil {
		panic(err)
	}
	return s
}

// start installs the chart, runs the hub manager as its ServiceAccount, and joins simulated clusters that report every
// delivery as healthy.
func start(ctx context.Context) (stop func() error, err error) {
	if err := hubchart.Install(ctx, hubConfig, hubNamespace, "namespace.yaml", "rbac.yaml", "packages.yaml", "change.yaml", "enforcement.yaml", "dependencies.yaml", "roles.yaml", "source.yaml", "hubtarget.yaml", "addon.yaml"); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 3)
	agents, err := simulated.NewAgents(hubConfig)
	addons, errAddons := addon.NewHub(hubConfig)
	if err = errors.Join(err, errAddons); err == nil {
		var mgr ctrl.Manager
		if mgr, err = newManager(ctx); err == nil {
			go func() { done <- mgr.Start(ctx) }()
			go func() { done <- agents.Run(ctx) }()
			go func() { done <- addons.Run(ctx) }()
			err = join(ctx)
		}
	}
	if err != nil {
		cancel()
		return nil, err
	}
	return func() error {
		cancel()
		return errors.Join(<-done, <-done, <-done)
	}, nil
}

func newManager(ctx context.Context) (ctrl.Manager, error) {
	config := rest.CopyConfig(hubConfig)
	config.Impersonate.UserName = "system:serviceaccount:" + hubNamespace + ":wheelwright-hub"
	s := scheme()
	mgr, err := ctrl.NewManager(config, ctrl.Options{Scheme: s, Cache: cache.Options{ByObject: hub.CacheOptions()}, Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return nil, err
	}
	hubClient, err := client.New(config, client.Options{Scheme: s})
	if err != nil {
		return nil, err
	}
	options := hub.Options{
		Workers: 4, ProgressDeadline: time.Minute, SettlingTime: time.Second, AgentImage: "agent", GitDir: filepath.Join(os.TempDir(), "git"), InsecureGit: true,
	}
	if err := receiveWebhooks(&options); err != nil {
		return nil, err
	}
	options.Prometheus = &promquery.Servers{}
	if err := options.Prometheus.Set("main=" + prometheus.URL); err != nil {
		return nil, err
	}
	options.DependencyHosts = &dependency.Hosts{}
	if err := options.DependencyHosts.Set("http://127.0.0.1:*"); err != nil {
		return nil, err
	}
	if options.Vald, err = vald.ReadConfig(func(string) string { return "" }); err != nil {
		return nil, err
	}
	if options.Keys, err = keys.Load(ctx, hubClient, hubNamespace); err != nil {
		return nil, err
	}
	return mgr, hub.Setup(ctx, mgr, options)
}

func join(ctx context.Context) error {
	admin, err := client.New(hubConfig, client.Options{Scheme: scheme()})
	if err != nil {
		return err
	}
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	set.Spec.ClusterSelector.SelectorType = clusterv1beta2.ExclusiveClusterSetLabel
	names := simulated.Names(clusters)
	if err := errors.Join(admin.Create(ctx, set), simulated.Join(ctx, admin, names), simulated.EnableAddon(ctx, admin, names)); err != nil {
		return err
	}
	last := testkit.Await(waitTimeout, func() string {
		addons := &addonv1alpha1.ManagedClusterAddOnList{}
		if err := admin.List(ctx, addons); err != nil {
			return err.Error()
		}
		for i := range addons.Items {
			if !meta.IsStatusConditionTrue(addons.Items[i].Status.Conditions, addonv1alpha1.ManagedClusterAddOnManifestApplied) {
				return "the agent is not installed on " + addons.Items[i].Namespace
			}
		}
		return ""
	})
	if last != "" {
		return errors.New(last)
	}
	return nil
}

// team is a test namespace with two users: alice may write packages, Spaces and orders, and bob may also approve and
// promote.
type team struct {
	*testing.T
	namespace         string
	admin, alice, bob changes.Hub
}

func newTeam(t *testing.T) *team {
	t.Parallel()
	tm := &team{T: t}
	admin := tm.client("")
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "team-"}}
	testkit.Must(tm, admin.Create(t.Context(), namespace))
	tm.namespace = namespace.Name
	tm.admin = tm.hub(admin)
	binding := &clusterv1beta2.ManagedClusterSetBinding{ObjectMeta: tm.named("default"), Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "default"}}
	testkit.Must(tm, admin.Create(t.Context(), binding))
	testkit.Must(tm, admin.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: tm.named("shop")}))
	all := func(group string, resources ...string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: resources, Verbs: []string{"*"}}
	}
	writes := []rbacv1.PolicyRule{
		all("package.wheelwright.dev", "packagerevisions", "packagerevisionresources"), all("change.wheelwright.dev", "spaces", "changeorders", "changerecords"),
		all("core.wheelwright.dev", "applications"), all("vald.vdaas.org", "valdoperatorreleases"),
	}
	tm.alice = tm.newUser("alice", writes...)
	approves := rbacv1.PolicyRule{APIGroups: []string{"change.wheelwright.dev"}, Resources: []string{"stages"}, ResourceNames: []string{"prod"}, Verbs: []string{"approve"}}
	tm.bob = tm.newUser("bob", append(writes, all("package.wheelwright.dev", "packagerevisions/approval"), approves)...)
	return tm
}

func (t *team) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: t.namespace, Name: name}
}

func (t *team) client(user string) client.WithWatch {
	t.Helper()
	config := rest.CopyConfig(hubConfig)
	config.Impersonate.UserName = user
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme()})
	testkit.Must(t, err)
	return c
}

func (t *team) hub(c client.WithWatch) changes.Hub {
	return changes.Hub{Hub: packages.Hub{Client: c, Namespace: t.namespace}}
}

func (t *team) newUser(name string, rules ...rbacv1.PolicyRule) changes.Hub {
	t.Helper()
	testplane.Grant(t, hubConfig, t.namespace, name, rules...)
	return t.hub(t.client(name))
}

const workflow = `apiVersion: confighub.com/v1
kind: ChangeWorkflow
metadata: {name: main-line}
spec:
  stages:
  - {name: dev, whereSpace: "Labels.Stage = 'Development'"}
  - {name: prod, whereSpace: "Labels.Stage = 'Production'", prerequisites: [released, healthy]}
  final: {prerequisites: [released, healthy]}
`

// settings returns a package with one ConfigMap that holds a greeting.
func settings(name, greeting string) content.Files {
	return content.Files{
		"Kptfile":       "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: " + name + "}\n",
		"settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  greeting: " + greeting + "\n  size: small\n",
	}
}

// space creates a Space with a clone of its upstream's package, or with these files if it has no upstream.
func (t *team) space(name, upstream, stage string, files content.Files) {
	t.Helper()
	space := &changev1alpha1.Space{ObjectMeta: t.named(name)}
	space.Labels = map[string]string{"Component": "shop", "Stage": stage}
	space.Spec.Package, space.Spec.Upstream = changev1alpha1.SpacePackage{Repository: "shop", Name: name}, upstream
	if upstream != "" {
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(2)}
		_, err := t.bob.CreateVariant(t.Context(), space, true)
		testkit.Must(t, err)
		return
	}
	testkit.Must(t, t.bob.Client.Create(t.Context(), space))
	t.publish(name, "first", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}, files)
}

// publish publishes files as a revision of a package, as bob.
func (t *team) publish(name, workspace string, first packagev1alpha1.Task, files content.Files) *packagev1alpha1.PackageRevision {
	t.Helper()
	draft, err := t.bob.Hub.Create(t.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "shop", PackageName: name, WorkspaceName: workspace, Tasks: []packagev1alpha1.Task{first}})
	testkit.Must(t, err)
	if files != nil {
		draft, err = t.bob.Push(t.Context(), draft, files)
		testkit.Must(t, err)
	}
	draft, err = t.bob.Hub.Publish(t.Context(), draft)
	testkit.Must(t, err)
	return draft
}

// edit publishes another greeting.
func (t *team) edit(name, from, workspace, greeting string) *packagev1alpha1.PackageRevision {
	t.Helper()
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: "shop." + name + "." + from}}}
	return t.publish(name, workspace, task, settings(name, greeting))
}

// component creates a base with dev and prod variants, and waits until they are healthy.
func (t *team) component() {
	t.Helper()
	testkit.Must(t, t.admin.Client.Create(t.Context(), &changev1alpha1.Space{ObjectMeta: t.named("workflow"), Spec: changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "workflow"}}}))
	files := settings("workflow", "none")
	files["workflow.yaml"] = workflow
	t.publish("workflow", "first", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}, files)
	t.space("shop", "", "Base", settings("shop", "hello"))
	t.space("shop-dev", "shop", "Development", nil)
	t.space("shop-prod", "shop", "Production", nil)
	for _, name := range []string{"shop-dev", "shop-prod"} {
		t.awaitSpace(name, condition.Healthy, "healthy on 2 clusters")
	}
}

func (t *team) awaitSpace(name, typ, message string) *changev1alpha1.Space {
	t.Helper()
	var found *changev1alpha1.Space
	testkit.Eventually(t, waitTimeout, func() string {
		var err error
		found, err = t.admin.Space(t.Context(), name)
		testkit.Must(t, err)
		cond := meta.FindStatusCondition(found.Status.Conditions, typ)
		if cond == nil || !strings.Contains(cond.Message, message) {
			return fmt.Sprintf("%s of Space %s does not say %q: %+v", typ, name, message, found.Status)
		}
		return ""
	})
	return found
}

// order creates a ChangeOrder as alice.
func (t *team) order(name string) *changev1alpha1.ChangeOrder {
	t.Helper()
	order, err := t.alice.Create(t.Context(), &changev1alpha1.ChangeOrder{ObjectMeta: t.named(name), Spec: changev1alpha1.ChangeOrderSpec{
		Space: "shop", Workflow: changev1alpha1.WorkflowReference{Space: "workflow"}, Author: "alice",
	}})
	testkit.Must(t, err)
	return order
}

func (t *team) promote(name, stage string) {
	t.Helper()
	_, err := t.bob.Change(t.Context(), name, func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.PromoteTo, order.Spec.PromotedBy = stage, "bob"
		return nil
	})
	testkit.Must(t, err)
}

func (t *team) awaitOrder(name string, phase changev1alpha1.ChangeOrderPhase, message string) *changev1alpha1.ChangeOrder {
	t.Helper()
	var found *changev1alpha1.ChangeOrder
	testkit.Eventually(t, waitTimeout, func() string {
		var err error
		found, err = t.admin.Order(t.Context(), name)
		testkit.Must(t, err)
		if found.Status.Phase != phase || !strings.Contains(changes.Message(found), message) {
			return fmt.Sprintf("ChangeOrder %s is %s: %s; want %s: %s", name, found.Status.Phase, changes.Message(found), phase, message)
		}
		return ""
	})
	return found
}

// greeting returns the greeting that a Space has released.
func (t *team) greeting(name string) string {
	t.Helper()
	space, err := t.admin.Space(t.Context(), name)
	testkit.Must(t, err)
	files, err := t.admin.Files(t.Context(), space.Status.Release.Contents)
	testkit.Must(t, err)
	_, rest, _ := strings.Cut(files["settings.yaml"], "greeting: ")
	found, _, _ := strings.Cut(rest, "\n")
	return found
}
