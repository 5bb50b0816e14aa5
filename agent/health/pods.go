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

// maxPods bounds how many pods of one workload are looked at.
const maxPods = 50

// HasPodsToExplain tells whether the pods of any object may say why it is not healthy: the status of a workload only counts them.
func HasPodsToExplain(objects []Object) bool {
	for _, one := range objects {
		if podsOf(one.Live, one.Rules) != nil {
			return true
		}
	}
	return false
}

// ExplainPods says why a pod of one of the objects does not start, or "". Pods that cannot be read are an error, and explain nothing.
func ExplainPods(ctx context.Context, reader client.Reader, objects []Object) (string, error) {
	var unread error
	for _, one := range objects {
		selector := podsOf(one.Live, one.Rules)
		if selector == nil {
			continue
		}
		pods := &unstructured.UnstructuredList{}
		pods.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PodList"))
		if err := reader.List(ctx, pods, client.InNamespace(one.Live.GetNamespace()), client.Limit(maxPods), selector); err != nil {
			unread = fmt.Errorf("reading the pods of %s: %w", object.KeyOf(one.Live), err)
			continue
		}
		if problem := cmp.Or(creationFailure(one.Live), worstOf(ofNewestTemplate(pods.Items))); problem != "" {
			return problem, nil
		}
	}
	return "", unread
}

// podsOf selects the pods of a workload that is not as it should be. It is nil for all else.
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
	written := &metav1.LabelSelector{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, written); err != nil {
		return nil
	}
	selector, err := metav1.LabelSelectorAsSelector(written)
	if err != nil || selector.Empty() {
		return nil
	}
	return client.MatchingLabelsSelector{Selector: selector}
}

// creationFailure says why a workload's pods are rejected, such as by a quota or by pod security admission, or is empty.
func creationFailure(live *unstructured.Unstructured) string {
	conditions, _, _ := unstructured.NestedSlice(live.Object, "status", "conditions")
	for _, one := range conditions {
		if fields, _ := one.(map[string]any); fields["type"] == string(appsv1.DeploymentReplicaFailure) && fields["status"] == "True" {
			return fmt.Sprintf("%v: %v.", fields["reason"], fields["message"])
		}
	}
	return ""
}

// ofNewestTemplate drops the pods of a Deployment's earlier ReplicaSets, whose problems are those of an earlier revision. It keeps all
// pods of other workloads, where an old pod can block the rollout.
func ofNewestTemplate(pods []unstructured.Unstructured) []unstructured.Unstructured {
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

// worstOf says what is wrong with the pod in the worst state, or "".
func worstOf(pods []unstructured.Unstructured) string {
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
