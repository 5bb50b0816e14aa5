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
	memory    owner.Memory[remembered]
	writer    *owner.Writer[*valdv1.ValdOperatorRelease]
	now       func() time.Time
}

// Reconcile brings one ValdOperatorRelease one step further and writes its status.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	vor := &valdv1.ValdOperatorRelease{}
	if err := r.hubClient.Get(ctx, request.NamespacedName, vor); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	vor = r.writer.Latest(vor)
	if !vor.DeletionTimestamp.IsZero() {
		return r.reconcileDelete(ctx, vor)
	}
	if err := r.writer.Keep(ctx, vor); err != nil {
		return owner.RequeueOnConflict(err)
	}
	found, failure := r.reconcile(ctx, vor)
	if found == nil {
		return ctrl.Result{}, failure
	}
	failure = errors.Join(failure, r.resign(ctx, vor))
	status := withWarnings(NextStatus(vor.Status, found.Findings), *found)
	status.KnownClusters, status.UnhealthyClusters = found.known, found.unhealthy
	after, err := r.writeStatus(ctx, vor, status)
	if err := errors.Join(failure, err); err != nil {
		return owner.RequeueOnConflict(err)
	}
	return owner.Requeue(after, found.deadline, r.now()), nil
}

// findings are what one look found, beside what the phases say.
type findings struct {
	Findings
	// warnings are nil where nothing was built.
	warnings []string
	// known is the next status.knownClusters.
	known []string
	// unhealthy is the next status.unhealthyClusters.
	unhealthy []valdv1.UnhealthyCluster
	// deadline is when the first release that is on its way counts as failed.
	deadline time.Time
}

// reconcile does the work of a ValdOperatorRelease that is not being deleted. It returns what it found even where some clusters could
// not be written, and nothing where nothing could be found out.
func (r *Reconciler) reconcile(ctx context.Context, vor *valdv1.ValdOperatorRelease) (*findings, error) {
	found := &findings{Findings: Findings{
		Generation: vor.Generation, Time: metav1.NewTime(r.now()), Clusters: CheckClusters(vor), Counts: vor.Status.Clusters,
	}, known: vor.Status.KnownClusters, unhealthy: vor.Status.UnhealthyClusters}
	found.Counts.Recovering = 0
	// 1. As long as not every cluster has its name, nothing is delivered and nothing taken away.
	if found.Clusters.Status != metav1.ConditionTrue {
		r.engine.RestartSettling(vor.UID)
		return found, nil
	}
	// 2. What is there: the clusters, and what was delivered.
	fleet, err := rollout.ReadFleet(ctx, r.hubClient, vor.Namespace)
	if err != nil {
		return nil, err
	}
	works, err := r.engine.Works(ctx, ownerOf(vor))
	if err != nil {
		return nil, err
	}
	running := map[string]Running{}
	for cluster, there := range works {
		if work := there[0]; !work.Deleting {
			running[cluster] = RunningOf(work.Annotations)
		}
	}
	// 3. Build, all or nothing.
	wanted := plan{remembered: r.memory.Of(vor.UID), vor: vor, config: r.config, fleet: fleet, running: running}
	if wanted.strategy, err = strategyOf(vor); err == nil {
		_, err = wanted.build(vor, r.config, capabilityOf(vor, r.config, fleet, running))
	}
	if err != nil {
		r.engine.RestartSettling(vor.UID)
		found.Releases = Failed(err)
		return found, nil
	}
	// 4. Deliver, and read back.
	outcomes, progress, failure := r.roll(ctx, wanted, works)
	found.sumUp(wanted.built, outcomes)
	found.Counts.Recovering, found.unhealthy = int64(progress.Recovering), unhealthyClusters(progress)
	found.due(progress.Next)
	r.warnOfFewerAgents(vor, outcomes)
	// 5. Take away what is wanted no longer.
	active := sortActive(wanted, works)
	left, err := r.remove(ctx, wanted, works, active.selected, progress.Members)
	found.known = active.known
	found.tellOf(left, active.unreachable)
	return found, errors.Join(failure, err)
}

// tellOf warns of clusters that have left the spec, and have Vald still.
func (f *findings) tellOf(left rollout.Left, unreachable []string) {
	if left.Retained > 0 && len(unreachable) > 0 {
		f.warnings = append(f.warnings, fmt.Sprintf(
			"%s no longer in spec.infrastructure: Vald is kept there while the spec has %s, which this namespace cannot reach: correct or remove the id, or bind its ManagedClusterSet",
			condition.Count(left.Retained, "cluster"), rollout.Quoted(unreachable)))
	} else if left.Retained > 0 {
		f.warnings = append(f.warnings, fmt.Sprintf(
			"%s no longer in spec.infrastructure: Vald is kept there until the cluster is available and in a ManagedClusterSet that is bound to this namespace, and an active cluster exists", condition.Count(left.Retained, "cluster")))
	}
	for _, one := range left.Leaving {
		f.warnings = append(f.warnings, fmt.Sprintf("cluster %q is no longer in spec.infrastructure: Vald is deleted there at %s or later: %s",
			one.Cluster, one.At.UTC().Format(time.RFC3339), one.Message))
	}
	f.due(left.Next)
}

// due is when to look again by itself; zero is never.
func (f *findings) due(at time.Time) { f.deadline = rollout.Earlier(f.deadline, at) }

func (f *findings) sumUp(built *Built, outcomes []outcome) {
	f.Counts = valdv1.ClusterCounts{Desired: int64(len(outcomes))}
	f.warnings = append([]string{}, built.Warnings...)
	standings := make([]Standing, 0, len(outcomes))
	for _, one := range outcomes {
		standings = append(standings, one.Standing)
		if one.Status == metav1.ConditionTrue {
			f.Counts.Ready++
		}
		f.due(one.deadline)
		f.warnings = append(f.warnings, one.warnings...)
	}
	f.Releases = CheckReleases(standings)
}

// reconcileDelete withdraws everything, and lets the ValdOperatorRelease go when all of it is confirmed gone.
func (r *Reconciler) reconcileDelete(ctx context.Context, vor *valdv1.ValdOperatorRelease) (ctrl.Result, error) {
	if !r.writer.IsKept(vor) {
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
	return owner.RequeueOnConflict(r.writer.Release(ctx, vor))
}

// writeStatus returns how long to wait for a write that was put off.
func (r *Reconciler) writeStatus(ctx context.Context, vor *valdv1.ValdOperatorRelease, next valdv1.ValdOperatorReleaseStatus) (time.Duration, error) {
	if equality.Semantic.DeepEqual(vor.Status, next) {
		return 0, nil
	}
	before := vor.DeepCopy()
	vor.Status = next
	wait, err := r.writer.WriteStatus(ctx, before, vor, significant(before.Status, next))
	if err == nil && wait == 0 {
		r.announce(before.Status, vor)
	}
	return wait, err
}
