// Package ui tests the dashboard in Chromium, on a real fleet with a thousand additional simulated clusters. It saves
// screenshots of all pages. Start with TestPages.
package ui

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/demo"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/test/simulated"
)

const (
	// The size of the simulated fleet.
	clusters, applications, clustersPerApp = 1000, 20, 100
	namespace                              = "fleet"
	waitTimeout                            = 2 * time.Minute
)

// suite holds the state that all tests share.
type suite struct {
	hubClient client.WithWatch
	hubConfig *rest.Config
	// browser is where tests open their tabs, and link the address of the dashboard.
	browser context.Context
	link    string
	wheel   *exec.Cmd
}

var shared suite

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "ui", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	running, err := fleet.Up(ctx, assets, binaries, fleet.Options{Dir: dir, Spokes: fleet.DefaultSpokes()})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, running.Stop(ctx)) }()
	steps := terminal.NewSteps(os.Stderr)
	err = demo.RunChange(ctx, running, steps)
	steps.Close()
	if err != nil {
		return 1, err
	}
	agents, err := simulated.NewAgents(running.Hub().Config, "dev-eu", "prod-eu") // these have real agents
	if err != nil {
		return 1, err
	}
	agentsCtx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- agents.Run(agentsCtx) }()
	defer func() {
		cancel()
		err = errors.Join(err, <-done)
	}()
	if err := prepare(ctx, running, deployer{filepath.Join(binaries, "wheel"), filepath.Join(dir, "kubeconfig"), dir}); err != nil {
		return 1, err
	}
	return browse(ctx, filepath.Join(binaries, "wheel"), filepath.Join(dir, "kubeconfig"), tests)
}

// prepare joins the clusters and delivers to them.
func prepare(ctx context.Context, running *fleet.Embedded, team deployer) error {
	var err error
	shared.hubConfig = running.Hub().Config
	if shared.hubClient, err = simulated.NewClient(shared.hubConfig); err != nil {
		return err
	}
	names := simulated.Names(clusters)
	capabilities := clusterv1.ManagedClusterClaim{Name: capability.ClaimName, Value: capability.Claim()} // required for charts
	if err := join(ctx, names[clusters-storeClusters:], capabilities); err != nil {
		return err
	}
	if err := team.deployAll(ctx); err != nil { // before the hub is busy with the other clusters
		return err
	}
	if err := join(ctx, names[:clusters-storeClusters]); err != nil {
		return err
	}
	if err := simulated.PrepareHub(ctx, shared.hubClient, namespace); err != nil {
		return err
	}
	shop := &corev1alpha1.Application{}
	if err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: "shop-prod", Name: "shop"}, shop); err != nil {
		return err
	}
	for n := range applications {
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("service-%02d", n)}}
		app.Spec.Components, app.Spec.Definitions = shop.Spec.Components, shop.Spec.Definitions
		app.Spec.Placement.Clusters = names[n*(clusters-clustersPerApp)/applications : n*(clusters-clustersPerApp)/applications+clustersPerApp]
		if err := shared.hubClient.Create(ctx, app); err != nil {
			return err
		}
	}
	vald := &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(examples.Vald, vald); err != nil {
		return err
	}
	vald.Namespace = namespace
	if err := errors.Join(shared.hubClient.Create(ctx, vald), createWaitingOrder(ctx)); err != nil {
		return err
	}
	return injectFailures(ctx, names)
}

func join(ctx context.Context, names []string, claims ...clusterv1.ManagedClusterClaim) error {
	return errors.Join(simulated.JoinWithClaims(ctx, shared.hubClient, names, claims...), simulated.EnableAddon(ctx, shared.hubClient, names))
}

