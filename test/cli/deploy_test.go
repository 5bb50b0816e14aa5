package cli

import (
	"bufio"
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/repo"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const deployExamples = "../../examples/deploy/"

// deployFleet is the kubeconfig path of a running fleet.
type deployFleet string

func testDeploy(t *testing.T, kubeconfig string) {
	t.Setenv("HELM_CACHE_HOME", t.TempDir())
	t.Setenv("HELM_CONFIG_HOME", t.TempDir())
	applyFile(t, kubeconfig, deployExamples+"namespace.yaml")
	fleet := deployFleet(kubeconfig)
	t.Run("Kustomization", fleet.kustomization)
	t.Run("Chart", fleet.chart)
	t.Run("BuiltInTypes", fleet.builtInTypes)
	t.Run("BindingAndApproval", fleet.bindingAndApproval)
	t.Run("Operations", fleet.operations)
	t.Run("Window", fleet.window)
}

func (f deployFleet) kustomization(t *testing.T) {
	expect(t, "deploy web -n demo "+deployExamples+"base", 1, "set --clusters")
	healthy := expect(t, "deploy web -n demo --clusters dev-eu "+deployExamples+"base", 0, "published as revision 1", "healthy on 1 of 1")
	if term := regexp.MustCompile(`Space|Package|Repository|Application|Component|ManifestWork|wheel why|kubectl`).FindString(healthy); term != "" {
		t.Errorf("a healthy deployment prints %q:\n%s", term, healthy)
	}
	first := f.deployment(t, "web")
	expect(t, "deploy web -n demo "+deployExamples+"base", 0, "unchanged at revision 1")
	expect(t, "deploy web -n demo --cluster-selector region=eu "+deployExamples+"overlays/prod", 0, "published as revision 2", "healthy on 2 of 2")
	expect(t, "deploy web -n demo "+t.TempDir(), 1, "nothing to deliver")
	expect(t, "deploy web -n demo "+tempFile(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: many}}"), 1, "spec.replicas")
	expect(t, "deploy web -n demo "+deployExamples+"overlays/prod", 0, "unchanged at revision 2")
	if current := f.deployment(t, "web"); current.UID != first.UID || current.Status.ReadyReplicas != 2 {
		t.Errorf("the Deployment has UID %s and %d ready pods, want %s and 2", current.UID, current.Status.ReadyReplicas, first.UID)
	}
	expect(t, "deploy lost -n demo --clusters mars "+deployExamples+"base", 1, "mars")
}

func (f deployFleet) chart(t *testing.T) {
	dir := t.TempDir()
	chart, err := loader.Load(deployExamples + "chart")
	testkit.Must(t, err)
	_, err = chartutil.Save(chart, dir)
	testkit.Must(t, err)
	index, err := repo.IndexDirectory(dir, "")
	testkit.Must(t, err)
	testkit.Must(t, index.WriteFile(filepath.Join(dir, "index.yaml"), 0o600))
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer server.Close()

	remote := "deploy hello -n demo --clusters dev-eu --release-name hi --chart hello --repo " + server.URL
	expect(t, remote+" --version latest", 1, "exact version")
	expect(t, remote+" --version ^0.2", 1, "not in its repository")
	expect(t, remote+" --version 0.2.0", 1, "not found")
	expect(t, remote+" --version 0.1.0 --digest sha256:00", 1, "has the digest")
	expect(t, remote+" --version 0.1.0 -f "+tempFile(t, `podAnnotations: {example.com/greeting: null, country: "NO"}`), 0, "healthy on 1 of 1")
	first := f.deployment(t, "hi")
	if got := first.Spec.Template.Annotations; len(got) != 1 || got["country"] != "NO" {
		t.Errorf("the pods have the annotations %v, want only country: NO", got)
	}

	local := "deploy hello -n demo " + deployExamples + "chart"
	expect(t, local, 1, "--release-name hi")
	expect(t, "diff "+local+" --release-name hi --set-json replicas=2", 1, "replicas: 2")
	expect(t, local+" --release-name hi --set replicas=2", 0, "published as revision 2")
	if current := f.deployment(t, "hi"); current.UID != first.UID || current.Status.ReadyReplicas != 2 {
		t.Errorf("the Deployment has UID %s and %d ready pods, want %s and 2", current.UID, current.Status.ReadyReplicas, first.UID)
	}
	expectLine(t, local+" --release-name hi --set nodeSelector.pool=none", "node affinity/selector")
	expect(t, local+" --release-name hi --set nodeSelector.pool=none --timeout 2s", 1, "timed out")
}

func (f deployFleet) builtInTypes(t *testing.T) {
	applyFile(t, string(f), deployExamples+"application.yaml")
	expect(t, "rollout status application store -n demo", 0, "healthy on 2 of 2")
	if got := f.deployment(t, "store-queue").Spec; *got.Replicas != 2 || got.Strategy.Type != appsv1.RecreateDeploymentStrategyType {
		t.Errorf("the traits gave %d replicas and strategy %s", *got.Replicas, got.Strategy.Type)
	}
	applyFile(t, string(f), tempFile(t, `{apiVersion: core.wheelwright.dev/v1alpha1, kind: TraitDefinition, metadata: {name: scaler},
 spec: {files: {template.cue: "// Triples.\nphase: \"pre\"\nparameters: replicas: int\npatch: properties: replicas: 3 * parameters.replicas"}}}`))
	expect(t, "def list --context hub", 0, "Triples.", "built-in", "helm")
	expect(t, "rollout refresh application store -n demo --dry-run", 0, "replicas: 2", "replicas: 6")
}

func (f deployFleet) bindingAndApproval(t *testing.T) {
	const command = "deploy web -n reviewed --clusters dev-eu " + deployExamples + "base"
	output := expect(t, command, 1, "kubectl create namespace reviewed", "| kubectl apply -n reviewed -f -")
	binding := strings.Replace(regexp.MustCompile(`\{.*\}`).FindString(output), `"name"`, `"namespace":"reviewed","name"`, 1)
	applyFile(t, string(f), tempFile(t, "{apiVersion: v1, kind: Namespace, metadata: {name: reviewed}}\n---\n"+binding+`
---
{apiVersion: package.wheelwright.dev/v1alpha1, kind: Repository, metadata: {namespace: reviewed, name: team}, spec: {approvalPolicy: SecondPerson}}`))
	expect(t, command+" --package-repository other", 1, "second person")
	proposal := regexp.MustCompile(`pkg approve \S+ -n reviewed`).FindString(expect(t, command, 1, "waits for approval"))
	expect(t, command, 1, proposal)

	config, err := clientcmd.LoadFromFile(string(f))
	testkit.Must(t, err)
	for _, user := range config.AuthInfos {
		user.Impersonate, user.ImpersonateGroups = "reviewer", []string{"system:masters"}
	}
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "kubeconfig"))
	testkit.Must(t, clientcmd.WriteToFile(*config, os.Getenv("KUBECONFIG")))
	expect(t, command, 1, "waits for approval")
	expect(t, proposal, 0)
	expect(t, command, 0, "unchanged at revision 1", "healthy on 1 of 1")

	expect(t, "variant create web-prod --from web -n reviewed", 0)
	expect(t, "deploy web-prod -n reviewed "+deployExamples+"base", 1, "ChangeOrder")
}

