package main

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spf13/cobra"
)

// expect checks that there is exactly one finding for each text.
func expect(t *testing.T, findings report, err error, want ...string) {
	t.Helper()
	if err != nil || len(findings) != len(want) {
		t.Fatalf("got %q, %v, want %q", findings, err, want)
	}
	for _, text := range want {
		if !slices.ContainsFunc(findings, func(finding string) bool { return strings.Contains(finding, text) }) {
			t.Errorf("got %q, want %q", findings, text)
		}
	}
}

func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir, contents := t.TempDir(), fstest.MapFS{}
	for name, content := range files {
		contents[name] = &fstest.MapFile{Data: []byte(content)}
	}
	if err := os.CopyFS(dir, contents); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCRDs(t *testing.T) {
	with := func(schema string) string {
		return tree(t, map[string]string{"manifests/crds/a_b.yaml": "spec: {versions: [{served: true, schema: {openAPIV3Schema: {" + schema + "}}}]}"})
	}
	const nested = `properties: {a: {properties: {b: {}}}}, x-kubernetes-validations: [{rule: "!self.?a.?b.hasValue() || self.a.b > 1"}]`
	const guarded = `properties: {a: {}}, x-kubernetes-validations: [{rule: "!has(self.a) || self.a > 1"}]`
	rule := func(text string) string { return `x-kubernetes-validations: [{rule: "` + text + `"}]` }
	for _, c := range [][]string{ // old, current, findings
		{rule("self.all(c, size(c.a) < 9)"), rule("self.all(c, has(c.b) || size(c.a) < 9)")},
		{rule("self.all(c, size(c.a) < 9)"), rule("self.all(c, has(c.b) || size(c.a) < 8)"), "new rule"},
		{rule("self.all(c, c.a) == false"), rule("self.all(c, has(c.b) || c.a) == false"), "new rule"},
		{rule("self.a > 1"), rule("has(self.b) || self.a > 1")},
		{rule("self.a > 1"), rule("has(self.b) || self.a > 2"), "new rule"},
		{rule("self.a ? self.c : self.d"), rule("has(self.b) || self.a ? self.c : self.d"), "new rule"},
		{"properties: {a: {}}", "properties: {a: {}, b: {required: [c]}}"},
		{"items: {properties: {a: {}}}", "items: {properties: {b: {}}}", "[*].a: removed"},
		{"additionalProperties: {type: string}", "additionalProperties: {type: integer}", "type changed"},
		{"required: [a]", "required: [b]", ".b: now required"},
		{"enum: [a, b]", "enum: [a, c]", `"b" removed`},
		{"enum: [a], pattern: a, maxLength: 5, minimum: 2", "maxLength: 6, minimum: 1"},
		{"maxLength: 6", "enum: [a], pattern: a, maxLength: 5, minimum: 2", "enum", "pattern", "maxLength", "minimum"},
		{"default: 1", "default: 2", "default"},
		{"properties: {status: {}, spec: {}}", "properties: {status: {default: {}}, spec: {default: {}}}", ".spec: default"},
		{"x-kubernetes-preserve-unknown-fields: true", "", "pruning"},
		{"", guarded},
		{"properties: {a: {}}", nested},
		{"properties: {a: {properties: {b: {}}}}", nested, "new rule"},
		{"properties: {a: {}}", guarded, "new rule"},
	} {
		var findings report
		err := findings.crds(with(c[0]), with(c[1]))
		expect(t, findings, err, c[2:]...)
	}
	var findings report
	err := findings.crds(with(""), t.TempDir())
	expect(t, findings, err, "a_b.yaml: removed")
}

func TestCharts(t *testing.T) {
	with := func(values, template string) string {
		return tree(t, map[string]string{"manifests/charts/c/values.yaml": values, "manifests/charts/c/templates/t.yaml": template})
	}
	var findings report
	err := findings.charts(with("{a: {b: 1, c: 1}, d: [], e: 1}", ".Values.a .Values.e"), with("{a: {b: 1, new: 1}, d: {}, e: 1}", ".Values.a"))
	expect(t, findings, err, ".a.c: removed", ".d: default changed", ".e: no template")
}

