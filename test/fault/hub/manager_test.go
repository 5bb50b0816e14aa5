package hub

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/test/gate"
)

// waitTimeout limits each wait.
const waitTimeout = 10 * time.Minute

// manager is a hub manager behind a gate.
type manager struct {
	*process.Process
	gate *gate.Gate
	log  string
}

// startManager starts a manager with leader election.
func startManager(t *testing.T, name string) *manager {
	t.Helper()
	config := rest.CopyConfig(shared.config)
	config.Impersonate.UserName = "system:serviceaccount:" + fleet.HubNamespace + ":wheelwright-hub" // the admission policies require this name
	proxy, err := gate.New(config, nil)
	testkit.Must(t, err)
	m := &manager{gate: proxy, log: filepath.Join(shared.dir, t.Name()+"-"+name+".log")}
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	testkit.Must(t, proxy.WriteKubeconfig(kubeconfig))
	m.Process, err = process.Start(shared.ctx, process.Spec{
		Name: "manager " + name, Path: shared.binary, LogFile: m.log,
		Args: []string{"--kubeconfig=" + kubeconfig, "--leader-elect", "--health-probe-bind-address=0"},
		Env:  []string{"POD_NAMESPACE=" + fleet.HubNamespace, "HOME=" + shared.dir, "TMPDIR=" + shared.dir},
	})
	testkit.Must(t, err)
	t.Cleanup(func() {
		testkit.Must(t, m.Kill())
		proxy.Close()
	})
	return m
}

// awaitLog waits until the manager logs message.
func (m *manager) awaitLog(t *testing.T, message string) {
	t.Helper()
	testkit.Until(t, waitTimeout, "a manager logs "+message, func() string {
		content, err := os.ReadFile(m.log)
		testkit.Must(t, err)
		if !bytes.Contains(content, []byte(message)) {
			return "see " + m.log
		}
		return ""
	})
}

// worksWritten returns the manager's write requests for works, excluding addon works.
func (m *manager) worksWritten() []string {
	_, writes := m.gate.Counts()
	var matched []string
	for _, write := range writes {
		if isWorkPath(write) {
			matched = append(matched, write)
		}
	}
	return matched
}

func isWorkPath(path string) bool {
	return strings.Contains(path, "/manifestworks") && !strings.Contains(path, "/addon-")
}
