package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestKindsListsNestedFields(t *testing.T) {
	pages, err := kinds("../../manifests/crds")
	if err != nil {
		t.Fatal(err)
	}
	application := pages["application.md"].String()
	for _, want := range []string{
		"| `components` | list of object | required; at most 100 entries |",
		"| `components[].dependsOn[].name` | string | required",
		"| `placement.clusterSelector` | LabelSelector |",
		"| `revisionHistoryLimit` | integer | default 10; at least 0; at most 100 |",
		"&lt;application>-&lt;name>",
	} {
		if !strings.Contains(application, want) {
			t.Errorf("the page of Application lacks %q", want)
		}
	}
	if strings.Contains(application, "matchExpressions[]") {
		t.Error("a label selector is expanded")
	}
}

func TestCompareFindsStalePages(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "reference")
	pages := map[string]*page{"changed.md": newPage("A"), "missing.md": newPage("B"), "same.md": newPage("C")}
	if err := write(folder, pages); err != nil {
		t.Fatal(err)
	}
	if err := compare(folder, pages); err != nil {
		t.Fatal(err)
	}
	pages["changed.md"].text("more")
	if err := os.Rename(filepath.Join(folder, "missing.md"), filepath.Join(folder, "old.md")); err != nil {
		t.Fatal(err)
	}
	if err := compare(folder, pages); err == nil || !strings.Contains(err.Error(), "[changed.md missing.md old.md]") {
		t.Errorf("got %v", err)
	}
}
