package render

import (
	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/vela"
)

// cacheSize is the number of compiled KubeVela v1 definitions to cache.
const cacheSize = 256

// Compiler compiles definitions of both shapes, and caches them by name and content. It is safe for concurrent use.
type Compiler struct {
	kep *cue.Compiler
	v1  *lru.Cache // templateKey to *vela.Template
	// kepShaped caches the shapeKeys of KEP definitions, because parsing to detect the shape costs more than validating
	// properties.
	kepShaped *lru.Cache
}

type templateKey struct {
	name, hash string
}

// shapeKey includes the kind, because the same source can have a different shape as a trait.
type shapeKey struct {
	hash    string
	isTrait bool
}

// NewCompiler returns a Compiler with an empty cache.
func NewCompiler() *Compiler {
	return &Compiler{kep: cue.NewCompiler(cue.Options{}), v1: lru.New(cacheSize), kepShaped: lru.New(cacheSize)}
}

// Component compiles a component definition. It returns a *cue.Error with the position of each problem in the
// definition.
func (c *Compiler) Component(def definition.Definition) (component *Component, err error) {
	defer cue.Guard(def.Name, &err)
	if cached := c.cachedV1(def); cached != nil {
		return &Component{name: def.Name, v1: cached}, cached.CheckComponent()
	}
	shape, forms, err := c.shapeOf(def, false)
	if err != nil {
		return nil, err
	}
	if shape == cue.KEP {
		template, err := c.kep.Compile(def)
		if err != nil {
			return nil, err
		}
		return &Component{name: def.Name, kep: template}, nil
	}
	template, err := c.compileV1(def, forms)
	if err != nil {
		return nil, err
	}
	return &Component{name: def.Name, v1: template}, template.CheckComponent()
}

// Trait compiles a trait definition. It returns a *cue.Error with the position of each problem in the definition.
func (c *Compiler) Trait(def definition.Trait) (trait *Trait, err error) {
	defer cue.Guard(def.Name, &err)
	if cached := c.cachedV1(def.Definition); cached != nil {
		return v1Trait(def, cached)
	}
	shape, forms, err := c.shapeOf(def.Definition, true)
	if err != nil {
		return nil, err
	}
	if shape == cue.KEP {
		return c.kepTrait(def)
	}
	template, err := c.compileV1(def.Definition, forms)
	if err != nil {
		return nil, err
	}
	return v1Trait(def, template)
}

// shapeOf returns the shape of a definition and, for V1, its forms.
func (c *Compiler) shapeOf(def definition.Definition, isTrait bool) (cue.Shape, []cue.Form, error) {
	key := shapeKey{def.Hash(), isTrait}
	if _, known := c.kepShaped.Get(key); known {
		return cue.KEP, nil, nil
	}
	forms, err := cue.ReadForms(def)
	if err != nil {
		return cue.KEP, nil, err
	}
	shapeOf := cue.ComponentShape
	if isTrait {
		shapeOf = cue.TraitShape
	}
	if shape := shapeOf(forms); shape != cue.KEP {
		return shape, forms, nil
	}
	c.kepShaped.Add(key, nil)
	return cue.KEP, nil, nil
}

// cachedV1 returns the cached KubeVela v1 template for def, or nil.
func (c *Compiler) cachedV1(def definition.Definition) *vela.Template {
	if cached, ok := c.v1.Get(templateKey{name: def.Name, hash: def.Hash()}); ok {
		return cached.(*vela.Template)
	}
	return nil
}

func (c *Compiler) compileV1(def definition.Definition, forms []cue.Form) (*vela.Template, error) {
	template, err := vela.New(def, forms)
	if err != nil {
		return nil, err
	}
	c.v1.Add(templateKey{name: def.Name, hash: def.Hash()}, template)
	return template, nil
}
