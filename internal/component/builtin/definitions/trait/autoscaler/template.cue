// Adds a HorizontalPodAutoscaler for a Deployment or StatefulSet.
// An older agent would revert the replicas that the autoscaler sets.
// +wheelwright:requires=ignore-fields

parameters: {
	// Lowest number of pods.
	minReplicas: *1 | int & >=1
	// Highest number of pods.
	maxReplicas: int & >=1
	// Target CPU usage, in percent of the pods' requests. Kubernetes uses 80 if there is no target at all.
	cpuUtilization?: int & >=1
	// Target memory usage, in percent of the pods' requests.
	memoryUtilization?: int & >=1
	// Further metrics, as in a HorizontalPodAutoscaler.
	metrics?: [...{...}]
	// As in a HorizontalPodAutoscaler.
	behavior?: {...}
}

let targets = [
	for measured in ["cpu", "memory"] if parameters["\(measured)Utilization"] != _|_ {
		type: "Resource"
		resource: {name: measured, target: {type: "Utilization", averageUtilization: parameters["\(measured)Utilization"]}}
	},
	if parameters.metrics != _|_ for metric in parameters.metrics {metric},
]

outputs: [
	if len(workloads) != 1 {error(notOneWorkload)},
	if parameters.minReplicas > parameters.maxReplicas {error("minReplicas must not exceed maxReplicas")},
	for workload in workloads {
		let scaled = context.outputs[workload.outputName]
		name: "hpa-\(workload.outputName)"
		value: {
			apiVersion: "autoscaling/v2"
			kind:       "HorizontalPodAutoscaler"
			metadata: {
				name: workload.reference.name
				if scaled.metadata.namespace != _|_ {namespace: scaled.metadata.namespace}
			}
			spec: {
				scaleTargetRef: workload.reference
				minReplicas:    parameters.minReplicas
				maxReplicas:    parameters.maxReplicas
				if len(targets) > 0 {metrics: targets}
				if parameters.behavior != _|_ {behavior: parameters.behavior}
			}
		}
	},
]
