package rawmanifests

// HooksType is the name of the definition with HooksTemplate.
const HooksType = "sync-hooks"

// HooksTemplate runs the Jobs of its properties, which have the form of Template's, one after the other. It must not change: every hook
// would run again.
const HooksTemplate = `// The hook Jobs of a package.
parameters: objects: [...{name: string, value: {...}}]
outputs: []
workflow: create: [for job in parameters.objects {type: "run-job", name: job.name, properties: manifest: job.value}]
`
