package vald

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/record"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// finalizer keeps a ValdOperatorRelease until its ValdReleases are gone from every cluster.
	finalizer = "vald.wheelwright.dev/works"
	ownerKind = "ValdOperatorRelease"
)

// Reconciler reconciles ValdOperatorReleases.
type Reconciler struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	engine    *rollout.Engine
	signer    Signer // may be nil
	config    *Config
	recorder  record.EventRecorder
	memory    owner.Memory[buildCache]
	writer    *owner.Writer[*valdv1.ValdOperatorRelease]
	now       func() time.Time
}

// Reconcile rolls out a ValdOperatorRelease and updates its status.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	vor := &valdv1.ValdOperatorRelease{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, vor); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	vor = r.writer.Latest(vor)
	if !vor.DeletionTimestamp.IsZero() {
		return r.reconcileDelete(ctx, vor)
	}
	if err := r.writer.AddFinalizer(ctx, vor); err != nil {
		return owner.RequeueOnConflict(err)
	}
	result, failure := r.reconcile(ctx, vor)
	if result == nil {
		return ctrl.Result{}, failure
	}
	failure = errors.Join(failure, r.resign(ctx, vor))
	status := withWarnings(NextStatus(vor.Status, result.Findings), *result)
	status.KnownClusters, status.UnhealthyClusters = result.known, result.unhealthy
	after, err := r.writeStatus(ctx, vor, status)
	if err := errors.Join(failure, err); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return owner.Requeue(after, result.deadline, r.now()), nil
}

// reconcileResult extends Findings with the other results of one reconcile.
type reconcileResult struct {
	Findings
	// warnings is nil if nothing was built.
	warnings []string
	// known is the next status.knownClusters.
	known []string
	// unhealthy is the next status.unhealthyClusters.
	unhealthy []valdv1.UnhealthyCluster
	// deadline is the earliest time at which a reconcile is due, such as a progress deadline.
	deadline time.Time
}

// reconcile handles a ValdOperatorRelease that is not being deleted. It returns a result even if some writes failed,
// and nil if the current state could not be read.
func (r *Reconciler) reconcile(ctx context.Context, vor *valdv1.ValdOperatorRelease) (*reconcileResult, error) {
	result := &reconcileResult{Findings: Findings{
		Generation: vor.Generation, Time: metav1.NewTime(r.now()), Clusters: CheckClusters(vor), Counts: vor.Status.Clusters,
	}, known: vor.Status.KnownClusters, unhealthy: vor.Status.UnhealthyClusters}
	result.Counts.Recovering = 0
	// 1. Deliver and remove nothing until every cluster is identified.
	if result.Clusters.Status != metav1.ConditionTrue {
		r.engine.RestartSettling(vor.UID)
		return result, nil
	}
	// 2. Read the clusters and the existing works.
	fleet, err := rollout.ReadFleet(ctx, r.hubClient, vor.Namespace)
	if err != nil {
		return nil, err
	}
	works, err := r.engine.Works(ctx, ownerOf(vor))
	if err != nil {
		return nil, err
	}
	running := map[string]Running{}
	for cluster, clusterWorks := range works {
		if work := clusterWorks[0]; !work.Deleting {
			running[cluster] = RunningOf(work.Annotations)
		}
	}
	// 3. Build, all or nothing.
	desired := plan{buildCache: r.memory.Of(vor.UID), vor: vor, config: r.config, fleet: fleet, running: running}
	if desired.strategy, err = strategyOf(vor); err == nil {
		_, err = desired.build(vor, r.config, capabilityOf(vor, r.config, fleet, running))
	}
	if err != nil {
		r.engine.RestartSettling(vor.UID)
		result.Releases = Failed(err)
		return result, nil
	}
	// 4. Deliver, and read the feedback.
	results, progress, failure := r.roll(ctx, desired, works)
	result.summarize(desired.built, results)
	result.Counts.Recovering, result.unhealthy = int64(progress.Recovering), unhealthyClusters(progress)
	result.requeueAt(progress.Next)
	r.warnAgentScaleDown(vor, results)
	// 5. Remove releases that are no longer desired.
	active := classifyActive(desired, works)
	left, err := r.remove(ctx, desired, works, active.selected, progress.Members)
	result.known = active.known
	result.warnRemovals(left, active.unreachable)
	return result, errors.Join(failure, err)
}

