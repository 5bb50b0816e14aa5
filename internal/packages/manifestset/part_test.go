package manifestset

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func monorepo() content.Files {
	return content.Files{
		"shared/kustomization.yaml": "resources: [a.yaml]", "shared/a.yaml": object("a"), "other/a.yaml": object("other"),
		"app/README.md":                        "text",
		"app/overlays/dev/kustomization.yaml":  "resources: [../../../shared]\nnamePrefix: dev-",
		"app/overlays/prod/kustomization.yaml": "resources: [../../../shared]\nnamePrefix: prod-",
		"app/overlays/qa/kustomization.yaml":   "configMapGenerator: [{name: qa, envs: [.env], options: {disableNameSuffixHash: true}}]", "app/overlays/qa/.env": "A=b",
		"app/overlays/broken/kustomization.yaml": "resources: [a.yaml]", "app/overlays/broken/a.yaml": "kind: [",
		"app/plain/dev/a.yaml": object("a"), "app/plain/prod/a.yaml": object("a"), "app/plain/prod/b.yaml": object("b"),
		"app/web/Chart.yaml": chartYAML, "app/web/values.yaml": "a: 0", "app/web/values-dev.yaml": "a: 1", "app/web/values-unused.yaml": "a: 2",
		"app/web/clusters/eu.yaml": "a: 3", "app/web/clusters/us.yaml": "a: 4", "app/web/files/config.yaml": "a: 5", "common/prod.yaml": "a: 6",
	}
}

func readParts(t *testing.T, files content.Files, parts ...Part) *Folder {
	t.Helper()
	folder, err := Repository{Directory: "app", Package: "shop", Space: "shop", Parts: parts}.Read(files)
	testkit.Must(t, err)
	testkit.Must(t, content.Check(folder.Files))
	return folder
}

func TestEachPartDeliversOnlyItsOwnFiles(t *testing.T) {
	dev := Part{Path: "web", ValuesFiles: []string{"web/values.yaml", "web/values-dev.yaml"}}
	prod := Part{Path: "web", ValuesFiles: []string{"../common/prod.yaml", "web/clusters/${name}.yaml"}}
	folder := readParts(t, monorepo(), Part{Path: "overlays/dev"}, dev, prod)
	testkit.Must(t, folder.CheckParts(t.Context()))
	if _, has := folder.Files["other/a.yaml"]; has || noticeFiles(folder.Notices) != "app/README.md" {
		t.Errorf("the package has %v, without %v", folder.Files.Paths(), folder.Notices)
	}
	if got := fmt.Sprint(EntryPoints(folder.Files, folder.Parts)); got != "[app/overlays/dev app/web]" {
		t.Errorf("the entry points are %s", got)
	}
	// This includes parts that no Space selected when the package was read.
	for dir, want := range map[string]string{"overlays/dev": "dev-a", "./overlays/prod/": "prod-a", "overlays/qa": "qa", "plain/dev": "a", "plain/prod": "a b"} {
		selected, err := Select(t.Context(), folder.Files, Part{Path: dir})
		testkit.Must(t, err)
		if got := names(selected.Set); got != want {
			t.Errorf("%s delivers %q, want %q", dir, got, want)
		}
	}
	for _, part := range []Part{dev, prod, {Path: "web"}} {
		selected, err := Select(t.Context(), folder.Files, part)
		testkit.Must(t, err)
		if got := strings.Join(selected.Files.Paths(), " "); got != "Kptfile application.yaml chart/Chart.yaml chart/files/config.yaml chart/values.yaml" {
			t.Errorf("%+v has %s", part, got)
		}
	}
	if other := readParts(t, monorepo(), Part{Path: "overlays/qa"}, Part{Path: "web", ValuesFiles: []string{"web/values-unused.yaml"}}, prod); other.Files.Hash() != folder.Files.Hash() {
		t.Error("another overlay or values file of the directory changes the package")
	}
}

func TestChartKeepsValuesReadByTemplates(t *testing.T) {
	files := monorepo()
	files["app/web/templates/a.yaml"] = `{{ .Files.Get "values-unused.yaml" }}`
	selected, err := Select(t.Context(), readParts(t, files, Part{Path: "web", ValuesFiles: []string{"web/values-dev.yaml"}}).Files, Part{Path: "web"})
	testkit.Must(t, err)
	if selected.Files["chart/values-unused.yaml"] == "" || selected.Files["chart/values-dev.yaml"] != "" {
		t.Errorf("the chart has %v", selected.Files.Paths())
	}
}

