package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"wheelwright.dev/wheelwright/internal/platform/installation"
)

// sources are the directories that an installation is copied from.
type sources struct {
	Checkout string
	// Programs contains wheel, hub and agent.
	Programs string
	// ControlPlane contains etcd, Kubernetes and kwok.
	ControlPlane string
	CRDs         string
}

// install creates an installation, or replaces an earlier one.
func install(p installation.Prefix, from sources) error {
	if _, err := os.Stat(filepath.Join(p.Data(), "go.mod")); err == nil {
		return fmt.Errorf("%s is a checkout, which the installation would overwrite: choose another PREFIX", p.Data())
	}
	controlPlane, err := os.ReadDir(from.ControlPlane)
	if err != nil {
		return err
	}
	programs := map[string]string{
		filepath.Join(from.Programs, "wheel"): filepath.Join(string(p), "bin"),
		filepath.Join(from.Programs, "hub"):   p.Programs(),
		filepath.Join(from.Programs, "agent"): p.Programs(),
	}
	for _, program := range controlPlane {
		programs[filepath.Join(from.ControlPlane, program.Name())] = p.Programs()
	}
	for program, dir := range programs {
		if err := copyFile(program, dir, 0o755); err != nil {
			return err
		}
	}
	for _, name := range []string{"LICENSE", "README.md"} {
		if err := copyFile(filepath.Join(from.Checkout, name), p.Data(), 0o644); err != nil {
			return err
		}
	}
	for _, name := range []string{"docs", "examples", "manifests/hub", "manifests/agent", "manifests/charts/wheelwright-hub", "manifests/charts/wheelwright-agent"} {
		if err := replaceDir(filepath.Join(from.Checkout, name), filepath.Join(p.Data(), name)); err != nil {
			return err
		}
	}
	return replaceDir(from.CRDs, p.CRDs())
}

// replaceDir keeps no file of an earlier version, since Helm would render an obsolete template.
func replaceDir(from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	return os.CopyFS(to, os.DirFS(from))
}

// copyFile renames the copy into place, because a running program cannot be overwritten.
func copyFile(file, dir string, mode os.FileMode) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	draft, err := os.CreateTemp(dir, ".install-")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())
	if err := errors.Join(readInto(draft, file), draft.Chmod(mode), draft.Close()); err != nil {
		return err
	}
	return os.Rename(draft.Name(), filepath.Join(dir, filepath.Base(file)))
}
