package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// JobVersion returns the version of a Job whose run counts for a rendering: any, if it is applied once.
func JobVersion(rendered *unstructured.Unstructured) string {
	if rendered.GetAnnotations()[corev1alpha1.ApplyStrategyAnnotation] == corev1alpha1.ApplyOnce {
		return jobrun.AnyVersion
	}
	return jobrun.Version(rendered)
}

// applyJob runs a Job once for each version of its manifest. For a deleted Job, it returns the recorded status.
func (a *Applier) applyJob(ctx context.Context, owner object.Owner, desired Object) (State, error) {
	version := JobVersion(desired.Output.Object)
	live, err := a.lookupJob(ctx, owner, desired, version)
	if err != nil {
		return State{}, err
	}
	if live == nil {
		run, _, err := desired.Runs.Recall(ctx, desired.Key, version)
		if err != nil || !run.IsDue() {
			return recordedState(desired, run, nil), err
		}
		return a.writeJob(ctx, owner, desired, nil)
	}
	run, _, err := desired.Runs.Lookup(ctx, owner, desired.Key, version)
	liveVersion, isOwn, isTerminating := versionOf(live, desired), isOwned(live, owner), live.GetDeletionTimestamp() != nil
	switch {
	case err != nil:
		return State{}, err
	case isOwn && (run.Replaces(live) || liveVersion != "" && version != jobrun.AnyVersion && liveVersion != version):
		return a.replaceJob(ctx, owner, desired, live)
	case isOwn && isTerminating && liveVersion != "":
		run, err := desired.Runs.Observe(ctx, live, liveVersion)
		return recordedState(desired, run, live), err
	case isTerminating && run.UID == live.GetUID() && run.Result != "": // it is shared
		return recordedState(desired, run, live), nil
	}
	return a.writeJob(ctx, owner, desired, live)
}

// lookupJob trusts the cache only for a finished Job. A stale read could otherwise rerun the Job, or overwrite a newer
// record.
func (a *Applier) lookupJob(ctx context.Context, owner object.Owner, desired Object, version string) (*unstructured.Unstructured, error) {
	run, _, err := desired.Runs.Lookup(ctx, owner, desired.Key, version)
	if err != nil {
		return nil, err
	}
	if run.Result != "" && run.UID != "" && !run.Retry {
		last, known := a.memory.get(owner.UID, desired.Key)
		cached, err := a.live.Get(ctx, jobrun.Kind, desired.Key)
		if err != nil || cached == nil {
			return nil, err
		}
		if cached.GetUID() == run.UID && jobrun.ResultOf(cached) != "" && !jobrun.IsHeld(cached) && (!known || !isBefore(cached, last)) {
			return cached, nil
		}
	}
	return desired.Runs.Read(ctx, client.ObjectKeyFromObject(desired.Output.Object))
}

// versionOf returns the version of a live Job, or "" if only an apply can show whether it matches desired.
func versionOf(live *unstructured.Unstructured, desired Object) string {
	if jobrun.VersionOf(live) == "" && (desired.Policy.Once || appliedHash(live) == desired.Hash) {
		return jobrun.Version(desired.Output.Object)
	}
	return jobrun.VersionOf(live)
}

// writeJob creates a Job if live is nil, and otherwise updates it in place.
func (a *Applier) writeJob(ctx context.Context, owner object.Owner, desired Object, live *unstructured.Unstructured) (State, error) {
	output, version := desired.Output, jobrun.Version(desired.Output.Object)
	marked := desired
	marked.Output.Object, marked.Applied = output.Object.DeepCopy(), false
	marked.Policy.Recreate = false
	if live == nil || jobrun.IsHeld(live) {
		jobrun.Hold(marked.Output.Object)
	}
	if live == nil {
		a.memory.drop(owner.UID, desired.Key)
	} else {
		version = cmp.Or(jobrun.VersionOf(live), version)
		marked.Output.Object.SetUID(live.GetUID()) // if the Job has just been cleaned up, the apply fails instead of creating it
	}
	jobrun.Annotate(marked.Output.Object, owner, version)
	state, err := a.converge(ctx, owner, marked, live, false)
	if errors.As(err, new(*ImmutableError)) && isOwned(live, owner) {
		return a.replaceJob(ctx, owner, desired, live)
	}
	if err != nil || state.Live == nil {
		return state, err
	}
	state.Output = output
	if isOwned(state.Live, owner) {
		_, err = desired.Runs.Observe(ctx, state.Live, version)
	} else {
		_, err = desired.Runs.Note(ctx, state.Live, jobrun.Version(output.Object)) // it is shared, and the owner's rendering counts
	}
	return state, err
}

// replaceJob deletes a Job, and creates the desired one once it is gone. Running pods are deleted first, so that two
// versions never overlap.
func (a *Applier) replaceJob(ctx context.Context, owner object.Owner, desired Object, live *unstructured.Unstructured) (State, error) {
	// The record must not claim the desired version, which may have been assumed before this Job was seen.
	if _, err := desired.Runs.Note(ctx, live, cmp.Or(jobrun.VersionOf(live), string(live.GetUID()))); err != nil {
		return State{}, err
	}
	if live.GetDeletionTimestamp() == nil {
		uid, policy := live.GetUID(), metav1.DeletePropagationBackground
		if jobrun.ResultOf(live) == "" {
			policy = metav1.DeletePropagationForeground
		}
		if err := a.writer.Delete(ctx, live.DeepCopy(), client.Preconditions{UID: &uid}, client.PropagationPolicy(policy)); client.IgnoreNotFound(err) != nil {
			return State{}, fmt.Errorf("deleting its previous run: %w", err)
		}
	}
	live, err := desired.Runs.Read(ctx, client.ObjectKeyFromObject(live))
	if err != nil {
		return State{}, err
	}
	if live != nil {
		return State{}, &TerminatingError{Finalizers: live.GetFinalizers(), Live: live}
	}
	return a.writeJob(ctx, owner, desired, nil)
}

// recordedState returns the state of a finished Job from its record. terminating is the Job if it still exists, or nil.
func recordedState(desired Object, run jobrun.Run, terminating *unstructured.Unstructured) State {
	job := run.Job(desired.Output.Object)
	if terminating != nil {
		job.SetResourceVersion(terminating.GetResourceVersion())
	}
	return State{Output: desired.Output, Live: job, Settled: true}
}
