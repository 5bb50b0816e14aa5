package cli

import (
	"bufio"
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	viewerTimeout = 2 * time.Minute
	// oneAtATime stalls on dev-eu with a workload that cannot be scheduled, so that prod-eu keeps the previous revision.
	oneAtATime = "{clusters: [dev-eu, prod-eu], rolloutStrategy: {type: Progressive, progressive: {maxConcurrency: 1}}}"
	// ownPassword is in a Secret manifest of the viewer's own namespace, and foreignPassword in one of another team.
	ownPassword, foreignPassword = "own-password", "foreign-password"
)

// viewerFleet has the kubeconfigs of an administrator, and of a user who has the chart's viewer roles and no context for any cluster.
type viewerFleet struct{ admin, viewer string }

func TestViewerRole(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fleet")
	t.Cleanup(func() { _ = exec.Command(wheel, "down", "--dir", dir).Run() }) // it may not be up
	if output, code := run(t, "up", "--dir", dir); code != 0 {
		t.Fatal(output)
	}
	f := viewerFleet{admin: filepath.Join(dir, "kubeconfig")}
	f.viewer = hubOnlyAs(t, f.admin, "viewer")
	t.Setenv("KUBECONFIG", f.admin)
	f.apply(t, boundNamespace("team"), boundNamespace("team-prod"), boundNamespace("other"), viewerBinding("team"),
		`{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: viewer}, subjects: [{kind: User, name: viewer}],
		  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wheelwright-fleet-viewer}}`,
		`{apiVersion: core.wheelwright.dev/v1alpha1, kind: Application, metadata: {namespace: other, name: vault}, spec: {placement: {clusters: [dev-eu]},
		  components: [{name: db, type: kubernetes-objects, properties: {objects: [`+secretManifest(foreignPassword)+`]}}]}}`,
		plainApplication("one", "{}"))
	f.stallOrder(t)
	f.awaitRollout(t, "team", "shop", 1, 2)
	f.apply(t, plainApplication("two", "{pool: none}"))
	f.awaitRollout(t, "team", "shop", 2, 0)
	f.awaitRollout(t, "other", "vault", 1, 1)

	if err := connect(t, f.viewer).List(t.Context(), &workv1.ManifestWorkList{}, client.InNamespace("dev-eu")); !apierrors.IsForbidden(err) {
		t.Fatalf("the viewer may read ManifestWorks: %v", err)
	}
	t.Run("Application", f.application)
	t.Run("Order", f.order)
	t.Run("Dashboard", f.dashboard)
	t.Run("TargetNamespace", f.targetNamespace)
}

func (f viewerFleet) application(t *testing.T) {
	f.asViewer(t, "get -n team", 0, "shop", "site-dev", "fix")
	f.asViewer(t, "list -n team", 0, "shop", "site", "web on dev-eu")
	f.asViewer(t, "list -n team --cluster prod-eu", 0, "shop", "Waiting")
	f.asViewer(t, "get cluster -n team", 0, "dev-eu", "prod-eu", "Ready")
	f.asViewer(t, "get application vault -n other", 1, "forbidden")
	f.asViewer(t, "get application shop -n team -o json", 0, `"deliveries"`)
	for name, component := range map[string]string{"shop": "web", "site-dev-manifests": "objects"} {
		target := " application " + name + " -n team"
		f.sameStates(t, "get"+target)
		f.asViewer(t, "get"+target, 0, "WaitingForRollout", "only in ManifestWorks, which you may not read")
		f.asViewer(t, "tree"+target, 0, "ManagedCluster dev-eu", "ManagedCluster prod-eu", "Component "+name+"-"+component, "WaitingForRollout", "as reported to the hub")
		f.asViewer(t, "why"+target, 1, "is not healthy", component+" on dev-eu")
		f.asViewer(t, "rollout history"+target, 0, "REVISION", "\n2 ")
		f.asViewer(t, "rollout history --revision 1"+target, 0, "name: "+component)
		f.asViewer(t, "rollout refresh --dry-run"+target, 0, "as they are")
		t.Setenv("KUBECONFIG", f.viewer)
		expectLine(t, "rollout status"+target, "revision 2 is healthy on 0 of 2 clusters")
	}
	f.asViewer(t, "why cluster prod-eu -n team", 0, "Applications in namespace team are healthy: 3 objects", "only in ManifestWorks")
	f.asViewer(t, "why cluster dev-eu -n team", 1, "of Application team/shop", "why application shop -n team")

	// Each cluster is compared using its own revision, override and label.
	diff := "diff -f " + tempFile(t, plainApplication("three", "{pool: none}"))
	f.asViewer(t, diff, 1, "(dev-eu)", "-  version: two", "   env: dev", "(prod-eu)", "-  version: one", "   env: prod", "+        pool: none")
	f.sameGroups(t, diff)
	f.asViewer(t, "diff -f "+tempFile(t, strings.Replace(plainApplication("two", "{pool: none}"), oneAtATime, "{clusters: [dev-eu]}", 1)), 1,
		"(prod-eu): no longer selected", "delete Secret team/db", "(dev-eu): no changes")
}