func TestCheckPartsErrors(t *testing.T) {
	files := monorepo()
	maps.Copy(files, content.Files{
		"app/list.yaml": "[a]", "app/sops.yaml": "sops: {mac: 'ENC[AES256_GCM,data:a]'}", "app/empty/values.yaml": "a: 1",
		"app/umbrella/Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0, dependencies: [{name: redis}]}",
		"app/both/Chart.yaml":     chartYAML, "app/both/kustomization.yaml": "resources: []",
		"app/invalid/a.yaml": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {replicas: many}}",
	})
	values := func(names ...string) Part { return Part{Path: "web", ValuesFiles: names} }
	for want, part := range map[string]Part{
		"set path to one of both, overlays/broken, overlays/dev": {},
		"has no directory app/overlays/stage":                    {Path: "overlays/stage"},
		"has no directory ../outside":                            {Path: "../../outside"},
		"building app/overlays/broken/kustomization.yaml":        {Path: "overlays/broken"},
		"app/empty has nothing to deliver":                       {Path: "empty"},
		"the dependency redis is missing":                        {Path: "umbrella"},
		"it has both Chart.yaml and kustomization.yaml":          {Path: "both"},
		"spec.replicas": {Path: "invalid"},
		`no values file app/b.yaml: commit it, or write "optional:b.yaml"`: values("optional:a.yaml", "b.yaml"),
		"no values file app/regions/${labels.region}.yaml":                 values("regions/${labels.region}.yaml"),
		"reading the values in app/list.yaml":                              values("list.yaml"),
		"app/sops.yaml is encrypted":                                       values("optional:sops.yaml"),
		"only to ${name} and ${labels.KEY}":                                values("${claims.region}.yaml"),
		`"${name.yaml": a name can refer only to`:                          values("${name.yaml"),
		"either ${name} or labels":                                         values("${labels.env}/${name}.yaml"),
		"name a file":                                                      values("optional:/a.yaml"),
	} {
		part.Space = "shop-prod"
		if err := readParts(t, files, part).CheckParts(t.Context()); !strings.Contains(fmt.Sprint(err), want) || !strings.Contains(err.Error(), "shop-prod") {
			t.Errorf("%+v: got %v, want %q", part, err, want)
		}
	}
}

func TestValuesEntryMatchesAllSplits(t *testing.T) {
	entry, err := parseValuesEntry("app", "../env/${labels.example.com/env}-${labels.region}.yaml")
	testkit.Must(t, err)
	const want = "[map[labels.example.com/env:prod labels.region:eu-west] map[labels.example.com/env:prod-eu labels.region:west]]"
	if got := fmt.Sprint(entry.match("env/prod-eu-west.yaml")); got != want || entry.match("env/a/prod-eu.yaml") != nil || entry.searchPath() != "env" {
		t.Errorf("got %s in %s", got, entry.searchPath())
	}
}

func TestRemoteChartNeedsOnlyValuesFiles(t *testing.T) {
	helm := &changev1alpha1.GitHelm{Chart: "web", Repository: "https://charts.example.com", Version: "1.0.0", ValuesFiles: []string{"common.yaml"}}
	parts := []Part{{ValuesFiles: []string{"dev.yaml"}}}
	folder, err := Repository{Directory: ".", Package: "shop", Space: "shop", Parts: parts, Helm: helm}.Read(content.Files{"common.yaml": "a: 1", "dev.yaml": "kind: DaemonSet"})
	testkit.Must(t, err)
	selected, err := Select(t.Context(), folder.Files, parts[0])
	testkit.Must(t, err)
	if app := selected.Files[applicationFile]; len(selected.Files) != 2 || !strings.Contains(app, "repository: https://charts.example.com") || !strings.Contains(app, "a: 1") {
		t.Errorf("the part is %v", selected.Files)
	}
}

func TestCheckoutMatchesCommit(t *testing.T) {
	files, parts := monorepo(), []Part{{Path: "web", ValuesFiles: []string{"../common/prod.yaml"}}}
	files[".git/HEAD"] = ""
	folder, err := Repository{Package: "shop", Space: "shop", Parts: parts}.ReadCheckout(filepath.Join(write(t, files), "app"))
	testkit.Must(t, err)
	if want := readParts(t, monorepo(), parts...); folder.Files.Hash() != want.Files.Hash() {
		t.Errorf("got %v, want %v", folder.Files.Paths(), want.Files.Paths())
	}
}

func TestLimitsCountOnlyDeliveredFiles(t *testing.T) {
	with := func(files content.Files, format, text string) content.Files {
		for n := range content.MaxFiles + 1 {
			files[fmt.Sprintf(format, n)] = text
		}
		return files
	}
	files := with(content.Files{"a.yaml": object("a"), "dump.sql": strings.Repeat("x", content.MaxSize), "node_modules/package.json": "{}"}, "node_modules/x/%d.js", "")
	folder, err := ReadFolder(t.Context(), write(t, files), "shop")
	testkit.Must(t, err)
	if got := strings.Join(folder.Files.Paths(), " "); got != "Kptfile a.yaml" || len(folder.Notices) != len(files)-1 {
		t.Errorf("the package has %s, and %d notices", got, len(folder.Notices))
	}
	_, err = ReadFolder(t.Context(), write(t, with(content.Files{"a/a.yaml": object("a")}, "b/c/%d.yaml", object("a"))), "shop")
	if !strings.Contains(fmt.Sprint(err), "its largest folder is b/c/ (2001 files)") {
		t.Errorf("got %v", err)
	}
	if err := (content.Sizes{"a/a": 1, "b/b": content.MaxSize}).Check(); !strings.Contains(fmt.Sprint(err), "folder is b/ (32768 KiB); its largest files are b/b") {
		t.Errorf("got %v", err)
	}

	files = with(monorepo(), "app/plain/large/%d.yaml", object("a"))
	testkit.Must(t, readParts(t, files, Part{Path: "overlays/dev"}).CheckParts(t.Context()))
	if _, err := (Repository{Directory: "app", Space: "shop", Parts: []Part{{Path: "plain/large"}}}).Read(files); !strings.Contains(fmt.Sprint(err), "app/plain/large/") {
		t.Errorf("got %v", err)
	}
}
