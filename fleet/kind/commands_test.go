package kind

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCommands(t *testing.T) {
	hub := hubInfo{Token: "secret", APIServer: "https://127.0.0.1:40001"}
	spokes := []string{"dev-eu", "prod-eu"}
	got := append(imageCommands("/src", "/fleet/images.tar", []string{"web:1", "web:2"}),
		initCommand("hub.kubeconfig"), tokenCommand("hub.kubeconfig"), joinCommand("dev-eu.kubeconfig", "dev-eu", hub),
		acceptCommand("hub.kubeconfig", spokes), enableCommand("hub.kubeconfig", spokes))
	want := []string{
		"docker build --build-arg TARGETARCH=" + runtime.GOARCH + " --tag wheelwright/wheelwright:fleet /src",
		"docker build --tag web:1 --tag web:2 /src/fleet/kind/placeholder",
		"docker save --output /fleet/images.tar wheelwright/wheelwright:fleet web:1 web:2",
		"clusteradm init --wait --kubeconfig hub.kubeconfig",
		"clusteradm get token --output json --kubeconfig hub.kubeconfig",
		"clusteradm join --cluster-name dev-eu --hub-token secret --hub-apiserver https://127.0.0.1:40001 --force-internal-endpoint-lookup --wait --kubeconfig dev-eu.kubeconfig",
		"clusteradm accept --clusters dev-eu,prod-eu --wait --kubeconfig hub.kubeconfig",
		"clusteradm addon enable --names wheelwright --clusters dev-eu,prod-eu --kubeconfig hub.kubeconfig",
	}
	lines := make([]string, 0, len(got))
	for _, command := range got {
		lines = append(lines, strings.Join(command, " "))
	}
	if difference := cmp.Diff(want, lines); difference != "" {
		t.Errorf("commands (-want +got):\n%s", difference)
	}
	if plain := imageCommands("/src", "/images.tar", nil); len(plain) != 2 {
		t.Errorf("with no image missing, %q are run", plain)
	}
}

func TestCheckReportsMissingTools(t *testing.T) {
	down := errors.New("cannot connect to the Docker daemon")
	for name, c := range map[string]struct {
		installed []string
		docker    error
		want      []string // substrings of the error; empty for success
	}{
		"Everything":   {installed: []string{"docker", "clusteradm"}},
		"Nothing":      {want: []string{"needs docker", "needs clusteradm", "go install"}},
		"NoClusteradm": {installed: []string{"docker"}, want: []string{"needs clusteradm"}},
		"DockerIsDown": {installed: []string{"docker", "clusteradm"}, docker: down, want: []string{"start it", down.Error()}},
	} {
		t.Run(name, func(t *testing.T) {
			find := func(program string) (string, error) {
				if slices.Contains(c.installed, program) {
					return "/bin/" + program, nil
				}
				return "", errors.New("not found")
			}
			err := check(t.Context(), find, func(context.Context, []string) ([]byte, error) { return nil, c.docker })
			if (err == nil) != (len(c.want) == 0) {
				t.Fatalf("got %v", err)
			}
			for _, words := range c.want {
				if !strings.Contains(err.Error(), words) {
					t.Errorf("%q does not contain %q", err, words)
				}
			}
		})
	}
}

// Arguments contain the hub's token, which must not leak into logs through an error.
func TestRunErrorOmitsArguments(t *testing.T) {
	_, err := run(t.Context(), []string{"sh", "-c", "echo broken >&2; exit 3", "a-secret-token"})
	if err == nil || !strings.Contains(err.Error(), "broken") || strings.Contains(err.Error(), "a-secret-token") {
		t.Errorf("got %v", err)
	}
}