func (f viewerFleet) order(t *testing.T) {
	f.asViewer(t, "why changeorder fix -n team", 1, "approv")
	f.asViewer(t, "why space site-dev -n team", 1, "is not ready")
	f.asViewer(t, "changeorder status fix -n team", 0, "prod")
	f.asViewer(t, "changeorder report fix -n team", 0, "fix", "dev")
	f.asViewer(t, "diff changeorder fix -n team", 1, "you may not read namespace team-prod",
		"stage dev, 1 cluster (prod-eu): 1 to change", "stage dev, 1 cluster (dev-eu): no changes", "stage prod, 1 cluster (prod-eu): 1 to change", "+        pool: none")
	f.sameGroups(t, "diff changeorder fix -n team")
	released := stdoutAs(t, f.viewer, "get space site-dev -n team -o jsonpath={.status.release.packageRevision}")
	f.sameGroups(t, "diff packagerevision -n team "+released)
}

func (f viewerFleet) dashboard(t *testing.T) {
	t.Setenv("KUBECONFIG", f.viewer)
	get := openDashboard(t, "team")
	changes := []string{"stage prod, 1 cluster (prod-eu): 1 to change", "stage dev, 1 cluster (prod-eu): 1 to change", "+        pool: none"}
	for path, parts := range map[string][]string{
		"/":                                     {"dev-eu: progressing; components: 2 progressing, 1 healthy", "Application team/shop", "ChangeOrder team/fix"},
		"/clusters/dev-eu":                      {"team/shop", "settings", "team/site-dev", "only in ManifestWorks"},
		"/applications":                         {"team/shop", "team/site-dev"},
		"/applications/team/shop":               {`title="dev-eu: healthy"`, "Not healthy", "History", "only in ManifestWorks"},
		"/applications/team/shop?revision=2":    {"pool: none"},
		"/applications/team/site-dev-manifests": {`title="dev-eu: `, `title="prod-eu: `, "History"},
		"/changes":                              {"team/fix"},
		"/changes/team/fix":                     append([]string{"/do/changeorder/team/fix/approve", "Log"}, changes...),
		"/packages":                             {"site-dev"},
		"/packages/team/site.site.draft-2":      {"pool: none"},
		"/vald":                                 {"Vald"},

		"/do/changeorder/team/fix/approve?stage=prod": append([]string{"Approve to prod"}, changes...),
	} {
		testkit.Retry(t, viewerTimeout, func(context.Context) error { // the page of an order does not wait for its diff
			page := get(path)
			for _, unwanted := range []string{"cannot be shown", "forbidden", "other/vault", foreignPassword} {
				if strings.Contains(page, unwanted) {
					t.Fatalf("%s has %q:\n%s", path, unwanted, page)
				}
			}
			for _, part := range parts {
				if !strings.Contains(page, part) {
					return fmt.Errorf("%s does not have %q:\n%s", path, part, page)
				}
			}
			return nil
		})
	}
}

// A viewer who also has the role in the target namespace sees the same diff of an order as the administrator.
func (f viewerFleet) targetNamespace(t *testing.T) {
	f.apply(t, viewerBinding("team-prod"))
	const diff = "diff changeorder fix -n team -o json"
	testkit.Retry(t, viewerTimeout, func(context.Context) error {
		if got, wanted := stdoutAs(t, f.viewer, diff), stdoutAs(t, f.admin, diff); got != wanted || !strings.Contains(got, "pool: none") {
			return fmt.Errorf("the viewer sees:\n%s\nand the administrator:\n%s", got, wanted)
		}
		return nil
	})
}

