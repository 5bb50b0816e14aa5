package gitops

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestDeployFromGit(t *testing.T) {
	git, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, git.Stop()) })
	url, err := git.Create(t.Context(), store)
	testkit.Must(t, err)
	namespace, err := os.ReadFile("../../examples/deploy/namespace.yaml")
	testkit.Must(t, err)
	testkit.Must(t, apply.Stream(t.Context(), shared.fleet.Hub().Config, strings.NewReader(string(namespace))))

	for _, step := range []struct {
		manifest      string
		code          int
		output, image string
	}{
		{fmt.Sprintf(deployment, "web:1"), 0, "Not delivered: notes.txt (not referenced by the kustomization)", "web:1"},
		{"kind: [", 1, "Space store keeps following the repository", "web:1"},
		{fmt.Sprintf(deployment, "web:2"), 0, "healthy on 1 of 1", "web:2"},
	} {
		_, err := git.Commit(t.Context(), store, "Change the store", map[string]string{
			"deploy/kustomization.yaml": "resources: [store.yaml]", "deploy/store.yaml": step.manifest, "deploy/notes.txt": "unused",
		})
		testkit.Must(t, err)
		wheel := exec.CommandContext(t.Context(), shared.wheel, "deploy", store, "-n", "demo", "--git", url, "--path", "deploy", "--clusters", "dev", "--timeout", "2m")
		wheel.Env = append(os.Environ(), "KUBECONFIG="+shared.fleet.Hub().Kubeconfig)
		output, err := wheel.CombinedOutput()
		if wheel.ProcessState.ExitCode() != step.code || !strings.Contains(string(output), step.output) {
			t.Fatalf("want exit code %d and %q, got %v after:\n%s", step.code, step.output, err, output)
		}
		running := &appsv1.Deployment{}
		testkit.Must(t, shared.clients["dev"].Get(t.Context(), client.ObjectKey{Namespace: "demo", Name: store}, running))
		if image := running.Spec.Template.Spec.Containers[0].Image; image != step.image {
			t.Errorf("dev runs %s, want %s, after:\n%s", image, step.image, output)
		}
	}
}
