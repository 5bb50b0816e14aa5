package fault

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// fullTemplate exercises every stage of the pipeline. Output "a" exists only while text is A.
const fullTemplate = `
parameters: {text: string, color: string, charts: string, receiver: string}
outputs: [
	{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-config", data: {
		text: parameters.text, color: parameters.color, event: context.event, job: context.workflow.job
	}}},
	if parameters.text == "A" {
		{name: "a", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-a"}}
	},
]
isHealthy: context.outputs.config.data.text == parameters.text
exports: text: parameters.text
`

const fullWorkflow = `
workflow: {
	create: [
		{type: "run-job", name: "before", properties: {image: "tool:1", command: [context.parameters.text]}},
		{type: "helm-install", properties: {
			chart: "shop", repository: context.parameters.charts, insecureSkipTLSVerify: true
			values: size: context.parameters.text
		}},
		{type: "notify", properties: {url: context.parameters.receiver, message: context.parameters.text}},
		{type: "set-workflow-state", properties: job: context.steps.before.job},
		{type: "dispatch"},
		{type: "wait-healthy", selector: names: ["config"]},
		{type: "run-job", name: "behind", properties: {image: "tool:1", command: [context.parameters.text]}},
	]
	delete: [
		{type: "notify", properties: {url: context.parameters.receiver, message: "going"}},
		{type: "run-job", name: "undo", properties: {image: "tool:1", command: [context.parameters.text]}},
		{type: "dispatch-delete"},
		{type: "helm-uninstall"},
	]
}
`

const upperCaseTrait = `
import "strings"
patch: properties: text: strings.ToUpper(context.parameters.text)
`

const badgeTrait = `
outputs: [{name: "badge", value: {
	apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-badge", data: text: context.parameters.text
}}]
`

// plain is a template without a workflow. It has one fixed output, and one that is named after text.
const plain = `
parameters: {text: string}
outputs: [
	{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-config", data: text: parameters.text}},
	{name: "own", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: context.name + "-" + parameters.text}},
]
isHealthy: true
`

func definitionOf(name, template, workflow string) definition.Definition {
	files := map[string]string{"template.cue": template}
	if workflow != "" {
		files["workflow.cue"] = workflow
	}
	return definition.Definition{Name: name, APIVersion: "v1", Files: files}
}

// component returns a Component like those that the hub dispatches.
func (e *testEnv) component(name, revision string, def definition.Definition, properties string) *corev1alpha1.Component {
	component := &corev1alpha1.Component{}
	component.Namespace, component.Name = e.ns, name
	component.Spec = corev1alpha1.ComponentSpec{
		Type: def.Name, Revision: revision, DefinitionSnapshot: def.Snapshot(),
		Properties: &runtime.RawExtension{Raw: []byte(properties)},
	}
	return component
}

// fullComponent returns a Component with a workflow, a fromSource directive, a pre trait and a post trait.
func (e *testEnv) fullComponent(name, revision, text string) *corev1alpha1.Component {
	component := e.component(name, revision, definitionOf("whole", fullTemplate, fullWorkflow), e.fullProperties(text))
	for _, def := range []struct{ name, phase, source string }{{"shout", "pre", upperCaseTrait}, {"badge", "post", badgeTrait}} {
		trait := corev1alpha1.TraitSnapshot{Type: def.name, Name: def.name}
		trait.Phase, trait.Files = def.phase, map[string]string{"template.cue": def.source}
		component.Spec.Traits = append(component.Spec.Traits, corev1alpha1.ComponentTrait{Type: def.name})
		component.Spec.DefinitionSnapshot.Traits = append(component.Spec.DefinitionSnapshot.Traits, trait)
	}
	return component
}

func (e *testEnv) fullProperties(text string) string {
	return fmt.Sprintf(`{"text":%q,"color":{"fromSource":"configmap/settings.color"},"charts":%q,"receiver":%q}`,
		text, shared.charts, e.receiver.server.URL)
}
