package content

import (
	"slices"
	"strings"
)

// ExecutablesFile lists the executable files of a package, one per line. In folders and in git, file modes take its place. As an
// entry of Files it fits every archive format, and releases that do not know it keep it as an ordinary file.
const ExecutablesFile = ".wheel-executables"

// Executables returns which files are executable.
func (f Files) Executables() map[string]bool {
	executables := map[string]bool{}
	for name := range strings.SplitSeq(f[ExecutablesFile], "\n") {
		if _, ok := f[name]; ok {
			executables[name] = true
		}
	}
	return executables
}

// SetExecutables makes these files executable, and no others.
func (f Files) SetExecutables(names []string) {
	delete(f, ExecutablesFile)
	if len(names) > 0 {
		f[ExecutablesFile] = strings.Join(slices.Sorted(slices.Values(names)), "\n") + "\n"
	}
}
