package delivery

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// beginRuns must come before the tracker is written, which hides that it was lost.
func (d *Delivery) beginRuns() {
	d.mayHaveLostRuns = d.mayBeIncomplete()
	d.Runs = d.Jobs.Begin(d.owner, func(ctx context.Context, jobs []corev1alpha1.JobRun) error {
		ledger, err := d.Trackers.SaveJobs(ctx, d.owner, d.ledger, jobs)
		if err == nil {
			d.ledger = ledger
		}
		return err
	})
	status := d.component.Status
	wasHealthy := status.IsHealthy != nil && *status.IsHealthy
	d.Runs.ResultsLost = d.mayHaveLostRuns && !wasHealthy && status.Lifecycle != nil && status.Lifecycle.Completed
}

// expectJobs makes the Jobs among objects run once. It must come before they are recorded: a Job that the tracker lists without a run was
// applied by an earlier agent.
func (d *Delivery) expectJobs(ctx context.Context, objects []apply.Object) error {
	for i, desired := range objects {
		if d.Jobs == nil || !jobrun.IsJob(desired.Key) || desired.Policy.ReadOnly() {
			continue
		}
		objects[i].Runs = d.Runs
		isKnown, err := d.Runs.Want(ctx, desired.Key)
		switch version := jobrun.Version(desired.Output.Object); {
		case err != nil || isKnown:
		case desired.Applied || d.WasDelivered && (d.mayHaveLostRuns || slices.ContainsFunc(d.Tracked(), isTracked(desired.Key))):
			_, err = d.Runs.Assume(ctx, desired.Output.Object, version)
		default:
			err = d.Runs.Expect(ctx, desired.Key, version)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// finishedJob returns a rendered Job with its recorded status, or nil if it has no result.
func (d *Delivery) finishedJob(ctx context.Context, key object.Key, rendered *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if d.Jobs == nil || !jobrun.IsJob(key) {
		return nil, nil
	}
	run, _, err := d.Jobs.Lookup(ctx, d.owner, key, apply.JobVersion(rendered))
	if err != nil || run.Result == "" {
		return nil, err
	}
	job := run.Job(rendered)
	job.SetNamespace(key.Namespace)
	return job, nil
}

// PruneRuns forgets the Jobs that neither the outputs nor the Helm releases have any more, so that they run again if they return. A record
// stays while another Component may need it.
func (d *Delivery) PruneRuns(ctx context.Context) error {
	if d.Jobs == nil || len(d.ledger.Jobs()) == 0 {
		return nil
	}
	return d.Runs.Prune(ctx, func(key object.Key) bool {
		if slices.ContainsFunc(d.ledger.Resources, isTracked(key)) {
			return true
		}
		guard := d.guard()
		isNeeded := guard.Check(ctx, key, &metav1.ObjectMeta{}, false) != nil && d.Runs.IsSoleResult(ctx, key)
		if isNeeded {
			d.recheckIn(takenRecheck)
		}
		return isNeeded
	})
}

// HasFailedJobs reports whether a Job has failed, and is not about to run again.
func (d *Delivery) HasFailedJobs() bool {
	return slices.ContainsFunc(d.ledger.Jobs(), func(run corev1alpha1.JobRun) bool { return run.Result == corev1alpha1.JobFailed && !run.Retry })
}
