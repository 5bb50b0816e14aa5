// A Helm release as a Component: the workflow installs it, and the only output records its name.

// The properties that users can set.
parameters: {
	// The chart's name in the repository, an oci:// reference, or a path that the agent's operator allows.
	chart: string
	// URL of a chart repository.
	repository?: string
	version:     string
	// As in the chart's values.yaml.
	values: {...}
}

outputs: [
	{
		name: "release"
		value: {
			apiVersion: "v1"
			kind:       "ConfigMap"
			metadata: {
				name: "\(context.name)-release"
				// If no workflow has run, as in wheel render, use the name that the release would get.
				annotations: "helm.sh/release-name": *context.workflow.releaseName | context.name
			}
			data: {
				chart:   parameters.chart
				version: parameters.version
			}
		}
	},
]