func (f deployFleet) window(t *testing.T) {
	applyFile(t, string(f), tempFile(t, "{apiVersion: change.wheelwright.dev/v1alpha1, kind: ChangeWindow, metadata: {name: freeze}, spec: {reason: holidays}}"))
	expectLine(t, "deploy frozen -n demo --clusters dev-eu "+deployExamples+"chart", "is not released: ChangeWindow freeze")
	expect(t, "get application frozen -n demo", 1, "is not on this cluster")
}

func (f deployFleet) deployment(t *testing.T, name string) *appsv1.Deployment {
	t.Helper()
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(
		&clientcmd.ClientConfigLoadingRules{ExplicitPath: string(f)}, &clientcmd.ConfigOverrides{CurrentContext: "dev-eu"}).ClientConfig()
	testkit.Must(t, err)
	spokeClient, err := live.Connect(config)
	testkit.Must(t, err)
	deployment := &appsv1.Deployment{}
	testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKey{Namespace: "demo", Name: name}, deployment))
	return deployment
}

// startWheel prepares wheel with a deadline, so that a rollout that hangs fails the test with its output.
func startWheel(t *testing.T, arguments string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(suiteCtx, 2*time.Minute)
	t.Cleanup(cancel)
	return exec.CommandContext(ctx, wheel, strings.Fields(arguments)...)
}

func expect(t *testing.T, arguments string, code int, parts ...string) string {
	t.Helper()
	output, err := startWheel(t, arguments).CombinedOutput()
	want(t, string(output), exitCode(t, err), code, parts...)
	return string(output)
}

// expectLine runs wheel until it prints a line that contains text.
func expectLine(t *testing.T, arguments, text string) {
	t.Helper()
	command := startWheel(t, arguments)
	pipe, err := command.StdoutPipe()
	testkit.Must(t, err)
	command.Stderr = command.Stdout
	testkit.Must(t, command.Start())
	defer func() { _, _ = command.Process.Kill(), command.Wait() }()
	var output strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		if strings.Contains(lines.Text(), text) {
			return
		}
		output.WriteString(lines.Text() + "\n")
	}
	t.Errorf("%q is not in:\n%s", text, &output)
}

func tempFile(t *testing.T, document string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file.yaml")
	testkit.Must(t, os.WriteFile(file, []byte("---\n"+document), 0o600))
	return file
}
