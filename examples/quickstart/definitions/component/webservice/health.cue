// A Deployment that wants no pods leaves its counts out of its status, so an absent count is none.
let updated = *context.status.workload.updated | 0
let ready = *context.status.workload.ready | 0

// An autoscaler may have changed the number of replicas.
let wanted = [if context.status.workload.wanted != _|_ {context.status.workload.wanted}, parameters.replicas][0]

isHealthy: updated == wanted && ready == wanted
message:   "\(ready) of \(wanted) replicas are ready, \(updated) are up to date"
