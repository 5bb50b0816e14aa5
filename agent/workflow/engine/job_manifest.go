package engine

import (
	"reflect"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// useManifest checks properties.manifest, and records the namespace of its Job in the step's status.
func (p *pass) useManifest(step Step, properties *jobProperties) error {
	manifest := properties.Manifest
	if manifest == nil {
		return nil
	}
	if !reflect.DeepEqual(*properties, jobProperties{Manifest: manifest}) {
		return failed(workflow.ReasonInput, "properties.manifest is a whole Job: remove the other properties")
	}
	if manifest.GroupVersionKind() != batchv1.SchemeGroupVersion.WithKind("Job") {
		return failed(workflow.ReasonInput, "properties.manifest must have apiVersion batch/v1 and kind Job")
	}
	if namespace := manifest.Namespace; namespace != "" && namespace != p.change.Component.Namespace {
		if p.change.Kind == workflow.Standalone { // owner references do not cross namespaces
			return failed(workflow.ReasonInput, "the Jobs of a WorkflowRun are in its own namespace: remove metadata.namespace from properties.manifest")
		}
		p.run.Step(step.Name).JobNamespace = namespace
	}
	properties.TTLSecondsAfterFinished = manifest.Spec.TTLSecondsAfterFinished
	return nil
}

// jobOfManifest builds a Job from a manifest and the step's metadata. The TTL is set later, once completion was
// observed.
func jobOfManifest(manifest *batchv1.Job, metadata metav1.ObjectMeta, deadline *int64) *batchv1.Job {
	job := &batchv1.Job{ObjectMeta: metadata, Spec: *manifest.Spec.DeepCopy()}
	job.Labels, job.Annotations = labels.Merge(manifest.Labels, metadata.Labels), labels.Merge(manifest.Annotations, metadata.Annotations)
	job.Spec.Template.Annotations = labels.Merge(job.Spec.Template.Annotations, metadata.Annotations)
	job.Spec.TTLSecondsAfterFinished = nil
	if own := job.Spec.ActiveDeadlineSeconds; deadline != nil && (own == nil || *deadline < *own) {
		job.Spec.ActiveDeadlineSeconds = deadline
	}
	return job
}
