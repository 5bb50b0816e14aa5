package offline

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/internal/component/dispatchertrait"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/render"
)

// Options configures Render.
type Options struct {
	// Component is the file of the Component.
	Component string
	// Definitions is the folder of definitions.
	Definitions string
	// Context is a file with values for the context; empty for none.
	Context string
	// Namespace is for a Component that has none; empty for "default".
	Namespace string
	// KubernetesVersion sets context.clusterVersion, such as v1.33.0; empty for the default. Context can override it.
	KubernetesVersion string
}

// Result is a rendered component.
type Result struct {
	*evaluate.Rendering

	bench       *Workbench
	definitions library
	work        evaluate.Work
	// rules are the Component's health rules, or nil.
	rules *assessment.Rules
}

// Work returns the input that was rendered.
func (r *Result) Work() evaluate.Work { return r.work }

// Render renders a Component from files alone.
func (b *Workbench) Render(ctx context.Context, options Options) (*Result, error) {
	component, err := readComponent(ctx, options.Component)
	if err != nil {
		return nil, err
	}
	component.Namespace = cmp.Or(component.Namespace, options.Namespace, "default")
	return b.RenderComponent(ctx, component, nil, options)
}

// RenderComponent is Render for a Component in memory. The definitions in own, which may be nil, take precedence over the folder.
func (b *Workbench) RenderComponent(ctx context.Context, component *corev1alpha1.Component, own *corev1alpha1.OwnDefinitions, options Options) (*Result, error) {
	values, err := readMap(ctx, options.Context)
	if err != nil {
		return nil, err
	}
	definitions, done, err := openLibrary(options.Definitions)
	if err != nil {
		return nil, err
	}
	defer done()
	work, err := newWork(ownFirst{cmp.Or(own, &corev1alpha1.OwnDefinitions{}), definitions}, component, options.KubernetesVersion, values)
	if err != nil {
		return nil, err
	}
	rules, err := assessment.Compile(component.Spec.HealthRules)
	if err != nil {
		return nil, err
	}
	result, err := b.render(ctx, definitions, work)
	if result != nil {
		result.rules = rules
	}
	return result, err
}

// maxPasses limits the length of a dependency chain between outputs.
const maxPasses = 16

// render renders work, whose directives must be resolved. The first pass has no status, as on a spoke. Outputs that
// read other live objects then get them from the context.
func (b *Workbench) render(ctx context.Context, definitions library, work evaluate.Work) (*Result, error) {
	initial := work
	initial.Context = work.Context.Without("status")
	rendering, err := b.evaluator.Render(ctx, initial)
	if err != nil {
		return nil, definitions.explain(err)
	}
	result := &Result{Rendering: rendering, bench: b, definitions: definitions, work: work}
	err = result.renderLive(ctx)
	if warning := dispatchertrait.Warning(rendering.Dispatcher); warning != "" && err == nil {
		result.Warnings = append(result.Warnings, warning)
	}
	return result, err
}

// renderLive re-renders with the live objects from the context until no more outputs appear.
func (r *Result) renderLive(ctx context.Context) error {
	live, err := r.live(ctx, "")
	if err != nil || r.Reads.None() || len(live) == 0 {
		return err
	}
	for range maxPasses {
		work := r.work
		if work.Context, err = r.liveContext(live); err != nil {
			return err
		}
		before := len(r.Objects)
		if r.Rendering, err = r.bench.evaluator.Render(ctx, work); err != nil {
			return r.definitions.explain(err)
		}
		if len(r.Objects) == before {
			return nil
		}
	}
	return nil
}

// Waiting returns a line for each live value that a pending output needs.
func (r *Result) Waiting() []string {
	var lines []string
	for _, output := range r.Pending {
		for _, reference := range output.Waits {
			lines = append(lines, "output "+output.Name+" waits for "+reference.Path)
		}
	}
	return lines
}

// explain names the invalid definitions in err, and rewrites positions to paths within the folder.
func (l library) explain(err error) error {
	var lines []error
	for _, broken := range evaluate.DefinitionErrors(err) {
		kind := kindComponent
		if broken.Kind == "TraitDefinition" {
			kind = kindTrait
		}
		lines = append(lines, fmt.Errorf("%s definition %s: %w", kind, broken.Name, l.inFolder(kind, broken.Err)))
	}
	if len(lines) > 0 {
		return errors.Join(lines...)
	}
	if traitErr := (*render.Error)(nil); errors.As(err, &traitErr) {
		return l.inFolder(kindTrait, err)
	}
	return l.inFolder(kindComponent, err)
}

// definitionSource finds definitions by the types that components and traits name.
type definitionSource interface {
	component(typ string) (definition.Definition, error)
	trait(typ string) (definition.Trait, error)
}

func newWork(definitions definitionSource, component *corev1alpha1.Component, version string, values map[string]any) (evaluate.Work, error) {
	def, err := definitions.component(component.Spec.Type)
	if err != nil {
		return evaluate.Work{}, err
	}
	cluster := agentrender.ClusterAt(cmp.Or(version, agentrender.DefaultVersion), "linux/amd64")
	work := evaluate.Work{
		Type: component.Spec.Type, Definition: def, Properties: corev1alpha1.Raw(component.Spec.Properties),
		Context: agentrender.Context(component, cluster).With(values),
	}
	for i, trait := range component.Spec.Traits {
		def, err := definitions.trait(trait.Type)
		if err != nil {
			return evaluate.Work{}, fmt.Errorf("traits[%d]: %w", i, err)
		}
		work.Traits = append(work.Traits, evaluate.Trait{Type: trait.Type, Definition: def, Properties: corev1alpha1.Raw(trait.Properties)})
	}
	if err := resolveDirectives(&work); err != nil {
		return evaluate.Work{}, err
	}
	work.Context = work.Context.With(createEvent(work)).With(work.Context.Values)
	return work, nil
}

// createEvent returns the context fields of a create change.
func createEvent(work evaluate.Work) map[string]any {
	params := json.RawMessage("{}")
	if len(work.Properties) > 0 {
		params = work.Properties
	}
	return map[string]any{
		"event": "create", "paramsChanged": false, "definitionChanged": false, "traitsChanged": false,
		"params": map[string]any{"current": params, "target": params}, "previousParams": params,
		"apiVersion": map[string]any{"current": work.Definition.APIVersion, "target": work.Definition.APIVersion},
		"workflow":   map[string]any{},
	}
}
