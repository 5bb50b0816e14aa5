package health

import (
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// appsGroup is the group of Kubernetes' workloads.
const appsGroup = "apps"

// checkObserved returns a message if the controller of live has not observed its latest generation, or "".
func checkObserved(live *unstructured.Unstructured) string {
	generation := live.GetGeneration()
	field, _, _ := unstructured.NestedFieldNoCopy(live.Object, "status", "observedGeneration")
	seen, found := generationOf(field)
	switch {
	case found && seen < generation:
		return fmt.Sprintf("its controller has observed generation %d of %d", seen, generation)
	case !found && requiresObservedGeneration(live.GroupVersionKind()):
		return "its controller has not observed it yet"
	}
	return ""
}

// checkReadyObserved is like checkObserved for the Ready condition, where many controllers report the generation
// instead.
func checkReadyObserved(live *unstructured.Unstructured) string {
	field, _, _ := unstructured.NestedFieldNoCopy(live.Object, "status", "conditions")
	conditions, _ := field.([]any)
	for _, entry := range conditions {
		fields, _ := entry.(map[string]any)
		if seen, _ := generationOf(fields["observedGeneration"]); fields["type"] == "Ready" && seen > 0 && seen < live.GetGeneration() {
			return fmt.Sprintf("its condition Ready refers to generation %d of %d", seen, live.GetGeneration())
		}
	}
	return ""
}

// generationOf also accepts a number in a string, which Argo Rollouts writes.
func generationOf(field any) (int64, bool) {
	if text, ok := field.(string); ok {
		number, err := strconv.ParseInt(text, 10, 64)
		return number, err == nil
	}
	number, ok := field.(int64)
	return number, ok
}

func requiresObservedGeneration(kind schema.GroupVersionKind) bool {
	if kind.Group == corev1alpha1.GroupVersion.Group {
		return kind.Kind == "Component"
	}
	if kind.Group != appsGroup {
		return false
	}
	switch kind.Kind {
	case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet":
		return true
	}
	return false
}

// checkRollout returns a message if any pod of live does not use its latest template, or "".
func checkRollout(live *unstructured.Unstructured) string {
	kind := live.GroupVersionKind()
	if kind.Group != appsGroup {
		return ""
	}
	switch kind.Kind {
	case "Deployment":
		return checkDeploymentRollout(live)
	case "StatefulSet":
		return checkStatefulSetRollout(live)
	case "DaemonSet":
		return checkDaemonSetRollout(live)
	}
	return ""
}

func checkDeploymentRollout(live *unstructured.Unstructured) string {
	desired := intField(live, 1, "spec", "replicas")
	updated := intField(live, 0, "status", "updatedReplicas")
	total := intField(live, 0, "status", "replicas")
	switch {
	case updated < desired:
		return fmt.Sprintf("%d of %d pods are up to date", updated, desired)
	case total > updated:
		return fmt.Sprintf("%d old pods are still there", total-updated)
	}
	return ""
}

// checkStatefulSetRollout excludes the pods below a partition, which are meant to stay old.
func checkStatefulSetRollout(live *unstructured.Unstructured) string {
	if strategyOf(live) == "OnDelete" {
		return ""
	}
	desired := intField(live, 1, "spec", "replicas")
	partition := intField(live, 0, "spec", "updateStrategy", "rollingUpdate", "partition")
	updated := intField(live, 0, "status", "updatedReplicas")
	if updated < desired-partition {
		return fmt.Sprintf("%d of %d pods are up to date", updated, desired-partition)
	}
	return ""
}

func checkDaemonSetRollout(live *unstructured.Unstructured) string {
	if strategyOf(live) == "OnDelete" {
		return ""
	}
	desired := intField(live, 0, "status", "desiredNumberScheduled")
	if updated := intField(live, 0, "status", "updatedNumberScheduled"); updated < desired {
		return fmt.Sprintf("%d of %d pods are up to date", updated, desired)
	}
	return ""
}

func strategyOf(live *unstructured.Unstructured) string {
	strategy, _, _ := unstructured.NestedString(live.Object, "spec", "updateStrategy", "type")
	return strategy
}

// intField returns an integer field, or fallback if it is absent.
func intField(live *unstructured.Unstructured, fallback int64, path ...string) int64 {
	number, found, err := unstructured.NestedInt64(live.Object, path...)
	if err != nil || !found {
		return fallback
	}
	return number
}
