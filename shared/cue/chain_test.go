package cue

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// testObject returns the CUE of an object with the given extra fields.
func testObject(rest string) string {
	return `{apiVersion: "v1", kind: "T", metadata: name: "x", ` + rest + `}`
}

// liveContext returns a context in which output db has the given status.
func liveContext(status map[string]any) Context {
	return Context{
		Name: "web", Namespace: "shop",
		Outputs: map[string]map[string]any{"db": {"status": status}, "my-db": {"status": status}},
		Status:  map[string]map[string]any{"db": status},
	}
}

func TestOutputsWaitForReferences(t *testing.T) {
	full := map[string]any{"host": "h", "port": 1, "list": []any{"a"}, "ready": true}
	const missing = "context.outputs.db.status.host"
	for name, tc := range map[string]struct {
		// head precedes the outputs, and value holds the fields of output app.
		head, value string
		// waits lists the references that block app while the status is empty.
		waits []string
	}{
		"a field":                    {"", "v: context.outputs.db.status.host", []string{missing}},
		"a name in brackets":         {"", `v: context.outputs["db"].status.host`, []string{`context.outputs["db"].status.host`}},
		"a name that needs brackets": {"", `v: context.outputs["my-db"].status.host`, []string{`context.outputs["my-db"].status.host`}},
		"context.status":             {"", "v: context.status.db.host", []string{"context.status.db.host"}},
		"within a string":            {"", `v: "http://\(context.outputs.db.status.host):80"`, []string{missing}},
		"within a call":              {`import "strings"`, "v: strings.ToUpper(context.outputs.db.status.host)", []string{missing}},
		"within a sum":               {"", "v: context.outputs.db.status.port + 1", []string{"context.outputs.db.status.port"}},
		"under a condition":          {"", "if context.outputs.db.status.ready {v: 1}", []string{"context.outputs.db.status.ready"}},
		"a list":                     {"", "v: [for x in context.outputs.db.status.list {x}]", []string{"context.outputs.db.status.list"}},
		"an item":                    {"", "v: context.outputs.db.status.list[0]", []string{"context.outputs.db.status.list[0]"}},
		"via a field":                {"_db: context.outputs.db", "v: _db.status.host", []string{missing}},
		"via a parenthesized field":  {"_host: (context.outputs.db.status.host)", "v: _host", []string{missing}},
		"via a let":                  {"let db = context.outputs.db.status", "v: db.host", []string{missing}},
		"via two lets":               {"let c = context\nlet db = c.outputs.db", "v: db.status.host", []string{missing}},
		"via an expression":          {`_url: "http://\(context.outputs.db.status.host)"`, "v: _url", []string{missing}},
		"via the whole context":      {"let all = context.outputs", "v: all.db.status.host", []string{missing}},
		"two references":             {"", "v: context.outputs.db.status.host, w: context.status.db.port", []string{missing, "context.status.db.port"}},
		"duplicate reference":        {"", "v: context.outputs.db.status.host, w: context.outputs.db.status.host", []string{missing}},
		"with a default":             {"", `v: *context.outputs.db.status.host | "none"`, nil},
		"existence check":            {"", "if context.outputs.db.status.host != _|_ {v: context.outputs.db.status.host}", nil},
	} {
		t.Run(name, func(t *testing.T) {
			template := compile(t, tc.head+"\nparameters: {}\noutputs: [{name: \"app\", value: "+testObject(tc.value)+"}, {name: \"db\", value: "+strings.Replace(testObject(""), `"x"`, `"db"`, 1)+"}]")
			if names, all := template.Reads(); len(names) != 1 || all {
				t.Errorf("reads %v, all=%v, want one name", names, all)
			}
			outputs, err := template.Render(liveContext(map[string]any{}), nil)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, reference := range outputs[0].Waits {
				got = append(got, reference.Path)
			}
			if diff := cmp.Diff(tc.waits, got); diff != "" {
				t.Errorf("waits for (-want +got):\n%s", diff)
			}
			if outputs[1].Object == nil || (outputs[0].Object == nil) != (tc.waits != nil) {
				t.Errorf("rendered %+v", outputs)
			}
			if initial, err := template.Render(Context{Name: "web"}, nil); err != nil || len(initial) != 2 {
				t.Errorf("before anything is live: %+v, %v", initial, err)
			}
			filled, err := template.Render(liveContext(full), nil)
			if err != nil || len(filled) != 2 || filled[0].Object == nil {
				t.Errorf("with a full status: %+v, %v", filled, err)
			}
		})
	}
}

