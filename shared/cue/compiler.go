package cue

import (
	"cuelang.org/go/cue"
	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/shared/definition"
)

const defaultTemplates = 64

// Options configures a Compiler. The zero value is valid.
type Options struct {
	// Templates is the size of the LRU cache of compiled definitions. Defaults to 64.
	Templates int
	// MaxUses is the number of evaluations after which a definition is rebuilt in a fresh CUE context, because a
	// context never frees its values. Defaults to 256.
	MaxUses int
}

// Compiler compiles definitions and caches them by name and content. It is safe for concurrent use.
type Compiler struct {
	templates *lru.Cache // cacheKey to *Template
	maxUses   int
}

// cacheKey includes the name because it appears in error positions.
type cacheKey struct {
	kind       kind
	name, hash string
}

// kind distinguishes component definitions from trait definitions.
type kind int

const (
	kindComponent kind = iota
	kindTrait
)

// NewCompiler returns a Compiler with an empty cache.
func NewCompiler(options Options) *Compiler {
	if options.Templates <= 0 {
		options.Templates = defaultTemplates
	}
	return &Compiler{templates: lru.New(options.Templates), maxUses: options.MaxUses}
}

// Compile compiles def or returns the cached result. It returns an *Error with the position of each problem in the
// definition. Failures are not cached.
func (c *Compiler) Compile(def definition.Definition) (*Template, error) {
	return c.compile(def, kindComponent)
}

func (c *Compiler) compile(def definition.Definition, kind kind) (*Template, error) {
	key := cacheKey{kind: kind, name: def.Name, hash: def.Hash()}
	if cached, ok := c.templates.Get(key); ok {
		return cached.(*Template), nil
	}
	src, err := readSource(def, kind)
	if err != nil {
		return nil, err
	}
	template := &Template{source: src, instances: NewPool(c.maxUses, src.build)}
	// Building the first instance surfaces the remaining errors and warms the pool.
	if err := template.use(func(cue.Value) error { return nil }); err != nil {
		return nil, err
	}
	c.templates.Add(key, template)
	return template, nil
}

// Template is a compiled definition. Its methods are safe for concurrent use, and calls do not affect each other.
type Template struct {
	source    *source
	instances *Pool
}

// HasHealth reports whether the definition declares isHealthy.
func (t *Template) HasHealth() bool { return t.source.declared["isHealthy"] != nil }

// ReadsOutputs reports whether the definition refers to context.outputs. If not, callers need not populate it.
func (t *Template) ReadsOutputs() bool { return t.source.readsOutputs }

// evaluate unifies the definition with context and properties, and passes the result to read, which must not retain it.
func (t *Template) evaluate(context Context, properties []byte, read func(root cue.Value) error) error {
	properties = OrEmpty(properties)
	if err := CheckProperties(properties); err != nil {
		return err
	}
	return t.use(func(definition cue.Value) error {
		root, err := t.source.evaluate(definition, context, properties)
		if err != nil {
			return err
		}
		return read(root)
	})
}

// use calls evaluate with a pooled instance of the definition. It converts a panic of the CUE evaluator to an error.
func (t *Template) use(evaluate func(definition cue.Value) error) (err error) {
	defer Guard(t.source.def.Name, &err)
	borrowed, err := t.instances.Borrow()
	if err != nil {
		return err
	}
	err = evaluate(borrowed.Root)
	t.instances.Return(borrowed)
	return err
}
