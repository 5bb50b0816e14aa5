parameters: {
	// Number of pods. If an autoscaler targets the Deployment, this is only the initial number.
	replicas: *1 | int & >=0
}

deployment: {
	apiVersion: "apps/v1"
	kind:       "Deployment"
	metadata: {name: context.name, labels: podLabels}
	spec: {
		replicas: parameters.replicas
		selector: matchLabels: podLabels
		template: podTemplate
	}
}
