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

// patience is how long a test waits for what it knows must come.
const patience = 10 * time.Minute

// manager is a hub manager behind a gate.
type manager struct {
	*process.Process
	gate *gate.Gate
	log  string
}

// startManager runs a manager, which works when it gets the lease.
func startManager(t *testing.T, name string) *manager {
	t.Helper()
	config := rest.CopyConfig(shared.config)
	config.Impersonate.UserName = "system:serviceaccount:" + fleet.HubNamespace + ":wheelwright-hub" // admission policies know it
	between, err := gate.New(config, nil)
	testkit.Must(t, err)
	m := &manager{gate: between, log: filepath.Join(shared.dir, t.Name()+"-"+name+".log")}
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	testkit.Must(t, between.WriteKubeconfig(kubeconfig))
	m.Process, err = process.Start(shared.life, process.Spec{
		Name: "manager " + name, Path: shared.binary, LogFile: m.log,
		Args: []string{"--kubeconfig=" + kubeconfig, "--leader-elect", "--health-probe-bind-address=0"},
		Env:  []string{"POD_NAMESPACE=" + fleet.HubNamespace, "HOME=" + shared.dir, "TMPDIR=" + shared.dir},
	})
	testkit.Must(t, err)
	t.Cleanup(func() {
		testkit.Must(t, m.Kill())
		between.Close()
	})
	return m
}

// awaitLog waits until the manager says something.
func (m *manager) awaitLog(t *testing.T, what string) {
	t.Helper()
	testkit.Until(t, patience, "a manager says "+what, func() string {
		content, err := os.ReadFile(m.log)
		testkit.Must(t, err)
		if !bytes.Contains(content, []byte(what)) {
			return "see " + m.log
		}
		return ""
	})
}

// worksWritten are the writes of works that a manager asked for, those of addons left out.
func (m *manager) worksWritten() []string {
	_, writes := m.gate.Counts()
	var found []string
	for _, write := range writes {
		if isOfWork(write) {
			found = append(found, write)
		}
	}
	return found
}

func isOfWork(path string) bool {
	return strings.Contains(path, "/manifestworks") && !strings.Contains(path, "/addon-")
}
