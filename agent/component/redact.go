package component

import (
	"encoding/json"
	"errors"
	"maps"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/directive"
	"wheelwright.dev/wheelwright/shared/render"
)

// setRun stores a run in the pass, with Secret values redacted.
func (p *pass) setRun(run workflow.Run) {
	if p.resolved.HasSecrets() {
		redactRun(&run, p.resolved)
	}
	p.lifecycle.run = &run
	p.lifecycle.state = run.Overlay(p.lifecycle.state)
}

// redactRun removes Secret values from a run. It replaces maps instead of modifying them, since the engine shares them.
func redactRun(run *workflow.Run, resolved *directive.Resolved) {
	run.Redact(resolved.Text)
	run.Workflow, run.Variables = redactValues(run.Workflow, resolved), redactValues(run.Variables, resolved)
	for i := range run.Steps {
		step := &run.Steps[i]
		step.Returns = redactValues(step.Returns, resolved)
		step.Notes = maps.Clone(step.Notes)
		for key, note := range step.Notes {
			step.Notes[key] = resolved.Text(note)
		}
	}
}

func redactValues(values map[string]apiextensionsv1.JSON, resolved *directive.Resolved) map[string]apiextensionsv1.JSON {
	if values == nil {
		return nil
	}
	safe := make(map[string]apiextensionsv1.JSON, len(values))
	for key, value := range values {
		var decoded any
		_ = utiljson.Unmarshal(value.Raw, &decoded) // a run holds only valid JSON
		encoded, _ := json.Marshal(resolved.Values(decoded))
		safe[key] = apiextensionsv1.JSON{Raw: encoded}
	}
	return safe
}

// redactError removes anything from err that could reveal Secret values. It keeps the name of a failing trait.
func (p *pass) redactError(err error) error {
	if !p.resolved.HasSecrets() {
		return err
	}
	if failures := (apply.Failures)(nil); errors.As(err, &failures) {
		return errors.New(p.resolved.Text(failures.Error()))
	}
	if traitErr := (*render.Error)(nil); errors.As(err, &traitErr) {
		return &render.Error{Trait: traitErr.Trait, Err: p.resolved.Error(traitErr.Err)}
	}
	return p.resolved.Error(err)
}

// redactVerdict removes Secret values from a verdict.
func redactVerdict(verdict *health.Verdict, resolved *directive.Resolved) {
	if !resolved.HasSecrets() {
		return
	}
	verdict.Message = resolved.Text(verdict.Message)
	for name, detail := range verdict.Details {
		verdict.Details[name] = resolved.Text(detail)
	}
	resolved.Values(verdict.Exports)
	verdict.ExportsError = resolved.Error(verdict.ExportsError)
}
