package manifestset

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func write(t *testing.T, files content.Files) string {
	t.Helper()
	dir := t.TempDir()
	for name, data := range files {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(data), 0o644))
	}
	return dir
}

func TestReadFolder(t *testing.T) {
	archive, err := Chart(content.Files{"Chart.yaml": chartYAML}, ".")
	testkit.Must(t, err)
	dir := write(t, content.Files{
		"plain/a.json": object("a"), "plain/.env": "", "plain/.git/config": "", "plain/logo.png": "\xff", "manifest": object("b"),
		"app/base/kustomization.yaml": "resources: [a.yaml]", "app/base/a.yaml": object("a"), "app/base/private.key": "",
		"app/prod/kustomization.yaml": "resources: [../base]\nnamePrefix: prod-", "app/prod/docs/a.md": "",
		"app/detour/kustomization.yaml": "resources: [../../app/base]",
		"web/Chart.yaml":                chartYAML, "web/.helmignore": "*.bak", "web/a.bak": "", "web.tgz": string(archive),
		"package/Kptfile": entry("a"), "package/a/a.yaml": object("a"), "package/" + LinkFile: "",
	})
	testkit.Must(t, os.Symlink("../manifest", filepath.Join(dir, "plain/b.yaml")))
	for location, want := range map[string]struct{ entry, files, notices, objects string }{
		"plain":      {".", "Kptfile a.json b.yaml logo.png", ".env", "a b"},
		"manifest":   {".", "Kptfile manifest.yaml", "", "b"},
		"app/base":   {".", "Kptfile a.yaml kustomization.yaml", "private.key", "a"},
		"app/prod":   {"prod", "Kptfile base/a.yaml base/kustomization.yaml prod/kustomization.yaml", "docs/", "prod-a"},
		"app/detour": {"app/detour", "Kptfile app/base/a.yaml app/base/kustomization.yaml app/detour/kustomization.yaml", "", "a"},
		"web":        {"chart", "Kptfile chart/Chart.yaml", "a.bak", ""},
		"web.tgz":    {"chart", "Kptfile chart/Chart.yaml", "", ""},
		"package":    {"a", "Kptfile a/a.yaml", "", "a"},
	} {
		folder, err := ReadFolder(t.Context(), filepath.Join(dir, location), "web")
		testkit.Must(t, err)
		set, err := Of(t.Context(), folder.Files)
		testkit.Must(t, err)
		got := want
		got.entry, got.files, got.notices, got.objects = folder.Entry, strings.Join(folder.Files.Paths(), " "), noticeFiles(folder.Notices), names(set)
		if got != want {
			t.Errorf("%s: got %+v, want %+v", location, got, want)
		}
	}
}

func TestReadFolderErrors(t *testing.T) {
	dir := write(t, content.Files{
		"large/a.yaml": "", "private.yaml": object("a"), "link/kustomization.yaml": "resources: [a.yaml]",
		"web/Chart.yaml": chartYAML + "dependencies: [{name: db, version: 1.0.0}]",
	})
	testkit.Must(t, os.Truncate(filepath.Join(dir, "large/a.yaml"), 40<<20))
	testkit.Must(t, os.Symlink("../private.yaml", filepath.Join(dir, "link/a.yaml")))
	for location, want := range map[string]string{
		"large": "40.0 MiB (41943040 bytes), and the limit is 32 MiB", "link": "outside the kustomization", "web": "missing in charts/",
		"web/Chart.yaml": "pass the directory",
	} {
		folder, err := ReadFolder(t.Context(), filepath.Join(dir, location), "web")
		if err == nil {
			err = folder.Complete(t.Context(), nil)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", location, err, want)
		}
	}
}

func TestTrimPreservesDeliveredObjects(t *testing.T) {
	const app = "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: app}\nspec: {components: [{properties: {chart: ./used}}]}"
	files := content.Files{
		"a.yaml": object("a"), "app.yaml": app, "id_rsa": "key", "values.yaml": "a: b", "broken.json": "{", ".ci/job.yml": "a: b",
		content.IgnoreFile: "old.yaml", "old.yaml": object("old"), "other/Chart.yaml": chartYAML, "other/values.yaml": "",
		"used/Chart.yaml": chartYAML, "used/.helmignore": "*.key", "used/a.key": "", "used/files/a.txt": "",
		"sub/Kptfile": entry("."), "sub/README.md": "",
	}
	folder, err := ReadFolder(t.Context(), write(t, files), "web")
	testkit.Must(t, err)
	delivered := func() string {
		set, err := Of(t.Context(), folder.Files)
		testkit.Must(t, err)
		archive, err := Chart(folder.Files, "used")
		testkit.Must(t, err)
		return names(set) + string(archive)
	}
	before := delivered()
	testkit.Must(t, folder.Trim(t.Context()))
	const kept = ".krmignore Kptfile a.yaml app.yaml sub/Kptfile sub/README.md used/.helmignore used/Chart.yaml used/files/a.txt"
	const removed = ".ci/job.yml broken.json id_rsa old.yaml other/ used/a.key values.yaml"
	if got := strings.Join(folder.Files.Paths(), " "); got != kept || noticeFiles(folder.Notices) != removed || delivered() != before {
		t.Errorf("kept %s, reported %s, delivery unchanged: %v", got, noticeFiles(folder.Notices), delivered() == before)
	}
}
