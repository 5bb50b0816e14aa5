package offline

import (
	"context"
	"errors"
	"fmt"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// sampleContext makes defaults that read the context concrete.
const sampleContext = `{name: "name", namespace: "namespace", appName: "app", componentName: "component", ...}`

// SchemaOptions selects the definition to describe.
type SchemaOptions struct {
	// Definitions is the folder of definitions.
	Definitions string
	// Name of the definition.
	Name string
	// Kind is component or trait. If empty, components are tried first.
	Kind string
}

// Parameters describes a definition's parameters as a table and as JSON Schema.
type Parameters struct {
	Table string
	// JSONSchema is indented.
	JSONSchema string
}

// ParametersOf describes the parameters of a definition. A not-found error lists the available names, and a parse error
// wraps a *cue.Error.
func (b *Workbench) ParametersOf(ctx context.Context, options SchemaOptions) (Parameters, error) {
	got, err := b.callWorker(ctx, "definition "+options.Name, workerRequest{Schema: &options})
	return got.Parameters, err
}

func parametersOf(options SchemaOptions) (*Schema, error) {
	definitions, done, err := openLibrary(options.Definitions)
	if err != nil {
		return nil, err
	}
	defer done()
	def, kind, err := definitions.findAnyKind(options.Kind, options.Name)
	if err != nil {
		return nil, err
	}
	src, err := parseDefinition(def, kind)
	if err != nil {
		return nil, fmt.Errorf("%s definition %s: %w", kind, options.Name, definitions.inFolder(kind, err))
	}
	schema, err := schemaOf(src)
	if err != nil {
		return nil, fmt.Errorf("%s definition %s: %w", kind, options.Name, definitions.inFolder(kind, err))
	}
	return schema, nil
}

// findAnyKind finds a definition. If kind is empty, it tries components and then traits.
func (l library) findAnyKind(kind, name string) (definition.Trait, string, error) {
	switch kind {
	case kindComponent, kindTrait:
		found, err := l.find(kind, name)
		return found, kind, err
	case "":
	default:
		return definition.Trait{}, "", fmt.Errorf("unknown kind %q: use %s or %s", kind, kindComponent, kindTrait)
	}
	for _, kind := range []string{kindComponent, kindTrait} { // a trait in the folder wins over a built-in component
		if found, err := l.findInFolder(kind, name); err == nil {
			return found, kind, nil
		}
	}
	component, err := l.find(kindComponent, name)
	if err == nil {
		return component, kindComponent, nil
	}
	trait, traitErr := l.find(kindTrait, name)
	if traitErr != nil {
		return definition.Trait{}, "", errors.Join(err, traitErr)
	}
	return trait, kindTrait, nil
}

// schemaOf returns the parameter schema of a definition. It evaluates twice: without a context, to show defaults as
// written, and with one, to determine which defaults exist.
func schemaOf(src *parsedDefinition) (schema *Schema, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = cue.NewError([]cue.Problem{panicked(failure)})
		}
	}()
	bare, err := src.build("_")
	if err != nil {
		return nil, err
	}
	resolved, err := src.build(sampleContext)
	if err != nil {
		return nil, err
	}
	declared := src.schema(bare)
	if err := declared.Validate(); err != nil {
		return nil, cue.NewError(cue.ProblemsOf(err))
	}
	reader := schemaReader{closed: src.shape == cue.KEP}
	schema = reader.read(declared, src.schema(resolved))
	schema.Dialect = "https://json-schema.org/draft/2020-12/schema"
	schema.Title = src.definition.Name
	return schema, nil
}

// panicked converts a panic of the CUE evaluator into a problem.
func panicked(failure any) cue.Problem {
	return cue.Problem{Message: fmt.Sprintf("the CUE evaluator panicked over this definition: %v; try rewriting its unusual constructs", failure)}
}
