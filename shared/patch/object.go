package patch

import (
	"encoding/json"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/cuecontext"
	"github.com/kubevela/workflow/pkg/cue/model/sets"
)

// Object is an object being patched. It is kept in the cheapest form and evaluated lazily. Its initial value and its
// patches must stay valid while it is in use. It is not safe for concurrent use.
type Object struct {
	// patches have been applied to plain, but not yet to value.
	value   cue.Value
	patches []cue.Value
	// plain is the object's AST. It is nil if the object is not plain or has not been checked.
	plain   *ast.File
	checked bool
	// encoded caches the result of JSON.
	encoded json.RawMessage
}

// NewObject returns an unpatched object. Set evaluated to disable the AST fast path if the definition has constraints
// that the AST does not show.
func NewObject(value cue.Value, evaluated bool) Object {
	return Object{value: value, checked: evaluated}
}

// Value evaluates the object.
func (o *Object) Value() cue.Value {
	for len(o.patches) > 0 {
		merged, err := merge(o.value, func() (cue.Value, error) { return unify(o.value, o.patches[0]) })
		if err != nil { // the fast path accepts only patches that evaluation accepts too
			return cuecontext.New().BuildFile(clonePlain(o.plain))
		}
		o.value, o.patches = merged, o.patches[1:]
	}
	return o.value
}

// IsPlain reports whether the object is known to be concrete, apart from defaults, without evaluation. The result is
// cached.
func (o *Object) IsPlain() bool {
	if o.plain == nil && !o.checked {
		o.checked = true
		o.plain = plainForm(o.value)
	}
	return o.plain != nil
}

// Plain returns the object as decoded JSON, with exact numbers and resolved defaults, if IsPlain has returned true.
func (o *Object) Plain() (map[string]any, bool) {
	if o.plain == nil {
		return nil, false
	}
	return decodeFields(o.plain.Decls)
}

// JSON encodes the object. It fails if the object is not concrete.
func (o *Object) JSON() (json.RawMessage, error) {
	if o.encoded != nil {
		return o.encoded, nil
	}
	var err error
	if plain, ok := o.Plain(); ok {
		o.encoded, err = json.Marshal(plain)
	} else {
		o.encoded, err = o.Value().MarshalJSON()
	}
	return o.encoded, err
}

// plainForm returns the AST of value, or nil if it is not plain.
func plainForm(value cue.Value) (plain *ast.File) {
	defer func() {
		if recover() != nil {
			plain = nil // evaluation will report the error
		}
	}()
	if !value.Exists() || value.Kind() != cue.StructKind {
		return nil
	}
	expr, ok := exportPlain(value)
	structure, isOpen := expr.(*ast.StructLit)
	if !ok || !isOpen {
		return nil
	}
	return &ast.File{Decls: structure.Elts}
}

// Merge merges patch into the object, honoring a top-level jsonMergePatch or jsonPatch strategy. Those two resolve
// defaults; other patches preserve them.
func (o *Object) Merge(patch cue.Value) error {
	options := sets.CreateUnifyOptionsForPatcher(patch)
	if len(options) == 0 {
		return o.MergeStrategic(patch)
	}
	merged, err := merge(o.Value(), func() (cue.Value, error) { return sets.StrategyUnify(o.Value(), patch, options...) })
	if err == nil {
		*o = NewObject(merged, false)
	}
	return err
}

// MergeStrategic is like Merge, but honors only strategies on fields.
func (o *Object) MergeStrategic(patch cue.Value) error {
	if o.IsPlain() {
		if merged := o.mergePlain(patch); merged != nil {
			o.plain, o.patches, o.encoded = merged, append(o.patches, patch), nil
			return nil
		}
	}
	merged, err := merge(o.Value(), func() (cue.Value, error) { return unify(o.Value(), patch) })
	if err == nil {
		*o = Object{value: merged, checked: o.checked && o.plain == nil}
	}
	return err
}

// mergePlain merges the ASTs. It returns nil if the merge needs evaluation.
func (o *Object) mergePlain(patch cue.Value) (merged *ast.File) {
	defer func() {
		if recover() != nil {
			merged = nil // evaluation will report the error
		}
	}()
	patchFile, err := exportPatch(patch)
	if err != nil || hasImports(patchFile) {
		return nil
	}
	base := clonePlain(o.plain)
	openLists(base)
	if err := applyStrategies(base, patchFile); err != nil {
		return nil
	}
	unified, ok := unifyPlain(base, patchFile)
	if !ok {
		return nil
	}
	if _, ok := decodeFields(unified.Decls); !ok {
		return nil
	}
	return unified
}
