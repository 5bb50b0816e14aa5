package offline

import (
	"errors"
	"path"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
)

// location identifies a definition in the folder.
type location struct {
	kind, name string
	// path is a folder or a file.
	path string
}

// read reads and parses the definition.
func (loc location) read(l library) (*parsedDefinition, error) {
	found, err := l.read(loc)
	if err != nil {
		return nil, err
	}
	return parseDefinition(found, loc.kind)
}

// inFolder rewrites positions within the definition to paths within the folder.
func (loc location) inFolder(problems []cue.Problem) []cue.Problem {
	dir := loc.path
	if strings.HasSuffix(dir, ".cue") {
		dir = path.Dir(dir)
	}
	for i, problem := range problems {
		rest, ok := strings.CutPrefix(problem.Position, loc.name+"/")
		if !ok {
			problems[i].Position = loc.path
			continue
		}
		if text, _, _ := strings.Cut(rest, ":"); !strings.HasSuffix(text, ".cue") { // CUE embedded in a string
			problems[i].Position = loc.path + " " + rest
			continue
		}
		problems[i].Position = path.Join(dir, rest)
	}
	return problems
}

// problemsOf returns the problems of a *cue.Error, or any other error as a single problem.
func problemsOf(err error) []cue.Problem {
	if err == nil {
		return nil
	}
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		return cueErr.Problems
	}
	return []cue.Problem{{Message: err.Error()}}
}
