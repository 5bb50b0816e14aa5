package build

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// No image can be built where the tests run, so what may be known without is checked: that the Dockerfile copies what is built, and that
// it gets into the build.
func TestTheDockerfileCopiesWhatIsBuilt(t *testing.T) {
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

// The linker passes over a variable that does not exist.
func TestTheImageKnowsItsVersion(t *testing.T) {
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
	if said, err := program.CombinedOutput(); err != nil || string(said) != "v1.2.3" {
		t.Errorf("it says %q, %v", said, err)
	}
}
