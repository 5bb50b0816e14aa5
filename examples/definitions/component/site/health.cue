// A missing field leaves isHealthy incomplete, which counts as unhealthy.
ready: *context.status.workload.ready | 0

isHealthy: ready >= parameters.replicas
message:   "\(ready) of \(parameters.replicas) are ready"

exports: {
	host: "\(context.name).\(context.namespace).svc"
	ip:   context.status.service.clusterIP
}
