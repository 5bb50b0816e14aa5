parameters: {
	// Container image.
	image: string & !=""
	// When to pull the image.
	imagePullPolicy?: "Always" | "IfNotPresent" | "Never"
	// Names of Secrets with registry credentials.
	imagePullSecrets?: [...string]
	// Replaces the image's entrypoint.
	command?: [...string]
	// Arguments of the entrypoint.
	args?: [...string]
	// Environment variables by name: a string, or a source such as {secretKeyRef: {name, key}}.
	env?: [string]: string | {...}
	// ConfigMaps and Secrets whose keys become environment variables, as in a container.
	envFrom?: [...{...}]
	// Resource requests and limits, as in a container.
	resources?: {
		requests?: [string]: string | number
		limits?: [string]:   string | number
	}
	// As in a container.
	readinessProbe?: {...}
	// As in a container.
	livenessProbe?: {...}
	// As in a container.
	startupProbe?: {...}
	// As in a container.
	securityContext?: {...}
	// As in a container.
	volumeMounts?: [...{...}]
	// As in a pod.
	volumes?: [...{...}]
	// ServiceAccount that the pods run as.
	serviceAccountName?: string
	// As in a pod.
	nodeSelector?: [string]: string
	// As in a pod.
	tolerations?: [...{...}]
}

podLabels: "app.kubernetes.io/name": context.name

mainContainer: {
	name:  "main"
	image: parameters.image
	for field in ["imagePullPolicy", "command", "args", "envFrom", "resources", "readinessProbe", "livenessProbe", "startupProbe", "securityContext", "volumeMounts"]
	if parameters[field] != _|_ {
		(field): parameters[field]
	}
	if parameters.env != _|_ {
		env: [for key, given in parameters.env {
			name: key
			if (given & string) != _|_ {value: given}
			if (given & string) == _|_ {valueFrom: given}
		}]
	}
}

podTemplate: {
	metadata: labels: podLabels
	spec: {
		containers: [mainContainer]
		for field in ["volumes", "serviceAccountName", "nodeSelector", "tolerations"] if parameters[field] != _|_ {
			(field): parameters[field]
		}
		if parameters.imagePullSecrets != _|_ {
			imagePullSecrets: [for secret in parameters.imagePullSecrets {name: secret}]
		}
	}
}
