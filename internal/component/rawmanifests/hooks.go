package rawmanifests

// HooksType is the name of the definition with HooksTemplate.
const HooksType = "sync-hooks"

// HooksTemplate runs the Jobs in its properties sequentially. The properties have the same schema as Template's. It
// must not change, or every hook would run again.
const HooksTemplate = `// The hook Jobs of a package.
parameters: objects: [...{name: string, value: {...}}]
outputs: []
workflow: create: [for job in parameters.objects {type: "run-job", name: job.name, properties: manifest: job.value}]
`
