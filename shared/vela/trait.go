package vela

import (
	"encoding/json"
	"slices"
	"strings"

	cuelang "cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/shared/cue"
)

// CheckTrait rejects a PostDispatch trait that reads the status of live objects, because it could never be rendered
// here.
func (t *Template) CheckTrait() error {
	isPostDispatch := func(form cue.Form) bool { return form.Header != nil && form.Header.Stage == cue.StagePostDispatch }
	if !slices.ContainsFunc(t.forms, isPostDispatch) {
		return nil
	}
	var problems []cue.Problem
	for _, form := range t.forms {
		for _, selector := range cue.SelectorChainsOf("context", form.Syntax) {
			path := strings.Join(selector.Path, ".")
			if strings.HasPrefix(path+".", "output.status.") || len(selector.Path) > 2 && selector.Path[0] == outputsField && selector.Path[2] == statusField {
				problems = append(problems, cue.Problem{Position: cue.FormatPosition(selector.Position), Message: "the trait reads context." + path +
					`, which does not exist yet when it is rendered: use a trait with phase: "post", which reads context.status`})
			}
		}
	}
	return cue.NewError(problems)
}

// Trait evaluates a trait and applies it to target: outputs are appended, patch is merged into the main object, and
// patchOutputs into the others by name. After an error, target is unusable. properties is JSON, or nil.
func (t *Template) Trait(target *cue.Draft, context cue.Context, properties []byte) error {
	eval, err := t.evaluateTrait(target, context, properties)
	if err != nil {
		return err
	}
	target.Hold(eval.close)
	root := eval.root
	parts, err := t.parts(root, t.definition.Name)
	if err != nil {
		return err
	}
	target.Parts = append(target.Parts, parts...)
	if err := t.patchMain(target, root); err != nil {
		return err
	}
	return t.patchOthers(target, root)
}

// evaluateTrait evaluates the definition with the draft in its context.
func (t *Template) evaluateTrait(target *cue.Draft, context cue.Context, properties []byte) (*evaluation, error) {
	if properties != nil {
		if err := cue.CheckProperties(properties); err != nil {
			return nil, err
		}
	}
	fields, err := t.contextFor(context, nil)
	if err != nil {
		return nil, err
	}
	if err := t.addOutputs(target, fields); err != nil {
		return nil, err
	}
	in, err := newInput(fields, properties)
	if err != nil {
		return nil, err
	}
	return t.evaluate(in)
}

// addOutputs adds the draft's objects to a trait's context, as output and outputs. The last output of a name wins.
func (t *Template) addOutputs(target *cue.Draft, fields map[string]any) error {
	outputs := map[string]json.RawMessage{}
	for i, part := range target.Parts {
		if i == 0 && !t.readsField(outputField) || i > 0 && !t.readsField(outputsField) {
			continue
		}
		encoded, err := target.Seen(i)
		if err != nil {
			return err
		}
		if i == 0 {
			fields[outputField] = encoded
			continue
		}
		outputs[part.Name] = encoded
	}
	if len(outputs) > 0 {
		fields[outputsField] = outputs
	}
	return nil
}

func (t *Template) patchMain(target *cue.Draft, root cuelang.Value) error {
	patcher := root.LookupPath(pathOf(patchField))
	if !patcher.Exists() {
		return nil
	}
	if err := target.Parts[0].Content.Merge(patcher); err != nil {
		return t.patchError(patchField, err)
	}
	return nil
}

func (t *Template) patchOthers(target *cue.Draft, root cuelang.Value) error {
	patches := root.LookupPath(pathOf(patchOutputsField))
	if !patches.Exists() {
		return nil
	}
	for i := range target.Parts[1:] {
		part := &target.Parts[1+i]
		patcher := patches.LookupPath(pathOf(part.Name))
		if !patcher.Exists() {
			continue
		}
		if err := part.Content.MergeStrategic(patcher); err != nil {
			return t.patchError(patchOutputsField+"."+part.Name, err)
		}
	}
	return nil
}

// patchError attributes a merge error to the patch, because positions in the merged object do not refer to any source
// file.
func (t *Template) patchError(path string, err error) error {
	position := t.definition.Name
	if node := t.declared[patchField]; node != nil {
		position = cue.FormatPosition(node.Pos())
	}
	causes := cue.ProblemsOf(err)
	problems := make([]cue.Problem, len(causes))
	for i, problem := range causes {
		if strings.HasPrefix(problem.Message, `reference "`) {
			// The engine exports incomplete values with references that no longer resolve.
			return cue.NewError([]cue.Problem{{Position: position, Path: path, Message: unresolvedPatchMessage}})
		}
		problems[i] = cue.Problem{Position: position, Path: joinPath(path, problem.Path), Message: problem.Message}
	}
	return cue.NewError(problems)
}

// unresolvedPatchMessage explains a merge failure that is not a conflict.
const unresolvedPatchMessage = "the patch cannot be resolved for this object: something that it reads does not exist or matches nothing, " +
	"such as the name of a container, or spec.template of an object that has none; or missing parameters make it ambiguous"

func joinPath(path, child string) string {
	if child == "" || child[0] == '[' {
		return path + child
	}
	return path + "." + child
}
