package offline

import (
	"context"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Entry is a definition in a folder of definitions.
type Entry struct {
	// Kind is component, trait or step.
	Kind string
	// Place is the folder or file that it was read from.
	Place string
	// Trait is the definition. Phase and AppliesTo are set only for traits.
	definition.Trait
}

// Load reads all definitions in a folder, in path order. It reports only problems that prevent reading, compiling or
// rendering; Vet finds more. Steps are only parsed. It returns an error only for the folder itself.
func (b *Workbench) Load(ctx context.Context, dir string) ([]Entry, []cue.Problem, error) {
	vetter, problems, err := readFolder(dir)
	if err != nil {
		return nil, nil, err
	}
	found, err := b.vetEach(ctx, vetter, workerRequest{Definitions: dir, OnlyBroken: true})
	if err != nil {
		return nil, nil, err
	}
	var entries []Entry
	for _, def := range vetter.definitions {
		entries = append(entries, Entry{Kind: def.kind, Place: def.location.path, Trait: def.definition})
	}
	return entries, problemsOf(cue.NewError(append(problems, found...))), nil
}

// Compile validates a single definition. Steps are only parsed. The error wraps a *cue.Error.
func (b *Workbench) Compile(ctx context.Context, entry Entry) error {
	switch entry.Kind {
	case kindComponent:
		return b.evaluator.Definitions(ctx, evaluate.Component(entry.Definition))
	case kindTrait:
		return b.evaluator.Definitions(ctx, evaluate.Work{Traits: []evaluate.Trait{{Type: entry.Name, Definition: entry.Trait}}})
	}
	_, err := cue.ReadForms(entry.Definition)
	return err
}

// blockingProblems returns the problems that prevent rendering, including a panic of the CUE evaluator.
func (v *vetter) blockingProblems(def vetTarget) (problems []cue.Problem) {
	if def.kind == kindStep {
		return nil
	}
	defer func() {
		if failure := recover(); failure != nil {
			problems = []cue.Problem{panicked(failure)}
		}
	}()
	_, _, problems = v.evaluate(def)
	return append(problems, checkOutputs(def.parsedDefinition)...)
}
