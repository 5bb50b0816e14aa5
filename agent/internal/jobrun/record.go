package jobrun

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxStatusBytes bounds the recorded status of one Job.
const maxStatusBytes = 2 << 10

// Run is the record of one version of a Job. The zero value means that the Job has not been created.
type Run corev1alpha1.JobRun

// IsDue reports whether the Job must be created if it does not exist.
func (r Run) IsDue() bool { return r.Retry || r.UID == "" && r.Result == "" }

// Replaces reports whether a live Job must make way for another attempt.
func (r Run) Replaces(live *unstructured.Unstructured) bool { return r.Retry && r.UID == live.GetUID() }

// Job returns the manifest with the recorded status, to stand in for a Job that is gone.
func (r Run) Job(manifest *unstructured.Unstructured) *unstructured.Unstructured {
	job := manifest.DeepCopy()
	job.SetUID(r.UID)
	var status map[string]any
	if utiljson.Unmarshal(corev1alpha1.Raw(r.Status), &status) != nil || status == nil {
		status = statusWith(r.Result, "Recorded", "The Job's status was not recorded") // the tracker was edited
	}
	job.Object["status"] = status
	return job
}

// runOf returns the run of a live Job.
func runOf(live *unstructured.Unstructured, owner object.Owner) Run {
	run := Run{Namespace: live.GetNamespace(), Name: live.GetName(), UID: live.GetUID()}
	switch result := ResultOf(live); {
	case result != "":
		status, _, _ := unstructured.NestedMap(live.Object, "status")
		return run.withResult(result, status)
	case live.GetDeletionTimestamp() != nil:
		return run.failed("Deleted", "The Job was deleted before it finished", owner)
	}
	return run
}

// withResult returns the run with its result and status. An oversized status loses its index lists first, and then its
// messages.
func (r Run) withResult(result corev1alpha1.JobResult, status map[string]any) Run {
	encoded, _ := json.Marshal(status) // it was decoded from JSON
	if len(encoded) > maxStatusBytes {
		delete(status, "completedIndexes")
		delete(status, "failedIndexes")
		delete(status, "uncountedTerminatedPods")
		encoded, _ = json.Marshal(status)
	}
	if len(encoded) > maxStatusBytes {
		status["conditions"] = statusWith(result, "Recorded", "The Job's conditions are too large to record")["conditions"]
		encoded, _ = json.Marshal(status)
	}
	r.Result, r.Status = result, &runtime.RawExtension{Raw: encoded}
	return r
}

func (r Run) failed(reason, message string, owner object.Owner) Run {
	message = fmt.Sprintf("%s; to run it again, change its spec, or run wheel rollout retry on the hub, or wheel workflow restart component %s -n %s on the cluster",
		message, owner.Name, owner.Namespace)
	return r.withResult(corev1alpha1.JobFailed, statusWith(corev1alpha1.JobFailed, reason, message))
}

// lost marks a Job whose result was never observed as failed. It does not run again, because it may have done its work.
func (r Run) lost(owner object.Owner) Run {
	return r.failed("ResultUnknown", "The Job is gone, and its result is unknown", owner)
}

// assumed marks a Job as complete. It is for a Job that was gone before results were recorded, or whose Component was
// healthy when the record was lost.
func (r Run) assumed(manifest *unstructured.Unstructured) Run {
	status := statusWith(corev1alpha1.JobComplete, "CleanedUp", "The Job was cleaned up before its result was recorded")
	status["succeeded"] = int64(1)
	if completions, found, _ := unstructured.NestedInt64(manifest.Object, "spec", "completions"); found {
		status["succeeded"] = completions
	}
	return r.withResult(corev1alpha1.JobComplete, status)
}

func statusWith(result corev1alpha1.JobResult, reason, message string) map[string]any {
	return map[string]any{"conditions": []any{map[string]any{"type": string(result), "status": "True", "reason": reason, "message": message}}}
}
