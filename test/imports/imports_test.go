// Package imports checks the import rules of docs/architecture.md, which the variable direct encodes.
package imports

import (
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const module = "wheelwright.dev/wheelwright/"

// direct has the layers that each layer builds on. It may also import all that these may. A layer is a top-level folder, or a group in
// internal.
var direct = map[string][]string{
	"examples":            {},
	"manifests":           {},
	"internal/platform":   {},
	"shared":              {"internal/platform"},
	"internal/protocol":   {"shared"},
	"internal/packages":   {"shared", "manifests"},
	"dispatch":            {"internal/protocol"},
	"internal/component":  {"dispatch"},
	"fleet":               {"dispatch", "manifests", "examples"},
	"addon":               {"internal/component", "manifests"},
	"agent":               {"internal/component", "manifests"},
	"internal/overview":   {"internal/component"},
	"hub":                 {"addon", "internal/packages", "internal/overview"},
	"cli":                 {"agent", "hub", "fleet"},
	"internal/preview":    {"cli"},
	"internal/operations": {"cli"},
	"dashboard":           {"internal/preview", "internal/operations"},
	"internal/wheel":      {"dashboard"},
	"cmd":                 {"internal/wheel"},
}

// tools may import everything, and only tests import them.
var tools = []string{"test", "hack"}

// importable returns the layers that a layer may import. It includes the layer itself only if the rules have a cycle.
func importable(layer string) []string {
	layers := slices.Clone(direct[layer])
	for i := 0; i < len(layers); i++ {
		for _, next := range direct[layers[i]] {
			if !slices.Contains(layers, next) {
				layers = append(layers, next)
			}
		}
	}
	return layers
}

// graph has the packages of this module that each package imports, without those of its tests.
type graph map[string][]string

func read(t *testing.T, root fs.FS) graph {
	imports := graph{}
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && (entry.Name() == "testdata" || strings.HasPrefix(entry.Name(), ".") || name == "third_party" || slices.Contains(tools, name)):
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ImportsOnly)
		if err != nil {
			return err
		}
		if _, known := imports[path.Dir(name)]; !known {
			imports[path.Dir(name)] = nil
		}
		for _, spec := range file.Imports {
			if imported, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module); ours && !slices.Contains(imports[path.Dir(name)], imported) {
				imports[path.Dir(name)] = append(imports[path.Dir(name)], imported)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return imports
}

func layerOf(pkg string) string {
	top, rest, _ := strings.Cut(pkg, "/")
	if group, _, _ := strings.Cut(rest, "/"); top == "internal" {
		return top + "/" + group
	}
	return top
}

// violations returns the imports that the rules forbid, and the packages that are in no layer.
func (g graph) violations() []string {
	var violations []string
	for _, pkg := range slices.Sorted(maps.Keys(g)) {
		from := layerOf(pkg)
		if _, known := direct[from]; !known {
			violations = append(violations, pkg+" is in no layer")
			continue
		}
		for _, imported := range g[pkg] {
			if to := layerOf(imported); to != from && !slices.Contains(importable(from), to) {
				violations = append(violations, pkg+" → "+imported)
			}
		}
	}
	return violations
}

func TestImportRules(t *testing.T) {
	imports := read(t, os.DirFS("../.."))
	if !slices.Contains(imports["cmd/hub"], "hub") {
		t.Fatalf("the sources were not read: cmd/hub imports %v", imports["cmd/hub"])
	}
	for _, violation := range imports.violations() {
		t.Errorf("%s: docs/architecture.md has the import rules, and says where a package goes", violation)
	}
}

func TestLayersHaveNoCycle(t *testing.T) {
	for layer := range direct {
		if slices.Contains(importable(layer), layer) {
			t.Errorf("%s may import a layer that may import it", layer)
		}
	}
}

func TestViolations(t *testing.T) {
	imports := graph{
		"addon": {"dispatch", "hub/rollout"}, "hub": {"addon", "hub/keys", "internal/component/record", "agent/hash", "test/courier"},
		"agent": {"internal/component/record", "shared/sign", "internal/packages/content"}, "internal/component/record": {"agent/hash"},
		"shared/sign": {"internal/platform/posix", "internal/protocol/chunk"}, "new": {"shared/sign"}, "internal/new": nil,
	}
	want := []string{
		"addon → hub/rollout", "agent → internal/packages/content", "hub → agent/hash", "hub → test/courier",
		"internal/component/record → agent/hash", "internal/new is in no layer", "new is in no layer", "shared/sign → internal/protocol/chunk",
	}
	if diff := cmp.Diff(want, imports.violations()); diff != "" {
		t.Error(diff)
	}
}

// CUE is large, and many programs and tests need only the signatures or the format of works.
func TestDispatchDoesNotLinkCUE(t *testing.T) {
	command := exec.CommandContext(t.Context(), "go", "list", "-deps", "./dispatch", "./dispatch/ocm", "./shared/sign")
	command.Dir = "../.."
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, module := range []string{"cuelang.org/", "github.com/kubevela/"} {
		if strings.Contains(string(out), module) {
			t.Errorf("dispatch or shared/sign depends on %s", module)
		}
	}
}
