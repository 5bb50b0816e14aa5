package local

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"k8s.io/klog/v2"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/internal/platform/installation"
)

// Run claims the folder, starts an embedded fleet and calls use. The fleet stops when use returns or ctx is done, and
// leaves only its logs. If the fleet stops first, use's context is canceled. progress receives the output of a control
// plane build, if one is needed.
func Run(ctx context.Context, folder Folder, options fleet.Options, progress io.Writer, use func(context.Context, *fleet.Embedded) error) (err error) {
	release, err := folder.Claim()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, release()) }()
	assets, err := build.ControlPlane(ctx, progress)
	if err != nil {
		return err
	}
	binaries, err := binaryDir()
	if err != nil {
		return err
	}
	// Send the logs of in-process components to a file.
	log, err := os.Create(folder.Log())
	if err != nil {
		return err
	}
	defer func() { klog.LogToStderr(true); err = errors.Join(err, log.Close()) }()
	klog.LogToStderr(false)
	klog.SetOutput(log)
	// klog would otherwise also write errors to the terminal.
	flags := flag.NewFlagSet("klog", flag.ContinueOnError)
	klog.InitFlags(flags)
	if err := flags.Set("stderrthreshold", "FATAL"); err != nil {
		return err
	}
	options.Dir = folder.Path()
	running, err := fleet.Up(ctx, assets, binaries, options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Stop(context.WithoutCancel(ctx))) }()
	if err := folder.Write(stateOf(running)); err != nil {
		return err
	}
	if err := whileUp(ctx, running, use); err != nil {
		return errors.Join(running.Err(), err)
	}
	return running.Err()
}

// whileUp calls use with a context that is canceled when the fleet stops.
func whileUp(ctx context.Context, running *fleet.Embedded, use func(context.Context, *fleet.Embedded) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		select {
		case <-running.Done():
			cancel(running.Err())
		case <-ctx.Done():
		}
	})
	defer watcher.Wait()
	defer cancel(nil)
	return use(ctx, running)
}

// binaryDir returns the directory of the hub and agent binaries: in the installation, or else next to this executable.
func binaryDir() (string, error) {
	if prefix, ok := installation.Find(); ok {
		return prefix.Programs(), nil
	}
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	folder := filepath.Dir(self)
	for _, name := range []string{"hub", "agent"} {
		if _, err := os.Stat(filepath.Join(folder, name)); err != nil {
			return "", fmt.Errorf("%s is not beside this program: run 'make build' and use bin/wheel", name)
		}
	}
	return folder, nil
}

func stateOf(running *fleet.Embedded) State {
	state := State{Pid: os.Getpid(), Kubeconfig: running.Kubeconfig(), Hub: running.Hub().Name}
	for _, spoke := range running.Spokes() {
		state.Spokes = append(state.Spokes, spoke.Name)
	}
	return state
}
