package terminal

import (
	"os"
	"path/filepath"
	"strings"
)

// Program is how people call this program, for hints of what to type next.
var Program = program(os.Args[0])

// Namespace and Context are the flags by these names that this program was given, or "". Hints end with them, to reach the same place.
var Namespace, Context string

// program is "kubectl wheel" for kubectl's plugin, which has that name with a hyphen.
func program(file string) string {
	if strings.TrimSuffix(filepath.Base(file), ".exe") == "kubectl-wheel" {
		return "kubectl wheel"
	}
	return "wheel"
}
