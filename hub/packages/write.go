package packages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// updateRelations sets the fields that depend on other revisions: the downstream count and the latest-revision label.
func (r *Reconciler) updateRelations(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	needed, fresh := 0, 0
	for _, name := range []string{revision.Name, publishedName(revision)} {
		found, err := list(ctx, r.hubClient, revision.Namespace, byUpstream, name)
		if err != nil {
			return err
		}
		needed += len(found)
		for i := range found {
			if found[i].Status.Lifecycle == "" {
				fresh++
			}
		}
	}
	siblings, err := list(ctx, r.hubClient, revision.Namespace, byPackage, packageOf(revision))
	if err != nil {
		return err
	}
	delete(revision.Labels, v1alpha1.LatestRevisionLabel)
	isLatest := revision.Status.PublishTimestamp != nil && revision.Status.Revision >= highestPublished(siblings)
	if isLatest {
		metav1.SetMetaDataLabel(&revision.ObjectMeta, v1alpha1.LatestRevisionLabel, "true")
	}
	// A new draft usually needs its sources only until its first status, and counting it would cost each source two writes. It can wait
	// until then if nothing can delete the source: users must propose that first, and the hub collects neither the latest revision nor one
	// with other downstreams.
	if revision.Status.Lifecycle == v1alpha1.Published && (isLatest || needed > fresh) {
		needed -= fresh
	}
	revision.Status.Downstreams = int32(needed)
	return nil
}

// write patches the metadata and then the status, if they changed. The finalizer must be stored before anything is
// published in git.
func (r *Reconciler) write(ctx context.Context, before, next *v1alpha1.PackageRevision) error {
	if approval.Reason(next) == "" {
		delete(next.Annotations, approval.Annotation)
	}
	if !equality.Semantic.DeepEqual(before.Labels, next.Labels) || len(before.Annotations) != len(next.Annotations) || !slices.Equal(before.Finalizers, next.Finalizers) {
		marked := before.DeepCopy()
		marked.Labels, marked.Annotations, marked.Finalizers = next.Labels, next.Annotations, next.Finalizers
		if err := r.hubClient.Patch(ctx, marked, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
			return fmt.Errorf("labeling PackageRevision %s/%s: %w", before.Namespace, before.Name, err)
		}
		r.written.Note(marked)
		before = marked
	}
	if equality.Semantic.DeepEqual(before.Status, next.Status) {
		return nil
	}
	written := before.DeepCopy()
	written.Status = next.Status
	if err := r.hubClient.Status().Patch(ctx, written, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("writing the status of PackageRevision %s/%s: %w", before.Namespace, before.Name, err)
	}
	r.written.Note(written)
	return nil
}

func highestPublished(revisions []v1alpha1.PackageRevision) int64 {
	var number int64
	for i := range revisions {
		if status := revisions[i].Status; status.PublishTimestamp != nil {
			number = max(number, status.Revision)
		}
	}
	return number
}

// requeueAfter returns the delay until the next step. A waiting revision backs off by the time that it has waited, up
// to a minute. Watch events wake it sooner.
func (r *Reconciler) requeueAfter(revision *v1alpha1.PackageRevision) time.Duration {
	ready := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready)
	switch {
	case ready.Reason == condition.ReasonWaiting, ready.Reason == condition.ReasonUnusable:
		return min(max(r.now().Sub(ready.LastTransitionTime.Time), time.Second), time.Minute)
	case nextStep(revision) != stepNone:
		return time.Millisecond
	default:
		return 0
	}
}

// removeOld deletes the contents that the status no longer references.
func (r *Reconciler) removeOld(ctx context.Context, before, next *v1alpha1.PackageRevision) error {
	kept := contentsOf(next)
	var errs error
	for _, name := range sets.List(sets.New(contentsOf(before)...)) { // the history also lists the current contents
		if slices.Contains(kept, name) {
			continue
		}
		errs = errors.Join(errs, r.engine.Store.Delete(ctx, next.Namespace, name))
	}
	return errs
}

// contentsOf returns the contents that a revision needs: its current contents, its history, and any push that is not
// rendered yet.
func contentsOf(revision *v1alpha1.PackageRevision) []string {
	names := []string{revision.Status.Resources}
	for _, change := range revision.Status.History {
		names = append(names, change.Resources)
	}
	if pushed := revision.Spec.Resources; pushed != revision.Status.Pushed && isInput(revision, pushed) {
		names = append(names, pushed)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// isInput reports whether contents were stored only to be rendered: pushed by a client, or read from a commit by the hub.
func isInput(revision *v1alpha1.PackageRevision, name string) bool {
	return v1alpha1.IsPushed(name) || revision.Spec.Commit != nil && name == revision.Spec.Resources
}
