package render

import (
	"cmp"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Resume reconstructs an earlier Rendering of the same request. The objects need only their identities.
func Resume(request Request, properties []byte, objects []cue.Output) *Rendering {
	return &Rendering{Objects: objects, Properties: properties, request: request}
}

// Warnings describes undeclared parameters and replaced outputs.
func (r *Rendering) Warnings() []string {
	warnings := r.request.Component.Unknown(r.Properties)
	for _, trait := range r.request.Traits {
		warnings = append(warnings, trait.Definition.Unknown(trait.Properties)...)
	}
	for _, object := range r.Objects {
		if object.Replaced {
			warnings = append(warnings, fmt.Sprintf("output %s, %s %s, is rendered again by a later output: the last one is applied",
				object.Name, object.Object.GetKind(), object.Object.GetName()))
		}
	}
	return warnings
}

// HasHealth reports whether the component's definition has a health expression.
func (r *Rendering) HasHealth() bool { return r.request.Component.HasHealth() }

// ReadsOutputs reports whether Judge needs context.Outputs.
func (r *Rendering) ReadsOutputs() bool {
	if r.request.Component.ReadsOutputs() {
		return true
	}
	return slices.ContainsFunc(r.request.Traits, affectsHealth)
}

// affectsHealth reports whether trait contributes to the component's health or details.
func affectsHealth(trait AppliedTrait) bool {
	v1 := trait.Definition.v1
	return v1 != nil && (v1.HasHealth() || v1.HasDetails())
}

// Judge evaluates health, message and exports against the live context.Status and context.Outputs. A component is
// healthy if its definition and all traits with a health policy agree; otherwise the message comes from the first that
// is unhealthy. Trait details are always included, prefixed with the trait type, as in gateway.host.
func (r *Rendering) Judge(context cue.Context) (result cue.Judgement, err error) {
	defer cue.Guard(r.request.Type, &err)
	if result, err = r.componentHealth(context); err != nil {
		return result, err
	}
	var traitErr error
	for i, trait := range r.request.Traits {
		if !affectsHealth(trait) {
			continue
		}
		traitResult, err := r.traitHealth(context, i)
		for name, detail := range traitResult.Details {
			if result.Details == nil {
				result.Details = map[string]string{}
			}
			result.Details[trait.Type+"."+name] = detail
		}
		switch {
		case !result.Healthy || traitErr != nil: // the first failure wins
		case err != nil:
			traitErr = &Error{Trait: trait.label(i), Err: err}
		case !traitResult.Healthy:
			message := trait.label(i) + ": " + cmp.Or(traitResult.Message, "not healthy yet")
			result = cue.Judgement{Message: message, Details: result.Details}
		}
	}
	if traitErr != nil {
		return cue.Judgement{}, traitErr
	}
	return result, nil
}

func (r *Rendering) componentHealth(context cue.Context) (cue.Judgement, error) {
	if r.request.Component.v1 != nil {
		context.Outputs = r.liveFrom(context, 0)
	}
	return r.request.Component.Judge(context, r.Properties)
}

func (r *Rendering) traitHealth(context cue.Context, index int) (cue.Judgement, error) {
	trait := r.request.Traits[index]
	context.Outputs = r.liveFrom(context, index+1)
	return trait.Definition.v1.Judge(context, trait.Properties)
}

// liveFrom returns the live objects of the component or one of its traits, by declared name. trait is as in cue.Output.
func (r *Rendering) liveFrom(context cue.Context, trait int) map[string]map[string]any {
	live, byIdentity := map[string]map[string]any{}, map[string]map[string]any{}
	for _, object := range r.Objects {
		if liveObject, ok := context.Outputs[object.Name]; ok {
			byIdentity[cue.Identity(object.Object, r.request.Context.Namespace)] = liveObject
		}
	}
	for _, object := range r.Objects { // a replaced output shares the live object of the later one
		if liveObject, ok := byIdentity[cue.Identity(object.Object, r.request.Context.Namespace)]; ok && object.Trait == trait {
			live[object.Declared] = liveObject
		}
	}
	return live
}

// TraitJudgement is a trait's health assessment of its objects.
type TraitJudgement struct {
	Type string
	cue.Judgement
}

// JudgeTraits evaluates the status of each trait that defines one.
func (r *Rendering) JudgeTraits(context cue.Context) (results []TraitJudgement, err error) {
	defer cue.Guard(r.request.Type, &err)
	for i, trait := range r.request.Traits {
		if v1 := trait.Definition.v1; v1 == nil || !v1.HasStatus() {
			continue
		}
		traitResult, err := r.traitHealth(context, i)
		if err != nil {
			return nil, &Error{Trait: trait.label(i), Err: err}
		}
		results = append(results, TraitJudgement{Type: trait.Type, Judgement: traitResult})
	}
	return results, nil
}

// After runs the post traits against the live context.Status and context.Outputs once the component is healthy. It
// returns only the added outputs, whose names must be new.
func (r *Rendering) After(context cue.Context) (added []cue.Output, err error) {
	defer cue.Guard(r.request.Type, &err)
	names := map[string]bool{}
	for _, object := range r.Objects {
		names[object.Name] = true
	}
	for i, trait := range r.request.Traits {
		if trait.Definition.phase != definition.PhasePost {
			continue
		}
		liveRequest := r.request
		liveRequest.Context = context
		outputs, err := trait.Definition.kep.EvaluateAfter(liveRequest.traitContext(r.Properties), trait.Properties)
		if err == nil {
			err = checkNames(outputs, names)
		}
		if err != nil {
			return nil, &Error{Trait: trait.label(i), Err: err}
		}
		for _, output := range outputs {
			output.From, output.Trait, output.Declared = trait.Definition.name, i+1, output.Name
			added = append(added, output)
		}
	}
	if err := checkComponents(added); err != nil {
		return nil, err
	}
	return added, markReplaced(r.request, slices.Concat(r.Objects, added))
}

// HasAfter reports whether there are post traits.
func (r *Rendering) HasAfter() bool { return r.request.hasPhase(definition.PhasePost) }

func checkNames(outputs []cue.Output, taken map[string]bool) error {
	var problems []cue.Problem
	for _, output := range outputs {
		if taken[output.Name] {
			problems = append(problems, cue.Problem{Path: output.Name, Message: "an output of this name already exists"})
		}
		taken[output.Name] = true
	}
	return cue.NewError(problems)
}
