// Labels every output with its team, and records the owner in a ConfigMap.
phase: "default"

parameters: team: string

patch: outputs: [
	for output in context.outputs {
		name: output.name
		metadata: labels: "example.com/team": parameters.team
	},
]

outputs: [{
	name: "owner"
	value: {
		apiVersion: "v1"
		kind:       "ConfigMap"
		metadata: name: "\(context.name)-owner"
		data: team: parameters.team
	}
}]
