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

// These definitions are rejected before they can exhaust resources. The ones in testdata/hostile/bombs are not, and
// need a worker's time and memory limits.
func TestHostileDefinitions(t *testing.T) {
	files, err := filepath.Glob("testdata/hostile/refused/*.cue")
	if err != nil || len(files) == 0 {
		t.Fatalf("no hostile definitions: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".cue"), func(t *testing.T) {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			fuzzing.Within(t, func() {
				component, err := NewCompiler().Component(newDefinition("web", string(source)))
				if err == nil {
					_, err = Render(Request{Type: "web", Component: component, Context: fuzzContext()})
				}
				if err == nil {
					t.Error("got no error")
					return
				}
				fuzzing.Refused(t, err, string(source))
			})
		})
	}
}

// The hub parses definitions in its main process, so parsing must not evaluate them.
func TestParsingDoesNotEvaluateBombs(t *testing.T) {
	files, err := filepath.Glob("testdata/hostile/bombs/*.cue")
	if err != nil || len(files) == 0 {
		t.Fatalf("no bombs: %v", err)
	}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		fuzzing.Within(t, func() { cue.Composes(newDefinition("web", string(source)+"\n#mentioned: \"component\"")) })
	}
}

// Both shapes reject invalid objects with the same message.
func TestInvalidObjects(t *testing.T) {
	for object, want := range map[string]string{
		`apiVersion: "v1"`:                                          "the object has no kind",
		`apiVersion: "v1", kind: "A", metadata: 1`:                  "metadata must be a map",
		`apiVersion: "v1", kind: "A", metadata: null`:               "metadata must be a map",
		`apiVersion: "v1", kind: "A", metadata: name: 1`:            "metadata.name must be a string",
		`apiVersion: "v1", kind: "A", metadata: labels: a: 1`:       `metadata.labels: "a" must be a string, got 1`,
		`apiVersion: "v1", kind: "A", n: 12345678901234567890`:      "integer 12345678901234567890 does not fit into the 64 bits",
		`apiVersion: "v1", kind: "A", metadata: annotations: ["a"]`: "metadata.annotations must be a map of strings",
	} {
		for _, source := range []string{
			"parameters: {}\noutputs: [{name: \"a\", value: {" + object + "}}]",
			"parameter: {}\noutput: {" + object + "}",
		} {
			_, err := Render(request(t, source, ""))
			wantError(t, err, "web/template.cue:2:", want)
		}
	}
}

// Only the KEP shape requires apiVersion, because KubeVela renders objects without it.
func TestMissingAPIVersion(t *testing.T) {
	_, err := Render(request(t, "outputs: [{name: \"a\", value: kind: \"A\"}]", ""))
	wantError(t, err, "web/template.cue:1:", "the object has no apiVersion")
	if _, err := Render(request(t, "parameter: {}\noutput: kind: \"A\"", "")); err != nil {
		t.Error(err)
	}
}

// CUE misreads or rejects some valid JSON numbers and strings.
func TestJSONEdgeCases(t *testing.T) {
	const kep = "parameters: echo: _\noutputs: [{name: \"a\", value: {apiVersion: \"v1\", kind: \"A\", spec: echo: parameters.echo}}]"
	const v1 = "parameter: echo: _\noutput: {apiVersion: \"v1\", kind: \"A\", spec: echo: parameter.echo}"
	for echo, wantErr := range map[string]string{
		`1e999999999`:       "the number 1e999999999 is too large or too small",
		`[-1E400]`:          "the number 1E400 is too large or too small",
		`1e308`:             "",
		"\"\ufeffwindows\"": "",
		`"\ud83d\ude00"`:    "",
		`{"#a":1,"_b":2}`:   "",
		"\"\xff\"":          "properties are not valid UTF-8",
		strings.Repeat("[", cue.MaxDepth) + strings.Repeat("]", cue.MaxDepth): "properties nest deeper than the 1000 levels that are allowed",
	} {
		for _, source := range []string{kep, v1} {
			properties := `{"echo":` + echo + `}`
			rendering, err := Render(request(t, source, properties))
			if wantErr != "" {
				wantError(t, err, wantErr)
				continue
			}
			if err != nil {
				t.Errorf("%s: %v", properties, err)
				continue
			}
			checkEcho(t, []byte(properties), rendering)
		}
	}
}

func TestTopLevelLiteralIsRejected(t *testing.T) {
	for _, source := range []string{"8", `"text"`, "[1]", "parameters: {}\noutputs: []\n8"} {
		compiler := NewCompiler()
		_, err := compiler.Component(newDefinition("web", source))
		wantError(t, err, "web/template.cue:", "a definition consists of fields")
		_, err = compiler.Trait(definition.Trait{Definition: newDefinition("change", source)})
		wantError(t, err, "change/template.cue:", "a definition consists of fields")
	}
}

func TestBuiltinErrorIncludesCause(t *testing.T) {
	_, err := Render(request(t, `import "strconv"
#n: strconv.Atoi("many")
parameters: {}
outputs: [{name: "a", value: {apiVersion: "v1", kind: "A", n: #n}}]`, ""))
	wantError(t, err, "web/template.cue:2:5", "error in call to strconv.Atoi", `parsing "many": invalid syntax`)
}
