package commands

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"wheelwright.dev/wheelwright/cli/demo"
	localpackages "wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// runRoot runs the root command, and returns its combined output.
func runRoot(t *testing.T, args ...string) string {
	t.Helper()
	command := rootCommand()
	var out bytes.Buffer
	command.SetOut(&out)
	command.SetErr(&out)
	command.SetArgs(args)
	if err := command.ExecuteContext(t.Context()); err != nil {
		out.WriteString("wheel: " + err.Error() + "\n")
	}
	return out.String()
}

// applyFile emulates kubectl apply and its output for new objects, since kubectl may not be installed.
func applyFile(t *testing.T, file string) string {
	t.Helper()
	objects, err := apply.Path(file)
	if err == nil {
		for _, object := range objects {
			object.SetNamespace("default")
		}
		err = apply.Objects(t.Context(), clusterConfig, objects)
	}
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, object := range objects {
		kind := object.GroupVersionKind()
		fmt.Fprintf(&out, "%s.%s/%s created\n", strings.ToLower(kind.Kind), kind.Group, object.GetName())
	}
	return out.String()
}

var (
	ages          = regexp.MustCompile(`\b\d+s\b`)
	progressLines = regexp.MustCompile(`(?m)^ *[✓✗…] .*\n`)
)

// normalizeOutput removes timing-dependent output: ages and progress lines.
func normalizeOutput(output string) string {
	return ages.ReplaceAllString(progressLines.ReplaceAllString(strings.TrimSpace(output), ""), "1s")
}

