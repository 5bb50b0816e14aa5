package lifecycle

import (
	"fmt"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Context returns the KEP-2.2 context of a change from former to target properties, for both workflows and templates.
// It remains in effect until the next change, so that completing a change does not alter the rendered output. A create
// has no former properties.
func Context(change *corev1alpha1.LifecycleChange, former, target map[string]any) workflow.Context {
	context := workflow.Context{
		ParamsChanged: change.ParamsChanged, DefinitionChanged: change.DefinitionChanged, TraitsChanged: change.TraitsChanged,
		TargetParams: target, TargetAPIVersion: change.Target.APIVersion,
		CurrentParams: target, CurrentAPIVersion: change.Target.APIVersion,
	}
	if change.Current != nil {
		context.CurrentParams, context.CurrentAPIVersion = former, change.Current.APIVersion
	}
	return context
}

// TemplateValues returns the context fields for definition templates. state becomes context.workflow.
func TemplateValues(changeType string, context workflow.Context, state map[string]any) map[string]any {
	return map[string]any{
		"event":         changeType,
		"paramsChanged": context.ParamsChanged, "definitionChanged": context.DefinitionChanged, "traitsChanged": context.TraitsChanged,
		"params":         map[string]any{"current": context.CurrentParams, "target": context.TargetParams},
		"previousParams": context.CurrentParams,
		"apiVersion":     map[string]any{"current": context.CurrentAPIVersion, "target": context.TargetAPIVersion},
		"workflow":       state,
	}
}

// Decode decodes a JSON object into unstructured content. Empty or null input yields an empty map.
func Decode(raw []byte) (map[string]any, error) {
	decoded := map[string]any{}
	if len(raw) == 0 || string(raw) == "null" {
		return decoded, nil
	}
	if err := utiljson.Unmarshal(raw, &decoded); err != nil {
		return nil, fmt.Errorf("decoding properties: %w", err)
	}
	return decoded, nil
}
