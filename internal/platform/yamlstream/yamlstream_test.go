package yamlstream

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestRead(t *testing.T) {
	const two = "kind: A\r\n---\r\nkind: B\r\n"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(two)
	if err != nil {
		t.Fatal(err)
	}
	for input, want := range map[string]string{
		two:                                    "A B",
		utf16:                                  "A B",
		"\ufeff---\n" + two:                    "A B",
		"# comment\n---\nkind: A\n...\n":       "A",
		"x: &x {kind: A}\n<<: *x\nkind: B":     "B",
		`{"kind":"\ud83d\ude00\/"}`:            "😀/",
		`{"kind":"A","kind":"B"}`:              `document 1 is not valid YAML: line 1: mapping key "kind" already defined at line 1`,
		"kind: A\nkind: B":                     `document 1 is not valid YAML: line 2: mapping key "kind" already defined at line 1`,
		`{"kind":"A"}` + "\n" + `{"kind":"B"}`: "document 1 is not valid YAML: text follows the first object: separate objects with a line ---",
	} {
		documents, err := Read(strings.NewReader(input))
		var got []string
		for _, document := range documents {
			if document.Err != nil {
				got = append(got, document.Err.Error())
			} else {
				got = append(got, fmt.Sprint(document.Object["kind"]))
			}
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: got %q, %v; want %q", input, got, err, want)
		}
	}
}
