package packages

import (
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

func TestDiffOnlyNamesBinaryFiles(t *testing.T) {
	got, err := Diff(content.Files{"a": "\xff", "same": "\x00"}, content.Files{"a": "\xfe", "b": "\x00", "same": "\x00"})
	if want := "Binary files a/a and b/a differ\nBinary files /dev/null and b/b differ\n"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
