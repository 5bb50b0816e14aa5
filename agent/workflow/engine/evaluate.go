package engine

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/parser"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Evaluator evaluates the CUE of a workflow. It is pure and uses serializable values, so that it can run in a worker
// that can be killed. A *cue.Error indicates an invalid definition.
type Evaluator interface {
	// Element evaluates one element of a block's list.
	Element(ctx context.Context, query Query) (Element, error)
	// Condition evaluates the `if` of a step of a Component over the fields of scope.
	Condition(ctx context.Context, component types.UID, expression string, scope Scope) (bool, error)
	// Attempt evaluates the template of a custom step up to its first unanswered call.
	Attempt(ctx context.Context, attempt Attempt) (Attempted, error)
}

// Scope holds the top-level fields that an expression can refer to, as JSON.
type Scope map[string]json.RawMessage

// Query asks for one element of a block.
type Query struct {
	// Component is the owner of the workflow.
	Component  types.UID
	Definition definition.Definition
	// Block is create or delete.
	Block string
	Index int
	Scope Scope
}

// Element is an element of the list, evaluated.
type Element struct {
	// Elements is the length of the list, or 0 if the block is absent.
	Elements int
	// Steps may be empty for an `if` comprehension, and have several entries for a `for`.
	Steps []Step
}

// inProcess evaluates in this process, with a new CUE context per call.
type inProcess struct{}

func (inProcess) Element(_ context.Context, query Query) (element Element, err error) {
	defer cue.Guard(query.Definition.Name, &err)
	forms, err := cue.ReadForms(query.Definition)
	if err != nil {
		return Element{}, err
	}
	files, err := cue.ParseForms(forms)
	if err != nil {
		return Element{}, err
	}
	list := &blockList{block: query.Block}
	for _, file := range files {
		list.find(file)
	}
	list.split()
	root, err := buildWith(query.Definition.Name, files, query.Scope)
	if err != nil {
		return Element{}, err
	}
	return list.element(root, query.Index)
}

func (inProcess) Condition(_ context.Context, _ types.UID, expression string, scope Scope) (holds bool, err error) {
	const field = "if"
	defer cue.Guard(field, &err)
	parsed, err := parser.ParseExpr(field, expression)
	if err != nil {
		return false, cue.NewError(cue.ProblemsOf(err))
	}
	file := &ast.File{Filename: field, Decls: []ast.Decl{&ast.Field{Label: ast.NewString(field), Value: parsed}}}
	root, err := buildWith(field, []*ast.File{file}, scope)
	if err != nil {
		return false, err
	}
	holds, err = root.LookupPath(cuelang.MakePath(cuelang.Str(field))).Bool()
	if err != nil {
		return false, cue.NewError(cue.ProblemsOf(err))
	}
	return holds, nil
}

// scopeNames are always declared, even if the scope has no value for them.
var scopeNames = []string{"context", "parameters", "parameter", "status", "inputs"}

// buildWith builds files with scope as input.
func buildWith(name string, files []*ast.File, scope Scope) (cuelang.Value, error) {
	input := &ast.File{Filename: cue.InputFile}
	for _, name := range scopeNames {
		input.Decls = append(input.Decls, &ast.Field{Label: ast.NewIdent(name), Value: ast.NewIdent("_")})
		if scope[name] == nil {
			continue
		}
		expression, err := cue.ExtractJSON(scope[name])
		if err != nil {
			return cuelang.Value{}, err
		}
		input.Decls = append(input.Decls, &ast.Field{Label: ast.NewIdent(name), Value: expression})
	}
	return cue.Build(name, append(files, input))
}

// elementProblems rewrites the error paths of a split element to match the original list.
func elementProblems(err error, sourcePath string, split ...string) error {
	problems := cue.ProblemsOf(err)
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		problems = cueErr.Problems
	}
	for i := range problems {
		for _, prefix := range split {
			if rest, ok := strings.CutPrefix(problems[i].Path, prefix); ok {
				problems[i].Path = sourcePath + rest
				break
			}
		}
		problems[i].Message = withHint(problems[i].Message)
	}
	return cue.NewError(problems)
}

// withHint appends a hint to known confusing CUE errors.
func withHint(message string) string {
	if strings.Contains(message, "undefined field: outputs") {
		message += " (context.outputs is available after the dispatch step of a create or upgrade)"
	}
	return message
}
