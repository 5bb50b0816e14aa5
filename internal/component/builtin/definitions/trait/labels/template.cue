// Adds labels to all outputs and their pod templates.

// The labels. One that an object already has with another value is an error, because a selector may depend on it.
parameters: [string]: string

let labelled = {metadata: labels: {for key, text in parameters {(key): text}}}

patch: outputs: [
	if len(context.outputs) == 0 {error("the component has no outputs to label: label the objects of a Helm chart through its values")},
	for output in context.outputs {
		name: output.name
		value: {
			labelled
			if output.apiVersion == "apps/v1" && output.spec.template != _|_ {spec: template: labelled}
			if output.apiVersion == "batch/v1" && output.kind == "CronJob" {spec: jobTemplate: spec: template: labelled}
		}
	},
]
