package main

import (
	"go/types"
	"iter"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// internalTypes pairs the types that the exported API reaches in internal packages with the types in the same places of the old API.
// Callers use their fields and methods but cannot name their packages, so these may move. apidiff identifies such a type by its package
// path and name, and does not look into it.
type internalTypes struct {
	module string
	public map[string]*types.Package
	seen   map[[2]*types.Named]bool
	pairs  [][2]*types.Named
}

func pairInternalTypes(before, after *apidiff.Module) *internalTypes {
	current := map[string]*types.Package{}
	paired := &internalTypes{module: after.Path, public: current, seen: map[[2]*types.Named]bool{}}
	for _, pkg := range after.Packages {
		current[pkg.Path()] = pkg
	}
	for _, pkg := range before.Packages {
		if current[pkg.Path()] == nil {
			continue
		}
		for _, name := range pkg.Scope().Names() {
			paired.objects(pkg.Scope().Lookup(name), current[pkg.Path()].Scope().Lookup(name))
		}
	}
	return paired
}

// oldPaths maps the current paths of internal packages to their paths in the release.
func (t *internalTypes) oldPaths() map[string]string {
	paths := map[string]string{}
	for _, pair := range t.pairs {
		paths[pair[1].Obj().Pkg().Path()] = pair[0].Obj().Pkg().Path()
	}
	return paths
}

// modules returns two modules in which the paired types are exported, so that apidiff compares them. This includes a type that has left
// an alias in an exported package.
func (t *internalTypes) modules() (before, after *apidiff.Module) {
	modules := [2]*apidiff.Module{{Path: t.module}, {Path: t.module}}
	for side, module := range modules {
		packages := map[string]*types.Package{}
		for _, pair := range t.pairs {
			old := pair[0].Obj()
			path := old.Pkg().Path()
			if packages[path] == nil {
				packages[path] = types.NewPackage(path, old.Pkg().Name())
				module.Packages = append(module.Packages, packages[path])
			}
			named := pair[side]
			name := types.NewTypeName(old.Pos(), packages[path], strings.ToUpper(old.Name()[:1])+old.Name()[1:], nil)
			types.NewNamed(name, named.Underlying(), slices.Collect(named.Methods()))
			packages[path].Scope().Insert(name)
		}
	}
	return modules[0], modules[1]
}

func (t *internalTypes) objects(old, current types.Object) {
	if current != nil && old.Exported() {
		t.walk(old.Type(), current.Type())
	}
}

// walk follows two types as far as they have the same structure. apidiff reports the differences.
func (t *internalTypes) walk(old, current types.Type) {
	old, current = types.Unalias(old), types.Unalias(current)
	if reflect.TypeOf(old) != reflect.TypeOf(current) {
		return
	}
	switch old := old.(type) {
	case *types.Named:
		t.named(old, current.(*types.Named))
	case *types.Map:
		t.walk(old.Key(), current.(*types.Map).Key())
		t.walk(old.Elem(), current.(*types.Map).Elem())
	case container:
		t.walk(old.Elem(), current.(container).Elem())
	case *types.Signature:
		t.walk(old.Params(), current.(*types.Signature).Params())
		t.walk(old.Results(), current.(*types.Signature).Results())
	case *types.Tuple:
		for i := range min(old.Len(), current.(*types.Tuple).Len()) {
			t.walk(old.At(i).Type(), current.(*types.Tuple).At(i).Type())
		}
	case *types.Struct:
		for field := range old.Fields() {
			for other := range current.(*types.Struct).Fields() {
				if other.Name() == field.Name() && (field.Exported() || field.Embedded()) {
					t.walk(field.Type(), other.Type())
				}
			}
		}
	case *types.Interface:
		t.methods(old.Methods(), current)
	}
}

// container is a pointer, a slice, an array or a channel.
type container interface {
	types.Type
	Elem() types.Type
}

func (t *internalTypes) named(old, current *types.Named) {
	if t.seen[[2]*types.Named{old, current}] {
		return
	}
	t.seen[[2]*types.Named{old, current}] = true
	for i := range min(old.TypeArgs().Len(), current.TypeArgs().Len()) {
		t.walk(old.TypeArgs().At(i), current.TypeArgs().At(i))
	}
	pkg := current.Obj().Pkg()
	if pkg == nil || old.Obj().Pkg() == nil || !strings.HasPrefix(pkg.Path()+"/", t.module+"/") || old.Obj().Name() != current.Obj().Name() {
		return
	}
	if t.public[pkg.Path()] != pkg { // its path may be the old, exported one
		t.pairs = append(t.pairs, [2]*types.Named{old, current})
	}
	t.walk(old.Underlying(), current.Underlying())
	t.methods(old.Methods(), current)
}

func (t *internalTypes) methods(old iter.Seq[*types.Func], current types.Type) {
	for method := range old {
		other, _, _ := types.LookupFieldOrMethod(current, true, nil, method.Name())
		t.objects(method, other)
	}
}
