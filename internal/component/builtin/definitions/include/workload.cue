parameters: {
	// Name of the Deployment or StatefulSet. Required if the component renders several.
	workload?: string
}

workloads: [
	for output in context.outputs
	if output.kind == "Deployment" || output.kind == "StatefulSet"
	let objectName = [if output.metadata.name != _|_ {output.metadata.name}, context.name][0]
	if [if parameters.workload != _|_ {parameters.workload}, objectName][0] == objectName {
		outputName: output.name
		reference: {apiVersion: output.apiVersion, kind: output.kind, name: objectName}
	},
]

notOneWorkload: "the trait needs exactly one Deployment or StatefulSet among the component's outputs, found \(len(workloads)): select one with the property workload, or use the values of a Helm chart"
