package health

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
)

const (
	// maxRestartedPods bounds how many pods of one workload are searched for crashes.
	maxRestartedPods = 500
	// stableRun is how long a container must have run for its crash to be unrelated to earlier ones.
	stableRun = time.Hour
)

// Workload is an object whose pods are meant to keep running.
type Workload struct {
	key  object.Key
	pods client.ListOption
}

// WorkloadOf returns nil unless the object is a Pod, or has a pod template and a selector, as Deployments and Argo Rollouts do. Jobs
// retry by design, and a user's rule or an exemption takes precedence.
func WorkloadOf(obj Object) *Workload {
	if obj.Live == nil {
		return nil
	}
	kind := obj.Live.GroupVersionKind().GroupKind().String()
	if _, hasTemplate, _ := unstructured.NestedFieldNoCopy(obj.Live.Object, "spec", "template"); kind == "Job.batch" || kind != "Pod" && !hasTemplate {
		return nil
	}
	pods := podSelector(obj.Live)
	if result := obj.Rules.Assess(obj.Live); pods == nil || result.Exempt || result.ByUserRule {
		return nil
	}
	return &Workload{key: object.KeyOf(obj.Live), pods: pods}
}

// Crash is a container that runs again after a crash, but not for long enough to count as healthy.
type Crash struct {
	Message string
	// Until is when the container counts as healthy, unless it crashes again.
	Until time.Time
}

// FindCrash returns the crash after since that keeps the workloads unhealthy for longest, or the zero value. A container in a crash
// loop is ready between its restarts, which a workload's status cannot tell from a pod that was added or moved.
func FindCrash(ctx context.Context, reader client.Reader, workloads []Workload, since time.Time, deadline time.Duration) (Crash, error) {
	var found Crash
	for _, workload := range workloads {
		pods := &unstructured.UnstructuredList{}
		pods.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PodList"))
		if err := reader.List(ctx, pods, client.InNamespace(workload.key.Namespace), client.Limit(maxRestartedPods), workload.pods); err != nil {
			return Crash{}, fmt.Errorf("reading the pods of %s: %w", workload.key, err)
		}
		for _, item := range pods.Items {
			pod := &corev1.Pod{}
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, pod); err != nil {
				return Crash{}, fmt.Errorf("decoding Pod %s of %s: %w", item.GetName(), workload.key, err)
			}
			for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
				if until := unstableUntil(container, since, deadline); pod.DeletionTimestamp == nil && until.After(found.Until) {
					found = Crash{Until: until, Message: fmt.Sprintf(
						"%s is not stable: container %s of Pod %s exited with code %d, and has a restart count of %d. It is healthy if it keeps running until %s.",
						workload.key, container.Name, pod.Name, container.LastTerminationState.Terminated.ExitCode, container.RestartCount,
						until.UTC().Format(time.RFC3339))}
				}
			}
		}
	}
	return found, nil
}

// unstableUntil returns when a restarted container counts as healthy again, or the zero time. The wait grows with each restart, so that
// an isolated crash stays well within the progress deadline, and repeated crashes exceed it.
func unstableUntil(container corev1.ContainerStatus, since time.Time, deadline time.Duration) time.Time {
	last, running := container.LastTerminationState.Terminated, container.State.Running
	if last == nil || running == nil || last.FinishedAt.Time.Before(since) {
		return time.Time{}
	}
	if last.Reason == "Unknown" || last.Reason == "ContainerStatusUnknown" { // the node was restarted
		return time.Time{}
	}
	switch {
	case container.RestartCount <= 1, last.FinishedAt.Sub(last.StartedAt.Time) >= stableRun:
		return running.StartedAt.Add(deadline / 10)
	case container.RestartCount == 2:
		return running.StartedAt.Add(deadline / 2)
	}
	return running.StartedAt.Add(deadline + deadline/10)
}