// stallOrder creates the ChangeOrder "fix" and leaves it mid-rollout in stage dev, with stage prod awaiting approval.
func (f viewerFleet) stallOrder(t *testing.T) {
	f.apply(t, "{apiVersion: package.wheelwright.dev/v1alpha1, kind: Repository, metadata: {namespace: team, name: site}}")
	publish := func(revision, nodeSelector string) {
		dir := filepath.Join(t.TempDir(), "site")
		expect(t, "pkg pull -n team "+revision+" "+dir, 0)
		testkit.Must(t, os.WriteFile(filepath.Join(dir, "site.yaml"), []byte("---\n"+workload("site", nodeSelector)+"\n"), 0o600))
		expect(t, "pkg push -n team "+dir, 0)
		expect(t, "pkg propose -n team "+revision, 0)
		expect(t, "pkg approve -n team "+revision, 0)
	}
	expect(t, "pkg init site --repository site -n team", 0)
	publish("site.site.main", "{}")
	const space = "{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {namespace: team, name: %[1]s}, spec: {package: {repository: site, name: %[1]s}, %s}}"
	f.apply(t,
		fmt.Sprintf(space, "site", `workflow: {stages: [{name: dev, whereSpace: "Slug = 'site-dev'"},
			{name: prod, whereSpace: "Slug = 'site-prod'", prerequisites: [released], approvals: 1}]}`),
		fmt.Sprintf(space, "site-dev", "upstream: site, cloneUpstream: true, target: "+oneAtATime),
		fmt.Sprintf(space, "site-prod", "upstream: site, cloneUpstream: true, targetNamespace: team-prod, target: {clusters: [prod-eu]}"))
	f.awaitRollout(t, "team", "site-dev-manifests", 1, 2)
	f.awaitRollout(t, "team-prod", "site-prod-manifests", 1, 1)
	expect(t, "pkg edit site.site.main -n team", 0)
	publish("site.site.draft-2", "{pool: none}")
	expect(t, "changeorder create fix --space site --to prod -n team", 0)
	f.awaitRollout(t, "team", "site-dev-manifests", 2, 0)
	testkit.Retry(t, viewerTimeout, func(context.Context) error {
		if output := stdoutAs(t, f.admin, "why changeorder fix -n team"); !strings.Contains(output, "changeorder approve") {
			return fmt.Errorf("the order does not wait for an approval: %s", output)
		}
		return nil
	})
}

// awaitRollout waits until a revision is healthy on the given number of clusters, and every cluster that received it
// has reported on all components.
func (f viewerFleet) awaitRollout(t *testing.T, namespace, name string, revision int64, healthy int32) {
	t.Helper()
	hubClient := connect(t, f.admin)
	testkit.Retry(t, viewerTimeout, func(ctx context.Context) error {
		app := &corev1alpha1.Application{}
		if err := hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, app); err != nil {
			return err
		}
		rollout, counts := app.Status.Rollout, app.Status.Counts
		if rollout == nil || rollout.Revision != revision || rollout.Healthy != healthy || counts.Unknown > 0 || counts.Unhealthy != 1-min(healthy, 1) {
			return fmt.Errorf("the Application %s has %+v, %+v", name, rollout, app.Status.Conditions)
		}
		return nil
	})
}

func (f viewerFleet) apply(t *testing.T, documents ...string) {
	t.Helper()
	applyFile(t, f.admin, tempFile(t, strings.ReplaceAll(strings.Join(documents, "\n---\n"), "\t", " ")))
}

func (f viewerFleet) asViewer(t *testing.T, arguments string, code int, parts ...string) {
	t.Helper()
	t.Setenv("KUBECONFIG", f.viewer)
	output := expect(t, arguments, code, parts...)
	if strings.Contains(output, foreignPassword) || strings.HasPrefix(arguments, "diff") && strings.Contains(output, ownPassword) {
		t.Errorf("wheel %s shows a password:\n%s", arguments, output)
	}
}

// sameStates compares the columns COMPONENT, CLUSTER and STATE.
func (f viewerFleet) sameStates(t *testing.T, arguments string) {
	t.Helper()
	states := func(kubeconfig string) (rows []string) {
		_, table, _ := strings.Cut(stdoutAs(t, kubeconfig, arguments), "SINCE\n")
		for line := range strings.Lines(table) {
			cells := strings.Fields(line)
			rows = append(rows, strings.Join(cells[:len(cells)-2], " "))
		}
		return rows
	}
	if got, wanted := states(f.viewer), states(f.admin); len(got) < 2 || fmt.Sprint(got) != fmt.Sprint(wanted) {
		t.Errorf("wheel %s shows the viewer %q, and the administrator %q", arguments, got, wanted)
	}
}

