// Package kpt compares rendering and merging with kpt's results. KPT is a checkout of kpt, whose end-to-end tests have
// packages and their expected output. CATALOG is a checkout of its function catalog. Start with TestRenderMatchesKpt.
package kpt

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/worker"
)

func TestMain(m *testing.M) {
	function.ServeIfWorker()
	os.Exit(m.Run())
}

// checkout returns the folder that a variable names. One of the two checkouts is enough to run the tests that need it.
func checkout(t *testing.T, variable string) string {
	t.Helper()
	if os.Getenv(variable) == "" && os.Getenv("KPT")+os.Getenv("CATALOG") != "" {
		t.Skipf("%s is not set", variable)
	}
	return os.Getenv(variable)
}

// expected is the config.yaml of a kpt test case.
type expected struct {
	ExitCode int    `json:"exitCode"`
	StdErr   string `json:"stdErr"`
	Skip     bool   `json:"skip"`
}

func TestRenderMatchesKpt(t *testing.T) {
	root := filepath.Join(checkout(t, "KPT"), "e2e", "testdata", "fn-render")
	cases, err := filepath.Glob(filepath.Join(root, "*", ".expected"))
	nested, _ := filepath.Glob(filepath.Join(root, "*", "*", ".expected")) // the same error as before
	if cases = append(cases, nested...); err != nil || len(cases) < 30 {
		t.Fatalf("KPT must name a checkout of kpt: %d packages are in %s (%v)", len(cases), root, err)
	}
	workers := function.NewWorkers(worker.Options{})
	defer workers.Close()
	same := 0
	for _, folder := range cases {
		name := filepath.Base(filepath.Dir(folder))
		t.Run(name, func(t *testing.T) {
			difference := compare(t, filepath.Dir(folder), function.Builtin{Workers: workers})
			reason, known := differences[name]
			switch {
			case difference == "" && known:
				t.Errorf("there is no difference any more: remove it from the list")
			case difference != "" && !known:
				t.Error(difference)
			case difference != "":
				t.Logf("differs: %s", reason)
			default:
				same++
			}
		})
	}
	t.Logf("%d of %d packages are rendered as kpt does, and %d differ for a known reason", same, len(cases), len(differences))
}

// compare returns how our rendering differs from kpt's.
func compare(t *testing.T, folder string, runtime function.Runtime) string {
	t.Helper()
	want := expected{}
	if text, err := os.ReadFile(filepath.Join(folder, ".expected", "config.yaml")); err == nil {
		if err := yaml.Unmarshal(text, &want); err != nil {
			t.Fatal(err)
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	files := read(t, folder)
	rendered, _, err := render.Render(t.Context(), files, runtime)
	if (err != nil) != (want.ExitCode != 0) {
		return fmt.Sprintf("kpt's exit code is %d (%s), and the error here %v", want.ExitCode, want.StdErr, err)
	}
	if err != nil {
		return ""
	}
	return cmp.Diff(values(t, patched(t, folder)), values(t, rendered))
}

func read(t *testing.T, folder string) content.Files {
	t.Helper()
	files, err := packages.Read(folder)
	if err != nil {
		t.Fatal(err)
	}
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasPrefix(name, ".expected/") })
	return files
}

// patched returns the package with kpt's expected diff applied.
func patched(t *testing.T, folder string) content.Files {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}
	patch := filepath.Join(dir, ".expected", "diff.patch")
	if info, err := os.Stat(patch); err == nil && info.Size() > 0 {
		command := exec.CommandContext(t.Context(), "git", "apply", "--whitespace=nowarn", patch)
		command.Dir = dir
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	return read(t, dir)
}

// values decodes the objects of all files, omitting the Kptfile status that only kpt writes.
func values(t *testing.T, files content.Files) map[string][]any {
	t.Helper()
	decoded := map[string][]any{}
	for _, name := range files.Paths() {
		if !slices.Contains([]string{".yaml", ".yml", ""}, filepath.Ext(name)) {
			decoded[name] = []any{files[name]}
			continue
		}
		resources, err := content.Parse(name, files[name])
		if err != nil {
			t.Fatal(err)
		}
		for _, resource := range resources {
			var value map[string]any
			if err := resource.YNode().Decode(&value); err != nil {
				t.Fatal(err)
			}
			if value["kind"] == "Kptfile" {
				delete(value, "status")
			}
			decoded[name] = append(decoded[name], value)
		}
	}
	return decoded
}
