package merge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// decisions says which side a conflict takes, and collects the conflicts that nobody has decided.
type decisions struct {
	action  v1alpha1.ConflictAction
	resolve []v1alpha1.ConflictResolution
	used    []bool
	open    []v1alpha1.Conflict
	// samePackage is that of Options.
	samePackage bool
	purpose     purpose
	warnings    []Warning
	// names has the rendered identities of objects, by their file and their identity before rendering. Users know only the former.
	names map[string]string
}

// purpose says what a merge is for.
type purpose int

const (
	upgrade purpose = iota
	// unrender has a rendered package as base and its source as theirs.
	unrender
)

// Warning is about a change of one side that is not in the result, and that needs no decision.
type Warning struct{ File, Message string }

func (d *decisions) warn(file, resource, path, message string) {
	if place := strings.TrimSpace(d.nameOf(file, resource) + " " + path); place != "" {
		message = place + ": " + message
	}
	d.warnings = append(d.warnings, Warning{File: file, Message: message})
}

func (d *decisions) nameOf(file, resource string) string {
	return cmp.Or(d.names[file+" "+resource], resource)
}

// part returns the same decisions for a part of the package, with nothing decided yet.
func (d *decisions) part() *decisions {
	part := *d
	part.used, part.open, part.warnings = make([]bool, len(d.used)), nil, nil
	return &part
}

func newDecisions(options Options) (*decisions, error) {
	switch options.Conflict {
	case "", v1alpha1.ConflictFail, v1alpha1.ConflictOurs, v1alpha1.ConflictTheirs:
	default:
		return nil, fmt.Errorf("conflict is %q: choose fail, ours or theirs", options.Conflict)
	}
	for _, resolution := range options.Resolve {
		if resolution.Take != v1alpha1.ConflictOurs && resolution.Take != v1alpha1.ConflictTheirs {
			return nil, fmt.Errorf("the resolution of %s takes %q: choose ours or theirs", describe(resolution), resolution.Take)
		}
	}
	return &decisions{action: options.Conflict, resolve: options.Resolve, used: make([]bool, len(options.Resolve)), samePackage: options.SamePackage}, nil
}

// takesTheirs decides a conflict. One that stays open keeps ours, so that the merge goes on and finds all others.
func (d *decisions) takesTheirs(conflict v1alpha1.Conflict) bool {
	conflict.Resource = d.nameOf(conflict.File, conflict.Resource)
	decided := slices.IndexFunc(d.resolve, func(r v1alpha1.ConflictResolution) bool {
		return r.File == conflict.File && r.Path == conflict.Path && (r.Resource == "" || r.Resource == conflict.Resource)
	})
	switch {
	case decided >= 0:
		d.used[decided] = true
		return d.resolve[decided].Take == v1alpha1.ConflictTheirs
	case d.action == v1alpha1.ConflictOurs, d.action == v1alpha1.ConflictTheirs:
		return d.action == v1alpha1.ConflictTheirs
	default:
		d.open = append(d.open, conflict)
		return false
	}
}

// add takes over what was decided about a part of the package.
func (d *decisions) add(part *decisions) {
	d.open, d.warnings = append(d.open, part.open...), append(d.warnings, part.warnings...)
	for i, used := range part.used {
		d.used[i] = d.used[i] || used
	}
}

// unused is an error where a resolution belongs to no conflict: it is misspelled, and what it was for is not resolved.
func (d *decisions) unused() error {
	if i := slices.Index(d.used, false); i >= 0 {
		return fmt.Errorf("there is no conflict at %s: remove its resolution or correct it", describe(d.resolve[i]))
	}
	return nil
}

func describe(resolution v1alpha1.ConflictResolution) string {
	text := resolution.File
	for _, part := range []string{resolution.Resource, resolution.Path} {
		if part != "" {
			text += " " + part
		}
	}
	return text
}
