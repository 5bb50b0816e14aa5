// Package flux runs Flux's source, kustomize and Helm controllers as local processes for a cluster of the local fleet;
// see Start. They listen on loopback only. Flux is not part of this repository: docs/handover.md lists the required
// files.
package flux

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/fleet/process"
)

// Namespace is the controllers' namespace. Start creates it.
const Namespace = "flux-system"

// The controllers, by the names of their programs.
const (
	Source    = "source-controller"
	Kustomize = "kustomize-controller"
	Helm      = "helm-controller"
)

const startTimeout = 2 * time.Minute

// Options of Start.
type Options struct {
	// Programs is a folder with the three controllers, and with their CRDs in the folder crds.
	Programs string
	// Dir gets the logs and the artifacts.
	Dir     string
	Cluster fleet.Cluster
	// Flags are more flags for each controller.
	Flags map[string][]string
}

// Flux is the running controllers.
type Flux struct {
	// Processes has each controller, for measurements.
	Processes map[string]*process.Process
}

// Start installs the CRDs, and returns when all controllers are ready. They are killed when ctx is canceled.
func Start(ctx context.Context, options Options) (*Flux, error) {
	crds, err := apply.Folder(os.DirFS(filepath.Join(options.Programs, "crds")))
	if err != nil {
		return nil, fmt.Errorf("reading Flux's CRDs in %s: %w", filepath.Join(options.Programs, "crds"), err)
	}
	namespace := strings.NewReader("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + Namespace + "}")
	if err := errors.Join(apply.Objects(ctx, options.Cluster.Config, crds), apply.Stream(ctx, options.Cluster.Config, namespace)); err != nil {
		return nil, fmt.Errorf("installing Flux: %w", err)
	}
	running := &Flux{Processes: map[string]*process.Process{}}
	for _, name := range []string{Source, Kustomize, Helm} {
		if err := running.start(ctx, options, name); err != nil {
			return nil, errors.Join(err, running.Stop(ctx))
		}
	}
	return running, nil
}

func (f *Flux) start(ctx context.Context, options Options, name string) error {
	home := filepath.Join(options.Dir, name)
	artifacts := filepath.Join(home, "artifacts")
	if err := os.MkdirAll(artifacts, 0o700); err != nil {
		return err
	}
	ports, err := loopback.FreePorts(3)
	if err != nil {
		return err
	}
	address := func(i int) string { return fmt.Sprintf("127.0.0.1:%d", ports[i]) }
	flags := append([]string{"--health-addr=" + address(0), "--metrics-addr=" + address(1)}, map[string][]string{
		Source:    {"--storage-addr=" + address(2), "--storage-adv-addr=" + address(2), "--storage-path=" + artifacts},
		Kustomize: {"--no-remote-bases"},
	}[name]...)
	started, err := process.Start(ctx, process.Spec{
		Name: name, Path: filepath.Join(options.Programs, name), Args: append(flags, options.Flags[name]...), LogFile: home + ".log",
		Env: []string{"KUBECONFIG=" + options.Cluster.Kubeconfig, "RUNTIME_NAMESPACE=" + Namespace, "HOME=" + home, "TMPDIR=" + home},
	})
	if err != nil {
		return err
	}
	f.Processes[name] = started
	return awaitReady(ctx, started, "http://"+address(0)+"/readyz")
}

func awaitReady(ctx context.Context, controller *process.Process, url string) error {
	err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, startTimeout, true, func(ctx context.Context) (bool, error) {
		select {
		case <-controller.Done():
			return false, errors.Join(errors.New("the process exited"), controller.Err())
		default:
		}
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return false, err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return false, nil // it does not listen yet
		}
		return response.StatusCode == http.StatusOK, response.Body.Close()
	})
	if err != nil {
		return fmt.Errorf("%s is not ready: %w; its log ends with %q", controller.Name(), err, controller.LogTail())
	}
	return nil
}

// Stop stops the controllers and leaves their objects. It returns the errors of controllers that exited early.
func (f *Flux) Stop(ctx context.Context) (err error) {
	for _, controller := range f.Processes {
		err = errors.Join(err, controller.Stop(context.WithoutCancel(ctx)), controller.Err())
	}
	return err
}
