package fleet

import (
	"os"
	"path/filepath"
	"testing"
)

func TestControlledBy(t *testing.T) {
	dir := t.TempDir()
	program, argsFile := filepath.Join(dir, "control"), filepath.Join(dir, "args")
	script := "#!/bin/sh\necho \"$@\" > " + argsFile + "\n[ $1 = stop ]\n"
	if err := os.WriteFile(program, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	control := ControlledBy(program)
	if err := control(t.Context(), "stop", "work", "dev-eu"); err != nil {
		t.Error(err)
	}
	if got, err := os.ReadFile(argsFile); err != nil || string(got) != "stop work dev-eu\n" {
		t.Errorf("arguments = %q, %v", got, err)
	}
	if err := control(t.Context(), "start", "work", "dev-eu"); err == nil {
		t.Error("want an error from the failing program")
	}
}
