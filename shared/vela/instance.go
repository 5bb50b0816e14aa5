package vela

import (
	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// program is CUE source that is evaluated repeatedly with different input.
type program struct {
	name      string
	instances *cue.Pool
}

// newProgram returns a program. parse must return fresh ASTs, because building mutates them.
func newProgram(name string, parse func() ([]*ast.File, error)) *program {
	return &program{name: name, instances: cue.NewPool(0, func() (cuelang.Value, error) {
		files, err := parse()
		if err != nil {
			return cuelang.Value{}, err
		}
		declarations, err := cue.ParseText(cue.InputFile, "context: _\nparameter: _")
		if err != nil {
			return cuelang.Value{}, err
		}
		return cue.Build(name, append(files, declarations))
	})}
}

// evaluation is a program unified with its input. Its values are valid until close is called.
type evaluation struct {
	root  cuelang.Value
	close func()
}

// evaluate unifies the program with in. It converts a panic of the CUE evaluator to an error.
func (p *program) evaluate(in input) (eval *evaluation, err error) {
	defer cue.Guard(p.name, &err)
	borrowed, err := p.instances.Borrow()
	if err != nil {
		return nil, err
	}
	expression, err := in.syntax()
	if err != nil {
		return nil, err
	}
	root := borrowed.Root
	if len(expression.Elts) > 0 {
		root = root.Unify(root.Context().BuildExpr(expression))
	}
	return &evaluation{root: root, close: func() { p.instances.Return(borrowed) }}, nil
}
