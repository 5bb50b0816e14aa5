package variants

import (
	"errors"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/directive"
)

// openProperties tracks the open properties: those that directives resolve on the spoke. Their values are unknown here,
// so they are neither validated nor reported as missing.
type openProperties struct {
	open []string
}

// strip removes the directives from properties and records their paths.
func (o *openProperties) strip(properties []byte) ([]byte, error) {
	stripped, open, err := directive.Strip(properties)
	o.open = append(o.open, open...)
	return stripped, err
}

// withoutOpen returns err without the missing-parameter problems at or below an open path.
func (o *openProperties) withoutOpen(err error) error {
	cueErr := (*cue.Error)(nil)
	if len(o.open) == 0 || !errors.As(err, &cueErr) {
		return err
	}
	var remaining []cue.Problem
	for _, problem := range cueErr.Problems {
		if !o.isOpen(problem) {
			remaining = append(remaining, problem)
		}
	}
	return cue.NewError(remaining)
}

// missingPath returns the parameter that a problem reports as missing.
func missingPath(problem cue.Problem) (string, bool) {
	if problem.Message == "field is required but not present" { // CUE's message for name!: with a list or a map, which could be empty
		return problem.Path, true
	}
	_, missing, _ := strings.Cut(problem.Message, "missing required parameter ")
	quoted, err := strconv.QuotedPrefix(missing)
	if err != nil {
		return "", false
	}
	path, err := strconv.Unquote(quoted)
	return path, err == nil
}

func (o *openProperties) isOpen(problem cue.Problem) bool {
	path, ok := missingPath(problem)
	if !ok {
		return false
	}
	for _, open := range o.open {
		if open == "" || path == open || strings.HasPrefix(path, open+".") || strings.HasPrefix(path, open+"[") {
			return true
		}
	}
	return false
}
