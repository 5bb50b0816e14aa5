package cue

import (
	"runtime"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/build"
	"cuelang.org/go/cue/cuecontext"
)

const (
	// packageName replaces the package clause of every file.
	packageName = "definition"

	defaultMaxUses = 256
)

// Build builds files as one package in a new CUE context. One file must declare the field context. Files can import
// CUE's standard library and packages. Building mutates files and packages, so they must not be reused. Unresolved
// imports and references are returned as an *Error; conflicts remain in the value.
func Build(name string, files []*ast.File, packages ...*build.Instance) (cue.Value, error) {
	instance := build.NewContext().NewInstance(name, nil)
	instance.Imports = packages
	for _, file := range files {
		setPackage(file)
		if err := instance.AddSyntax(file); err != nil {
			return cue.Value{}, NewError(ProblemsOf(err))
		}
	}
	root := cuecontext.New().BuildInstance(instance)
	if !root.LookupPath(cue.ParsePath("context")).Exists() { // an unresolved reference leaves the instance empty
		return cue.Value{}, NewError(ProblemsOf(root.Err()))
	}
	return root, nil
}

// setPackage sets or adds the package clause of file.
func setPackage(file *ast.File) {
	for _, decl := range file.Decls {
		if clause, ok := decl.(*ast.Package); ok {
			clause.Name = ast.NewIdent(packageName)
			return
		}
	}
	file.Decls = append([]ast.Decl{&ast.Package{Name: ast.NewIdent(packageName)}}, file.Decls...)
}

// Instance is built CUE source without input. CUE contexts are not safe for concurrent use, so only one goroutine may
// use an Instance at a time.
type Instance struct {
	Root cue.Value
	uses int
}

// Pool holds idle instances of the same source. It is safe for concurrent use.
type Pool struct {
	build   func() (cue.Value, error)
	maxUses int
	idle    chan Instance
}

// NewPool returns a Pool that creates instances with build. An instance is discarded after maxUses evaluations (256 if
// zero), because a CUE context never frees its values.
func NewPool(maxUses int, build func() (cue.Value, error)) *Pool {
	if maxUses <= 0 {
		maxUses = defaultMaxUses
	}
	return &Pool{build: build, maxUses: maxUses, idle: make(chan Instance, runtime.GOMAXPROCS(0))}
}

// Borrow returns an idle instance, or builds one.
func (p *Pool) Borrow() (Instance, error) {
	select {
	case idle := <-p.idle:
		return idle, nil
	default:
		root, err := p.build()
		return Instance{Root: root}, err
	}
}

// Return puts an instance back in the pool. Do not return an instance after a panic, because its state is unknown.
func (p *Pool) Return(used Instance) {
	used.uses++
	if used.uses >= p.maxUses {
		return
	}
	select {
	case p.idle <- used:
	default:
	}
}
