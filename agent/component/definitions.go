package component

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/lifecycle"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/steps"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/component/steptype"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// loadDefinitions loads the definitions from the hub's snapshot, or from this cluster if there is no snapshot.
func (r *Reconciler) loadDefinitions(ctx context.Context, pass *pass) *halt {
	def, halted := r.findDefinition(ctx, pass)
	if halted != nil {
		return halted
	}
	pass.work = evaluate.Work{Type: pass.component.Spec.Type, Definition: def, Context: agentrender.Context(pass.component, r.cluster)}
	for _, trait := range pass.component.Spec.Traits {
		def, halted := r.findTrait(ctx, pass, trait.Type)
		if halted != nil {
			return halted
		}
		pass.work.Traits = append(pass.work.Traits, evaluate.Trait{
			Type: trait.Type, Definition: def, Properties: corev1alpha1.Raw(trait.Properties),
		})
	}
	pass.lifecycle.hasWorkflow = engine.Declared(pass.work.Definition)
	return nil
}

func (r *Reconciler) findDefinition(ctx context.Context, pass *pass) (definition.Definition, *halt) {
	if snapshot := pass.component.Spec.DefinitionSnapshot; snapshot != nil {
		return definition.FromSnapshot(snapshot), nil
	}
	installed := &corev1alpha1.ComponentDefinition{}
	if halted := r.readInstalled(ctx, pass, "ComponentDefinition", pass.component.Spec.Type, installed); halted != nil {
		return definition.Definition{}, halted
	}
	return definition.FromObject(installed), nil
}

func (r *Reconciler) findTrait(ctx context.Context, pass *pass, typ string) (definition.Trait, *halt) {
	if snapshot := pass.component.Spec.DefinitionSnapshot; snapshot != nil {
		for _, sent := range snapshot.Traits {
			if sent.Type == typ {
				return definition.FromTraitSnapshot(sent), nil
			}
		}
		return definition.Trait{}, stop(condition.Rendered, condition.ReasonDefinitionNotFound,
			"The definition of trait %s was not delivered: definitionSnapshot.traits has none of this type", typ)
	}
	installed := &corev1alpha1.TraitDefinition{}
	if halted := r.readInstalled(ctx, pass, "TraitDefinition", typ, installed); halted != nil {
		return definition.Trait{}, halted
	}
	return definition.FromTraitObject(installed), nil
}

// readInstalled reads the definition that a type names on this cluster.
func (r *Reconciler) readInstalled(ctx context.Context, pass *pass, kind, typ string, installed client.Object) *halt {
	reference, err := definition.ParseReference(typ)
	if err != nil {
		return stop(condition.Rendered, condition.ReasonDefinitionNotFound, "%v", err)
	}
	key := client.ObjectKey{Name: reference.ObjectName()}
	err = r.spokeClient.Get(ctx, key, installed)
	pass.read.Note(corev1alpha1.GroupVersion.WithKind(kind), key, installed.GetResourceVersion())
	if apierrors.IsNotFound(err) {
		if getFormer(pass.component, key.Name, installed) || builtin.Get(key.Name, installed) && !replacesDeleted(pass.component, installed) {
			return nil
		}
		return stop(condition.Rendered, condition.ReasonDefinitionNotFound,
			"%s %s is not installed on this cluster: install it, or change the Component's spec", kind, reference.ObjectName())
	}
	if err != nil {
		err = fmt.Errorf("reading %s %s: %w", kind, reference.ObjectName(), err)
		return stop(condition.Rendered, condition.ReasonDefinitionNotFound, "The definition cannot be read: %v", err).retrying(err)
	}
	return nil
}

// getFormer fills in the earlier version of a built-in type, if the Component has used it and its properties have not changed since.
func getFormer(component *corev1alpha1.Component, name string, into client.Object) bool {
	object, isComponent := into.(*corev1alpha1.ComponentDefinition)
	former, exists := builtin.Find(builtin.Former, name)
	last := component.Status.Lifecycle
	if !isComponent || !exists || last == nil || last.Target.DefinitionHash != former.Definition.Hash() {
		return false
	}
	if last.Generation != component.Generation && !sameJSON(lifecycle.KeptProperties(last.Target), corev1alpha1.Raw(component.Spec.Properties)) {
		return false
	}
	object.Name, object.Spec.DefinitionContent = name, former.Content()
	return true
}

// replacesDeleted reports whether an unedited Component was rendered with another definition than this built-in one. Deleting a definition
// by accident must not replace the objects of its Components.
func replacesDeleted(component *corev1alpha1.Component, builtIn client.Object) bool {
	object, ok := builtIn.(*corev1alpha1.ComponentDefinition)
	last := component.Status.Lifecycle
	return ok && last != nil && last.Generation == component.Generation && last.Target.DefinitionHash != definition.FromObject(object).Hash()
}

// LoadStep returns the definition of a custom step, either installed on this cluster or built in.
func (r *Reconciler) LoadStep(ctx context.Context, name string) (definition.Definition, error) {
	return steps.Installed{Reader: r.spokeClient}.LoadStep(ctx, name)
}

// deliveredSteps prefers the step definitions that the hub delivered to those of the cluster.
type deliveredSteps struct {
	snapshot *corev1alpha1.DefinitionSnapshot
	cluster  engine.Loader
}

// LoadStep implements engine.Loader.
func (d deliveredSteps) LoadStep(ctx context.Context, typ string) (definition.Definition, error) {
	if def, ok := steptype.Delivered(d.snapshot, typ); ok {
		return def, nil
	}
	return d.cluster.LoadStep(ctx, typ)
}
