package health

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/shared/podstatus"
)

// maxPods bounds how many pods of one workload are inspected.
const maxPods = 50

// HasPodsToExplain reports whether any object is an unhealthy workload. Its status only counts pods, so the pods may
// have the cause.
func HasPodsToExplain(objects []Object) bool {
	for _, obj := range objects {
		if podsOf(obj.Live, obj.Rules) != nil {
			return true
		}
	}
	return false
}

// ExplainPods describes why a pod of one of the objects does not start, or returns "". A read error is returned only if
// no cause was found.
func ExplainPods(ctx context.Context, reader client.Reader, objects []Object) (string, error) {
	var readErr error
	for _, obj := range objects {
		selector := podsOf(obj.Live, obj.Rules)
		if selector == nil {
			continue
		}
		pods := &unstructured.UnstructuredList{}
		pods.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PodList"))
		if err := reader.List(ctx, pods, client.InNamespace(obj.Live.GetNamespace()), client.Limit(maxPods), selector); err != nil {
			readErr = fmt.Errorf("reading the pods of %s: %w", object.KeyOf(obj.Live), err)
			continue
		}
		if problem := cmp.Or(creationFailure(obj.Live), worstProblem(newestPods(pods.Items))); problem != "" {
			return problem, nil
		}
	}
	return "", readErr
}

// podsOf returns the pod selector of an unhealthy workload, and nil for any other object.
func podsOf(live *unstructured.Unstructured, rules *assessment.Rules) client.ListOption {
	if live == nil {
		return nil
	}
	switch live.GroupVersionKind().GroupKind().String() {
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "ReplicaSet.apps", "Job.batch", "Pod":
	default:
		return nil
	}
	if rules.Assess(live).State == assessment.Healthy {
		return nil
	}
	return podSelector(live)
}

// podSelector returns nil if the object has no label selector.
func podSelector(live *unstructured.Unstructured) client.ListOption {
	if live.GetKind() == "Pod" {
		return client.MatchingFields{metav1.ObjectNameField: live.GetName()}
	}
	content, _, _ := unstructured.NestedMap(live.Object, "spec", "selector")
	labelSelector := &metav1.LabelSelector{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, labelSelector); err != nil {
		return nil
	}
	selector, err := metav1.LabelSelectorAsSelector(labelSelector)
	if err != nil || selector.Empty() {
		return nil
	}
	return client.MatchingLabelsSelector{Selector: selector}
}

// creationFailure describes why a workload's pods are rejected, such as by a quota or pod security admission, or
// returns "".
func creationFailure(live *unstructured.Unstructured) string {
	conditions, _, _ := unstructured.NestedSlice(live.Object, "status", "conditions")
	for _, entry := range conditions {
		if fields, _ := entry.(map[string]any); fields["type"] == string(appsv1.DeploymentReplicaFailure) && fields["status"] == "True" {
			return fmt.Sprintf("%v: %v.", fields["reason"], fields["message"])
		}
	}
	return ""
}

// newestPods drops the pods of a Deployment's earlier ReplicaSets, whose problems are those of an earlier revision. It keeps all
// pods of other workloads, where an old pod can block the rollout.
func newestPods(pods []unstructured.Unstructured) []unstructured.Unstructured {
	template := func(pod unstructured.Unstructured) string {
		return pod.GetLabels()[appsv1.DefaultDeploymentUniqueLabelKey]
	}
	latest, newest := map[string]int64{}, int64(0)
	for _, pod := range pods {
		if created := pod.GetCreationTimestamp().Unix(); pod.GetDeletionTimestamp() == nil {
			latest[template(pod)], newest = max(latest[template(pod)], created), max(newest, created)
		}
	}
	return slices.DeleteFunc(pods, func(pod unstructured.Unstructured) bool { return latest[template(pod)] < newest })
}

// worstProblem describes the pod in the worst state, or returns "".
func worstProblem(pods []unstructured.Unstructured) string {
	text := ""
	for i := range pods {
		pod := &corev1.Pod{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(pods[i].Object, pod); err != nil {
			continue
		}
		state, reason, message := podstatus.Of(pod)
		if reason == "" || state != status.FailedStatus && (state != status.InProgressStatus || text != "") {
			continue
		}
		text = fmt.Sprintf("Pod %s: %s: %s.", pod.Name, reason, strings.TrimSuffix(message, "."))
		if state == status.FailedStatus {
			return text
		}
	}
	return text
}
