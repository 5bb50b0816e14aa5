package merge

import (
	"fmt"
	"maps"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/mask"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Render runs the pipelines of a package and returns the result.
type Render func(content.Files) (content.Files, error)

// Result is an upgraded package that is not rendered yet, or the conflicts that remain.
type Result struct {
	Files     content.Files
	Conflicts []v1alpha1.Conflict
	Warnings  []Warning

	// sides.Ours excludes the pipeline's output. ours holds the original files.
	sides Sides
	ours  content.Files
}

// UpgradeRendered is Upgrade for a rendered clone of the base. It renders the base to identify the pipeline's output,
// and first strips that from ours: it is not a local edit, and the new pipeline may write something else. If render is
// nil, ours is merged unchanged.
func UpgradeRendered(sides Sides, options Options, render Render) (*Result, error) {
	decisions, err := newDecisions(options)
	if err != nil {
		return nil, err
	}
	result := &Result{ours: sides.Ours}
	decisions.names = map[string]string{}
	if render != nil {
		if sides.Ours, err = withoutOutput(sides.Base, sides.Ours, render, decisions.names); err != nil {
			return nil, err
		}
	}
	result.sides = sides
	merged, err := mergeByStrategy(sides, options, decisions)
	if err != nil {
		return nil, err
	}
	if result.Conflicts = decisions.unresolved; len(result.Conflicts) > 0 {
		return result, nil
	}
	result.Files, result.Warnings = merged, decisions.warnings
	return result, decisions.checkUnused()
}

// Finish takes the rendered Files. It restores our formatting where the pipeline wrote its output again, and adds a warning for each
// local edit that the pipeline overwrote.
func (r *Result) Finish(rendered content.Files) (content.Files, error) {
	edited := changes{Sides: Sides{Base: rendered, Ours: r.sides.Theirs, Theirs: r.Files}}
	finished, layout := maps.Clone(rendered), rendered.Layout()
	for _, name := range rendered.Paths() {
		ours, text := version(r.ours, name), rendered[name]
		if same(ours, &text) || equivalent(version(r.Files, name), version(r.sides.Theirs, name)) {
			continue
		}
		if text != r.Files[name] {
			edited.names = append(edited.names, name)
		}
		if ours == nil || *ours == r.sides.Ours[name] || equivalent(version(r.sides.Base, name), version(r.sides.Ours, name)) {
			continue
		}
		objects, _, err := layout.Parse(content.Files{name: text})
		if err == nil && len(objects) > 0 {
			finished[name], err = layout.WriteFile(name, mergeCommentDocs(ours, *ours, &text), objects)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(edited.names) == 0 {
		return finished, nil
	}
	return finished, r.warnOverwritten(edited)
}

// warnOverwritten takes the rendered result as base, the new upstream as ours, and the result before rendering as theirs.
func (r *Result) warnOverwritten(edited changes) error {
	matched, err := match(edited, unrender)
	if err != nil {
		return err
	}
	for _, o := range matched.objects {
		if o.base == nil || o.theirs == nil || o.base.GetKind() == content.KptfileName {
			continue
		}
		var upstream *yaml.Node
		if o.ours != nil {
			upstream = o.ours.YNode()
		}
		secrets := mask.ValuesOf(o.theirs.YNode())
		overwritten("", o.theirs.YNode(), upstream, o.base.YNode(), func(path string, value *yaml.Node) {
			message := fmt.Sprintf("%s %s: the pipeline overwrites your value %s: change its configuration instead", o.base.Identity(), path, text(value, secrets))
			r.Warnings = append(r.Warnings, Warning{File: o.base.File, Message: message})
		})
	}
	return nil
}

// overwritten reports the values of merged that are neither upstream's nor in rendered.
func overwritten(path string, merged, upstream, rendered *yaml.Node, report func(path string, value *yaml.Node)) {
	if yamltext.Equal(merged, upstream) || yamltext.Equal(merged, rendered) {
		return
	}
	merged, upstream, rendered = yamltext.Flatten(yamltext.Resolve(merged)), yamltext.Flatten(yamltext.Resolve(upstream)), yamltext.Flatten(yamltext.Resolve(rendered))
	switch {
	case isKind(yaml.MappingNode, merged, rendered):
		inUpstream, inRendered := yamltext.Fields(upstream), yamltext.Fields(rendered)
		for i, name := range fieldNames(merged) {
			_, before := inUpstream(name)
			_, after := inRendered(name)
			overwritten(join(path, name), merged.Content[2*i+1], before, after, report)
		}
	case isKind(yaml.SequenceNode, merged, rendered) && len(merged.Content) <= len(rendered.Content):
		byName, _ := indexElements(upstream, []string{"name"})
		for i, element := range merged.Content {
			before := byName[elementID(element, []string{"name"}, false)]
			if byName == nil && i < len(upstream.Content) {
				before = upstream.Content[i]
			}
			overwritten(fmt.Sprintf("%s[%d]", path, i), element, before, rendered.Content[i], report)
		}
	default:
		report(path, merged)
	}
}
