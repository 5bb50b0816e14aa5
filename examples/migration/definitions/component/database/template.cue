// A database whose schema is migrated before its pods change.
parameters: {
	// image of the database.
	image: string
	// schema is the version that the migration brings the tables to.
	schema: string
}

#labels: "app.kubernetes.io/name": context.name

outputs: [{
	name: "database"
	value: {
		apiVersion: "apps/v1"
		kind:       "Deployment"
		metadata: {
			labels: #labels
			// The Job of the last migration, if any.
			if context.workflow.migration != _|_ {
				annotations: "example.com/migrated-by": context.workflow.migration
			}
		}
		spec: {
			selector: matchLabels: #labels
			template: {
				metadata: labels: #labels
				spec: containers: [{name: "database", image: parameters.image}]
			}
		}
	}
	statusPaths: [{name: "ready", path: ".status.readyReplicas"}]
}]
