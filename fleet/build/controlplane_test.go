package build

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestControlPlaneIsQuietWhenCached(t *testing.T) {
	if _, err := ControlPlane(t.Context(), os.Stderr); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	assets, err := ControlPlane(t.Context(), &out)
	if err != nil {
		t.Fatal(err)
	}
	if out.Len() > 0 {
		t.Errorf("unexpected output:\n%s", out.String())
	}
	for dir, want := range map[string]int{assets.HubCRDs(): len(hubCRDs), assets.SpokeCRDs(): len(spokeCRDs)} {
		if got := entriesOf(t, dir); len(got) != want {
			t.Errorf("%s holds %v, want %d files", dir, got, want)
		}
	}
}

func TestFingerprint(t *testing.T) {
	dir := writeModule(t, map[string]string{
		"fleet/controlplane/etcd/main.go": "package main\n", "fleet/controlplane/crds/go.mod": "module crds\n",
		"README.md": "about",
	})
	const gomod = "require (\n\tk8s.io/kubernetes v1.33.4\n\tgo.etcd.io/etcd/server/v3 v3.5.21\n\tsigs.k8s.io/kwok v0.7.0\n)\n"
	if _, err := fingerprint(dir); err == nil || !strings.Contains(err.Error(), "does not require k8s.io/kubernetes") {
		t.Errorf("without requirements: %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte(gomod), 0o600); err != nil {
		t.Fatal(err)
	}
	seen := map[string]string{}
	for _, state := range []struct{ change, file, content string }{
		{"nothing", "README.md", "changed"},
		{"nothing", "go.mod", strings.Replace(gomod, "v0.7.0", "v0.7.0 // indirect\n\texample.com/x v1.0.0", 1)},
		{"source", "fleet/controlplane/etcd/main.go", "package main\n\n"},
		{"new file", "fleet/controlplane/etcd/other.go", "package main\n"},
		{"Kubernetes", "go.mod", strings.Replace(gomod, "v1.33.4", "v1.33.5", 1)},
		{"etcd", "go.mod", strings.Replace(gomod, "v3.5.21", "v3.5.22", 1)},
		{"replacement", "go.mod", gomod + "replace sigs.k8s.io/kwok => ../kwok\n"},
		{"release of the CRDs", "fleet/controlplane/crds/go.mod", "module crds\n\nrequire example.com/x v1.0.0\n"},
	} {
		before, err := fingerprint(dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, state.file), []byte(state.content), 0o600); err != nil {
			t.Fatal(err)
		}
		after, err := fingerprint(dir)
		if err != nil {
			t.Fatal(err)
		}
		if changed := before != after; changed != (state.change != "nothing") {
			t.Errorf("change of %s: fingerprint changed: %v", state.change, changed)
		}
		if earlier, ok := seen[after]; ok && earlier != state.change {
			t.Errorf("%s has the fingerprint of %s", state.change, earlier)
		}
		seen[after] = state.change
	}
}

func TestRoot(t *testing.T) {
	root, err := Root()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Join(root, crdsFolder)) // a module of its own
	if got, err := Root(); err != nil || got != root {
		t.Errorf("from a nested module: %q, %v; want %q", got, err, root)
	}
	t.Chdir(t.TempDir())
	if _, err := Root(); err == nil || !strings.Contains(err.Error(), "inside a checkout of Wheelwright") {
		t.Errorf("outside of a checkout: %v", err)
	}
}
