package content_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

const kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n"

func configMap(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\n"
}

func TestCheckErrors(t *testing.T) {
	var aliases strings.Builder
	aliases.WriteString("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\na0: &a0 [x, x, x, x, x, x, x, x, x, x]\n")
	for i := range 9 {
		fmt.Fprintf(&aliases, "a%d: &a%d [%s]\n", i+1, i+1, strings.TrimSuffix(strings.Repeat(fmt.Sprintf("*a%d, ", i), 10), ", "))
	}
	longText, documents := "a: &a "+strings.Repeat("x", 1<<20)+"\n", content.Files{}
	repeated := func(times int) string { return "b: [" + strings.Repeat("*a, ", times-1) + "*a]\n" }
	for i := range 100 {
		documents[fmt.Sprint(i, ".yaml")] = configMap(fmt.Sprint("x", i)) + "a: &a " + strings.Repeat("x", 10<<10) + "\n" + repeated(100)
	}
	nested := func(line string) string {
		return configMap("x") + "data: " + strings.Repeat("[", 3900) + "\n" + strings.Repeat(line, 10_000) + strings.Repeat("]", 3900)
	}
	for _, test := range []struct {
		name  string
		files content.Files
		want  string
	}{
		{"invalid YAML", content.Files{"a.yaml": "a: b\n  c: d\n"}, "a.yaml:2: mapping values are not allowed"},
		{"a path out of the package", content.Files{"../a.yaml": ""}, "leads out of the package"},
		{"an indirect path out of the package", content.Files{"a/../../b": ""}, "leads out of the package"},
		{"an absolute path", content.Files{"/etc/passwd": ""}, "must be relative"},
		{"a Windows path", content.Files{`..\a.yaml`: ""}, `separated by "/"`},
		{"git's own data", content.Files{"a/.git/config": ""}, "git keeps its own data"},
		{"names that differ in case", content.Files{"a.yaml": "", "A.yaml": ""}, "A.yaml and a.yaml differ only in case"},
		{"folders that differ in case", content.Files{"Sub/a": "", "sub/b": ""}, "Sub and sub differ only in case"},
		{"a file that is a folder", content.Files{"a": "", "a/b": ""}, "a is a file, and a folder of a/b"},
		{"a binary manifest", content.Files{"a.yaml": "\x89PNG\x00"}, "a.yaml:1: invalid leading UTF-8"},
		{"a Kptfile of another version", content.Files{"Kptfile": strings.Replace(kptfile, "/v1", "/v1alpha2", 1)}, "Kptfile:1: the Kptfile is kpt.dev/v1alpha2"},
		{"the same object twice", content.Files{"a.yaml": configMap("x"), "b.yaml": configMap("y") + "---\n" + configMap("x")}, "ConfigMap x is in the package twice, at a.yaml:1 and at b.yaml:6"},
		{"an object without a kind", content.Files{"a.yaml": "apiVersion: v1\nmetadata: {name: x}\n"}, "a.yaml:1: kind is missing"},
		{"a List without a kind", content.Files{"a.yaml": "apiVersion: v1\nitems: []\n"}, "a.yaml:1: kind is missing"},
		{"an object without a name", content.Files{"a.yaml": "apiVersion: v1\nkind: Secret\n"}, "a.yaml:1: metadata.name is missing"},
		{"a field twice", content.Files{"a.yaml": configMap("x") + "data: {}\ndata: {a: b}\n"}, "a.yaml:6: data is already set on line 5"},
		{"aliases that expand without limit", content.Files{"a.yaml": aliases.String()}, "expand to more than 1000000 values"},
		{"aliases of a long text", content.Files{"a.yaml": configMap("x") + longText + repeated(1000)}, "a.yaml:6: the aliases and indented lines expand to more than"},
		{"aliases of a long comment", content.Files{"a.yaml": configMap("x") + "a: &a x # " + strings.Repeat("x", 1<<20) + "\n" + repeated(1000)}, "expand to more than"},
		{"aliases of a long tag", content.Files{"a.yaml": configMap("x") + "a: &a !" + strings.Repeat("x", 1<<20) + " x\n" + repeated(1000)}, "expand to more than"},
		{"aliases of many documents", documents, "expand to more than"},
		{"deeply indented comments", content.Files{"a.yaml": nested("a, # b\n")}, "a.yaml:5: the aliases and indented lines expand to more than"},
		{"deeply indented lines", content.Files{"a.yaml": nested("'a\n\na',\n")}, "a.yaml:5: the aliases and indented lines expand to more than"},
		{"excessive nesting", content.Files{"a.yaml": configMap("x") + "data: " + strings.Repeat("{a: ", 3000) + strings.Repeat("}", 3000)}, "a.yaml:5: the value is too deep"},
		{"an alias to itself", content.Files{"a.yaml": configMap("x") + "data: &d\n  a: *d\n"}, "a.yaml:"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if err := content.Check(test.files); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got error %v, want one with %q", err, test.want)
			}
		})
	}
}