// An unresolved conditional output must not block the others.
func TestConditionalOutputsWaitAlone(t *testing.T) {
	template := compile(t, `
parameters: {}
outputs: [
	if context.outputs.db.status.ready {{name: "first", value: {apiVersion: "v1", kind: "A"}}},
	for host in context.outputs.db.status.list {{name: host, value: {apiVersion: "v1", kind: "B", metadata: name: host}}},
	{name: "db", value: {apiVersion: "v1", kind: "C"}},
	{name: context.outputs.db.status.host, value: {apiVersion: "v1", kind: "D"}},
	context.outputs.db.status.entry,
	{name: "end", value: {apiVersion: "v1", kind: "E"}},
]`)
	names := func(context Context) string {
		outputs, err := template.Render(context, nil)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, output := range outputs {
			if output.Object == nil {
				output.Name = "(" + output.Name + ")"
			}
			names = append(names, output.Name)
		}
		return strings.Join(names, " ")
	}
	if got, want := names(liveContext(map[string]any{})), "(first) (outputs[1]) db (outputs[3]) (outputs[4]) end"; got != want {
		t.Errorf("with an empty status: got %q, want %q", got, want)
	}
	if got, want := names(liveContext(map[string]any{"ready": false, "list": []any{"a", "b"}, "host": "h",
		"entry": map[string]any{"name": "made", "value": map[string]any{"apiVersion": "v1", "kind": "F"}}})), "a b db h made end"; got != want {
		t.Errorf("with a full status: got %q, want %q", got, want)
	}
}

func TestWaitingOutputsReportErrors(t *testing.T) {
	const reads = "v: context.outputs.db.status.host"
	for name, tc := range map[string]struct {
		outputs string
		want    []string
	}{
		"a conflict": {`[{name: "a", value: ` + testObject(reads+", x: 1 & 2") + `}]`, []string{
			`webservice/template.cue:3:119: outputs[0].value.x: conflicting values 2 and 1`}},
		"unrelated incomplete value": {`[{name: "a", value: ` + testObject(reads+", x: string") + `}]`, []string{
			`webservice/template.cue:3:119: outputs[0].value.x: incomplete value string`}},
		"error in another output": {`[{name: "a", value: ` + testObject(reads) + `}, {name: "b", value: kind: "B"}]`, []string{
			`webservice/template.cue:3:130: outputs[1].value: the object has no apiVersion`}},
		"a value of another type": {`[{name: "a", value: ` + testObject("v: context.outputs.my.status.host & int") + `}]`, []string{
			`webservice/template.cue:3:117: outputs[0].value.v: conflicting values int and "x" (mismatched types int and string)`}},
		"cycle": {`[{name: "a", value: ` + testObject("v: context.outputs.b.x") + `}, {name: "b", value: ` + testObject("v: context.status.c.x") + `}, {name: "c", value: ` + testObject("v: context.outputs.b.x") + `}]`, []string{
			`webservice/template.cue:3:107: b: outputs read each other's live objects and none can be rendered first: b reads c reads b`}},
		"self-reference": {`[{name: "a", value: ` + testObject("v: context.outputs.a.x") + `}]`, []string{
			`webservice/template.cue:3:11: a: output a reads its own live object and cannot be rendered before that exists: give a default, as in *context.outputs... | ""`}},
		"not a list": {`{a: context.outputs.db}`, []string{`webservice/template.cue:3:1: outputs: outputs must be a list of {name, value}`}},
	} {
		t.Run(name, func(t *testing.T) {
			template := compile(t, "\nparameters: {}\noutputs: "+tc.outputs)
			context := Context{Name: "web", Outputs: map[string]map[string]any{"my": {"status": map[string]any{"host": "x"}}}}
			_, err := template.Render(context, nil)
			wantProblems(t, err, tc.want)
		})
	}
}

// References in health and exports do not order the outputs.
func TestReads(t *testing.T) {
	for source, want := range map[string]string{
		`outputs: []` + "\nisHealthy: context.outputs.a.status.x\nexports: x: context.status.b.x":   "[] false",
		`outputs: [{name: "a", value: {x: context.outputs.b.x, y: context.status["c"].y}}]`:         "[b c] false",
		`parameters: of: string` + "\n" + `outputs: [{value: x: context.outputs[parameters.of].x}]`: "[] true",
		`outputs: [for name, object in context.outputs {name: name}]`:                               "[] true",
		"_unused: context.outputs.a\noutputs: []":                                                   "[] false",
		"_a: x: {y: _b}\n_b: context.outputs.a.z\noutputs: [{value: _a}]":                           "[a] false",
	} {
		names, all := compile(t, source).Reads()
		if got := fmt.Sprint(names, all); got != want {
			t.Errorf("%s: got %s, want %s", source, got, want)
		}
	}
}

func TestFindCircle(t *testing.T) {
	for want, edges := range map[string]map[string][]string{
		"":      {"a": {"b", "c"}, "b": {"c"}, "c": {"none"}},
		"a":     {"a": {"a"}},
		"b c":   {"a": {"b"}, "b": {"c"}, "c": {"b"}},
		"a b c": {"a": {"b"}, "b": {"c"}, "c": {"a"}},
	} {
		if got := FindCycle(edges); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("in %v: got %v, want %s", edges, got, want)
		}
	}
}
