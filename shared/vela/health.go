package vela

import (
	"fmt"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// healthKeys lists the context fields that status snippets see in addition to the objects.
var healthKeys = []string{"name", "appName", "appRevision"}

// Judge evaluates details, healthPolicy and customStatus against the live objects in context.Outputs, where the main
// object is MainOutput. Each snippet sees the earlier results in context.status. Without a healthPolicy, the result is
// healthy. An incomplete expression counts as unhealthy, not as an error. The error is a *cue.Error.
func (t *Template) Judge(context cue.Context, properties []byte) (cue.Judgement, error) {
	fields, err := t.healthContext(context)
	if err != nil {
		return cue.Judgement{}, err
	}
	status := map[string]any{}
	fields["status"] = status
	details, shown := t.detailsOf(fields, properties)
	if details != nil {
		status["details"] = details
	}
	result := cue.Judgement{Healthy: true}
	if t.HasHealth() {
		if result, err = t.isHealthy(fields, properties); err != nil {
			return cue.Judgement{}, err
		}
	}
	result.Details = shown
	status["healthy"] = result.Healthy
	if message := t.messageOf(fields, properties); message != "" {
		result.Message = message
	}
	return result, nil
}

func (t *Template) healthContext(context cue.Context) (map[string]any, error) {
	all, err := contextOf(context, nil)
	if err != nil {
		return nil, err
	}
	fields := map[string]any{}
	for _, key := range healthKeys {
		fields[key] = all[key]
	}
	others := map[string]any{}
	for name, live := range context.Outputs {
		if name == MainOutput {
			fields[outputField] = live
			continue
		}
		others[name] = live
	}
	if len(others) > 0 {
		fields[outputsField] = others
	}
	return fields, nil
}

func (t *Template) isHealthy(fields map[string]any, properties []byte) (cue.Judgement, error) {
	eval, err := evaluateStatus(t.policy, fields, properties)
	if err != nil {
		return cue.Judgement{}, err
	}
	defer eval.close()
	root := eval.root
	// As in KubeVela, an error anywhere in the policy invalidates isHealth.
	expression := root.LookupPath(pathOf("isHealth"))
	if root.Err() != nil {
		expression = root
	}
	if healthy, err := expression.Bool(); err == nil {
		return cue.Judgement{Healthy: healthy}, nil
	}
	if err := expression.Validate(); err != nil && expression.Exists() {
		return cue.Judgement{}, cue.NewError(cue.ProblemsOf(err))
	}
	reason := "isHealth cannot be evaluated yet"
	if problems := cue.ProblemsOf(expression.Validate(cuelang.Concrete(true))); len(problems) > 0 {
		reason += fmt.Sprintf(" (%s: %s)", problems[0].Position, problems[0].Message)
	}
	return cue.Judgement{Message: reason}, nil
}

// messageOf returns the customStatus message, or "" if it cannot be evaluated.
func (t *Template) messageOf(fields map[string]any, properties []byte) string {
	if t.message == nil {
		return ""
	}
	eval, err := evaluateStatus(t.message, fields, properties)
	if err != nil {
		return ""
	}
	defer eval.close()
	if eval.root.Err() != nil {
		return ""
	}
	message, err := eval.root.LookupPath(pathOf("message")).String()
	if err != nil {
		return ""
	}
	return message
}

// evaluateStatus evaluates a status snippet.
func evaluateStatus(status *program, fields map[string]any, properties []byte) (*evaluation, error) {
	if properties == nil {
		properties = []byte("{}")
	}
	in, err := newInput(fields, properties)
	if err != nil {
		return nil, err
	}
	return status.evaluate(in)
}

// statusProgram returns the program for a status snippet, or nil if it is empty.
func (t *Template) statusProgram(name, content string) *program {
	if content == "" {
		return nil
	}
	return newProgram(t.definition.Name, func() ([]*ast.File, error) {
		file, err := cue.ParseText(t.definition.Name+"/"+name, content)
		return []*ast.File{file}, err
	})
}

// checkStatus checks the syntax of the status snippets.
func (t *Template) checkStatus() error {
	if _, err := cue.ParseText(t.definition.Name+"/healthPolicy", t.health.HealthPolicy); err != nil {
		return err
	}
	if _, err := cue.ParseText(t.definition.Name+"/customStatus", t.health.CustomStatus); err != nil {
		return err
	}
	_, err := cue.ParseText(t.definition.Name+"/details", t.health.Details)
	return err
}
