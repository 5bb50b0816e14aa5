package content_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// Each case writes the parsed objects into a file that contains text.
func TestWriteChangesOnlyWhatDiffers(t *testing.T) {
	const head = "apiVersion:   v1\nkind: ConfigMap\nmetadata: {name: a}\n"
	for name, test := range map[string]struct{ text, objects, want string }{
		"a value":                {"data:\n    a:   b   # why\n\n    c: d\n", "data:\n  a: x # why\n  c: d\n", "data:\n    a:   x   # why\n\n    c: d\n"},
		"style and order":        {"data: {a: 'b', c: d}\n", "data:\n  c: d\n  a: b\n", "data: {a: 'b', c: d}\n"},
		"significant quotes":     {"data: {a: no, b: 1}\n", "data: {a: 'no', b: '1'}\n", "data: {a: 'no', b: '1'}\n"},
		"fields":                 {"data:\n    # old\n    a: b\n    c: d\n\nz: 1\n", "data:\n  c: d\n  # new\n  e: [f]\nz: 1\n", "data:\n    c: d\n    # new\n    e: [f]\n\nz: 1\n"},
		"elements":               {"l:\n  -   name: a\n      v: 1\n  -   name: b\n", "l:\n- name: b\n- k: 2\n  name: a\n- name: c\n", "l:\n  -   name: b\n  -   k: 2\n      name: a\n  - name: c\n"},
		"brackets":               {"l: [ a,  b,\n  c ]\n", "l: [b, c, 'd, e']\n", "l: [ b,\n  c,\n  'd, e' ]\n"},
		"block scalars":          {"a: >\n    # one\n    two\n\nb: |\n    x\n", "a: \"# one two\\n\"\nb: |\n  y\n", "a: >\n    # one\n    two\n\nb: |\n  y\n"},
		"comments":               {"# one\na:   1 # two\n# three\n\nb:   2\n", "# uno\na: 1\n# tres\n\nb: 2 # dos\n", "# uno\na:   1\n# tres\n\nb:   2 # dos\n"},
		"merge keys":             {"a: &a {k:   1}\nb:   {}\n", "a: &a {k: 1}\nb: {}\nc:\n  <<: *a\n", "a: &a {k:   1}\nb:   {}\nc:\n  <<: *a\n"},
		"no last line end":       {"a: |\n  x", "a: x\n---\n" + configMap("b"), "a: x\n---\n" + configMap("b")},
		"folded text":            {"a: 1\n", "a: >-\n  b\n   c\nd: {e: }\n", "a: |-\n  b\n   c\nd: {e: null}\n"},
		"after an anchor":        {"a: &a # one\n    b:   1 # two\n", "a: &a # uno\n  c: 2\n  b: 1 # two\n", "a: &a # uno\n    c: 2\n    b:   1 # two\n"},
		"multiline plain scalar": {"a: one\n  two\nb:   1\n", "a: three\nb: 1\n", "a: three\nb:   1\n"},
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			objects, err := content.Parse("a.yaml", head+test.objects)
			if err != nil {
				t.Fatal(name, err)
			}
			written, err := content.Files{"a.yaml": strings.ReplaceAll(head+test.text, "\n", newline)}.Write(objects)
			if want := strings.ReplaceAll(head+test.want, "\n", newline); err != nil || written["a.yaml"] != want {
				t.Errorf("%s: got %v and\n%q, want\n%q", name, err, written["a.yaml"], want)
			}
		}
	}
}

// For any input, the written file contains exactly the given objects.
func FuzzWrite(f *testing.F) {
	f.Add("a: &a\n  - b: 1 # c\n    d: |+\n      e\n\nf: *a\n", "a:\n- {b: 2}\n? f\n: [1, g: h]\n")
	f.Fuzz(func(t *testing.T, before, after string) {
		files := content.Files{"a.yaml": configMap("a") + before}
		objects, err := content.Parse("a.yaml", configMap("a")+after)
		if err != nil || len(objects) != 1 || content.Check(files) != nil {
			return
		}
		encoded, err := yaml.String(objects[0].YNode())
		if err != nil {
			return
		}
		want, err := content.Parse("a.yaml", encoded)
		if err != nil || len(want) != 1 || !yamltext.Equal(want[0].YNode(), objects[0].YNode()) { // the library cannot write every value
			return
		}
		written, err := files.Write(objects)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := written.Resources(); err != nil || len(got) != 1 || !yamltext.Equal(got[0].YNode(), objects[0].YNode()) {
			t.Errorf("got %v and %q", err, written["a.yaml"])
		}
	})
}
