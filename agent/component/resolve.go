package component

import (
	"context"
	"errors"
	"fmt"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

// resolve replaces the from* directives in the properties of the Component and its traits. An unresolved directive
// halts the pipeline, so it never reaches a definition as a map.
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
		resolvedTrait, err := resolver.Resolve(ctx, trait.Properties)
		if err != nil {
			return pass.unresolved(fmt.Sprintf("spec.traits[%d].properties", i), err)
		}
		pass.work.Traits[i].Properties = resolvedTrait.Properties
		pass.resolved = pass.resolved.With(resolvedTrait)
	}
	return nil
}

// unresolved returns the halt for a resolution error. While a workflow runs, a read error leaves the health unknown.
func (p *pass) unresolved(field string, err error) *halt {
	missing := (*directive.UnresolvedError)(nil)
	if !errors.As(err, &missing) {
		halted := stop(condition.Rendered, condition.ReasonUnresolved, "%s: %v", field, err).retrying(retryable(err))
		halted.waits = p.lifecycle.run != nil && !p.lifecycle.run.Finished()
		return halted
	}
	halted := stop(condition.Rendered, condition.ReasonUnresolved, "%s: %v", field, missing)
	halted.waits = missing.Waits()
	return halted
}
