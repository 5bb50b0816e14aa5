// Sets the replicas of a Deployment or StatefulSet.

parameters: {
	// Number of pods.
	replicas: int & >=0
}

patch: outputs: [
	if len(workloads) != 1 {error(notOneWorkload)},
	for workload in workloads {
		name: workload.outputName
		value: spec: {
			// +patchStrategy=retainKeys
			replicas: parameters.replicas
		}
	},
]
