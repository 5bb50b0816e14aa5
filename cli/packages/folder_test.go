package packages

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestWriteSyncsFolder(t *testing.T) {
	dir := t.TempDir()
	before := content.Files{"a/b.yaml": "1", "gone": "1", "same": "1"}
	if _, err := Write(dir, nil, before); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(filepath.Join(dir, "a/b.yaml"), 0o600); err != nil {
		t.Fatal(err)
	}
	after := content.Files{"a/b.yaml": "2", "new/c": "1", "same": "1"}
	if changed, err := Write(dir, before, after); err != nil || changed != 3 {
		t.Errorf("%d files changed, want 3: %v", changed, err)
	}
	found, err := Read(dir)
	if diff := cmp.Diff(after, found); err != nil || diff != "" {
		t.Error(err, diff)
	}
	if info, err := os.Stat(filepath.Join(dir, "a/b.yaml")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file has other permissions than before: %v, %v", info, err)
	}
}

func TestFilesBecomeFolders(t *testing.T) {
	dir := t.TempDir()
	states := []content.Files{{"scripts": "1", "readme.md": "1", "a/b/c": "1"}, {"scripts/run": "1", "README.md": "2"}, {"scripts": "1"}}
	var before content.Files
	for _, after := range states {
		if _, err := Write(dir, before, after); err != nil {
			t.Fatal(err)
		}
		found, err := Read(dir)
		if diff := cmp.Diff(after, found); err != nil || diff != "" {
			t.Error(err, diff)
		}
		before = after
	}
	if _, err := os.Stat(filepath.Join(dir, "a")); err == nil {
		t.Error("an empty folder is left")
	}
}

func TestReadRejectsTooManyFiles(t *testing.T) {
	dir := t.TempDir()
	for i := range content.MaxFiles + 1 {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(i)), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Read(dir); err == nil || !strings.Contains(err.Error(), "more than 2000 files") {
		t.Error(err)
	}
}

func TestExecutableBitsAreReadAndWritten(t *testing.T) {
	dir := t.TempDir()
	var before content.Files
	for _, executable := range []string{"a.sh", "b.sh"} {
		after := content.Files{"a.sh": "1", "b.sh": "1"}
		after.SetExecutables([]string{executable})
		if changed, err := Write(dir, before, after); err != nil || changed != 2 {
			t.Fatalf("%d files changed, want 2: %v", changed, err)
		}
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
			t.Errorf("the folder has %v: %v", entries, err)
		}
		if info, err := os.Stat(filepath.Join(dir, executable)); err != nil || info.Mode().Perm() != 0o755 {
			t.Errorf("%s is %v: %v", executable, info, err)
		}
		if found, err := Read(dir); err != nil || !cmp.Equal(after, found) {
			t.Error(found, err)
		}
		before = after
	}
}

func TestReadIgnoresMacOSMetadata(t *testing.T) {
	dir := t.TempDir()
	if _, err := Write(dir, nil, content.Files{"a/.DS_Store": "\x00\x00\x00\x01Bud1", "._a.yaml": "\x00\x05\x16\x07\x00", "._mine": "1"}); err != nil {
		t.Fatal(err)
	}
	if found, err := Read(dir); err != nil || !cmp.Equal(content.Files{"._mine": "1"}, found) {
		t.Error(found, err)
	}
}

func TestSourceErrorNamesFolder(t *testing.T) {
	dir := t.TempDir()
	if _, err := Write(dir, nil, content.Files{"Kptfile": "{"}); err != nil {
		t.Fatal(err)
	}
	_, err := sources{}.Revision(t.Context(), "", v1alpha1.PackageRevisionRef{Name: dir})
	if err == nil || !strings.Contains(err.Error(), "in "+dir+": Kptfile:") {
		t.Errorf("got %v", err)
	}
}
