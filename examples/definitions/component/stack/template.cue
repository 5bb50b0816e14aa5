// A frontend site, and the backend that it calls.
parameters: {
	// image of the frontend.
	image: string
	// backend is the image of the site behind it.
	backend: string
}

outputs: [
	{
		name: "backend"
		type: "component"
		value: {
			type: "site"
			properties: {image: parameters.backend, port: 8080}
		}
		statusPaths: [{name: "host", path: ".status.exports.host"}]
	},
	{
		name: "frontend"
		type: "component"
		value: {
			type: "site"
			properties: {
				image: parameters.image
				// Not rendered until the backend is healthy and exports its host.
				env: BACKEND: "http://\(context.outputs.backend.status.exports.host):8080"
			}
		}
	},
]

exports: {
	host:    context.outputs.frontend.status.exports.host
	backend: context.status.backend.host
}