// sameGroups compares the viewer's diff with the administrator's, ignoring the notes, which depend on permissions.
func (f viewerFleet) sameGroups(t *testing.T, arguments string) {
	t.Helper()
	_, got, _ := strings.Cut(stdoutAs(t, f.viewer, arguments+" -o json"), `"groups"`)
	_, wanted, _ := strings.Cut(stdoutAs(t, f.admin, arguments+" -o json"), `"groups"`)
	if got != wanted || !strings.Contains(got, `"diff"`) {
		t.Errorf("wheel %s shows the viewer:\n%s\nand the administrator:\n%s", arguments, got, wanted)
	}
}

func stdoutAs(t *testing.T, kubeconfig, arguments string) string {
	t.Helper()
	command := startWheel(t, arguments)
	command.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig)
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if exitCode(t, err) > 1 {
		t.Errorf("wheel %s failed: %s", arguments, &stderr)
	}
	return string(output)
}

// openDashboard starts wheel dashboard, and returns a function that gets the text of a page.
func openDashboard(t *testing.T, namespace string) func(path string) string {
	command := startWheel(t, "dashboard --no-open -n "+namespace)
	pipe, err := command.StdoutPipe()
	testkit.Must(t, err)
	command.Stderr = os.Stderr
	testkit.Must(t, command.Start())
	t.Cleanup(func() { _, _ = command.Process.Signal(os.Interrupt), command.Wait() })
	link := &url.URL{}
	for lines := bufio.NewScanner(pipe); link.Host == "" && lines.Scan(); {
		if line := strings.TrimSpace(lines.Text()); strings.HasPrefix(line, "http://") {
			link, err = url.Parse(line)
			testkit.Must(t, err)
		}
	}
	jar, err := cookiejar.New(nil)
	testkit.Must(t, err)
	get := func(path string) string {
		resp, err := (&http.Client{Jar: jar}).Get("http://" + link.Host + path)
		testkit.Must(t, err)
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s, %v:\n%s", path, resp.Status, err, body)
		}
		return html.UnescapeString(string(body))
	}
	get(link.RequestURI())
	return get
}

// hubOnlyAs writes a kubeconfig that has only the hub context and impersonates user, and returns its path.
func hubOnlyAs(t *testing.T, kubeconfig, user string) string {
	t.Helper()
	config, err := clientcmd.LoadFromFile(kubeconfig)
	testkit.Must(t, err)
	config.CurrentContext = "hub"
	testkit.Must(t, clientcmdapi.MinifyConfig(config))
	config.AuthInfos[config.Contexts["hub"].AuthInfo].Impersonate = user
	file := filepath.Join(t.TempDir(), "kubeconfig")
	testkit.Must(t, clientcmd.WriteToFile(*config, file))
	return file
}

func connect(t *testing.T, kubeconfig string) client.Client {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	testkit.Must(t, err)
	hubClient, err := live.Connect(config)
	testkit.Must(t, err)
	return hubClient
}

func boundNamespace(name string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Namespace, metadata: {name: %[1]s}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta2, kind: ManagedClusterSetBinding, metadata: {namespace: %[1]s, name: default}, spec: {clusterSet: default}}`, name)
}

func viewerBinding(namespace string) string {
	return fmt.Sprintf(`{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {namespace: %s, name: viewer},
  subjects: [{kind: User, name: viewer}], roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wheelwright-viewer}}`, namespace)
}

func secretManifest(value string) string {
	return "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: " + value + "}}"
}

func workload(name, nodeSelector string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {selector: {matchLabels: {app: %[1]s}},
  template: {metadata: {labels: {app: %[1]s}}, spec: {nodeSelector: %s, containers: [{name: main, image: example.com/main:1}]}}}}`, name, nodeSelector)
}

// plainApplication differs between its clusters, by a label and an override.
func plainApplication(version, nodeSelector string) string {
	return fmt.Sprintf(`{apiVersion: core.wheelwright.dev/v1alpha1, kind: Application, metadata: {namespace: team, name: shop}, spec: {
  placement: %s,
  overrides: [{clusters: [prod-eu], components: [{name: web, traits: [{type: labels, properties: {tier: gold}}]}]}],
  components: [
    {name: web, type: kubernetes-objects, properties: {objects: [%s]}},
    {name: settings, type: kubernetes-objects, properties: {objects: [%s,
      {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {version: %s, env: {fromCluster: {label: env}}}}]}}]}}`,
		oneAtATime, workload("web", nodeSelector), secretManifest(ownPassword), version)
}
