package peerimport

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
)

const repo = "https://git.example.com/platform.git"

func TestMain(m *testing.M) {
	workers.Serve()
	os.Exit(m.Run())
}

func configMap(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "}\n"
}

func chart(dir string, files content.Files) content.Files {
	files[dir+"/Chart.yaml"], files[dir+"/values.yaml"] = "{apiVersion: v2, name: web, version: 1.0.0}", "{}"
	files[dir+"/templates/a.yaml"] = configMap("a")
	return files
}

func write(t *testing.T, files content.Files) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

// imported holds a Result and its printed output.
type imported struct {
	*testing.T
	*Result
	output, report, steps string
}

func importDir(t *testing.T, dir string, options Options) imported {
	t.Helper()
	options.Inputs, options.Root, options.Repo, options.LocalCluster, options.ClusterSet = []Input{{Path: dir, IsDir: true}}, dir, repo, "local", "default"
	result, err := Convert(t.Context(), options)
	testkit.Must(t, err)
	var output strings.Builder
	testkit.Must(t, result.Print(&output))
	if output.Len() > 0 {
		_, err = hubset.Of(t.Context(), content.Files{"all.yaml": output.String()}, hubset.Account{Namespace: "fleet", Name: "fleet"})
		testkit.Must(t, err)
	}
	lines, _ := result.Report()
	return imported{t, result, output.String(), strings.Join(lines, "\n"), strings.Join(result.Handover("APPLY"), "\n")}
}

func importFiles(t *testing.T, files content.Files, options Options) imported {
	t.Helper()
	return importDir(t, write(t, files), options)
}

// hasSpaces compares all specs, without their packages, and without the address of this repository.
func (i imported) hasSpaces(want map[string]string) {
	i.Helper()
	for _, space := range i.Spaces() {
		name := space.Namespace + "/" + space.Name
		var got values
		testkit.Must(i.T, unmarshal(toJSON(space.Spec), &got))
		if delete(got, "package"); space.Spec.Git.Repo == repo {
			delete(got["git"].(values), "repo")
		}
		expected, err := parseValues(name, want[name])
		testkit.Must(i.T, err)
		if string(toJSON(got)) != string(toJSON(expected)) {
			i.Errorf("Space %s is\n%s\nwant\n%s\nafter\n%s", name, toJSON(got), toJSON(expected), i.report)
		}
		delete(want, name)
	}
	for name := range want {
		i.Errorf("Space %s is missing after\n%s", name, i.report)
	}
}

// hasInOrder checks that a text has all parts, one after the other.
func (i imported) hasInOrder(text string, parts ...string) {
	i.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			i.Errorf("%q is missing or too early in\n%s", part, text)
			return
		}
	}
}

func (i imported) reports(parts ...string) {
	i.Helper()
	for _, part := range parts {
		i.hasInOrder(i.report, part)
	}
}

func TestUnusedFieldsAreReported(t *testing.T) {
	type sample struct {
		header
		Spec struct {
			Used, Forgotten field[string]
			List            field[[]struct{ Name string }]
			Nested          struct{ Used field[bool] }
			Values          field[values]
		}
	}
	o := &origin{kind: kindKustomization}
	convert(o, []byte(`{"metadata": {"name": "a", "uid": "1"}, "status": {"a": 1}, "spec": {"used": "a", "forgotten": "private", "empty": {}, "off": false,
		"list": [{"name": "a"}, {"name": "b", "extra": 1}], "nested": {"used": true, "new": 1}, "values": {"any": 1}, "force": false, "interval": "1m", "kubeConfig": {"a": 1}}}`),
		func(s *sample) error {
			s.Spec.Used.get()
			s.Spec.List.get()
			s.Spec.Nested.Used.get()
			s.Spec.Values.get()
			return nil
		})
	var paths []string
	for _, line := range append(o.gaps, o.notes...) {
		path, _, _ := strings.Cut(line, ": ")
		paths = append(paths, path)
	}
	if got := strings.Join(paths, " "); got != "spec.forgotten spec.kubeConfig spec.list[1].extra spec.nested.new spec.off spec.interval" || len(o.notes) != 1 {
		t.Errorf("the gaps are %q, and the notes %q", o.gaps, o.notes)
	}
	if text := strings.Join(o.gaps, "\n"); strings.Contains(text, "private") || !strings.Contains(text, "select it in spec.target") {
		t.Errorf("the gaps must name equivalents, and no values: %s", text)
	}
}

func TestUntrustedInputIsContained(t *testing.T) {
	outside := write(t, content.Files{"values.yaml": "password: hunter2", "a.yaml": configMap("hunter2")})
	dir := write(t, chart("chart", content.Files{
		"apps.yaml": argoApp("up", "path: ../outside", "") + argoApp("linked", "path: link", "") + argoApp("values", "path: chart, helm: {valueFiles: [../../values.yaml]}", "") +
			argoApp("base", "path: overlay", "") + argoApp(`"a; rm -rf $HOME'\nkind: Secret"`, "path: plain", "") +
			strings.Replace(argoApp("token", "path: plain", ""), "https://", "https://user:hunter2@", 1) +
			argoSet("env", "goTemplate: true", "[{list: {elements: [{}]}}]", `'{{env "HOME"}}'`, "path: plain"),
		"overlay/kustomization.yaml": "resources: [../../outside]", "plain/a.yaml": configMap("a"),
		"bomb.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: bomb}\na: &a [*a]\n",
	}))
	testkit.Must(t, os.Symlink(outside, filepath.Join(dir, "link")))
	result := importDir(t, dir, Options{})
	result.reports("argocd/up: not converted\n  not converted: the path ../outside is outside", "argocd/linked: not converted", "the path ../values.yaml is outside",
		"argocd/base: partly converted", `function "env" not defined`, "bomb.yaml: not converted")
	result.hasInOrder(result.steps, `applications.argoproj.io 'a; rm -rf $HOME'\'' kind: Secret' -n argocd`)
	if all := result.output + result.report + result.steps; strings.Contains(all, "hunter2") || strings.Contains(all, "\nkind: Secret") {
		t.Errorf("the result has a secret, or text that has left its comment:\n%s", all)
	}
	testkit.Must(t, os.Symlink(outside, filepath.Join(dir, "shop")))
	if err := result.Write(dir, true); err == nil {
		t.Error("files are written through a link")
	}
}
