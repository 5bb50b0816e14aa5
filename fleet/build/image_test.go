package build

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Tests cannot build an image, so this checks that the Dockerfile copies the binaries and that they are in the build
// context.
func TestDockerfileCopiesBinaries(t *testing.T) {
	root, err := Root()
	if err != nil {
		t.Fatal(err)
	}
	for file, line := range map[string]string{
		"Dockerfile":    "COPY " + ImageFolder + "/$TARGETARCH/hub " + ImageFolder + "/$TARGETARCH/agent /",
		".dockerignore": "!" + ImageFolder,
	} {
		if content, err := os.ReadFile(filepath.Join(root, file)); err != nil || !strings.Contains(string(content), line+"\n") {
			t.Errorf("%s has no line %q (%v)", file, line, err)
		}
	}
}

// The linker silently ignores -X for a variable that does not exist.
func TestStampImage(t *testing.T) {
	root, err := Root()
	if err != nil {
		t.Fatal(err)
	}
	// A program that prints its version, seen by the go command as if it were in the checkout.
	source, overlay := filepath.Join(t.TempDir(), "main.go"), filepath.Join(t.TempDir(), "overlay.json")
	for file, content := range map[string]string{
		source:  fmt.Sprintf("package main\n\nimport %q\n\nfunc main() { print(version.Version) }\n", modulePath+"/internal/platform/version"),
		overlay: fmt.Sprintf(`{"Replace": {%q: %q}}`, filepath.Join(root, "cmd", "version", "main.go"), source),
	} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	program := exec.CommandContext(t.Context(), "go", "run", "-overlay", overlay, "-ldflags", stampImage("v1.2.3"), "./cmd/version")
	program.Dir = root
	if output, err := program.CombinedOutput(); err != nil || string(output) != "v1.2.3" {
		t.Errorf("version = %q, %v", output, err)
	}
}