// startPackages runs the hub's package controllers until the test ends.
func startPackages(t *testing.T) {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	mgr, err := ctrl.NewManager(clusterConfig, ctrl.Options{
		Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if err := packages.Setup(ctx, mgr, packages.Options{Workers: 2, Runtime: function.Builtin{}, GitDir: t.TempDir(), InsecureGit: true}); err != nil {
		t.Fatal(err)
	}
	done := make(chan error)
	go func() { done <- mgr.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	// Wait for a first reconcile. Otherwise the first command would print a progress line while the controllers start.
	first := &v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: "default", GenerateName: "first-"}}
	if err := mgr.GetClient().Create(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, waitTimeout, func() string {
		if err := mgr.GetAPIReader().Get(t.Context(), client.ObjectKeyFromObject(first), first); err != nil || first.Status.ObservedGeneration == 0 {
			return fmt.Sprint("the controllers are not ready: ", err)
		}
		return ""
	})
}

// inCopyOfExamples runs the rest of the test in a folder with a copy of the example packages.
func inCopyOfExamples(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir+"/examples/packages", os.DirFS("../../../examples/packages")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
}

// Each command in docs/packages.md must print the documented output.
func TestPackagesDoc(t *testing.T) {
	page, err := os.ReadFile("../../../docs/packages.md")
	if err != nil {
		t.Fatal(err)
	}
	startPackages(t)
	inCopyOfExamples(t)
	commands := 0
	for block := range strings.SplitSeq(string(page), "\n    $ ") {
		if commands++; commands == 1 { // the text before the first command
			continue
		}
		line, rest, _ := strings.Cut(block, "\n")
		var want strings.Builder
		for line := range strings.Lines(rest) {
			text, ok := strings.CutPrefix(line, "    ")
			if !ok {
				break
			}
			want.WriteString(text)
		}
		var got string
		if args, ok := strings.CutPrefix(line, "wheel "); ok {
			got = runRoot(t, strings.Fields(args)...)
		} else if file, ok := strings.CutPrefix(line, "kubectl apply -f "); ok {
			got = applyFile(t, file)
		} else if out, err := exec.Command("sh", "-c", line).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
		if diff := cmp.Diff(normalizeOutput(want.String()), normalizeOutput(got)); diff != "" {
			t.Errorf("%s (-page +program):\n%s", line, diff)
		}
	}
	if commands < 5 {
		t.Errorf("the page has %d commands", commands-1)
	}
}

// hubOnly is a fleet without clusters.
type hubOnly struct{ fleet.Fleet }

func (hubOnly) Hub() fleet.Cluster { return fleet.Cluster{Name: "hub", Config: clusterConfig} }

func TestPackagesDemo(t *testing.T) {
	startPackages(t)
	var out bytes.Buffer
	steps := terminal.NewSteps(&out)
	err := demo.RunPackages(t.Context(), hubOnly{}, steps)
	steps.Close()
	if err != nil || !strings.Contains(out.String(), "tag: web/v2: Publish web/v2") {
		t.Errorf("%v:\n%s", err, out.String())
	}
}

// Two users edit one draft, and then undo, reject and delete it.
func TestPkgSharedDraft(t *testing.T) {
	startPackages(t)
	f := newFixture(t)
	f.create(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": "Repository", "metadata": map[string]any{"namespace": f.namespace, "name": "blueprints"},
	}})
	inCopyOfExamples(t)
	change := func(folder, from, to string) {
		t.Helper()
		file := folder + "/deployment.yaml"
		text, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(file, []byte(strings.Replace(string(text), from, to, 1)), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	const draft = "blueprints.web.main"
	for _, step := range []struct {
		before     func()
		args, want string
	}{
		{args: "init web -r blueprints", want: draft + " is a draft now"},
		{args: "push examples/packages/web-v1 --revision " + draft, want: "Files that its functions changed: 0"},
		{args: "pull " + draft + " ann", want: "files changed in ann: 2"},
		{args: "pull " + draft + " ben", want: "files changed in ben: 2"},
		{func() { change("ann", "replicas: 1", "replicas: 3") }, "push ann", draft + " has the files of ann"},
		{func() { change("ben", "nginx:1.27", "caddy") }, "push ben", "has changed since you pulled it: merge the changes with wheel pkg pull " + draft + " ben --namespace " + f.namespace},
		{args: "pull " + draft + " ben", want: "files changed in ben: 1"},
		{args: "push ben", want: "Next: wheel pkg propose " + draft + " --namespace " + f.namespace},
		{args: "diff " + draft + " --with ann", want: "-        image: caddy"},
		{args: "log " + draft + " -o json", want: `"change": "init"`},
		{args: "undo " + draft, want: "as it was before its last change"},
		{args: "diff " + draft + " --with ben", want: "+        image: caddy"},
		{args: "render " + draft, want: draft + " is rendered"},
		{args: "approve " + draft, want: "only a Proposed revision can be approved"},
		{args: "reject " + draft, want: "only a Proposed revision can be rejected"},
		{args: "propose " + draft, want: "is proposed"},
		{args: "push ben", want: "only a Draft can be changed"},
		{args: "reject " + draft, want: "is a draft again"},
		{args: "delete " + draft, want: "is deleted"},
		{args: "log " + draft, want: "there is no PackageRevision " + draft},
		{args: "clone missing copy -r blueprints --timeout 15s", want: "there is no PackageRevision missing"},
		{args: "log blueprints.copy.main", want: "there is no PackageRevision blueprints.copy.main"},
	} {
		if step.before != nil {
			step.before()
		}
		args := append([]string{"pkg"}, strings.Fields(step.args)...)
		if !strings.HasPrefix(step.args, "push") || strings.Contains(step.args, "--revision") {
			args = append(args, "-n", f.namespace)
		}
		if got := runRoot(t, args...); !strings.Contains(got, step.want) {
			t.Errorf("%s: got %s, want %q", step.args, got, step.want)
		}
	}
}

// A folder that is cloned from git records its upstream.
func TestPkgCloneFromGit(t *testing.T) {
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := server.Stop(); err != nil {
			t.Error(err)
		}
	}()
	url, err := server.Create(t.Context(), "blueprints")
	if err != nil {
		t.Fatal(err)
	}
	remotes, err := git.NewRemotes(t.TempDir(), true)
	if err != nil {
		t.Fatal(err)
	}
	remote, err := remotes.Get(url, git.Credentials{})
	if err != nil {
		t.Fatal(err)
	}
	inCopyOfExamples(t)
	for i, version := range []string{"web-v1", "web-v2"} {
		files, err := localpackages.Read("examples/packages/" + version)
		if err != nil {
			t.Fatal(err)
		}
		publication := git.Publication{Branch: "main", Directory: "web", Tag: fmt.Sprintf("web/v%d", i+1), Files: files, ID: version, Author: "bob", Time: time.Now()}
		if _, err := remote.Publish(t.Context(), publication); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"clone " + url + "/web@v1 shop":       "files changed in shop: 2",
		"clone " + url + "/web@v9 nothing":    "has no branch, tag or commit v9",
		"clone " + url + "/none@main nothing": "there is no such folder",
	} {
		if got := runRoot(t, append([]string{"pkg"}, strings.Fields(args)...)...); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %q", args, got, want)
		}
	}
	if got := runRoot(t, "pkg", "upgrade", "shop", "--to", url+"/web@v2"); !strings.Contains(got, "files changed in shop: 3") {
		t.Error(got)
	}
	if from, err := localpackages.Upstream("shop"); err != nil || !strings.HasPrefix(from, url+"/web@") {
		t.Errorf("got upstream %s: %v", from, err)
	}
}

