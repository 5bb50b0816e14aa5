package render

import (
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/vela"
)

// Component is a compiled component definition of either shape.
type Component struct {
	name string
	kep  *cue.Template
	v1   *vela.Template
}

// CheckParameters validates properties against the definition's parameters, and returns a *cue.Error with all problems.
// A KubeVela v1 definition accepts unknown parameters, and requires only those it reads. No context is needed, so the
// hub can reject the same properties as a spoke.
func (c *Component) CheckParameters(properties []byte) (err error) {
	defer cue.Guard(c.name, &err)
	if c.kep != nil {
		return c.kep.CheckParameters(properties)
	}
	return c.v1.CheckNeeded(properties)
}

// Unknown returns a warning for each undeclared parameter. Only KubeVela v1 definitions accept these.
func (c *Component) Unknown(properties []byte) []string {
	if c.v1 == nil {
		return nil
	}
	var ignored error // evaluation errors are reported elsewhere
	defer cue.Guard(c.name, &ignored)
	return c.v1.Unknown(properties)
}

// HasHealth reports whether the definition has a health expression.
func (c *Component) HasHealth() bool {
	if c.kep != nil {
		return c.kep.HasHealth()
	}
	return c.v1.HasHealth()
}

// ReadsOutputs reports whether Judge needs context.Outputs.
func (c *Component) ReadsOutputs() bool { return c.kep == nil || c.kep.ReadsOutputs() }

// Judge evaluates the definition's health, message and exports against live objects. properties must be the same as for
// rendering.
func (c *Component) Judge(context cue.Context, properties []byte) (judgement cue.Judgement, err error) {
	defer cue.Guard(c.name, &err)
	if c.kep != nil {
		return c.kep.Judge(context, properties)
	}
	return c.v1.Judge(context, properties)
}
