package manifestset

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
)

func TestMain(m *testing.M) {
	workers.Serve()
	os.Exit(m.Run())
}

const (
	chartYAML     = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
	kustomization = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
	application   = "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: app}\n" +
		"spec: {components: [{name: web, type: helm, properties: {chart: ./c}}]}"
	crd = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: crd}, spec: {group: example.com, scope: Cluster,
  names: {kind: Shop}, versions: [{name: v1, schema: {openAPIV3Schema: {required: [size], properties: {size: {type: integer, default: 1}}}}}]}}`
)

func entry(dir string) string { return fmt.Sprintf(kptfileFormat, "web", dir) }

func object(name string) string {
	return `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "` + name + `"}}`
}

func list(items ...string) string {
	return `{"apiVersion": "v1", "kind": "List", "items": [` + strings.Join(items, ", ") + "]}"
}

func names(set *Set) string {
	var all []string
	for _, object := range set.Objects {
		all = append(all, object.GetName())
	}
	return strings.Join(all, " ")
}

func noticeFiles(notices []Notice) string {
	var all []string
	for _, notice := range notices {
		all = append(all, notice.File)
	}
	return strings.Join(all, " ")
}

func TestEveryFileIsDeliveredOrReported(t *testing.T) {
	for name, test := range map[string]struct {
		files                   content.Files
		objects, notices, chart string
	}{
		"repeated key": {objects: "last", notices: "a.yaml:4", files: content.Files{
			"Kptfile": entry("."), "a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: first\n  name: last\n",
		}},
		"JSON": {objects: "a b c d", files: content.Files{"a.json": "\ufeff" + object("a") + object("b"), "c.yml": object("c") + object("d")}},
		"Lists": {objects: "a b c allowed", notices: "empty.yaml", files: content.Files{
			"a.json": list(object("a"), list(object("b"))), "c.yaml": "{apiVersion: v1, kind: SecretList, items: [{metadata: {name: c}}]}",
			"d.yaml": "{apiVersion: example.com/v1, kind: AllowList, metadata: {name: allowed}, items: [x]}", "empty.yaml": list(),
		}},
		"namespaces":        {objects: "a a", files: content.Files{"a.yaml": object(`a", "namespace": "one`), "b.yaml": object(`a", "namespace": "two`)}},
		"CRD with defaults": {objects: "a crd", files: content.Files{"a.yaml": "{apiVersion: example.com/v1, kind: Shop, metadata: {name: a}}", "crd.yaml": crd}},
		"other files": {objects: "a", notices: "README.md b.yaml c/ logo.png settings.json values.yaml", files: content.Files{
			"a.yaml": object("a"), "README.md": "", "logo.png": "\x89\x00", "values.yaml": "kind: DaemonSet", "settings.json": "{ // [",
			".krmignore": "b.yaml", "b.yaml": object("b"), "c/Chart.yaml": chartYAML, "c/templates/a.yaml": "{{ if",
		}},
		"repeated object": {objects: "a", notices: "a.yaml:1", files: content.Files{"Kptfile": entry("."), "a.yaml": object("a"), "b.yaml": object("a")}},
		"entry point":     {objects: "a", notices: "prod2/b.yaml", files: content.Files{"Kptfile": entry("./prod/"), "prod/a.yaml": object("a"), "prod2/b.yaml": "{{"}},
		"overlay": {objects: "prod-a prod-logo", notices: "dev/kustomization.yaml", files: content.Files{
			"Kptfile": entry("prod"), "base/Kustomization": "resources: [ä b.yaml]", "base/ä b.yaml": object("a"), "dev/kustomization.yaml": kustomization,
			"prod/kustomization.yaml": kustomization + "namePrefix: prod-\nresources: [../base]\ncomponents: [../logo]\npatches: [{path: a.yaml}]",
			"prod/a.yaml":             object("a"), "logo/logo.png": "\x89\x00",
			"logo/kustomization.yml": "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n" +
				"configMapGenerator: [{name: logo, files: [logo.png], options: {disableNameSuffixHash: true}}]",
		}},
		"local kustomization": {objects: "a", notices: "kustomization.yaml:1", files: content.Files{
			"a.yaml": object("a"), "kustomization.yaml": kustomization + "metadata: {annotations: {config.kubernetes.io/local-config: 'true'}}\nnamePrefix: x",
		}},
		"Kustomization of Flux": {objects: "a", files: content.Files{
			"kustomization.yaml": "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: a}}",
		}},
		"chart": {chart: ".", files: content.Files{"Chart.yaml": chartYAML, "crds/a.yaml": crd}},
		"chart with Application": {chart: "c", objects: "app", notices: "b.yaml:1", files: content.Files{
			"Kptfile": entry("c"), "c/Chart.yaml": chartYAML, "app.yaml": application, "b.yaml": object("b"),
		}},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Must(t, content.Check(test.files))
			set, err := Of(t.Context(), test.files)
			testkit.Must(t, err)
			testkit.Must(t, set.Check())
			if names(set) != test.objects || noticeFiles(set.Notices) != test.notices || set.Chart != test.chart {
				t.Errorf("got objects %q, chart %q and notices %v", names(set), set.Chart, set.Notices)
			}
		})
	}
}

func TestOfRejectsUndeliverablePackages(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("kustomize requested %s", r.URL) }))
	defer server.Close()
	onDisk := write(t, content.Files{"a.yaml": object("a")})
	const file = "kustomization.yaml"
	for want, files := range map[string]content.Files{
		"a.json:1: invalid JSON":                  {"a.json": object("a")[:30]},
		"a.yaml:1: metadata.name is missing":      {"a.yaml": list(object(""))},
		"needs a list of items":                   {"a.yaml": "{apiVersion: v1, kind: List, item: []}"},
		"twice, at a.json:1 and at b.yaml:1":      {"a.json": object("a"), "b.yaml": list(object("a"))},
		"not a directory of the package":          {"Kptfile": entry("../x")},
		"kustomizations in base, prod":            {"base/" + file: kustomization, "prod/" + file: kustomization},
		"../base is outside the package":          {file: "resources: [../base]", "base/" + file: kustomization},
		"a.yaml is not in the package":            {file: "resources: [" + onDisk + "/a.yaml]"},
		"?ref=v1: the package is not complete":    {file: "resources:\n- " + server.URL + "/a/b.git//c?ref=v1"},
		"patch.yaml: the package is not complete": {file: "patches:\n- path: " + server.URL + "/patch.yaml"},
		"chart a: the package is not complete":    {file: "helmCharts: [{name: a, repo: '" + server.URL + "'}]"},
		"plugins are not supported": {file: "generators: [a.yaml]", "a.yaml": "apiVersion: example.com/v1\nkind: A\n" +
			"metadata: {name: a, annotations: {config.kubernetes.io/function: 'exec: {path: ./plugin}'}}"},
	} {
		testkit.Must(t, content.Check(files))
		if _, err := Of(t.Context(), files); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestValueTypesMatchKubectl(t *testing.T) {
	for file, test := range map[string][2]string{
		"a.yaml": {`{9000: a, b: 2024-01-01, c: yes, d: "no", e: 0644}`, `{"9000":"a","b":"2024-01-01","c":true,"d":"no","e":420}`},
		"a.json": {`["\ud83d\ude00\/", 9007199254740993, 1e3, "on", null]`, `["😀/",9007199254740993,1000,"on",null]`},
	} {
		text := `{"apiVersion": "example.com/v1", "kind": "A", "metadata": {"name": "a"}, "spec": ` + test[0] + "}"
		set, err := Of(t.Context(), content.Files{"Kptfile": entry("."), file: text})
		testkit.Must(t, err)
		fields, err := set.Objects[0].Map()
		testkit.Must(t, err)
		if got, err := json.Marshal(fields["spec"]); err != nil || string(got) != test[1] {
			t.Errorf("%s: got %s, %v; want %s", file, got, err, test[1])
		}
	}
}

func TestLegacyRevisionsKeepTheirMeaning(t *testing.T) {
	set, err := Legacy(content.Files{
		"Kptfile": entry("."), "a.yaml": object("a"), "b.json": object("b"), "c.yaml": list(object("c")), "kustomization.yaml": "namePrefix: x\nresources: [a.yaml]",
	})
	testkit.Must(t, err)
	if names(set) != "a " || set.Objects[1].GetKind() != "List" {
		t.Errorf("got %q, want a and the unexpanded List", names(set))
	}
}

func TestChartArchiveIsDeterministic(t *testing.T) {
	files := content.Files{"Chart.yaml": chartYAML, "templates/a.yaml": "{{ 1 }}", "logo.png": "\xff", ".helmignore": "ci/\n*.bak"}
	nested := content.Files{"c2/other": "", "c/ci/a.yaml": "", "c/templates/a.bak": "", "c/templates/.swap": ""}
	for name, data := range files {
		nested["c/"+name] = data
	}
	files["Kptfile"] = entry(".")
	archive, err := Chart(files, ".")
	testkit.Must(t, err)
	if other, err := Chart(nested, "./c"); err != nil || !bytes.Equal(archive, other) {
		t.Errorf("the archives differ: %v", err)
	}
	if loaded, err := loader.LoadArchive(bytes.NewReader(archive)); err != nil || len(loaded.Templates) != 1 || len(loaded.Raw) != 4 {
		t.Errorf("Helm loads %+v: %v", loaded, err)
	}
}
