package steps

import (
	"io/fs"
	"testing"
)

func TestFind(t *testing.T) {
	folders, err := fs.ReadDir(files, ".")
	if err != nil || len(folders) == 0 {
		t.Fatalf("%v: there are %d steps", err, len(folders))
	}
	for _, folder := range folders {
		found, ok := Find(folder.Name())
		if !ok || found.Name != folder.Name() || found.Files["template.cue"] == "" {
			t.Errorf("%s is found as %+v", folder.Name(), found)
		}
	}
	for _, name := range []string{"", ".", "..", "none", "notify/template.cue"} {
		if found, ok := Find(name); ok {
			t.Errorf("%q is found as %+v", name, found)
		}
	}
}
