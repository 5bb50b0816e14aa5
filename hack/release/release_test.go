package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"

	"wheelwright.dev/wheelwright/internal/platform/installation"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/manifests/charts"
)

func TestInvalidSettingsAreNamed(t *testing.T) {
	for _, c := range []struct{ version, platforms, image, want string }{
		{"", "", "", "VERSION"},
		{"v1.2", "", "", "VERSION"},
		{"v1.2.3+build", "", "", "VERSION"},
		{"v1.2.3", "linux/amd64,linux", "", `PLATFORMS contains "linux"`},
		{"v1.2.3", "", "example.com/wheelwright:v1", "IMAGE"},
		{"v1.2.3", "", "example.com/Team/wheelwright", "IMAGE"},
	} {
		if _, err := newRelease(c.version, c.platforms, c.image); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestManifestsUseReleaseImage(t *testing.T) {
	const image = "example.com:5000/wheelwright:v1.2.3-rc.1"
	r, err := newRelease("v1.2.3-rc.1", "", "example.com:5000/wheelwright")
	testkit.Must(t, err)
	dir := t.TempDir()
	testkit.Must(t, r.writeManifests(dir))
	for _, name := range []string{charts.Hub, charts.Agent} {
		chart, err := loader.Load(filepath.Join(dir, name+"-1.2.3-rc.1.tgz"))
		testkit.Must(t, err)
		if chart.Values["image"] != image || len(chart.CRDObjects()) == 0 {
			t.Errorf("%s has image %v and %d CRDs", name, chart.Values["image"], len(chart.CRDObjects()))
		}
	}
	all, err := os.ReadFile(filepath.Join(dir, "install.yaml"))
	testkit.Must(t, err)
	rest, found := string(all), false
	for _, want := range []string{"kind: CustomResourceDefinition", "kind: Namespace\n", "image: " + image, "--agent-image=" + image} {
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing from install.yaml, or out of order", want)
		}
	}
}

func scripts(t *testing.T) sources {
	dir := t.TempDir()
	for _, name := range []string{"wheel", "hub", "agent"} {
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"), 0o755))
	}
	return sources{Checkout: "../..", Programs: dir, ControlPlane: t.TempDir(), CRDs: t.TempDir()}
}

func TestReinstallingRemovesOnlyObsoleteFiles(t *testing.T) {
	prefix := installation.Prefix(t.TempDir())
	testkit.Must(t, install(prefix, scripts(t)))
	kept := map[string]bool{
		filepath.Join(string(prefix), "bin/hub"):                                                 true,
		filepath.Join(prefix.Data(), "manifests/charts/wheelwright-hub/templates/obsolete.yaml"): false,
	}
	for file := range kept {
		testkit.Must(t, os.WriteFile(file, nil, 0o644))
	}
	testkit.Must(t, install(prefix, scripts(t)))
	for file, want := range kept {
		if _, err := os.Stat(file); (err == nil) != want {
			t.Errorf("%s: got %v, want it kept: %t", file, err, want)
		}
	}
	testkit.Must(t, os.WriteFile(filepath.Join(prefix.Data(), "go.mod"), nil, 0o644))
	if err := install(prefix, scripts(t)); err == nil {
		t.Error("a checkout was overwritten")
	}
}

func TestArchivedProgramsAreExecutable(t *testing.T) {
	dir := t.TempDir()
	archive := filepath.Join(dir, "programs.tar.gz")
	testkit.Must(t, writeArchive(archive, scripts(t).Programs))
	testkit.Must(t, exec.Command("tar", "-xzf", archive, "-C", dir).Run())
	testkit.Must(t, exec.Command(filepath.Join(dir, "wheel")).Run())
}

func TestChecksums(t *testing.T) {
	dir := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "file"), []byte("abc"), 0o644))
	testkit.Must(t, writeChecksums(dir))
	got, err := os.ReadFile(filepath.Join(dir, "checksums.txt"))
	if err != nil || string(got) != "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  file\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
