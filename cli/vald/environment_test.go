package vald

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReadEnvironmentFormats(t *testing.T) {
	for _, text := range []string{
		"\ufeffDEFAULT_STORAGE_CLASS=fast\r\n", "# comment\rDEFAULT_STORAGE_CLASS=fast\r", "export DEFAULT_STORAGE_CLASS=fast", "DEFAULT_STORAGE_CLASS = fast\n",
	} {
		file := filepath.Join(t.TempDir(), "hub.env")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if variables, warnings, err := readEnvironment(file); err != nil || len(warnings) > 0 || variables["DEFAULT_STORAGE_CLASS"] != "fast" {
			t.Errorf("%q: got %v, %v, %v", text, variables, warnings, err)
		}
	}
}
