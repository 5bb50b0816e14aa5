package deploy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func writeFiles(t *testing.T, files content.Files) string {
	t.Helper()
	dir := t.TempDir()
	for name, data := range files {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(data), 0o644))
	}
	return dir
}

const secretManifest = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {password: a}\n"

func TestLoadWarnsOfPrivateFiles(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", "")
	const chart = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
	dir := writeFiles(t, content.Files{
		"repo/.git/info/exclude": "notes.txt", "repo/.gitignore": "*.key\n/build\nChart.lock",
		"repo/web/Chart.yaml": chart, "repo/web/Chart.lock": "", "repo/web/.env": "", "repo/web/a.key": "", "repo/web/notes.txt": "",
		"repo/web/files/.gitignore": "!public.key\r\nlocal/\r\n", "repo/web/files/public.key": "", "repo/web/files/local/a": "",
		"repo/safe/Chart.yaml": chart, "repo/safe/.helmignore": ".env\n*.key", "repo/safe/.env": "", "repo/safe/a.key": "",
		"repo/build/Chart.yaml": chart, "alone/Chart.yaml": chart, "alone/.gitignore": "a.txt", "alone/a.txt": "",
		"repo/package/Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: web}\n", "repo/package/a.key": "",
		"secret/db.yaml": secretManifest, "secret/db.yaml.bak": secretManifest,
	})
	for location, want := range map[string][]string{
		"repo/web":     {"hidden files are stored on the hub: .env. If", "git ignores are stored on the hub: a.key, files/local/a, notes.txt. If they are private, list them in the chart's .helmignore"},
		"repo/safe":    nil,
		"repo/build":   nil,
		"alone":        {"git ignores are stored on the hub: a.txt."},
		"repo/package": {"a.key. If they are private, move them"},
		"secret":       {"the Secret data in db.yaml is stored unencrypted"},
	} {
		_, got, err := new(Deployment).Load(t.Context(), Source{Path: filepath.Join(dir, location)}, "web")
		testkit.Must(t, err)
		if len(got) != len(want) {
			t.Fatalf("%s: got %q, want %q", location, got, want)
		}
		for i := range want {
			if !strings.Contains(got[i], want[i]) || location == "secret" && !strings.Contains(got[i], "--secret") {
				t.Errorf("%s: got %q, want %q", location, got[i], want[i])
			}
		}
	}
}

// Earlier releases uploaded the files that are not delivered.
func TestUntrimmedRevisionIsUnchanged(t *testing.T) {
	source := Source{Path: writeFiles(t, content.Files{"db.yaml": secretManifest, "README.md": "text"})}
	whole, err := source.Read(t.Context(), "web")
	testkit.Must(t, err)
	revision := &v1alpha1.PackageRevision{}
	revision.Annotations = map[string]string{packagerevision.SourceAnnotation: packagerevision.Source(whole.Files.Hash(), revision)}
	d := &Deployment{}
	_, _, err = d.Load(t.Context(), source, "web")
	testkit.Must(t, err)
	if _, isKept := d.Files["README.md"]; isKept || !d.matchesRevision(revision) {
		t.Errorf("the files are %v, and unchanged: %v", d.Files.Paths(), d.matchesRevision(revision))
	}
}
