package packages

import (
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

func TestDiffOnlyNamesBinaryFiles(t *testing.T) {
	got, err := Diff(content.Files{"a": "\xff", "same": "\x00"}, content.Files{"a": "\xfe", "b": "\x00", "same": "\x00"})
	if want := "Binary files a/a and b/a differ\nBinary files /dev/null and b/b differ\n"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestDiffMasksSecrets(t *testing.T) {
	secret := func(data string) content.Files {
		return content.Files{"a.yaml": "apiVersion: v1\nkind: Secret\nstringData:\n  password: " + data + "\n"}
	}
	for data, want := range map[string]string{"hunter2": "-  password: '*** (before)'\n+  password: '*** (after)'\n", `"hunter1"`: "differ only in how"} {
		if got, err := Diff(secret("hunter1"), secret(data)); err != nil || !strings.Contains(got, want) || strings.Contains(got, "hunter") {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}
