package merge

import (
	"maps"
	"path"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Render returns what the pipelines of a package make of it.
type Render func(content.Files) (content.Files, error)

// Result is an upgraded package that is not rendered yet, or the conflicts that remain.
type Result struct {
	Files     content.Files
	Conflicts []v1alpha1.Conflict
	Warnings  []Warning

	// sides have our files without the output of the pipeline, and ours has them as they were.
	sides Sides
	ours  content.Files
	names map[string]string
}

// UpgradeRendered is Upgrade for a rendered clone of the base. It renders the base to find out what the pipeline wrote, and takes that
// out of ours first: it is no local edit, and the new pipeline may write something else. Without render, ours is merged as it is.
func UpgradeRendered(sides Sides, options Options, render Render) (*Result, error) {
	decisions, err := newDecisions(options)
	if err != nil {
		return nil, err
	}
	result := &Result{ours: sides.Ours, names: map[string]string{}}
	if render != nil {
		if sides.Ours, err = withoutOutput(sides.Base, sides.Ours, render, result.names); err != nil {
			return nil, err
		}
	}
	result.sides, decisions.names = sides, result.names
	merged, err := mergeByStrategy(sides, options, decisions)
	if err != nil {
		return nil, err
	}
	if result.Conflicts = decisions.open; len(result.Conflicts) > 0 {
		return result, nil
	}
	result.Files, result.Warnings = merged, decisions.warnings
	return result, decisions.unused()
}

// withoutOutput returns ours without what the pipeline wrote when it was cloned, or later with our configuration.
func withoutOutput(base, ours content.Files, render Render, names map[string]string) (content.Files, error) {
	takeOut := func(source content.Files) error {
		rendered, err := render(source)
		if err == nil && !maps.Equal(rendered, source) {
			keepOurs := &decisions{purpose: unrender, action: v1alpha1.ConflictOurs, samePackage: true, names: names}
			ours, err = mergeFiles(Sides{Base: rendered, Ours: ours, Theirs: source}, nil, keepOurs)
		}
		return err
	}
	if err := takeOut(base); err != nil {
		return nil, err
	}
	configured := maps.Clone(base)
	for _, name := range configuration(ours) {
		put(configured, name, version(ours, name))
	}
	edited, err := localChanges(base, configured)
	if err == nil && len(edited) > 0 {
		err = takeOut(configured)
	}
	if err != nil { // our configuration can repeat an object that we moved
		return ours, ignoreInvalid(configured, err)
	}
	return ours, nil
}

// ignoreInvalid drops an error that comes from files that are no package.
func ignoreInvalid(files content.Files, err error) error {
	if content.Check(files) != nil {
		return nil
	}
	return err
}

// configuration returns the files that functions are configured in.
func configuration(files content.Files) []string {
	var names []string
	for name, text := range files {
		if strings.Contains(text, "config.kubernetes.io/local-config") || path.Base(name) == content.KptfileName {
			names = append(names, name)
		}
		if path.Base(name) != content.KptfileName {
			continue
		}
		if read, err := kptfile.Read(content.Files{content.KptfileName: text}); err == nil { // rendering the result reports mistakes
			for _, function := range read.Pipeline.Mutators {
				names = append(names, path.Join(path.Dir(name), function.ConfigPath))
			}
		}
	}
	return names
}

// Finish takes the rendered Files. It restores our formatting where the pipeline wrote its output again, and adds a warning for each
// local edit that the pipeline overwrote.
func (r *Result) Finish(rendered content.Files) (content.Files, error) {
	overlaps := changes{Sides: Sides{Base: r.Files, Ours: r.sides.Theirs, Theirs: rendered}}
	finished, layout := maps.Clone(rendered), rendered.Layout()
	for _, name := range rendered.Paths() {
		ours, text := version(r.ours, name), rendered[name]
		if path.Base(name) != content.KptfileName && text != r.Files[name] && !alike(version(r.Files, name), version(r.sides.Theirs, name)) {
			overlaps.names = append(overlaps.names, name)
		}
		if ours == nil || *ours == text || *ours == r.sides.Ours[name] || alike(version(r.sides.Base, name), version(r.sides.Ours, name)) ||
			r.Files[name] == r.sides.Theirs[name] {
			continue
		}
		objects, _, err := layout.Parse(content.Files{name: text})
		if err == nil && len(objects) > 0 {
			finished[name], err = layout.WriteFile(name, mergeNotes(ours, *ours, &text), objects)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(overlaps.names) == 0 {
		return finished, nil
	}
	found := &decisions{purpose: findOverlaps, names: r.names}
	if _, err := mergeChanges(overlaps, found); err != nil {
		return nil, err
	}
	for _, overlap := range slices.DeleteFunc(found.open, func(c v1alpha1.Conflict) bool { return c.Base == "" || c.Path == "" || r.isOutput(c) }) {
		message := overlap.Resource + " " + overlap.Path + ": the pipeline overwrites your value " + overlap.Base + ": change its configuration instead"
		r.Warnings = append(r.Warnings, Warning{File: overlap.File, Message: message})
	}
	return finished, nil
}

// isOutput reports whether the pipeline only added to a list or mapping that we changed too.
func (r *Result) isOutput(overlap v1alpha1.Conflict) bool {
	return strings.ContainsAny(overlap.Base, "\n[{") && strings.Count(overlap.Theirs, "\n") > strings.Count(overlap.Base, "\n")
}