func TestPkgConflictsAsJSON(t *testing.T) {
	inCopyOfExamples(t)
	runRoot(t, "pkg", "clone", "examples/packages/web-v1", "shop")
	if out, err := exec.Command("sed", "-i", "s/nginx:1.27/caddy/", "shop/deployment.yaml").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	got := runRoot(t, "pkg", "upgrade", "shop", "--from", "examples/packages/web-v1", "--to", "examples/packages/web-v2", "-o", "json")
	text, _, _ := strings.Cut(got, "wheel: ")
	text = text[max(0, strings.Index(text, "{")):] // on a slow machine, stderr has a line of progress
	var printed struct{ Conflicts []v1alpha1.Conflict }
	if err := json.Unmarshal([]byte(text), &printed); err != nil {
		t.Fatalf("%v:\n%s", err, got)
	}
	want := []v1alpha1.Conflict{{File: "deployment.yaml", Resource: "Deployment.apps web", Path: "spec.template.spec.containers[name=web].image", Base: "nginx:1.27", Ours: "caddy", Theirs: "nginx:1.28"}}
	if diff := cmp.Diff(want, printed.Conflicts); diff != "" {
		t.Errorf("conflicts (-want +got):\n%s", diff)
	}
}

// With --edit, the user picks a side for each conflict. If the editor fails, nothing changes.
func TestPkgResolveConflictsInEditor(t *testing.T) {
	inCopyOfExamples(t)
	runRoot(t, "pkg", "clone", "examples/packages/web-v1", "shop")
	if out, err := exec.Command("sed", "-i", "s/nginx:1.27/caddy/; s/replicas: 1/replicas: 3/", "shop/deployment.yaml").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("VISUAL", "")
	for _, test := range []struct{ editor, want string }{
		{"false", "the editor failed, and nothing changed"},
		{"sed -i s/deployment.yaml/other.yaml/", "is not the next conflict"},
		{"sed -i /image/s/^ours/theirs/", "files changed in shop: 2"},
	} {
		t.Setenv("EDITOR", test.editor)
		if got := runRoot(t, "pkg", "upgrade", "shop", "--from", "examples/packages/web-v1", "--to", "examples/packages/web-v2", "--edit"); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %s, want %q", test.editor, got, test.want)
		}
	}
	text, err := os.ReadFile("shop/deployment.yaml")
	if err != nil || !strings.Contains(string(text), "nginx:1.28") || !strings.Contains(string(text), "replicas: 3") {
		t.Errorf("got\n%s\n%v", text, err)
	}
}

func TestPkgInvalidInput(t *testing.T) {
	inCopyOfExamples(t)
	if err := os.Symlink("/etc/passwd", "examples/packages/web-v1/passwd"); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ args, want string }{
		{"render ./missing", "there is no Kptfile"},
		{"render examples/packages/web-v1", "passwd is not a regular file"},
		{"clone missing shop", "missing: no such file or directory"},
		{"upgrade examples/packages/web-v2 --from a", `required flag(s) "to" not set`},
		{"upgrade examples/packages/web-v2 --to a", "--from must name the old version"},
		{"upgrade examples/packages/web-v2 --from a --to b --take c", "--take c must have the form FILE:PATH=ours"},
	} {
		if got := runRoot(t, append([]string{"pkg"}, strings.Fields(test.args)...)...); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %s, want %q", test.args, got, test.want)
		}
	}
	if _, err := os.Stat("shop"); err == nil {
		t.Error("a failed command created a folder")
	}
}
