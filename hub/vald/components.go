package vald

import (
	"slices"

	"wheelwright.dev/wheelwright/shared/nodepool"
)

// gateway returns the values of the load balancer in front of the agents.
func (s *specBuilder) gateway() object {
	spec := s.vald.Gateway
	minReplicas, maxReplicas := gatewayReplicas(s.agents)
	return spread(s.onNodePool(object{
		"logging": s.logging(spec.LogLevel), "minReplicas": minReplicas, "maxReplicas": maxReplicas,
		"hpa":            object{"targetCPUUtilizationPercentage": int64(80)},
		"gateway_config": object{"index_replica": spec.IndexReplica},
		"serviceType":    s.gatewayService(), "ingress": s.ingress(),
		"resources": resources("200m", "150Mi", "2", "700Mi"),
	}, nodepool.General), "gateway-lb")
}

func (s *specBuilder) gatewayService() string {
	serviceType := s.vald.Gateway.ServiceType
	switch {
	case serviceType == "":
		return s.config.GatewayServiceType
	case !slices.Contains(serviceTypes, serviceType):
		s.warn("spec.vectorEngine.vald.gateway.serviceType is %q, which is not a Service type: NodePort is used", serviceType)
		return "NodePort"
	}
	return serviceType
}

func (s *specBuilder) ingress() object {
	ingress := object{"defaultBackend": object{"enabled": false}, "pathType": "Prefix", "servicePort": "grpc"}
	if len(s.config.IngressAnnotations) > 0 {
		annotations := object{}
		for key, value := range s.config.IngressAnnotations {
			annotations[key] = value
		}
		ingress["annotations"] = annotations
	}
	spec := s.vald.Gateway.Ingress
	switch {
	case spec == nil || !spec.Enabled:
	case !s.config.EnableIngress:
		s.warn("spec.vectorEngine.vald.gateway.ingress is ignored: the hub's ENABLE_INGRESS is false")
	default:
		ingress["enabled"] = true
		if spec.Host != "" {
			ingress["host"] = spec.Host
		}
	}
	return ingress
}

// discoverer returns the discoverer's values. Its ClusterRole and binding are named after the namespace, so that two
// Vald installations on one cluster do not share them.
func (s *specBuilder) discoverer() object {
	spec := s.vald.Discoverer
	discoverer := omitEmpty(object{
		"kind": spec.Kind, "logging": s.logging(spec.LogLevel),
		"clusterRole": object{"name": s.vor.Namespace}, "clusterRoleBinding": object{"name": s.vor.Namespace},
		"resources": resources("200m", "65Mi", "600m", "200Mi"),
	})
	switch spec.Kind {
	case "DaemonSet":
		discoverer["serviceType"], discoverer["externalTrafficPolicy"] = "NodePort", "Local"
		discoverer["rollingUpdate"] = object{"maxSurge": s.config.DiscovererMaxSurge, "maxUnavailable": s.config.DiscovererMaxUnavailable}
	case "Deployment":
		discoverer["serviceType"] = "ClusterIP"
	}
	return spread(s.onNodePool(discoverer, nodepool.General), "discoverer")
}

// index returns the values of the component that triggers building and saving indexes: a long-running manager, or two
// CronJobs.
func (s *specBuilder) index() object {
	spec := s.vald.Indexer
	index := s.onNodePool(object{"logging": s.logging(spec.LogLevel), "enabled": spec.Manager}, nodepool.General)
	if spec.Manager {
		index["resources"] = resources("200m", "80Mi", "1", "500Mi")
		index["indexer"] = omitEmpty(object{
			"auto_index_duration_limit": "1h", "auto_save_index_duration_limit": "-1h", "concurrency": spec.Concurrency,
			"auto_index_check_duration": spec.IndexDuration, "auto_save_index_wait_duration": spec.SaveDuration,
		})
		return spread(index, "manager-index")
	}
	index["creator"] = s.onNodePool(omitEmpty(object{
		"enabled": true, "schedule": spec.IndexSchedule, "suspend": spec.IndexSuspend, "concurrency": spec.Concurrency,
	}), nodepool.General)
	index["saver"] = s.onNodePool(omitEmpty(object{
		"enabled": true, "schedule": spec.SaveSchedule, "suspend": spec.SaveSuspend,
	}), nodepool.General)
	return index
}

func resources(requestCPU, requestMemory, limitCPU, limitMemory string) object {
	return object{
		"requests": object{"cpu": requestCPU, "memory": requestMemory},
		"limits":   object{"cpu": limitCPU, "memory": limitMemory},
	}
}
