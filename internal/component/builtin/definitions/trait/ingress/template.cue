// Adds an Ingress that routes a host to a Service.

parameters: {
	// Host name, such as shop.example.com.
	host: string & !=""
	// Path prefix.
	path: *"/" | =~"^/"
	// Name of the IngressClass. Defaults to the cluster's default class.
	className?: string
	// Secret with the TLS certificate for the host.
	tlsSecretName?: string
	// Name of the Service. Required unless the component renders exactly one.
	service?: string
	// Port of the Service. Defaults to its first port; required if the Service is not an output, as with a Helm chart.
	port?: int & >=1 & <=65535
	// Name of the Ingress. Defaults to the Component's name; set it to use the trait more than once.
	name?: string
	// Annotations of the Ingress.
	annotations?: [string]: string
}

let rendered = [
	for output in context.outputs if output.kind == "Service" && output.apiVersion == "v1"
	let objectName = [if output.metadata.name != _|_ {output.metadata.name}, context.name][0]
	if [if parameters.service != _|_ {parameters.service}, objectName][0] == objectName {
		name: objectName
		port: *parameters.port | output.spec.ports[0].port
		if output.metadata.namespace != _|_ {namespace: output.metadata.namespace}
	},
]

let services = [
	for one in rendered {one},
	if len(rendered) == 0 && parameters.service != _|_ && parameters.port != _|_ {name: parameters.service, port: parameters.port},
]

outputs: [
	if len(services) != 1 {error("the trait needs exactly one Service among the component's outputs, found \(len(services)): set the properties service and port")},
	for target in services {
		name: *"ingress-\(parameters.name)" | "ingress"
		value: {
			apiVersion: "networking.k8s.io/v1"
			kind:       "Ingress"
			metadata: {
				name: *parameters.name | context.name
				if target.namespace != _|_ {namespace: target.namespace}
				if parameters.annotations != _|_ {annotations: parameters.annotations}
			}
			spec: {
				if parameters.className != _|_ {ingressClassName: parameters.className}
				if parameters.tlsSecretName != _|_ {tls: [{hosts: [parameters.host], secretName: parameters.tlsSecretName}]}
				rules: [{
					host: parameters.host
					http: paths: [{
						path:     parameters.path
						pathType: "Prefix"
						backend: service: {name: target.name, port: number: target.port}
					}]
				}]
			}
		}
	},
]
