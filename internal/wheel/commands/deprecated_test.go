package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDeprecatedAliases(t *testing.T) {
	run := func(args ...string) (string, string) {
		t.Helper()
		var out, warnings strings.Builder
		root := rootCommand()
		root.PersistentPreRunE = nil // it sets variables that other tests read
		root.SetOut(&out)
		root.SetErr(&warnings)
		root.SetArgs(args)
		if err := root.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		return out.String(), warnings.String()
	}
	file := func(content string) string {
		name := filepath.Join(t.TempDir(), "file.yaml")
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	component := file(`apiVersion: core.wheelwright.dev/v1alpha1
kind: Component
metadata: {name: db}
spec: {type: database, properties: {image: db, schema: "7"}}`)
	values := file("workflow: {migration: from-the-file}")
	out, warnings := run("render", "-f", component, "--definitions", "../../../examples/migration/definitions", "--context", values)
	if !strings.Contains(out, "migrated-by: from-the-file") || strings.Contains(out, "deprecated") || !strings.Contains(warnings, "use --values") {
		t.Errorf("render --context printed\n%s\nand warned %q", out, warnings)
	}
	if out, _ := run("hub", "reseal", "--help"); !strings.Contains(out, resignCommand().Long) {
		t.Errorf("hub reseal is not re-sign:\n%s", out)
	}
	for command, alias := range map[string]string{"hub": "reseal", "render": "--context"} {
		if out, _ := run(command, "--help"); strings.Contains(out, alias) {
			t.Errorf("the help of %s shows %s", command, alias)
		}
	}
}
