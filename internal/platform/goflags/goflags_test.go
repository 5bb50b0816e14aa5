package goflags

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestMakefileUsesTheSameFlags(t *testing.T) {
	t.Setenv("GOGC", "")
	// The recipe replaces go with a shell that prints its environment.
	command := exec.CommandContext(t.Context(), "make", "--silent", "--directory=../../..", "--file=Makefile", "--file=-", "print")
	command.Stdin = strings.NewReader("GO = sh\nprint:\n\t@$(COMPILE) -c 'echo $$GOFLAGS CGO_ENABLED=$$CGO_ENABLED GOGC=$$GOGC'\n")
	command.Env = []string{"PATH=" + os.Getenv("PATH")}
	out, err := command.CombinedOutput()
	if want := slices.Concat(Args(), Env()); err != nil || !slices.Equal(strings.Fields(string(out)), want) {
		t.Errorf("make compiles with %s, want %s (error: %v)", out, want, err)
	}
}

func TestUsersGOGCIsKept(t *testing.T) {
	t.Setenv("GOGC", "50")
	if got := Env(); !slices.Contains(got, "GOGC=50") {
		t.Errorf("got %v", got)
	}
}
