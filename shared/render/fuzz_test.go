package render

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// secondFile separates the two files of a definition's source.
const secondFile = "\n---\n"

func filesOf(source string) map[string]string {
	first, second, both := strings.Cut(source, secondFile)
	files := map[string]string{"template.cue": first}
	if both {
		files["health.cue"] = second
	}
	return files
}

// seeds calls add with the content of each matching file.
func seeds(f *testing.F, add func(text string), patterns ...string) {
	f.Helper()
	for _, pattern := range patterns {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			f.Fatalf("no seeds at %s: %v", pattern, err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				f.Fatal(err)
			}
			add(string(text))
		}
	}
}

func fuzzContext() cue.Context {
	return cue.Context{Name: "shop-web", Namespace: "shop", AppName: "shop", ComponentName: "web"}.With(map[string]any{"revision": "r1"})
}

// FuzzDefinition compiles and renders arbitrary component definitions.
func FuzzDefinition(f *testing.F) {
	seeds(f, func(text string) { f.Add(text) }, "testdata/parameters/*.cue", "testdata/definitions/*.cue",
		"../../examples/definitions/component/*.cue", "../../examples/definitions/component/*/template.cue")
	for _, source := range []string{shop, v1Schema, pod, "", "parameters: {\n---\n}", "outputs: [{name: \"a\", value: {}}]", "output: {apiVersion: \"v1\", kind: \"A\", metadata: 1}"} {
		f.Add(source)
	}
	f.Fuzz(func(t *testing.T, source string) {
		fuzzing.Within(t, func() {
			cue.FindHeader([]byte(source))
			compiler := NewCompiler()
			component, err := compiler.Component(newDefinition("web", source))
			_, again := compiler.Component(newDefinition("web", source))
			if textOf(err) != textOf(again) {
				t.Errorf("compiled twice:\n%v\n%v", err, again)
			}
			if err != nil {
				fuzzing.Refused(t, err, source)
				return
			}
			for _, properties := range []string{"", `{"image":"a:1","port":80,"name":"x"}`} {
				req := Request{Type: "web", Component: component, Properties: jsonOrNil(properties), Context: fuzzContext()}
				fuzzed{Request: req, input: []string{source, properties}}.check(t)
				if err := component.CheckParameters(req.Properties); err != nil {
					fuzzing.Refused(t, err, source)
				}
				component.Unknown(req.Properties)
			}
		})
	})
}

// FuzzTrait applies arbitrary traits and properties to components of both shapes.
func FuzzTrait(f *testing.F) {
	seeds(f, func(text string) {
		f.Add(text, `{"image":"a:1","name":"side","size":"small","team":"t","title":"x","n":1}`)
	}, "testdata/traits/*.cue", "../../examples/definitions/trait/*.cue", "../../examples/definitions/trait/*/*.cue")
	compiler := NewCompiler()
	var components []*Component
	for _, source := range []string{shop, pod} {
		component, err := compiler.Component(newDefinition("web", source))
		if err != nil {
			f.Fatal(err)
		}
		components = append(components, component)
	}
	f.Fuzz(func(t *testing.T, source, properties string) {
		fuzzing.Within(t, func() {
			trait, err := NewCompiler().Trait(definition.Trait{Definition: newDefinition("change", source)})
			if err != nil {
				fuzzing.Refused(t, err, source)
				return
			}
			traits := []AppliedTrait{{Type: "change", Definition: trait, Properties: jsonOrNil(properties)}}
			for i, componentProperties := range []string{`{"image":"a"}`, `{}`} {
				req := Request{Type: "site", Component: components[i], Properties: []byte(componentProperties), Traits: traits, Context: fuzzContext()}
				if err := Check(req); err != nil {
					fuzzing.Refused(t, err, source, properties)
				}
				fuzzed{Request: req, input: []string{source, properties}}.check(t)
			}
			trait.Unknown([]byte(properties))
		})
	})
}
