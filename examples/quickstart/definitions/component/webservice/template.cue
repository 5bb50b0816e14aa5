// A web service: a Deployment behind a Service, and a ConfigMap that its containers read.

// What a person who uses this definition may write under properties.
parameters: {
	// The container image.
	image: string
	// The port that the container listens on, and that the Service offers.
	port: *80 | int & >=1 & <=65535
	// How many pods run.
	replicas: *1 | int & >=0 & <=1000
	// Environment variables of the container. A change rolls the pods.
	env?: [string]: string
	// Configuration, mounted as files under /etc/config. The kubelet carries a change into running pods: they do not roll.
	config: [string]: string
}

let labels = {"app.kubernetes.io/name": context.name}

outputs: [
	{
		name: "config"
		value: {
			apiVersion: "v1"
			kind:       "ConfigMap"
			metadata: {
				name:     "\(context.name)-config"
				"labels": labels
			}
			data: parameters.config
		}
	},
	{
		name: "workload"
		value: {
			apiVersion: "apps/v1"
			kind:       "Deployment"
			metadata: {
				name:     context.name
				"labels": labels
			}
			spec: {
				replicas: parameters.replicas
				selector: matchLabels: labels
				template: {
					metadata: "labels": labels
					spec: {
						containers: [{
							name:  "main"
							image: parameters.image
							ports: [{name: "http", containerPort: parameters.port}]
							if parameters.env != _|_ {
								env: [for key, text in parameters.env {name: key, value: text}]
							}
							volumeMounts: [{name: "config", mountPath: "/etc/config", readOnly: true}]
						}]
						volumes: [{name: "config", configMap: name: "\(context.name)-config"}]
					}
				}
			}
		}
		statusPaths: [
			{name: "wanted", path: ".spec.replicas"},
			{name: "updated", path: ".status.updatedReplicas"},
			{name: "ready", path: ".status.readyReplicas"},
		]
	},
	{
		name: "service"
		value: {
			apiVersion: "v1"
			kind:       "Service"
			metadata: {
				name:     context.name
				"labels": labels
			}
			spec: {
				selector: labels
				ports: [{name: "http", port: parameters.port, targetPort: "http"}]
			}
		}
		statusPaths: [{name: "clusterIP", path: ".spec.clusterIP"}]
	},
]
