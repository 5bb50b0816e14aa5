package component

import (
	"context"
	"errors"
	"fmt"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

// resolve puts values in the place of from* directives, in the properties of the Component and of its traits. One that has
// no value blocks: it never reaches a definition as a map.
func (r *Reconciler) resolve(ctx context.Context, pass *pass) *halt {
	r.users.Note(pass.component)
	resolver := r.resolver(pass)
	resolved, err := resolver.Resolve(ctx, corev1alpha1.Raw(pass.component.Spec.Properties))
	if err != nil {
		return pass.unresolved("spec.properties", err)
	}
	pass.resolved = resolved
	pass.work.Properties = resolved.Properties
	for i, trait := range pass.work.Traits {
		ofTrait, err := resolver.Resolve(ctx, trait.Properties)
		if err != nil {
			return pass.unresolved(fmt.Sprintf("spec.traits[%d].properties", i), err)
		}
		pass.work.Traits[i].Properties = ofTrait.Properties
		pass.resolved = pass.resolved.With(ofTrait)
	}
	return nil
}

// unresolved ends a pass whose properties are not known. While a workflow runs, failing to read them is no verdict on what it is about.
func (p *pass) unresolved(where string, err error) *halt {
	missing := (*directive.UnresolvedError)(nil)
	if !errors.As(err, &missing) {
		halted := stop(condition.Rendered, condition.ReasonUnresolved, "%s: %v", where, err).retrying(unlessDefinition(err))
		halted.waits = p.lifecycle.run != nil && !p.lifecycle.run.Finished()
		return halted
	}
	halted := stop(condition.Rendered, condition.ReasonUnresolved, "%s: %v", where, missing)
	halted.waits = missing.Waits()
	return halted
}
