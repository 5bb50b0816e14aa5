package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/priortool"
)

// adoption is a Space whose objects another tool runs.
type adoption struct {
	*platform
	tool        priortool.Tool
	spokeClient client.Client
}

func newAdoption(t *testing.T, tool priortool.Tool) adoption {
	a := adoption{newPlatform(t), tool, shared.spokeClients[prodCluster]}
	testkit.Must(t, a.spokeClient.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: a.hub.Namespace}}))
	onSpoke(t, prodCluster, tool.CRD(t))
	tool.Start(t, a.spokeClient, a.hub.Namespace)
	return a
}

// wantLive diffs files, or the hub's current content if files is nil, against the cluster. user may be empty.
func (a adoption) wantLive(user string, files content.Files, differs bool, parts ...string) {
	a.Helper()
	config := rest.CopyConfig(clusterOf(shared.fleet, prodCluster).Config)
	config.Impersonate.UserName = user
	spokeClient, err := live.Connect(config)
	testkit.Must(a, err)
	hubClient, err := live.Connect(shared.fleet.Hub().Config)
	testkit.Must(a, err)
	differ := preview.New(preview.Options{})
	defer differ.Close()
	differ.CompareWith(preview.Live{Cluster: prodCluster, Client: spokeClient})
	var report *preview.Report
	if files == nil {
		report, err = differ.Current(a.Context(), hubClient, a.hub.Namespace)
	} else {
		files["Kptfile"] = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: platform}\n"
		report, err = differ.Files(a.Context(), hubClient, a.space, files)
	}
	testkit.Must(a, err)
	text := report.Text()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			a.Errorf("the diff lacks %q:\n%s", part, text)
		}
	}
	// The last two are both tokens in base64.
	if report.Differs() != differs || strings.Contains(text, "-token") || strings.Contains(text, "Zmlyc3Qt") || strings.Contains(text, "c2Vjb25k") {
		a.Errorf("want differences: %v, and no value of a Secret, in:\n%s", differs, text)
	}
}

// handOver publishes files, which wait until the tool is suspended. wheel why must say so without access to the cluster.
func (a adoption) handOver(application string, files content.Files) {
	a.Helper()
	draft := a.publish("first", files)
	testkit.Retry(a.T, waitTimeout, func(ctx context.Context) error {
		app := &corev1alpha1.Application{}
		if err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: a.hub.Namespace, Name: application}, app); err != nil {
			return err
		}
		answer, err := why.ExplainApplication(ctx, app, func(string) (client.Reader, string, error) { return nil, "", errors.New("no access") })
		if err != nil || len(answer.Causes) == 0 || !strings.Contains(answer.Causes[0].Because, "is still reconciled by "+a.tool.Name) {
			return fmt.Errorf("the answer is %+v (%v)", answer, err)
		}
		return nil
	})
	a.wantLive("", nil, false, a.tool.Name, "unchanged on the cluster: 4 objects")
	a.tool.Suspend(a, a.spokeClient, a.hub.Namespace)
	a.awaitRelease(draft)
	a.wantLive("", nil, false, "unchanged on the cluster: 4 objects")
}

func changedWorkload() string {
	return strings.Replace(priortool.Workload("web:2", false), "first-token", "second-token", 1)
}

func TestAdoptManifests(t *testing.T) {
	t.Parallel()
	a := newAdoption(t, priortool.ArgoClientSide)
	namespace, same := a.hub.Namespace, priortool.Workload("web:1", true)
	running := a.tool.Deliver(t, a.spokeClient, namespace, same)
	changes := []string{"-        image: web:1", "+        image: web:2", "-        - name: OPTIONAL", "-  optional: x", "change Secret", "4 to change"}
	a.wantLive("", content.Files{"web.yaml": same}, false, "still reconciles 4 objects")
	a.wantLive("", content.Files{"web.yaml": changedWorkload(), "new.yaml": textConfig("new", "x")}, true, append(changes, "1 to create")...)
	a.wantLive("", content.Files{"web.yaml": strings.ReplaceAll(same, "app: web", "app: other")}, true, "field is immutable")

	subject := []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "reader"}}
	onSpoke(t, prodCluster, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "reader"}, Subjects: subject, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "view"},
	})
	config := rest.CopyConfig(clusterOf(shared.fleet, prodCluster).Config)
	config.Impersonate.UserName = "reader"
	reader, err := live.Connect(config)
	testkit.Must(t, err)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		return reader.List(ctx, &corev1.ConfigMapList{}, client.InNamespace(namespace))
	})
	a.wantLive("reader", content.Files{"web.yaml": same}, true, "without a dry run", "you may not read it", "unchanged on the cluster: 3 objects")
	a.wantLive("reader", content.Files{"web.yaml": changedWorkload()}, true, changes[:4]...)

	a.handOver(a.space.Name+"-manifests", content.Files{"web.yaml": same})
	priortool.WantAdopted(t, a.spokeClient, running, a.tool.Manager)
	deployment, _, _ := strings.Cut(same, "---")
	a.wantLive("", content.Files{"web.yaml": deployment}, true, "3 to delete", "unchanged on the cluster: 1 object")
}

func TestAdoptChart(t *testing.T) {
	t.Parallel()
	a := newAdoption(t, priortool.FluxHelmRelease)
	same := priortool.Workload("web:1", true)
	running := a.tool.Release(t, a.spokeClient, a.helmCLI(), a.hub.Namespace, a.hub.Namespace, "web", chartWith(same))
	adopting := func(templates ...string) content.Files {
		return a.deployed(chartOf(templates...), deploy.Release{Name: "web", TakeOver: true})
	}
	hook := "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, annotations: {helm.sh/hook: %[1]s}}"
	deployment, _, _ := strings.Cut(changedWorkload(), "---")
	a.wantLive("", a.deployed(chartOf(same), deploy.Release{Name: "web"}), true, "was not installed by Wheelwright: set takeOver: true")
	a.wantLive("", adopting(deployment, fmt.Sprintf(hook, "pre-install"), fmt.Sprintf(hook, "pre-upgrade")), true,
		"+        image: web:2", "-        - name: OPTIONAL", "runs ConfigMap pre-upgrade", "3 to delete, 1 to change, 1 step to run")

	a.handOver(a.space.Name, adopting(same))
	priortool.WantAdopted(t, a.spokeClient, running, a.tool.Manager)
}
