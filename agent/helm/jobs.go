package helm

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/object"
)

// UseRecorder makes the Jobs of charts run once for each version of their manifest. It must be called before the first action runs.
func (h *Helm) UseRecorder(jobs *jobrun.Recorder) { h.jobs = jobs }

// withoutStartedJobs returns target without the Jobs that have been started already, which Helm would create again if they are gone. It
// deletes the Jobs that a new version replaces. Hooks run as Helm defines.
func (c *kubeClient) withoutStartedJobs(original, target kube.ResourceList) (kube.ResourceList, error) {
	o := c.operation
	var remaining kube.ResourceList
	for _, info := range target {
		if o.helm.jobs != nil && jobrun.IsJob(keyOf(info)) && info.Name != "" && annotationsOf(info)[release.HookAnnotation] == "" {
			version := jobrun.Version(contentOf(info))
			isDue, err := c.prepareJob(original.Get(info), info, version)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", keyOf(info), err)
			}
			if !isDue {
				continue
			}
			marked := contentOf(info).DeepCopy()
			jobrun.Annotate(marked, o.owner(), version)
			jobrun.Hold(marked)
			info.Object = marked
		}
		remaining.Append(info)
	}
	return remaining, nil
}

// prepareJob reports whether a Job must be created, and makes room for it. previous is its manifest in the last revision, or nil.
func (c *kubeClient) prepareJob(previous, job *resource.Info, version string) (isDue bool, err error) {
	o, previousVersion := c.operation, ""
	if previous != nil {
		previousVersion = jobrun.Version(contentOf(previous))
	}
	found, err := o.getLive(cloneAll(kube.ResourceList{job}))
	if err != nil {
		return false, err
	}
	if len(found) == 0 {
		run, isKnown, err := o.helm.jobs.Find(o.ctx, o.owner(), keyOf(job), version)
		if err != nil || isKnown || previousVersion != version {
			return run.IsDue(), err
		}
		return o.isNeverDeployed() // otherwise it ran before results were recorded
	}
	live := contentOf(found[0])
	run, _, err := o.helm.jobs.Lookup(o.ctx, o.owner(), keyOf(job), jobrun.AnyVersion)
	if err != nil {
		return false, err
	}
	if run.Replaces(live) || cmp.Or(jobrun.VersionOf(live), previousVersion, version) != version {
		return true, c.deleteJob(found[0])
	}
	return false, c.updateJob(previous, job, live)
}

func (o *operation) isNeverDeployed() (bool, error) {
	history, err := o.history()
	for _, record := range history {
		if record.Info.Status == release.StatusDeployed {
			return false, nil
		}
	}
	return true, err
}

// deleteJob waits for running pods too, so that two versions never overlap.
func (c *kubeClient) deleteJob(job *resource.Info) error {
	o, live := c.operation, contentOf(job)
	uid, policy := live.GetUID(), metav1.DeletePropagationBackground
	if jobrun.ResultOf(live) == "" {
		policy = metav1.DeletePropagationForeground
	}
	if err := o.request.Client.Delete(o.ctx, live, client.Preconditions{UID: &uid}, client.PropagationPolicy(policy)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting its previous run: %w", err)
	}
	if err := c.Client.WaitForDelete(kube.ResourceList{job}, o.parameters.timeout); err != nil {
		return fmt.Errorf("its previous run is not deleted yet: %w", err)
	}
	return nil
}

// updateJob replaces Helm's update, which would recreate a Job that is cleaned up concurrently.
func (c *kubeClient) updateJob(previous, job *resource.Info, live *unstructured.Unstructured) error {
	o, before, after := c.operation, &unstructured.Unstructured{}, contentOf(job)
	ignored, err := o.request.Ignored.Of(o.ctx, after)
	if err != nil {
		return err
	}
	if previous != nil {
		before = ignored.Preserve(contentOf(previous), live)
	}
	after = ignored.Preserve(after, live).DeepCopy()
	o.ref().mark(after)
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(mutablePart(before), mutablePart(after), mutablePart(live))
	if err != nil || string(patch) == "{}" {
		return err
	}
	return client.IgnoreNotFound(o.request.Client.Patch(o.ctx, live, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(FieldManager)))
}

// mutablePart is the JSON of the fields in which two manifests of one version can differ.
func mutablePart(job *unstructured.Unstructured) []byte {
	spec := map[string]any{}
	for _, field := range jobrun.SchedulingFields {
		if value, _, _ := unstructured.NestedFieldNoCopy(job.Object, "spec", field); value != nil {
			spec[field] = value
		}
	}
	part := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	part.SetLabels(job.GetLabels())
	part.SetAnnotations(job.GetAnnotations())
	encoded, _ := json.Marshal(part.Object) // it was decoded from JSON
	return encoded
}

// assessJob records a Job's result, and uses the record once the Job is gone. Jobs are never repaired. live is nil if
// the Job is missing.
func (c *releaseCheck) assessJob(ctx context.Context, member *monitoredObject, live *unstructured.Unstructured) (objectResult, error) {
	runs, version := c.subject.Runs, jobrun.Version(member.job)
	var run jobrun.Run
	var err error
	switch {
	case live == nil:
		var isKnown bool
		if run, isKnown, err = runs.Recall(ctx, object.KeyOf(member.stub), version); err == nil && !isKnown && c.isDeployed() {
			run, err = runs.Assume(ctx, member.job, version)
		}
	case !c.isDeployed() || releaseOf(live) == "": // it may come from another manifest
		return c.assessLive(ctx, member, live)
	default:
		run, err = runs.Observe(ctx, live, cmp.Or(jobrun.VersionOf(live), version))
	}
	if err != nil {
		return objectResult{}, err
	}
	if run.Result == "" || live != nil && live.GetDeletionTimestamp() == nil {
		return c.assessLive(ctx, member, live)
	}
	result, err := c.assessLive(ctx, member, run.Job(member.job))
	result.expired = true
	return result, err
}

func (c *releaseCheck) isDeployed() bool { return c.release.record.status == release.StatusDeployed }
