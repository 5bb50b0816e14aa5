package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/internal/platform/installation"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	root, err := build.Root()
	if err != nil {
		return err
	}
	switch {
	case len(args) == 2 && args[0] == "install" && args[1] != "":
		if err := installWithControlPlane(ctx, root, filepath.Join(root, "bin"), args[1]); err != nil {
			return fmt.Errorf("installing in %s: %w", args[1], err)
		}
		fmt.Printf("Installed. Next: %s demo\n", filepath.Join(args[1], "bin", "wheel"))
		return nil
	case len(args) == 1 && args[0] == "dist":
		r, err := newRelease(os.Getenv("VERSION"), os.Getenv("PLATFORMS"), os.Getenv("IMAGE"))
		if err != nil {
			return err
		}
		return r.write(ctx, root)
	}
	return errors.New("usage: make install PREFIX=DIR, or make dist VERSION=v0.1.0")
}

func installWithControlPlane(ctx context.Context, root, programs, prefix string) error {
	assets, err := build.ControlPlane(ctx, os.Stderr)
	if err != nil {
		return err
	}
	return install(installation.Prefix(prefix), sources{Checkout: root, Programs: programs, ControlPlane: assets.Programs, CRDs: assets.CRDs})
}
