package assessment

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"wheelwright.dev/wheelwright/shared/podstatus"
)

// isKubernetesGroup reports whether the API server itself serves a group. Other groups under k8s.io, such as the Gateway API's, are CRDs.
func isKubernetesGroup(group string) bool {
	switch strings.TrimSuffix(group, ".k8s.io") {
	case "admissionregistration", "apiextensions", "apiregistration", "certificates", "coordination", "discovery", "events",
		"flowcontrol.apiserver", "internal.apiserver", "networking", "node", "rbac.authorization", "resource", "scheduling", "storage",
		"storagemigration":
		return true
	}
	return !strings.Contains(group, ".") // the group of a CRD has a dot
}

// isOwnKind reports whether Wheelwright writes the kind's status, which follows kstatus conventions.
func isOwnKind(kind schema.GroupKind) bool {
	return strings.HasSuffix(kind.Group, ".wheelwright.dev") || kind == schema.GroupKind{Group: "vald.vdaas.org", Kind: "ValdOperatorRelease"}
}

// byKubernetesKind corrects kstatus where its Current does not mean ready or complete. The general conventions do not apply: many
// conditions of these kinds are False in normal operation, such as DisruptionAllowed and ScalingActive.
func byKubernetesKind(s *subject) Result {
	switch s.kind {
	case schema.GroupKind{Group: "batch", Kind: "Job"}:
		return assessJob(s)
	case schema.GroupKind{Kind: "Pod"}:
		return assessPod(s)
	case schema.GroupKind{Kind: "Service"}:
		return assessService(s)
	case schema.GroupKind{Group: "apiregistration.k8s.io", Kind: "APIService"}:
		return assessAPIService(s)
	case schema.GroupKind{Kind: "PersistentVolume"}, schema.GroupKind{Kind: "PersistentVolumeClaim"}:
		if phase := stringAt(s.status, "phase"); phase == string(corev1.VolumeFailed) || phase == string(corev1.ClaimLost) {
			return failed(phase, withDetail("its phase is "+phase, stringAt(s.status, "message")))
		}
	case schema.GroupKind{Kind: "ReplicationController"}:
		return assessReadyPods(s, desiredReplicas(s), "readyReplicas")
	case schema.GroupKind{Group: "apps", Kind: "StatefulSet"}:
		if updatesOnDelete(s) {
			return assessReadyPods(s, desiredReplicas(s), "readyReplicas")
		}
	case schema.GroupKind{Group: "apps", Kind: "DaemonSet"}:
		if desired, _ := integerAt(s.status, "desiredNumberScheduled"); updatesOnDelete(s) {
			return assessReadyPods(s, desired, "numberReady")
		}
	}
	return byKstatus(s)
}

func byKstatus(s *subject) Result {
	computed, err := kstatus.Compute(s.object)
	if err != nil {
		return progressing("", "its status cannot be read: "+err.Error())
	}
	result := Result{State: stateOf(computed.Status), Message: computed.Message}
	if result.State != Healthy && len(computed.Conditions) > 0 {
		result.Reason = computed.Conditions[0].Reason
	}
	result.Message = cmp.Or(result.Message, result.Reason, "it is not ready")
	return result
}

func stateOf(status kstatus.Status) State {
	switch status {
	case kstatus.CurrentStatus:
		return Healthy
	case kstatus.FailedStatus:
		return Failed
	}
	return Progressing
}

func assessJob(s *subject) Result {
	for _, c := range conditionsOf(s.status) {
		switch {
		case c.status != statusTrue:
		case c.conditionType == "Complete":
			return healthy("it is complete")
		case c.conditionType == "Failed" || c.conditionType == "FailureTarget": // the latter is final too, while pods terminate
			return failed("JobFailed", withDetail(withDetail("it has failed", c.reason), c.message))
		}
	}
	if s.spec["suspend"] == true {
		return healthy("it is suspended") // a queue or a user decides when it runs
	}
	if stringAt(s.status, "startTime") == "" {
		return progressing("JobNotStarted", "it has not started")
	}
	active, _ := integerAt(s.status, "active")
	succeeded, _ := integerAt(s.status, "succeeded")
	failures, _ := integerAt(s.status, "failed")
	return progressing("JobNotComplete", fmt.Sprintf("it is not complete: %d active, %d succeeded and %d failed pods", active, succeeded, failures))
}

func assessPod(s *subject) Result {
	if len(listAt(s.spec, "schedulingGates")) > 0 {
		return healthy("it has scheduling gates") // the owner of the gates decides when it runs
	}
	if stringAt(s.status, "phase") == string(corev1.PodRunning) && conditionField(s.status, "Ready", "status", 0) == statusTrue {
		return healthy("it is ready") // saves the conversion below
	}
	pod := &corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(s.status, &pod.Status); err != nil {
		return progressing("", "its status cannot be read: "+err.Error())
	}
	status, reason, message := podstatus.Of(pod)
	if reason != "" {
		message = withDetail(reason, message)
	}
	return Result{State: stateOf(status), Reason: reason, Message: cmp.Or(message, "it is ready")}
}

func assessService(s *subject) Result {
	if stringAt(s.spec, "type") != string(corev1.ServiceTypeLoadBalancer) || len(listAt(s.spec, "externalIPs")) > 0 {
		return healthy("it needs no load balancer")
	}
	if len(listAt(mapAt(s.status, "loadBalancer"), "ingress")) == 0 {
		return progressing("NoIPAssigned", "its load balancer has no address yet")
	}
	return healthy("its load balancer has an address")
}

// assessAPIService waits for the Service and its endpoints. It accepts FailedDiscoveryCheck, which comes after those checks and also
// results if the control plane has no route to pods.
func assessAPIService(s *subject) Result {
	for _, c := range conditionsOf(s.status) {
		if c.conditionType == "Available" && c.status != statusTrue && c.reason != "FailedDiscoveryCheck" {
			return progressing(c.reason, c.describe())
		}
	}
	return byKstatus(s)
}

// assessReadyPods requires that pods are ready, whatever template they were created from.
func assessReadyPods(s *subject, desired int64, readyField string) Result {
	if _, found := observedGeneration(s.status); !found && (s.generation != 0 || len(s.status) == 0) {
		return progressing(reasonNotObserved, "its controller has not observed it yet")
	}
	if observed, stale := s.staleGeneration(); stale {
		return notObserved(s, observed)
	}
	if ready, _ := integerAt(s.status, readyField); ready < desired {
		return progressing("LessReady", fmt.Sprintf("Ready: %d/%d", ready, desired))
	}
	return healthy("all its pods are ready")
}

func desiredReplicas(s *subject) int64 {
	if replicas, found := integerAt(s.spec, "replicas"); found {
		return replicas
	}
	return 1
}

func updatesOnDelete(s *subject) bool {
	return stringAt(mapAt(s.spec, "updateStrategy"), "type") == "OnDelete"
}
