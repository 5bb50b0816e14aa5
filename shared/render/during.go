package render

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// during runs the default traits over the draft, one after the other. What they want of outputs that wait has to wait
// too; a trait of KubeVela's shape wants the first one.
func during(request Request, drafted *cue.Draft, rendering *Rendering) error {
	for i, trait := range request.Traits {
		if trait.Definition.phase != definition.PhaseDefault {
			continue
		}
		if trait.Definition.v1 != nil && rendering.mainWaits {
			continue
		}
		// What is missing is the component's fault, or an earlier trait's.
		if err := drafted.Check(); err != nil {
			return request.withMissing(err)
		}
		before := len(drafted.Parts)
		if err := applyTrait(request, drafted, trait, rendering); err != nil {
			return &Error{Trait: trait.place(i), Err: trait.withMissing(err)}
		}
		for added := before; added < len(drafted.Parts); added++ {
			drafted.Parts[added].Trait = i + 1
		}
	}
	return nil
}

func applyTrait(request Request, drafted *cue.Draft, trait AppliedTrait, rendering *Rendering) error {
	context := request.traitContext(request.Properties)
	if trait.Definition.v1 != nil {
		return trait.Definition.v1.Trait(drafted, request.v1Context(context), trait.Properties)
	}
	outputs, err := seenOutputs(drafted)
	if err != nil {
		return err
	}
	asked, err := trait.Definition.kep.EvaluateDuring(context.With(map[string]any{"outputs": outputs}), trait.Properties)
	if err != nil {
		return err
	}
	patches := slices.DeleteFunc(asked.Patches, func(patch cue.OutputPatch) bool {
		if patch.Data != nil {
			return rendering.mainWaits && patch.Data.Target == cue.PatchTarget{}
		}
		return slices.ContainsFunc(rendering.Pending, func(output cue.Output) bool { return output.Name == patch.Name })
	})
	if err := patchOutputs(drafted, patches, context, len(rendering.Pending) > 0); err != nil {
		return err
	}
	return addOutputs(drafted, asked.Outputs, trait.Definition.name)
}

// seenOutputs are the outputs by name. Each is the object itself with its output's name beside it, and the object once more
// as value, since KEP-2.2 reads both `for o in context.outputs {o.name}` and `context.outputs.workload.spec`.
func seenOutputs(drafted *cue.Draft) (map[string]any, error) {
	outputs := make(map[string]any, len(drafted.Parts))
	for i, part := range drafted.Parts {
		seen, err := drafted.Seen(i)
		if err != nil {
			return nil, err
		}
		fields := map[string]json.RawMessage{}
		if err := json.Unmarshal(seen, &fields); err != nil {
			return nil, err
		}
		if fields["name"], err = json.Marshal(part.Name); err != nil {
			return nil, err
		}
		fields["value"] = seen
		outputs[part.Name] = fields
	}
	return outputs, nil
}

// patchOutputs applies patches in order. While outputs are pending, a target that matches nothing may be one of those.
func patchOutputs(drafted *cue.Draft, patches []cue.OutputPatch, context cue.Context, pending bool) error {
	var problems []cue.Problem
	for _, wanted := range patches {
		if wanted.Data != nil {
			if err := wanted.Data.Apply(drafted, context); err != nil && !(pending && errors.Is(err, cue.ErrNoTarget)) {
				problems = append(problems, cue.Problem{Position: wanted.Place.Position, Message: err.Error()})
			}
			continue
		}
		found := false
		for i := range drafted.Parts {
			part := &drafted.Parts[i]
			if part.Name != wanted.Name {
				continue
			}
			found = true
			for _, value := range wanted.Values {
				if err := part.Content.MergeStrategic(value); err != nil {
					problems = append(problems, conflicts(wanted, err)...)
				}
			}
		}
		if !found {
			problems = append(problems, wanted.UnknownOutput(namesOf(drafted)))
		}
	}
	return cue.NewError(problems)
}

// conflicts are why a patch does not go with its output, at the place of the patch.
func conflicts(wanted cue.OutputPatch, err error) []cue.Problem {
	problems := cue.ProblemsOf(err)
	for i, problem := range problems {
		problems[i].Position = wanted.Place.Position
		problems[i].Path = wanted.Name
		if problem.Path != "" {
			problems[i].Path += "." + problem.Path
		}
		problems[i].Message = "the patch conflicts with the output: " + problem.Message
	}
	return problems
}

func addOutputs(drafted *cue.Draft, outputs []cue.OpenOutput, from string) error {
	var problems []cue.Problem
	for _, part := range outputs {
		for _, there := range drafted.Parts {
			if there.Name == part.Name {
				problem := cue.ProblemAt(part.Content.Value(), "output "+strconv.Quote(part.Name)+" already exists, from "+origin(there.From))
				problem.Path = ""
				problems = append(problems, problem)
			}
		}
		part.From = from
		drafted.Parts = append(drafted.Parts, part)
	}
	return cue.NewError(problems)
}

func origin(from string) string {
	if from == "" {
		return "the component"
	}
	return "trait " + from
}

func namesOf(drafted *cue.Draft) []string {
	var names []string
	for _, part := range drafted.Parts {
		names = append(names, part.Name)
	}
	return names
}