func TestCommands(t *testing.T) {
	with := func(change func(*cobra.Command)) helpFunc {
		return func(args ...string) (string, error) {
			root, group := &cobra.Command{Use: "wheel"}, &cobra.Command{Use: "hub"}
			leaf := &cobra.Command{Use: "sign", Aliases: []string{"s"}, Run: func(*cobra.Command, []string) {}}
			leaf.Flags().StringP("output", "o", "yaml", "format")
			root.AddCommand(group)
			group.AddCommand(leaf)
			change(leaf)
			var out strings.Builder
			root.SetOut(&out)
			root.SetErr(&out)
			root.SetArgs(append(slices.Clone(args), "--help"))
			err := root.Execute()
			return out.String(), err
		}
	}
	check := func(change func(*cobra.Command), want ...string) {
		t.Helper()
		var findings report
		err := findings.command([]string{"wheel"}, with(func(*cobra.Command) {}), with(change))
		expect(t, findings, err, want...)
	}
	check(func(c *cobra.Command) { c.Flag("output").Hidden = true })
	check(func(c *cobra.Command) { c.Use, c.Aliases = "new", []string{"sign", "s"} })
	check(func(c *cobra.Command) { c.Use = "new" }, "wheel hub sign: removed")
	check(func(c *cobra.Command) { c.Aliases = nil }, "alias s removed")
	check(func(c *cobra.Command) { c.ResetFlags() }, "--output removed")
	check(func(c *cobra.Command) { c.Flag("output").DefValue = "json" }, "--output changed")
	check(func(c *cobra.Command) { c.Flag("output").Shorthand = "" }, "--output changed")

	if got := parseHelp("Usage of hub:\n  -workers int\n    \tHow many. (default 8)\n").flags["workers"]; got != (flagUsage{"", "int", "8"}) {
		t.Errorf("a flag of package flag is read as %+v", got)
	}
}

func TestGoAPI(t *testing.T) {
	with := func(source string) string {
		return tree(t, map[string]string{"go.mod": "module example.com/m", "p/p.go": "package p;" + source, "internal/p.go": "package p;" + source})
	}
	var findings report
	err := findings.goAPI(t.Context(), with("func A() {}; func B() {}; func C() {}"), with("func A() {}; func B(int) {}; func D() {}"))
	expect(t, findings, err, "B: changed", "C: removed")
}

func TestGoAPIFollowsInternalPackages(t *testing.T) {
	const types = "type T struct{ A int; N []N; u U }; type N struct{ B int }; type U struct{ C int }; func (*T) M() {}"
	// with returns a module whose API mentions the types, which are in the given package.
	with := func(pkg, source, api string) string {
		return tree(t, map[string]string{
			"go.mod": "module example.com/m\ngo 1.26", pkg + "/t.go": "package " + path.Base(pkg) + ";" + source,
			"p/p.go": `package p; import q "example.com/m/` + pkg + `";` + api,
		})
	}
	const api = "func F(map[string]*q.T) {}"
	old := with("internal/a", types, api)
	for name, c := range map[string]struct {
		pkg, from, to string
		want          []string
	}{
		"moved and renamed":            {pkg: "internal/group/b"},
		"a new field":                  {"internal/b", "A int", "A, Z int", nil},
		"a type that no caller sees":   {"internal/b", "C int", "D int", nil},
		"a changed field":              {"internal/b", "A int", "A string", []string{"T.A: changed"}},
		"a changed field in its place": {"internal/a", "A int", "A string", []string{"T.A: changed"}},
		"a removed method":             {"internal/b", "M()", "m()", []string{"M, method set of *T: removed"}},
		"a nested type":                {"internal/b", "B int", "B int; X []int", []string{"N: old is comparable, new is not"}},
	} {
		t.Run(name, func(t *testing.T) {
			var findings report
			err := findings.goAPI(t.Context(), old, with(c.pkg, strings.Replace(types, c.from, c.to, 1), api))
			expect(t, findings, err, c.want...)
		})
	}
	t.Run("another type", func(t *testing.T) {
		var findings report
		err := findings.goAPI(t.Context(), old, with("internal/b", types, "func F(map[string]*q.N) {}"))
		expect(t, findings, err, "F: changed")
	})
	t.Run("an exported type that leaves an alias", func(t *testing.T) {
		exported := tree(t, map[string]string{"go.mod": "module example.com/m\ngo 1.26", "p/p.go": "package p; type T struct{ A int }; func F(T) {}"})
		for source, want := range map[string][]string{"type T struct{ A int }": nil, "type T struct{}": {"T.A: removed"}} {
			var findings report
			err := findings.goAPI(t.Context(), exported, with("internal/p", source, "type T = q.T; func F(T) {}"))
			expect(t, findings, err, want...)
		}
	})
}
