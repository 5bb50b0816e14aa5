package merge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// decisions resolves conflicts according to the Options, and collects the unresolved ones.
type decisions struct {
	action     v1alpha1.ConflictAction
	resolve    []v1alpha1.ConflictResolution
	used       []bool
	unresolved []v1alpha1.Conflict
	// samePackage is Options.SamePackage.
	samePackage bool
	purpose     purpose
	warnings    []Warning
	// names maps a file and an unrendered identity to the rendered identity, which is the only one that users see.
	names map[string]string
}

// purpose distinguishes an upgrade from a merge that undoes rendering.
type purpose int

const (
	upgrade purpose = iota
	// unrender uses a rendered package as base and its source as theirs.
	unrender
)

// Warning reports a change that was dropped from the result without causing a conflict.
type Warning struct{ File, Message string }

func (d *decisions) warn(file, resource, path, message string) {
	if location := strings.TrimSpace(d.nameOf(file, resource) + " " + path); location != "" {
		message = location + ": " + message
	}
	d.warnings = append(d.warnings, Warning{File: file, Message: message})
}

func (d *decisions) nameOf(file, resource string) string {
	return cmp.Or(d.names[file+" "+resource], resource)
}

// fork returns a copy with the same options and no results, for merging a part of the package.
func (d *decisions) fork() *decisions {
	fork := *d
	fork.used, fork.unresolved, fork.warnings = make([]bool, len(d.used)), nil, nil
	return &fork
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

// takesTheirs resolves a conflict. An unresolved conflict keeps ours, so that the merge continues and finds the
// remaining conflicts.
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
		d.unresolved = append(d.unresolved, conflict)
		return false
	}
}

// add merges in the results of a fork.
func (d *decisions) add(part *decisions) {
	d.unresolved, d.warnings = append(d.unresolved, part.unresolved...), append(d.warnings, part.warnings...)
	for i, used := range part.used {
		d.used[i] = d.used[i] || used
	}
}

// checkUnused returns an error if a resolution matched no conflict, which usually means that it is misspelled.
func (d *decisions) checkUnused() error {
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
