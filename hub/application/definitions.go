package application

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// maxComposed limits the number of component types that one component's definitions can pull in.
const maxComposed = 64

// loadDefinitions returns the definitions of each component and its nested components: the locked version if held has
// one, and otherwise the current one. A definition that cannot be loaded is a spec problem, not an error.
func (r reader) loadDefinitions(ctx context.Context, app *corev1alpha1.Application, held locks) (map[string]variants.Definitions, []problem, error) {
	byComponent, byKey := map[string]variants.Definitions{}, map[string]variants.Definitions{}
	var problems []problem
	for _, component := range app.Spec.Components {
		l := loader{reader: r, namespace: app.Namespace, own: ownDefinitions(app), locks: held.forComponent(component.Name)}
		key := l.key(component)
		if _, done := byKey[key]; !done {
			invalid, err := l.load(ctx, component)
			if err != nil {
				return nil, nil, err
			}
			for _, p := range invalid {
				p.Message = fmt.Sprintf("component %q: %s", component.Name, p.Message)
				problems = append(problems, p)
			}
			byKey[key] = l.found
		}
		byComponent[component.Name] = byKey[key]
	}
	return byComponent, problems, nil
}

// loader loads the definitions of one component.
type loader struct {
	reader
	namespace string
	own       variants.Definitions
	locks     locks
	found     variants.Definitions
}

// key is the same for components that render with the same definitions.
func (l *loader) key(component corev1alpha1.ApplicationComponent) string {
	var key strings.Builder
	key.WriteString(component.Type)
	for _, trait := range component.Traits {
		key.WriteString(" " + trait.Type)
	}
	for _, lock := range l.locks.all() {
		key.WriteString(" " + lock.RevisionName)
	}
	return key.String()
}

func (l *loader) load(ctx context.Context, component corev1alpha1.ApplicationComponent) ([]problem, error) {
	l.found = variants.Definitions{Components: map[string]definition.Definition{}, Traits: map[string]definition.Trait{}, Steps: map[string]definition.Definition{}}
	problems, err := l.loadType(ctx, component.Type)
	if err != nil {
		return nil, err
	}
	for i, trait := range component.Traits {
		invalid, err := l.loadTraitType(ctx, trait.Type)
		if err != nil {
			return nil, err
		}
		for _, p := range invalid {
			p.Message = fmt.Sprintf("traits[%d]: %s", i, p.Message)
			problems = append(problems, p)
		}
	}
	missing, err := l.loadHealthRules(ctx)
	return append(problems, problemsOf(missing)...), err
}

// loadType loads the definition of a type, and the definitions of its steps and nested components.
func (l *loader) loadType(ctx context.Context, typ string) ([]problem, error) {
	if _, done := l.found.Components[typ]; done {
		return nil, nil
	}
	if len(l.found.Components) >= maxComposed {
		return []problem{{Reason: condition.ReasonTooLarge, Message: fmt.Sprintf(
				"its definitions include components of more than %d types: reduce the number of types", maxComposed)}},
			nil
	}
	loaded, invalid, err := l.loadComponent(ctx, typ)
	if err != nil || invalid != nil {
		return problemsOf(invalid), err
	}
	l.found.Components[typ] = loaded
	stepProblems, err := l.loadSteps(ctx, typ)
	if err != nil {
		return nil, err
	}
	nestedProblems, err := l.loadComposed(ctx, loaded)
	return append(stepProblems, nestedProblems...), err
}

func (l *loader) loadTraitType(ctx context.Context, typ string) ([]problem, error) {
	if _, done := l.found.Traits[typ]; done {
		return nil, nil
	}
	loaded, invalid, err := l.loadTrait(ctx, typ)
	if err != nil || invalid != nil {
		return problemsOf(invalid), err
	}
	l.found.Traits[typ] = loaded
	return l.loadComposed(ctx, loaded.Definition)
}

// loadComposed loads the definitions of the nested components that a definition creates.
func (l *loader) loadComposed(ctx context.Context, def definition.Definition) ([]problem, error) {
	var problems []problem
	components, traits := cue.Composes(def)
	for _, part := range []struct {
		kind  string
		types []string
		load  func(context.Context, string) ([]problem, error)
	}{{"components", components, l.loadType}, {"traits", traits, l.loadTraitType}} {
		for _, typ := range part.types {
			invalid, err := part.load(ctx, typ)
			if err != nil {
				return nil, err
			}
			for _, p := range invalid {
				p.Message = fmt.Sprintf("definition %s creates %s of type %s: %s", def.Name, part.kind, typ, p.Message)
				problems = append(problems, p)
			}
		}
	}
	return problems, nil
}