// createWaitingOrder creates a ChangeOrder that waits for promotion.
func createWaitingOrder(ctx context.Context) error {
	hub := changes.Hub{Hub: packages.Hub{Client: shared.hubClient, Namespace: "team"}}
	user, err := hub.User(ctx)
	if err != nil {
		return err
	}
	_, err = hub.Create(ctx, &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "less-memory-again"}, Spec: changev1alpha1.ChangeOrderSpec{
		Description: "512 MiB for everybody, once more", Space: "shop", PackageRevision: "shop.shop.less-memory", Workflow: changev1alpha1.WorkflowReference{Space: "workflow"}, Author: user,
	}})
	return err
}

// injectFailures waits until all Applications are healthy, and then makes some clusters unhealthy and others
// unreachable.
func injectFailures(ctx context.Context, names []string) error {
	err := wait.PollUntilContextTimeout(ctx, time.Second, 5*waitTimeout, true, func(ctx context.Context) (bool, error) {
		apps := &corev1alpha1.ApplicationList{}
		if err := shared.hubClient.List(ctx, apps, client.InNamespace(namespace)); err != nil {
			return false, err
		}
		return !slices.ContainsFunc(apps.Items, func(app corev1alpha1.Application) bool { return app.Status.Counts.Healthy < clustersPerApp }), nil
	})
	if err != nil {
		return fmt.Errorf("waiting for the Applications: %w", err)
	}
	for _, name := range names[400:403] {
		if err := reportHealth(ctx, name, false); err != nil {
			return err
		}
	}
	for _, name := range names[700:705] {
		cluster := &clusterv1.ManagedCluster{}
		if err := shared.hubClient.Get(ctx, client.ObjectKey{Name: name}, cluster); err != nil {
			return err
		}
		meta.SetStatusCondition(&cluster.Status.Conditions, metav1.Condition{
			Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionUnknown, Reason: "ManagedClusterLeaseUpdateStopped", Message: "Registration agent stopped updating its lease.",
		})
		if err := shared.hubClient.Status().Update(ctx, cluster); err != nil {
			return err
		}
	}
	return nil
}

// reportHealth writes health feedback for all components of a cluster.
func reportHealth(ctx context.Context, cluster string, healthy bool) error {
	works := &metav1.PartialObjectMetadataList{}
	works.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	if err := shared.hubClient.List(ctx, works, client.InNamespace(cluster), client.HasLabels{dispatch.KindLabel}); err != nil {
		return err
	}
	for i := range works.Items {
		if works.Items[i].Labels[dispatch.KindLabel] != dispatch.KindObject {
			continue
		}
		if err := simulated.Answer(ctx, shared.hubClient, &works.Items[i], healthy); err != nil {
			return err
		}
	}
	return nil
}

// browse runs the dashboard and a browser around the tests.
func browse(ctx context.Context, wheel, kubeconfig string, tests func() (int, error)) (code int, err error) {
	shared.wheel = exec.CommandContext(ctx, wheel, "dashboard", "--no-open")
	shared.wheel.Env, shared.wheel.Stderr = append(os.Environ(), "KUBECONFIG="+kubeconfig), os.Stderr
	out, err := shared.wheel.StdoutPipe()
	if err != nil {
		return 1, err
	}
	if err := shared.wheel.Start(); err != nil {
		return 1, err
	}
	defer func() {
		_ = shared.wheel.Process.Kill() // a test may have done so
		_ = shared.wheel.Wait()
	}()
	for lines := bufio.NewScanner(out); shared.link == "" && lines.Scan(); {
		if line := strings.TrimSpace(lines.Text()); strings.HasPrefix(line, "http://") {
			shared.link = line
		}
	}
	if shared.link == "" {
		return 1, errors.New("wheel dashboard prints no link")
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, chromedp.WindowSize(1400, 900)) // the tests may run as root
	allocator, cancel := chromedp.NewExecAllocator(ctx, options...)
	defer cancel()
	browser, closeBrowser := chromedp.NewContext(allocator)
	defer closeBrowser()
	if err := chromedp.Do(browser, chromedp.Navigate(shared.link)); err != nil {
		return 1, fmt.Errorf("starting Chromium, which Debian has as chromium: %w", err)
	}
	shared.browser = browser
	return tests()
}
