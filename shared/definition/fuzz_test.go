package definition

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
)

// FuzzReference checks that every accepted type round-trips and yields a valid object name.
func FuzzReference(f *testing.F) {
	for _, typ := range []string{"webservice", "v1/webservice", "v2beta1/a.b", "", "/", "v1/", "v0/a", "a/b", "-", "A", "v1/v1/a"} {
		f.Add(typ)
	}
	f.Fuzz(func(t *testing.T, typ string) {
		reference, err := ParseReference(typ)
		if err != nil {
			if !strings.Contains(err.Error(), "is not a valid reference to a definition") {
				t.Errorf("the message does not say what is wrong: %v", err)
			}
			return
		}
		if reference.String() != typ {
			t.Errorf("%q is formatted as %q", typ, reference.String())
		}
		if errs := validation.IsDNS1123Subdomain(reference.ObjectName()); len(errs) > 0 {
			t.Errorf("%q has the invalid object name %q: %v", typ, reference.ObjectName(), errs)
		}
	})
}

// FuzzHash checks that the hash survives a snapshot round trip and detects changes.
func FuzzHash(f *testing.F) {
	f.Add("a.cue", "x: 1", "b.cue", "y: 2")
	f.Add("a.cue", "", "a_test.cue", "")
	f.Add("", "", "", "")
	f.Fuzz(func(t *testing.T, nameA, textA, nameB, textB string) {
		original := Definition{Name: "a", APIVersion: DefaultAPIVersion, Files: map[string]string{nameA: textA, nameB: textB}}
		restored := FromSnapshot(original.Snapshot())
		delete(original.Files, testOnly(nameA))
		delete(original.Files, testOnly(nameB))
		if restored.Hash() != original.Hash() {
			t.Error("the hash changed in the round trip")
		}
		changed := restored.Snapshot()
		changed.Files["another.cue"] = changed.Files["another.cue"] + " "
		if FromSnapshot(changed).Hash() == original.Hash() {
			t.Error("a change did not affect the hash")
		}
		if _, ok := original.Files["another.cue"]; ok != (nameA == "another.cue" || nameB == "another.cue") {
			t.Error("a snapshot shares memory with its definition")
		}
	})
}

// testOnly returns name if it is a test file, which snapshots drop, and a placeholder otherwise.
func testOnly(name string) string {
	if strings.HasSuffix(name, testSuffix) {
		return name
	}
	return "no file"
}
