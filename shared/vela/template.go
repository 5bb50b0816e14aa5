package vela

import (
	"fmt"
	"maps"
	"sync"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/patch"
)

// Names of the fields that a definition of this shape declares.
const (
	parameterField    = "parameter"
	outputField       = "output"
	outputsField      = "outputs"
	patchField        = "patch"
	patchOutputsField = "patchOutputs"
	errsField         = "errs"
	statusField       = "status"
	processingField   = "processing"
)

// MainOutput is the name of a component's main object among its outputs.
const MainOutput = "output"

// Template is a syntactically valid KubeVela v1 definition. It is immutable and safe for concurrent use.
type Template struct {
	definition definition.Definition
	forms      []cue.Form
	declared   map[string]*ast.Field
	program    *program
	// reads holds the context fields that the definition refers to. nil means all.
	reads  map[string]bool
	health cue.StatusTexts
	// evaluated is set if patching the outputs requires evaluation.
	evaluated bool
	// known returns the declared parameters.
	known func() knownFields
	// policy, message and details are the optional status snippets.
	policy, message, details *program
}

// New returns the Template for a parsed definition. It evaluates the definition once without parameters, to find errors
// that do not depend on input. The error is a *cue.Error.
func New(def definition.Definition, forms []cue.Form) (*Template, error) {
	template := &Template{definition: def, forms: forms, declared: cue.Declared(forms),
		reads: readsContext(forms), evaluated: cue.HasUnusualPatterns(forms)}
	for _, form := range forms {
		if form.Header != nil {
			var err error
			if template.health, err = form.Header.StatusTexts(); err != nil {
				return nil, err
			}
		}
	}
	if node := template.declared[processingField]; node != nil {
		return nil, cue.NewError([]cue.Problem{template.problemAt(node,
			"processing is not supported: a definition can depend only on its parameters and the context")})
	}
	template.program = newProgram(def.Name, func() ([]*ast.File, error) { return cue.ParseForms(forms) })
	template.known = sync.OnceValue(template.readKnown)
	if err := template.readStatus(); err != nil {
		return nil, err
	}
	template.policy = template.statusProgram("healthPolicy", template.health.HealthPolicy)
	template.message = template.statusProgram("customStatus", template.health.CustomStatus)
	template.details = template.statusProgram("details", template.health.Details)
	return template, template.checkStatus()
}

// readsContext returns the context fields that forms refer to, or nil for all. Injecting an unused field costs as much
// as reading it.
func readsContext(forms []cue.Form) map[string]bool {
	reads := map[string]bool{}
	for _, form := range forms {
		fields, all := cue.SelectedFrom(form.Syntax, "context")
		if all {
			return nil
		}
		maps.Copy(reads, fields)
	}
	return reads
}

// open wraps a rendered value as a patchable output.
func (t *Template) open(name, from string, value cuelang.Value) cue.OpenOutput {
	return cue.OpenOutput{
		Output: cue.Output{Name: name, Type: cue.OutputTypeResource, From: from}, Content: patch.NewObject(value, t.evaluated),
	}
}

// readsField reports whether the definition may read a field of the context.
func (t *Template) readsField(name string) bool { return t.reads == nil || t.reads[name] }

// HasHealth reports whether the definition has a healthPolicy.
func (t *Template) HasHealth() bool { return t.health.HealthPolicy != "" }

// HasDetails reports whether the definition has status details.
func (t *Template) HasDetails() bool { return t.health.Details != "" }

// HasStatus reports whether the definition has any status snippet.
func (t *Template) HasStatus() bool { return t.health != (cue.StatusTexts{}) }

// CheckComponent checks that the definition declares an output.
func (t *Template) CheckComponent() error {
	if t.declared[outputField] != nil {
		return nil
	}
	return cue.NewError([]cue.Problem{{Position: t.definition.Name, Message: "the definition declares no output: add output: {apiVersion: ..., kind: ...}"}})
}

// readStatus evaluates the definition without input to surface errors. If the header has no status snippets, it reads
// them from status: {healthPolicy: "...", customStatus: "...", details: "..."}.
func (t *Template) readStatus() error {
	eval, err := t.program.evaluate(nil)
	if err != nil {
		return err
	}
	defer eval.close()
	if t.declared[statusField] == nil || t.health != (cue.StatusTexts{}) {
		return nil
	}
	for _, snippet := range []struct {
		name string
		into *string
	}{{"healthPolicy", &t.health.HealthPolicy}, {"customStatus", &t.health.CustomStatus}, {"details", &t.health.Details}} {
		field := eval.root.LookupPath(pathOf(statusField, snippet.name))
		if !field.Exists() {
			continue
		}
		source, err := field.String()
		if err != nil {
			return cue.NewError([]cue.Problem{cue.ProblemAt(field, fmt.Sprintf("status.%s must be a string of CUE", snippet.name))})
		}
		*snippet.into = source
	}
	return nil
}

func (t *Template) problemAt(node ast.Node, message string) cue.Problem {
	return cue.Problem{Position: cue.FormatPosition(node.Pos()), Message: message}
}