func problemsOf(invalid *problem) []problem {
	if invalid == nil {
		return nil
	}
	return []problem{*invalid}
}

func (l *loader) loadComponent(ctx context.Context, typ string) (definition.Definition, *problem, error) {
	if lock := findLock(l.locks.components, typ); lock != nil {
		snapshot := &corev1alpha1.DefinitionSnapshot{}
		invalid, err := revisions.ReadSnapshot(ctx, l.get, l.namespace, lock, snapshot)
		return definition.FromSnapshot(snapshot), invalid, err
	}
	object := &corev1alpha1.ComponentDefinition{}
	reference, err := definition.ParseReference(typ)
	if own, found := l.own.Components[reference.ObjectName()]; found && err == nil {
		return own, checkLine("ComponentDefinition", reference, own), nil
	}
	reference, invalid, err := l.readLive(ctx, "ComponentDefinition", typ, object)
	loaded := definition.FromObject(object)
	if invalid == nil && err == nil {
		invalid = checkLine("ComponentDefinition", reference, loaded)
	}
	return loaded, invalid, err
}

func (l *loader) loadTrait(ctx context.Context, typ string) (definition.Trait, *problem, error) {
	if lock := findLock(l.locks.traits, typ); lock != nil {
		snapshot := corev1alpha1.TraitSnapshot{}
		invalid, err := revisions.ReadSnapshot(ctx, l.get, l.namespace, lock, &snapshot)
		return definition.FromTraitSnapshot(snapshot), invalid, err
	}
	object := &corev1alpha1.TraitDefinition{}
	reference, err := definition.ParseReference(typ)
	if own, found := l.own.Traits[reference.ObjectName()]; found && err == nil {
		return own, checkLine("TraitDefinition", reference, own.Definition), nil
	}
	reference, invalid, err := l.readLive(ctx, "TraitDefinition", typ, object)
	loaded := definition.FromTraitObject(object)
	if invalid == nil && err == nil {
		invalid = checkLine("TraitDefinition", reference, loaded.Definition)
	}
	return loaded, invalid, err
}

// readLive reads the definition that a type names into object.
func (r reader) readLive(ctx context.Context, kind, typ string, object client.Object) (definition.Reference, *problem, error) {
	reference, err := definition.ParseReference(typ)
	if err != nil {
		return reference, &problem{Reason: condition.ReasonDefinitionNotFound, Message: err.Error()}, nil
	}
	err = r.get(ctx, types.NamespacedName{Name: reference.ObjectName()}, object)
	if apierrors.IsNotFound(err) {
		if builtin.Get(reference.ObjectName(), object) {
			return reference, nil, nil
		}
		invalid, err := r.unknownDefinition(ctx, kind, reference)
		return reference, invalid, err
	}
	if err != nil {
		return reference, nil, fmt.Errorf("reading %s %s: %w", kind, reference.ObjectName(), err)
	}
	return reference, nil, nil
}

func checkLine(kind string, reference definition.Reference, loaded definition.Definition) *problem {
	if reference.Line == "" || loaded.APIVersion == reference.Line {
		return nil
	}
	return &problem{Reason: condition.ReasonDefinitionNotFound, Message: fmt.Sprintf(
		"%s %s is of API line %s, not %s", kind, loaded.Name, loaded.APIVersion, reference.Line)}

}

// unknownDefinition reports a missing definition, and lists the available ones to make a typo obvious.
func (r reader) unknownDefinition(ctx context.Context, kind string, reference definition.Reference) (*problem, error) {
	list, builtIn := client.ObjectList(&corev1alpha1.ComponentDefinitionList{}), builtin.Names(builtin.Component)
	if kind == "TraitDefinition" {
		list, builtIn = &corev1alpha1.TraitDefinitionList{}, builtin.Names(builtin.Trait)
	}
	var names []string
	err := r.cached.List(ctx, list)
	if err == nil {
		err = meta.EachListItem(list, func(item runtime.Object) error {
			names = append(names, item.(client.Object).GetName())
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("listing %ss: %w", kind, err)
	}
	return &problem{Reason: condition.ReasonDefinitionNotFound, Message: fmt.Sprintf(
			"%s %s does not exist on the hub; existing ones are %s; built-in types are %s",
			kind, reference.ObjectName(), rollout.Quoted(names), strings.Join(builtIn, ", "))},

		nil
}