func TestCheckAcceptsValidPackages(t *testing.T) {
	files := content.Files{
		"Kptfile": kptfile, "README.md": "# Web\n", "values.yaml": "replicas: 3\n", "kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n",
		"a.yaml": "# only a comment\n", "db/Kptfile": kptfile, "db/a.yaml": configMap("x"), "b.yaml": configMap("x"),
		"c.yaml": configMap("z") + "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [*a, *a]\n",
	}
	if err := content.Check(files); err != nil {
		t.Error(err)
	}
	const value = "- a value of a usual length\n"
	full := configMap("x") + "long: " + strings.Repeat("x", content.MaxUnpacked/2) + "\ndata:\n" + strings.Repeat(value, content.MaxUnpacked/2/len(value))
	if err := content.Check(content.Files{"a.yaml": full}); err != nil {
		t.Errorf("maximum-size file: %v", err)
	}
}

func TestArchivesKeepFilesAndRefuseBombs(t *testing.T) {
	files := content.Files{"Kptfile": kptfile, "a/b.yaml": configMap("x")}
	archive, err := content.Pack(files)
	if err != nil {
		t.Fatal(err)
	}
	unpacked, err := content.Unpack(archive)
	if err != nil || unpacked.Hash() != files.Hash() {
		t.Errorf("got %v, %v; want %v", unpacked, err, files)
	}
	bomb, err := content.Pack(content.Files{"zeros": strings.Repeat("0", 33<<20)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := content.Unpack(bomb); err == nil || !strings.Contains(err.Error(), "more than 12 MiB") {
		t.Errorf("a bomb of %d bytes: %v", len(bomb), err)
	}
}

func TestWritePreservesUnchangedFiles(t *testing.T) {
	text := "# kept\napiVersion:   v1\nkind: ConfigMap\nmetadata: {name: x}   # as it was\ndata:\n    a:   b\n"
	files := content.Files{"a.yaml": text, "b.yaml": configMap("y") + "data:\n    a: b # stays\n"}
	resources, err := files.Resources()
	if err != nil {
		t.Fatal(err)
	}
	value, err := resources[1].Pipe(yaml.Lookup("data", "a"))
	if err != nil {
		t.Fatal(err)
	}
	value.YNode().Value = "c"
	written, err := files.Write(resources)
	if err != nil {
		t.Fatal(err)
	}
	if written["a.yaml"] != text {
		t.Errorf("a.yaml changed to:\n%s", written["a.yaml"])
	}
	if want := configMap("y") + "data:\n    a: c # stays\n"; written["b.yaml"] != want {
		t.Errorf("b.yaml is:\n%swant:\n%s", written["b.yaml"], want)
	}
	if written, err = files.Write(resources[:1]); err != nil || written["b.yaml"] != "" {
		t.Errorf("the file of a removed object is still there: %v, %v", written, err)
	}
}

func TestLegacyIgnorePatterns(t *testing.T) {
	for _, patterns := range []string{"\ufeffa.yaml\n", "# skip\ra.yaml\r"} {
		files := content.Files{content.IgnoreFile: patterns, "a.yaml": configMap("a")}
		if old, err := files.YAMLDocuments(); err != nil || len(old) != 1 {
			t.Errorf("%q: an old revision has %d objects: %v", patterns, len(old), err)
		}
		if now, err := files.Resources(); err != nil || len(now) != 0 {
			t.Errorf("%q: a new revision has %d objects: %v", patterns, len(now), err)
		}
	}
}

func TestKptfileMustNotBeList(t *testing.T) {
	if err := content.Check(content.Files{"Kptfile": "apiVersion: v1\nkind: List\nitems: []\n"}); err == nil || !strings.Contains(err.Error(), "must be a Kptfile") {
		t.Errorf("got %v", err)
	}
}
