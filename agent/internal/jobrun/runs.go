package jobrun

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Runs records the Jobs of one Component during one reconcile. It is safe for concurrent use.
type Runs struct {
	*Recorder
	// ResultsLost is set if the tracker may have lost records, and the Component was not healthy. A missing Job may have failed then.
	ResultsLost bool

	owner object.Owner
	save  func(context.Context, []corev1alpha1.JobRun) error

	mutex  sync.Mutex
	wanted sets.Set[object.Key]
}

// Begin returns the Runs of owner. save must replace the runs in owner's tracker.
func (r *Recorder) Begin(owner object.Owner, save func(context.Context, []corev1alpha1.JobRun) error) *Runs {
	return &Runs{Recorder: r, owner: owner, save: save, wanted: sets.New[object.Key]()}
}

// Want keeps the record of a Job from being pruned, and reports whether there is one.
func (r *Runs) Want(ctx context.Context, key object.Key) (isKnown bool, err error) {
	r.mutex.Lock()
	r.wanted.Insert(key)
	r.mutex.Unlock()
	_, isKnown, err = r.Lookup(ctx, r.owner, key, AnyVersion)
	return isKnown, err
}

// Expect adds an empty record for a Job, which marks it as not yet created.
func (r *Runs) Expect(ctx context.Context, key object.Key, version string) error {
	return r.put(ctx, Run{Namespace: key.Namespace, Name: key.Name}, version)
}

// Assume records a result for a Job that is known to have been created, but has no record. A live Job overrides it.
func (r *Runs) Assume(ctx context.Context, manifest *unstructured.Unstructured, version string) (Run, error) {
	run := Run{Namespace: manifest.GetNamespace(), Name: manifest.GetName()}
	if r.ResultsLost {
		run = run.lost(r.owner)
	} else {
		run = run.assumed(manifest)
	}
	return run, r.put(ctx, run, version)
}

// Observe records one of the Component's Jobs, and then makes sure that it has the finalizer exactly while it has no result. live must be
// fresh from the API server.
func (r *Runs) Observe(ctx context.Context, live *unstructured.Unstructured, version string) (Run, error) {
	run, err := r.Note(ctx, live, version)
	annotations := annotationsFor(r.owner, version)
	switch {
	case err != nil:
	case run.Result != "" && IsHeld(live):
		err = r.release(ctx, live)
	case run.Result == "" && (!IsHeld(live) || live.GetAnnotations()[OwnerAnnotation] != annotations[OwnerAnnotation]):
		err = r.patch(ctx, live, metadataPatch{Annotations: annotations, AddFinalizers: []string{Finalizer}})
	}
	return run, err
}

// Note is like Observe, but leaves the finalizer alone, as for a Job that another Component holds.
func (r *Runs) Note(ctx context.Context, live *unstructured.Unstructured, version string) (Run, error) {
	run, _, err := r.Lookup(ctx, r.owner, object.KeyOf(live), AnyVersion)
	if err != nil {
		return Run{}, err
	}
	if run.UID != live.GetUID() || run.Result == "" {
		run = runOf(live, r.owner)
	}
	return run, r.put(ctx, run, version)
}

// Recall returns the run of a Job that is missing. Unless it is due, it has a result.
func (r *Runs) Recall(ctx context.Context, key object.Key, version string) (run Run, isKnown bool, err error) {
	if run, isKnown, err = r.Find(ctx, r.owner, key, version); err != nil || run.IsDue() {
		return run, isKnown, err
	}
	if run.Result == "" { // another client removed the finalizer
		run = run.lost(r.owner)
	}
	return run, true, r.put(ctx, run, version)
}

// RetryFailed lets the Jobs that have failed run once more, and reports whether there are any.
func (r *Runs) RetryFailed(ctx context.Context) (found bool, err error) {
	err = r.update(ctx, func(jobs []corev1alpha1.JobRun) []corev1alpha1.JobRun {
		for i := range jobs {
			if jobs[i].Result == corev1alpha1.JobFailed {
				jobs[i].Retry, found = true, true
			}
		}
		return jobs
	})
	return found, err
}

// Prune drops the records of the Jobs that were not wanted in this reconcile, except those for which keep is true.
func (r *Runs) Prune(ctx context.Context, keep func(object.Key) bool) error {
	return r.update(ctx, func(jobs []corev1alpha1.JobRun) []corev1alpha1.JobRun {
		return slices.DeleteFunc(jobs, func(run corev1alpha1.JobRun) bool { return !r.wanted.Has(KeyOf(run)) && !keep(KeyOf(run)) })
	})
}

// IsSoleResult reports whether no other Component of the namespace has a result of a Job. It returns true on error.
func (r *Runs) IsSoleResult(ctx context.Context, key object.Key) bool {
	jobs, _ := r.trackers.JobsIn(ctx, r.owner.Namespace)
	return len(slices.DeleteFunc(jobs, func(run corev1alpha1.JobRun) bool { return KeyOf(run) != key || run.Result == "" })) <= 1
}

// put hashes the version with the agent's key, because a spec can contain values from Secrets.
func (r *Runs) put(ctx context.Context, run Run, version string) error {
	if version != AnyVersion {
		run.Version = r.hasher.Rehash(version)
	}
	return r.update(ctx, func(jobs []corev1alpha1.JobRun) []corev1alpha1.JobRun {
		record := corev1alpha1.JobRun(run)
		if i := indexOf(jobs, KeyOf(record)); i >= 0 {
			jobs[i] = record
			return jobs
		}
		return append(jobs, record)
	})
}

// update writes only if change has an effect.
func (r *Runs) update(ctx context.Context, change func([]corev1alpha1.JobRun) []corev1alpha1.JobRun) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	before, err := r.trackers.Jobs(ctx, r.owner)
	if err != nil {
		return err
	}
	after := change(slices.Clone(before))
	if slices.EqualFunc(before, after, isSameRun) {
		return nil
	}
	if err := r.save(ctx, after); err != nil {
		return fmt.Errorf("recording the runs of Jobs: %w", err)
	}
	return nil
}

// isSameRun ignores the status, which is written once with the result.
func isSameRun(a, b corev1alpha1.JobRun) bool {
	a.Status, b.Status = nil, nil
	return a == b
}
