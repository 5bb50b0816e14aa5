package render

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// applyDefaultTraits applies the default-phase traits in order. Patches for pending outputs are skipped; a KubeVela v1
// trait targets the first output.
func applyDefaultTraits(request Request, draft *cue.Draft, rendering *Rendering) error {
	for i, trait := range request.Traits {
		if trait.Definition.phase != definition.PhaseDefault {
			continue
		}
		if trait.Definition.v1 != nil && rendering.mainWaits {
			continue
		}
		// Attribute incomplete values to the component or an earlier trait.
		if err := draft.Check(); err != nil {
			return request.withMissing(err)
		}
		before := len(draft.Parts)
		if err := applyTrait(request, draft, trait, rendering); err != nil {
			return &Error{Trait: trait.label(i), Err: trait.withMissing(err)}
		}
		for added := before; added < len(draft.Parts); added++ {
			draft.Parts[added].Trait = i + 1
		}
	}
	return nil
}

func applyTrait(request Request, draft *cue.Draft, trait AppliedTrait, rendering *Rendering) error {
	context := request.traitContext(request.Properties)
	if trait.Definition.v1 != nil {
		return trait.Definition.v1.Trait(draft, request.v1Context(context), trait.Properties)
	}
	outputs, err := contextOutputs(draft)
	if err != nil {
		return err
	}
	result, err := trait.Definition.kep.EvaluateDuring(context.With(map[string]any{"outputs": outputs}), trait.Properties)
	if err != nil {
		return err
	}
	patches := slices.DeleteFunc(result.Patches, func(patch cue.OutputPatch) bool {
		if patch.Data != nil {
			return rendering.mainWaits && patch.Data.Target == cue.PatchTarget{}
		}
		return slices.ContainsFunc(rendering.Pending, func(output cue.Output) bool { return output.Name == patch.Name })
	})
	if err := patchOutputs(draft, patches, context, len(rendering.Pending) > 0); err != nil {
		return err
	}
	return addOutputs(draft, result.Outputs, trait.Definition.name)
}

// contextOutputs returns context.outputs for a trait. Each entry is the object plus the fields name and value, because
// KEP-2.2 uses both `for o in context.outputs {o.name}` and `context.outputs.workload.spec`.
func contextOutputs(draft *cue.Draft) (map[string]any, error) {
	outputs := make(map[string]any, len(draft.Parts))
	for i, part := range draft.Parts {
		encoded, err := draft.Seen(i)
		if err != nil {
			return nil, err
		}
		fields := map[string]json.RawMessage{}
		if err := json.Unmarshal(encoded, &fields); err != nil {
			return nil, err
		}
		if fields["name"], err = json.Marshal(part.Name); err != nil {
			return nil, err
		}
		fields["value"] = encoded
		outputs[part.Name] = fields
	}
	return outputs, nil
}

// patchOutputs applies patches in order. While outputs are pending, a target that matches nothing may be one of those.
func patchOutputs(draft *cue.Draft, patches []cue.OutputPatch, context cue.Context, pending bool) error {
	var problems []cue.Problem
	for _, patch := range patches {
		if patch.Data != nil {
			if err := patch.Data.Apply(draft, context); err != nil && !(pending && errors.Is(err, cue.ErrNoTarget)) {
				problems = append(problems, cue.Problem{Position: patch.Place.Position, Message: err.Error()})
			}
			continue
		}
		found := false
		for i := range draft.Parts {
			part := &draft.Parts[i]
			if part.Name != patch.Name {
				continue
			}
			found = true
			for _, value := range patch.Values {
				if err := part.Content.MergeStrategic(value); err != nil {
					problems = append(problems, conflicts(patch, err)...)
				}
			}
		}
		if !found {
			problems = append(problems, patch.UnknownOutput(namesOf(draft)))
		}
	}
	return cue.NewError(problems)
}

// conflicts converts a merge error to problems at the position of the patch.
func conflicts(patch cue.OutputPatch, err error) []cue.Problem {
	problems := cue.ProblemsOf(err)
	for i, problem := range problems {
		problems[i].Position = patch.Place.Position
		problems[i].Path = patch.Name
		if problem.Path != "" {
			problems[i].Path += "." + problem.Path
		}
		problems[i].Message = "the patch conflicts with the output: " + problem.Message
	}
	return problems
}

func addOutputs(draft *cue.Draft, outputs []cue.OpenOutput, from string) error {
	var problems []cue.Problem
	for _, part := range outputs {
		for _, existing := range draft.Parts {
			if existing.Name == part.Name {
				problem := cue.ProblemAt(part.Content.Value(), "output "+strconv.Quote(part.Name)+" already exists, from "+origin(existing.From))
				problem.Path = ""
				problems = append(problems, problem)
			}
		}
		part.From = from
		draft.Parts = append(draft.Parts, part)
	}
	return cue.NewError(problems)
}

func origin(from string) string {
	if from == "" {
		return "the component"
	}
	return "trait " + from
}

func namesOf(draft *cue.Draft) []string {
	var names []string
	for _, part := range draft.Parts {
		names = append(names, part.Name)
	}
	return names
}
