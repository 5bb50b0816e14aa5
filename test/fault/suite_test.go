// Package fault injects faults into a real agent process on a real control plane: kills between any two writes,
// freezes, network outages, API errors and manually edited state. After each fault, a Component must become healthy or
// be deleted, without leftovers and with no more side effects than docs/workflows.md allows. Start with testEnv and
// kill_test.go.
//
// The agent connects through a proxy (package gate) that can kill it before or after any request. The tests edit
// workflow state in the Component's status, because there is no ConfigMap as in kubevela/workflow.
package fault

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
)

// suite holds the state that all tests share.
type suite struct {
	// ctx bounds the lifetime of started processes, even if the suite is interrupted.
	ctx          context.Context
	dir          string
	controlPlane *embedded.ControlPlane
	config       *rest.Config
	client       client.WithWatch
	// binary is a private copy of the agent, which identifies the suite's processes.
	binary string
	// charts is the URL of a chart repository.
	charts string
}

var shared suite

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(testplane.Main(m, "fault", run))
}

func run(ctx context.Context, dir string, tests func() (int, error)) (code int, err error) {
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return 1, err
	}
	shared.ctx, shared.dir = ctx, dir
	shared.binary = filepath.Join(dir, "agent")
	if err := copyFile(filepath.Join(binaries, "agent"), shared.binary); err != nil {
		return 1, err
	}
	charts, err := serveCharts()
	if err != nil {
		return 1, err
	}
	defer charts.Close()
	shared.charts = charts.URL
	shared.controlPlane, err = embedded.Start(ctx, embedded.Options{Name: "spoke", Dir: filepath.Join(dir, "spoke"), Assets: assets})
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, agentsLeft(), shared.controlPlane.Err(), shared.controlPlane.Stop(ctx)) }()
	if err := prepare(ctx); err != nil {
		return 1, err
	}
	return tests()
}

// prepare installs the CRDs and creates the client.
func prepare(ctx context.Context) error {
	shared.config = shared.controlPlane.RESTConfig()
	shared.config.QPS = -1
	objects, err := apply.Path("../../manifests/crds")
	if err != nil {
		return err
	}
	if err := apply.Objects(ctx, shared.config, objects); err != nil {
		return err
	}
	scheme, err := agent.NewScheme()
	if err == nil {
		err = rbacv1.AddToScheme(scheme)
	}
	if err != nil {
		return err
	}
	shared.client, err = client.NewWithWatch(shared.config, client.Options{Scheme: scheme})
	return err
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}

// agentsLeft returns an error if any agent or worker process is still running.
func agentsLeft() error {
	links, err := filepath.Glob("/proc/[0-9]*/exe")
	if err != nil {
		return err
	}
	var left []string
	for _, link := range links {
		if binary, err := os.Readlink(link); err == nil && strings.TrimSuffix(binary, " (deleted)") == shared.binary {
			left = append(left, filepath.Base(filepath.Dir(link)))
		}
	}
	if len(left) > 0 {
		return fmt.Errorf("agents are left behind: processes %s", strings.Join(left, ", "))
	}
	return nil
}
