package gitops

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// The hub manager has only the permissions of its chart here, so the impersonation is real.
func TestDeployFleetExample(t *testing.T) {
	git, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, git.Stop()) })
	url, err := git.Create(t.Context(), "platform")
	testkit.Must(t, err)
	const example = "../../examples/fleet"
	files := map[string]string{"apps/notes/settings.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}"}
	for _, name := range []string{"namespace.yaml", "notes.yaml"} {
		text, err := os.ReadFile(filepath.Join(example, name))
		testkit.Must(t, err)
		files["fleet/"+name] = strings.ReplaceAll(string(text), "https://git.example.com/platform.git", url)
	}
	commit := func() {
		_, err := git.Commit(t.Context(), "platform", "Change the fleet", files)
		testkit.Must(t, err)
	}
	expect := func(arguments string, code int, parts ...string) {
		t.Helper()
		wheel := exec.CommandContext(t.Context(), shared.wheel, strings.Fields(arguments)...)
		wheel.Env = append(os.Environ(), "KUBECONFIG="+shared.fleet.Hub().Kubeconfig)
		output, err := wheel.CombinedOutput()
		t.Logf("wheel %s\n%s", arguments, output)
		for _, part := range parts {
			if wheel.ProcessState.ExitCode() != code || !strings.Contains(string(output), part) {
				t.Fatalf("want exit code %d and %q, got %v", code, part, err)
			}
		}
	}
	expect("render --hub "+example, 0, "kind: Namespace", "author: system:serviceaccount:default:ACCOUNT")
	expect("render "+example, 0, "add --hub")
	expect("deploy fleet --hub -n notes-fleet "+example, 1, "--hub needs --git")

	deploy := "deploy fleet --git " + url + " --path fleet --hub -n notes-fleet --timeout 2m"
	commit()
	expect(deploy, 0, "ServiceAccount fleet is created", "revision 1 is applied to the hub: 4 objects", "Space notes-dev: healthy on", "1 of 3 Spaces not delivered yet")
	expect("get spaces -n notes-fleet", 0, " hub ", "Applied")

	delete(files, "fleet/notes.yaml")
	commit()
	expect(deploy, 1, "Space/notes/notes")
	expect("why space fleet -n notes-fleet", 0, "Next: restore the objects in git")
	expect("rollout confirm space fleet -n notes-fleet --objects Space/notes/notes", 0, "the deletion of Space/notes/notes is confirmed")
	expect(deploy, 0, "revision 2 is applied to the hub: 3 objects")
}
