package render

import (
	"strconv"

	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/shared/cue"
)

// maxLabel is the length at which names derived from KubeVela v1 outputs are truncated.
const maxLabel = 40

// finish resolves the draft's defaults and names unnamed objects.
func finish(request Request, draft *cue.Draft, rendering *Rendering) error {
	outputs, err := draft.Finish()
	if err != nil {
		return err
	}
	names := map[string]bool{}
	for i := range outputs {
		output := &outputs[i]
		output.Declared, output.Name = output.Name, outputName(output.Name, names)
		if output.Object.GetName() == "" {
			output.Object.SetName(objectName(request, i, *output))
		}
	}
	rendering.Objects = outputs
	return markReplaced(request, outputs)
}

// checkComponents rejects Components that set fields reserved for the hub.
func checkComponents(objects []cue.Output) error {
	var problems []cue.Problem
	for _, object := range objects {
		if !cue.IsComponent(object.Object) {
			continue
		}
		if err := cue.CheckComponent(object.Object); err != nil {
			problems = append(problems, cue.Problem{Path: object.Name, Message: err.Error()})
		}
	}
	return cue.NewError(problems)
}

// objectName returns the default name of an object. The main object, and objects that involve only KEP definitions, get
// the component's name. Others get the output name as a suffix.
func objectName(request Request, index int, output cue.Output) string {
	if index == 0 || request.Component.kep != nil && !writtenInV1(request, output) {
		return request.Context.Name
	}
	return request.Context.Name + "-" + cue.Label(output.Name, maxLabel)
}

// outputName makes name valid and unique. KubeVela v1 allows any output name, and two traits may use the same name.
func outputName(name string, taken map[string]bool) string {
	valid := name
	if len(validation.IsValidLabelValue(name)) > 0 || name == "" {
		valid = cue.Label(name, maxLabel)
	}
	unique := valid
	for n := 2; taken[unique]; n++ {
		unique = valid + "-" + strconv.Itoa(n)
	}
	taken[unique] = true
	return unique
}

// markReplaced finds objects that are rendered more than once. That is an error unless a KubeVela v1 definition is
// involved, in which case the last one wins.
func markReplaced(request Request, objects []cue.Output) error {
	last := map[string]int{}
	var problems []cue.Problem
	for i, object := range objects {
		key := cue.Identity(object.Object, request.Context.Namespace)
		if previous, ok := last[key]; ok {
			objects[previous].Replaced = true
			if !allowsDuplicate(request, objects[previous], object) {
				problems = append(problems, cue.Problem{Path: object.Name, Message: object.Object.GetKind() + " " +
					object.Object.GetName() + " is already rendered, by " + origin(objects[previous].From) + " as output " + strconv.Quote(objects[previous].Name)})
			}
		}
		last[key] = i
	}
	return cue.NewError(problems)
}

// allowsDuplicate reports whether either output comes from a KubeVela v1 definition.
func allowsDuplicate(request Request, first, second cue.Output) bool {
	return writtenInV1(request, first) || writtenInV1(request, second)
}

func writtenInV1(request Request, output cue.Output) bool {
	if output.Trait == 0 {
		return request.Component.v1 != nil
	}
	return request.Traits[output.Trait-1].Definition.v1 != nil
}
