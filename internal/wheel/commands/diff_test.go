package commands

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/preview"
)

// CI interprets exit code 1 as a difference, so errors must not use it.
func TestDiffErrorsExitWith2(t *testing.T) {
	for args, want := range map[string]string{
		"diff":                             "specify what to compare",
		"diff -f missing.yaml":             "missing.yaml",
		"diff --frobnicate":                "unknown flag",
		"diff --git missing":               "reading the git checkout in missing",
		"diff --git . -f a.yaml":           "cannot be combined with --filename",
		"diff --git . --branch=":           "--branch is empty",
		"diff --git . -o xml":              "unknown output",
		"diff --branch main":               "need --git",
		"diff --live":                      "add --context CLUSTER",
		"diff --cluster a -f -":            "need --live",
		"diff -A":                          "--all-namespaces needs --live",
		"diff --live --context missing":    "missing",
		"diff deploy a missing --live":     "add --context CLUSTER",
		"diff changeorder":                 "accepts 1 arg",
		"diff changeorder a -o xml":        "unknown output",
		"diff packagerevision missing":     "missing",
		"deploy a missing --dry-run":       "missing",
		"deploy Invalid missing --dry-run": "not a valid NAME",
	} {
		command := rootCommand()
		command.SetArgs(strings.Fields(args))
		command.SetOut(io.Discard)
		command.SetErr(io.Discard)
		var exit *exitError
		if err := command.ExecuteContext(t.Context()); !errors.As(err, &exit) || exit.code != exitUnknown || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want exit code 2 and %q", args, err, want)
		}
	}
}

func TestReadObjectsFromFolderAndStdin(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a.yaml", "b.yml", "c.json", "d.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(`{"kind": "Application"}`), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if objects, err := readObjects(strings.NewReader("kind: Application"), []string{dir, "-"}); err != nil || len(objects) != 4 {
		t.Errorf("got %d objects and %v, want three files and standard input", len(objects), err)
	}
}

func TestDiffExitCodes(t *testing.T) {
	for want, effect := range []preview.Effect{{}, {Unknown: []string{"a value"}}, {Errors: []string{"a chart"}}} {
		for _, output := range []string{"", "json", "markdown"} {
			command, exit := diffCommand(), &exitError{}
			command.SetOut(io.Discard)
			err := printDiff(command, &preview.Report{Groups: []*preview.Group{{Clusters: []string{"a"}, Effect: effect}}}, output)
			if err != nil && !errors.As(err, &exit) || exit.code != want {
				t.Errorf("%+v as %q: got %v with exit code %d, want %d", effect, output, err, exit.code, want)
			}
		}
	}
}
