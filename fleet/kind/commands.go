package kind

import (
	"path/filepath"
	"runtime"
	"strings"

	"wheelwright.dev/wheelwright/dispatch"
)

// image is the tag of the locally built Wheelwright image.
const image = "wheelwright/wheelwright:fleet"

// hubInfo is what 'clusteradm get token' prints.
type hubInfo struct {
	Token     string `json:"hub-token"`
	APIServer string `json:"hub-apiserver"`
}

// inspectCommand fails if no registry has an image.
func inspectCommand(image string) []string { return []string{"docker", "manifest", "inspect", image} }

// imageCommands build our image from a checkout, and a placeholder for images that no registry has, and save them as an archive.
func imageCommands(root, archive string, missing []string) [][]string {
	commands := [][]string{{"docker", "build", "--build-arg", "TARGETARCH=" + runtime.GOARCH, "--tag", image, root}}
	if len(missing) > 0 {
		build := []string{"docker", "build"}
		for _, name := range missing {
			build = append(build, "--tag", name)
		}
		commands = append(commands, append(build, filepath.Join(root, "fleet", "kind", "placeholder")))
	}
	return append(commands, append([]string{"docker", "save", "--output", archive, image}, missing...))
}

func initCommand(hub string) []string {
	return []string{"clusteradm", "init", "--wait", "--kubeconfig", hub}
}

func tokenCommand(hub string) []string {
	return []string{"clusteradm", "get", "token", "--output", "json", "--kubeconfig", hub}
}

// joinCommand requests a cluster's registration. The host reaches the hub on loopback, but the cluster's agents need
// its container name.
func joinCommand(spoke, name string, hub hubInfo) []string {
	return []string{
		"clusteradm", "join", "--cluster-name", name, "--hub-token", hub.Token, "--hub-apiserver", hub.APIServer,
		"--force-internal-endpoint-lookup", "--wait", "--kubeconfig", spoke,
	}
}

func acceptCommand(hub string, names []string) []string {
	return []string{"clusteradm", "accept", "--clusters", strings.Join(names, ","), "--wait", "--kubeconfig", hub}
}

func enableCommand(hub string, names []string) []string {
	return []string{"clusteradm", "addon", "enable", "--names", dispatch.AddonName, "--clusters", strings.Join(names, ","), "--kubeconfig", hub}
}
