workflow: {
	create: [
		if context.event == "create" || context.params.current.schema != context.params.target.schema {
			{type: "run-job", name: "migrate", properties: {
				image: parameters.image
				command: ["./migrate", "up", parameters.schema]
			}}
		},
		// If no migration ran, the key is unchanged.
		{type: "set-workflow-state", properties: migration: context.steps.migrate.job},
		{type: "dispatch"},
		{type: "wait-healthy", selector: names: ["database"], timeout: "10m"},
	]
	delete: [
		{type: "run-job", name: "backup", properties: {
			image: context.params.current.image
			command: ["./backup"]
		}},
		{type: "dispatch-delete"},
	]
}
