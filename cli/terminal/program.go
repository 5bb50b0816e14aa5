package terminal

import (
	"os"
	"path/filepath"
	"strings"
)

// Program is the command name to use in hints.
var Program = program(os.Args[0])

// Namespace and Context hold the flags of these names from the command line, or "". Hints append them to target the
// same place.
var Namespace, Context string

// program returns "kubectl wheel" if the binary is the kubectl plugin.
func program(file string) string {
	if strings.TrimSuffix(filepath.Base(file), ".exe") == "kubectl-wheel" {
		return "kubectl wheel"
	}
	return "wheel"
}
