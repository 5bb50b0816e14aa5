package offline

import (
	"encoding/json"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/render"
)

// checkRendering renders a component with minimal sample parameters, and reports problems that do not depend on their
// values. It does nothing if it cannot generate a sample.
func (v *vetter) checkRendering(def vetTarget) []cue.Problem {
	if def.kind != kindComponent {
		return nil
	}
	compiled, err := v.compiler.Component(def.definition.Definition)
	if err != nil {
		return nil // already reported
	}
	schema, err := schemaOf(def.parsedDefinition)
	if err != nil {
		return nil
	}
	sample, ok := sampleOf(schema)
	if !ok {
		return nil
	}
	properties, err := json.Marshal(sample)
	if err != nil {
		return nil
	}
	request := render.Request{Type: def.definition.Name, Component: compiled, Properties: properties, Context: cue.PlaceholderContext()}
	if render.Check(request) != nil {
		return nil // the sample does not fit
	}
	rendering, err := render.Render(request)
	if err == nil {
		_, err = rendering.Judge(request.Context)
	}
	return withoutSampleErrors(problemsOf(err))
}

// withoutSampleErrors drops problems that the sample values may have caused, such as rejected function arguments and
// incomplete values.
func withoutSampleErrors(problems []cue.Problem) []cue.Problem {
	return slices.DeleteFunc(problems, func(problem cue.Problem) bool {
		for _, ignored := range []string{"error in call to", "division by zero", "index out of range", "undefined field", "incomplete", "non-concrete", "conflicting values", "invalid value", "the object has no "} {
			if strings.Contains(problem.Message, ignored) {
				return true
			}
		}
		return false
	})
}
