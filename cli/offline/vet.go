package offline

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	cuelang "cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/internal/component/steptype"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/render"
)

// Vet checks a folder of definitions. It returns the problems, sorted by file, line and column, and the number of
// definitions checked. It returns an error only for the folder itself.
func (b *Workbench) Vet(ctx context.Context, dir string) ([]cue.Problem, int, error) {
	vetter, problems, err := readFolder(dir)
	if err != nil {
		return nil, 0, err
	}
	found, err := b.vetEach(ctx, vetter, workerRequest{Definitions: dir})
	return problemsOf(cue.NewError(append(problems, found...))), len(vetter.definitions), err
}

// vetEach sends req to a worker for each definition in the folder.
func (b *Workbench) vetEach(ctx context.Context, folder *vetter, req workerRequest) ([]cue.Problem, error) {
	req.Look = b.scans.Add(1)
	var problems []cue.Problem
	for i, def := range folder.definitions {
		req.Number = i + 1
		got, err := b.callWorker(ctx, def.location.kind+" definition "+def.location.name, req)
		if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
			problems = append(problems, def.location.inFolder(cueErr.Problems)...)
			continue
		}
		if err != nil {
			return nil, err
		}
		problems = append(problems, got.Problems...)
	}
	return problems, nil
}

// vetter checks the definitions of one folder.
type vetter struct {
	compiler *render.Compiler
	// definitions holds the whole folder, because some checks span definitions.
	definitions []vetTarget
}

type vetTarget struct {
	location location
	*parsedDefinition
}

// readFolder parses all definitions in a folder, and returns their syntax problems.
func readFolder(dir string) (*vetter, []cue.Problem, error) {
	folder, err := os.OpenRoot(dir)
	if err != nil {
		return nil, nil, fmt.Errorf("opening the folder of definitions: %w", err)
	}
	defer folder.Close()
	definitions := newLibrary(folder.FS())
	locations, problems, err := definitions.inventory()
	if err != nil {
		return nil, nil, err
	}
	vetter := &vetter{compiler: render.NewCompiler()}
	for _, loc := range locations {
		src, err := loc.read(definitions)
		if err != nil {
			problems = append(problems, loc.inFolder(problemsOf(err))...)
			continue
		}
		vetter.definitions = append(vetter.definitions, vetTarget{location: loc, parsedDefinition: src})
	}
	return vetter, problems, nil
}

// vet returns the problems of one definition, including a panic of the CUE evaluator.
func (v *vetter) vet(def vetTarget) (problems []cue.Problem) {
	if def.location.kind == kindStep {
		return steptype.CheckImports(def.forms)
	}
	defer func() {
		if failure := recover(); failure != nil {
			problems = append(problems, panicked(failure))
		}
	}()
	root, built, problems := v.evaluate(def)
	problems = append(problems, checkFields(def.parsedDefinition)...)
	problems = append(problems, checkOutputs(def.parsedDefinition)...)
	if !built {
		return problems
	}
	problems = append(problems, v.checkParameters(def, root)...)
	problems = append(problems, v.checkStatus(def)...)
	if len(problems) > 0 {
		return problems
	}
	return v.checkRendering(def)
}

// evaluate returns the problems that prevent rendering for any input. If built is false, root is unusable.
func (v *vetter) evaluate(def vetTarget) (root cuelang.Value, built bool, problems []cue.Problem) {
	problems = problemsOf(v.compile(def))
	root, err := def.build("_")
	switch {
	case err != nil && len(problems) == 0:
		return root, false, problemsOf(err)
	case err != nil:
		return root, false, problems
	case len(problems) == 0:
		problems = conflictsIn(root)
	}
	return root, true, problems
}

// conflictsIn returns the conflicts that exist without any input. It omits errors that only a default causes, such as
// indexing an empty list.
func conflictsIn(root cuelang.Value) []cue.Problem {
	return slices.DeleteFunc(cue.ProblemsOf(root.Validate()), func(problem cue.Problem) bool {
		for _, ignored := range []string{"division by zero", "error in call to", "index out of range"} {
			if strings.Contains(problem.Message, ignored) {
				return true
			}
		}
		return false
	})
}

func (v *vetter) compile(def vetTarget) error {
	if def.location.kind == kindTrait {
		_, err := v.compiler.Trait(def.definition)
		return err
	}
	_, err := v.compiler.Component(def.definition.Definition)
	return err
}