// warnRemovals warns about clusters that were dropped from the spec but still run Vald.
func (r *reconcileResult) warnRemovals(left rollout.Left, unreachable []string) {
	if left.Retained > 0 && len(unreachable) > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf(
			"%s no longer in spec.infrastructure: Vald is kept there while the spec has %s, which this namespace cannot reach: correct or remove the id, or bind its ManagedClusterSet",
			condition.Count(left.Retained, "cluster"), rollout.Quoted(unreachable)))
	} else if left.Retained > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf(
			"%s no longer in spec.infrastructure: Vald is kept there until the cluster is available and in a ManagedClusterSet that is bound to this namespace, and an active cluster exists", condition.Count(left.Retained, "cluster")))
	}
	for _, leaving := range left.Leaving {
		r.warnings = append(r.warnings, fmt.Sprintf("cluster %q is no longer in spec.infrastructure: Vald is deleted there at %s or later: %s",
			leaving.Cluster, leaving.At.UTC().Format(time.RFC3339), leaving.Message))
	}
	r.requeueAt(left.Next)
}

// requeueAt schedules a reconcile no later than at. It ignores the zero time.
func (r *reconcileResult) requeueAt(at time.Time) { r.deadline = rollout.Earlier(r.deadline, at) }

func (r *reconcileResult) summarize(built *Built, results []clusterResult) {
	r.Counts = valdv1.ClusterCounts{Desired: int64(len(results))}
	r.warnings = append([]string{}, built.Warnings...)
	statuses := make([]Standing, 0, len(results))
	for _, result := range results {
		statuses = append(statuses, result.Standing)
		if result.Status == metav1.ConditionTrue {
			r.Counts.Ready++
		}
		r.requeueAt(result.deadline)
		r.warnings = append(r.warnings, result.warnings...)
	}
	r.Releases = CheckReleases(statuses)
}

// reconcileDelete withdraws all works, and removes the finalizer once they are confirmed gone.
func (r *Reconciler) reconcileDelete(ctx context.Context, vor *valdv1.ValdOperatorRelease) (ctrl.Result, error) {
	if !r.writer.HasFinalizer(vor) {
		return ctrl.Result{}, nil
	}
	fleet, err := rollout.ReadFleet(ctx, r.hubClient, vor.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	left, err := r.engine.Teardown(ctx, ownerOf(vor), fleet, nil)
	if err != nil {
		return ctrl.Result{}, err
	}
	if len(left) > 0 {
		after, err := r.writeStatus(ctx, vor, deletingStatus(vor, left, metav1.NewTime(r.now())))
		if err != nil {
			return owner.RequeueOnConflict(err)
		}
		return ctrl.Result{RequeueAfter: after}, nil
	}
	r.memory.Forget(vor.UID)
	return owner.RequeueOnConflict(r.writer.RemoveFinalizer(ctx, vor))
}

// writeStatus updates the status. If the write was deferred, it returns how long to wait.
func (r *Reconciler) writeStatus(ctx context.Context, vor *valdv1.ValdOperatorRelease, next valdv1.ValdOperatorReleaseStatus) (time.Duration, error) {
	if equality.Semantic.DeepEqual(vor.Status, next) {
		return 0, nil
	}
	before := vor.DeepCopy()
	vor.Status = next
	wait, err := r.writer.WriteStatus(ctx, before, vor, significant(before.Status, next))
	if err == nil && wait == 0 {
		r.recordEvents(before.Status, vor)
	}
	return wait, err
}
