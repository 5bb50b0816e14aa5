package offline

import (
	"strings"

	cuelang "cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

const (
	// closedParameters is the closed form of the parameters, which rejects undeclared fields.
	closedParameters = "#WheelwrightParameters"

	plural   = "parameters"
	singular = "parameter"
)

// parsedDefinition is the parsed source of a definition, without any input.
type parsedDefinition struct {
	// definition has its trait fields set only for a trait.
	definition definition.Trait
	kind       string
	shape      cue.Shape
	forms      []cue.Form
	// parameters is the field that declares the parameters, plural or singular.
	parameters string
	// declares is set if that field exists.
	declares bool
}

// parseDefinition parses the files of a definition. Syntax errors are returned as a *cue.Error.
func parseDefinition(def definition.Trait, kind string) (*parsedDefinition, error) {
	forms, err := cue.ReadForms(def.Definition)
	if err != nil {
		return nil, err
	}
	parsed := &parsedDefinition{definition: def, kind: kind, forms: forms, shape: cue.ComponentShape(forms), parameters: plural}
	if kind == kindTrait {
		parsed.shape = cue.TraitShape(forms)
	}
	declared := cue.Declared(forms)
	if parsed.shape == cue.V1 || declared[singular] != nil && declared[plural] == nil {
		parsed.parameters = singular
	}
	parsed.declares = declared[parsed.parameters] != nil
	return parsed, nil
}

// build builds the definition with context, which is CUE source. Build failures are returned as a *cue.Error; conflicts
// remain in the value.
func (d *parsedDefinition) build(context string) (cuelang.Value, error) {
	files, err := cue.ParseForms(d.forms)
	if err != nil {
		return cuelang.Value{}, err
	}
	declarations, err := cue.ParseText(cue.InputFile, d.declarations(context))
	if err != nil {
		return cuelang.Value{}, err
	}
	return cue.Build(d.definition.Name, append(files, declarations))
}

// declarations returns the identifiers that are predeclared for a definition.
func (d *parsedDefinition) declarations(context string) string {
	parameters := "_" // satisfies a required declaration: parameter!: {...}
	if !d.declares {
		parameters = "{}"
	}
	lines := []string{"context: " + context, d.parameters + ": " + parameters, "let wheelwrightParameters = " + d.parameters}
	if d.shape == cue.V1 {
		return strings.Join(lines[:len(lines)-1], "\n")
	}
	other := singular
	if d.parameters == singular {
		other = plural
	}
	return strings.Join(append(lines, other+": wheelwrightParameters", closedParameters+": wheelwrightParameters"), "\n")
}

// schema returns the declared parameters within a root from build.
func (d *parsedDefinition) schema(root cuelang.Value) cuelang.Value {
	if d.shape == cue.V1 {
		return root.LookupPath(cuelang.ParsePath(d.parameters))
	}
	return root.LookupPath(cuelang.ParsePath(closedParameters))
}
