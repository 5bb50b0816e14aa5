// A Deployment behind a Service.

parameters: {
	// Port that the container listens on and the Service exposes.
	port: *80 | int & >=1 & <=65535
	// Type of the Service.
	serviceType: *"ClusterIP" | "NodePort" | "LoadBalancer"
}

mainContainer: ports: [{name: "http", containerPort: parameters.port}]

outputs: [
	{name: "workload", value: deployment},
	{
		name: "service"
		value: {
			apiVersion: "v1"
			kind:       "Service"
			metadata: {name: context.name, labels: podLabels}
			spec: {
				type:     parameters.serviceType
				selector: podLabels
				ports: [{name: "http", port: parameters.port, targetPort: "http"}]
			}
		}
	},
]

exports: {
	host: "\(context.name).\(context.namespace).svc"
	port: parameters.port
	url:  "http://\(host):\(port)"
}
