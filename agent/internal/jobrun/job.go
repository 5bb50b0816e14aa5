package jobrun

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// Finalizer keeps a Job until its result is recorded.
	Finalizer = "core.wheelwright.dev/job-result"
	// OwnerAnnotation names the Component that records the result, as namespace/name.
	OwnerAnnotation = "core.wheelwright.dev/job-owner"
	// versionAnnotation is the Version of the manifest that the Job was created from.
	versionAnnotation = "core.wheelwright.dev/job-version"
)

// AnyVersion matches every version of a Job.
const AnyVersion = ""

// Kind is the kind of Jobs.
var Kind = batchv1.SchemeGroupVersion.WithKind("Job")

// SchedulingFields are the fields of a Job's spec that do not affect its work. They are updated in place.
var SchedulingFields = []string{"suspend", "parallelism", "ttlSecondsAfterFinished"}

// IsJob reports whether key identifies a Job.
func IsJob(key object.Key) bool { return key.Group == Kind.Group && key.Kind == Kind.Kind }

// Version identifies the work that a manifest describes. Metadata does not count: charts and packages relabel all objects in each release.
func Version(manifest *unstructured.Unstructured) string {
	spec, _ := manifest.Object["spec"].(map[string]any)
	spec = maps.Clone(spec)
	maps.DeleteFunc(spec, func(field string, value any) bool { return value == nil || slices.Contains(SchedulingFields, field) })
	encoded, _ := json.Marshal(spec) // it was decoded from JSON
	sum := sha256.Sum256(encoded)
	return hex.EncodeToString(sum[:16])
}

// VersionOf returns the version of a live Job, or "" if an earlier agent or another tool created it.
func VersionOf(live metav1.Object) string { return live.GetAnnotations()[versionAnnotation] }

// Annotate marks a manifest as a version of one of owner's Jobs.
func Annotate(manifest metav1.Object, owner object.Owner, version string) {
	manifest.SetAnnotations(labels.Merge(manifest.GetAnnotations(), annotationsFor(owner, version)))
}

func annotationsFor(owner object.Owner, version string) map[string]string {
	return map[string]string{OwnerAnnotation: owner.Namespace + "/" + owner.Name, versionAnnotation: version}
}

// Hold adds the finalizer to a manifest.
func Hold(manifest metav1.Object) {
	if !IsHeld(manifest) {
		manifest.SetFinalizers(append(manifest.GetFinalizers(), Finalizer))
	}
}

// IsHeld reports whether a Job has the finalizer.
func IsHeld(job metav1.Object) bool { return slices.Contains(job.GetFinalizers(), Finalizer) }

// ResultOf returns how a live Job has ended, or "" if it has not.
func ResultOf(live *unstructured.Unstructured) corev1alpha1.JobResult {
	value, _, _ := unstructured.NestedFieldNoCopy(live.Object, "status", "conditions")
	conditions, _ := value.([]any)
	for _, entry := range conditions {
		switch fields, _ := entry.(map[string]any); {
		case fields["status"] != "True":
		case fields["type"] == string(batchv1.JobComplete):
			return corev1alpha1.JobComplete
		case fields["type"] == string(batchv1.JobFailed):
			return corev1alpha1.JobFailed
		}
	}
	return ""
}
