package application

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// diagnoseAfter is how long a component must stay unhealthy before its cluster is asked. Most rollouts finish sooner.
	diagnoseAfter = 10 * time.Second
	// diagnoseRetry is when a query that could not be written is tried again.
	diagnoseRetry = 30 * time.Second

	maxQueriesPerComponent   = 3
	maxQueriesPerApplication = 10
)

// Diagnostics asks clusters why Components are not healthy. *ocm.Dispatcher implements it.
type Diagnostics interface {
	AnswersCauses(ctx context.Context, cluster string) (bool, error)
	CauseQueries(ctx context.Context, asker types.NamespacedName) (map[ocm.CauseQuery]dispatch.Work, error)
	AskCause(ctx context.Context, asker types.NamespacedName, query ocm.CauseQuery) (string, error)
	Withdraw(ctx context.Context, work dispatch.Work) error
}

// detailedDiagnostics also learns whether a cluster cannot apply a revision. Diagnostics is API, and cannot get the method.
type detailedDiagnostics interface {
	Diagnose(ctx context.Context, asker types.NamespacedName, query ocm.CauseQuery) (ocm.Diagnosis, error)
}

var _ detailedDiagnostics = (*ocm.Dispatcher)(nil)

func (r *Reconciler) askCause(ctx context.Context, asker types.NamespacedName, query ocm.CauseQuery) (ocm.Diagnosis, error) {
	if detailed, ok := r.diagnostics.(detailedDiagnostics); ok {
		return detailed.Diagnose(ctx, asker, query)
	}
	cause, err := r.diagnostics.AskCause(ctx, asker, query)
	return ocm.Diagnosis{Cause: cause}, err
}

// diagnose adds the causes that clusters report to a finished status, and returns when to requeue, or zero. It changes no
// state or reason, and its failures do not fail the reconcile, so that it cannot affect a rollout.
func (r *Reconciler) diagnose(ctx context.Context, app *corev1alpha1.Application, result reconcileResult, status *corev1alpha1.ApplicationStatus) time.Time {
	if r.diagnostics == nil {
		return time.Time{}
	}
	entries := status.UnhealthyComponents
	if result.rejected != nil {
		entries = nil // they are not updated while the spec is invalid
	}
	causes, next, err := r.askCauses(ctx, app, entries)
	r.memory.Of(app.UID).causes = causes
	if err != nil {
		r.recorder.Eventf(app, corev1.EventTypeWarning, "DiagnosisFailed", "Cannot ask clusters why components are not healthy: %v", err)
		next = rollout.Earlier(next, r.now().Add(diagnoseRetry))
	}
	for i, entry := range status.UnhealthyComponents {
		answer := causes[queryOf(app, entry)]
		status.UnhealthyComponents[i].Cause, status.UnhealthyComponents[i].CannotApply = answer.Cause, answer.CannotApply
	}
	if len(causes) > 0 {
		summary := *status
		summary.UnhealthyComponents = []corev1alpha1.ComponentReading{headline(entries)}
		setReady(setter(status, app.Generation), result, summary)
	}
	return next
}

// askCauses keeps a few queries open for the entries that only their cluster can explain, and withdraws all others.
func (r *Reconciler) askCauses(
	ctx context.Context, app *corev1alpha1.Application, entries []corev1alpha1.ComponentReading,
) (map[ocm.CauseQuery]ocm.Diagnosis, time.Time, error) {
	asker := client.ObjectKeyFromObject(app)
	open, err := r.diagnostics.CauseQueries(ctx, asker)
	if err != nil {
		return nil, time.Time{}, err
	}
	candidates, err := r.unexplained(ctx, app, entries)
	if err != nil {
		return nil, time.Time{}, err
	}
	cached, now := r.memory.Of(app.UID), r.now()
	cached.queriesDue = dueTimes(candidates, cached.queriesDue, now)
	chosen, next := chooseQueries(candidates, open, cached.queriesDue, now)

	failure := r.withdrawExcept(ctx, open, chosen)
	causes := map[ocm.CauseQuery]ocm.Diagnosis{}
	for _, query := range chosen {
		causes[query], err = r.askCause(ctx, asker, query)
		failure = errors.Join(failure, err)
	}
	return causes, next, failure
}

// unexplained returns a query for each entry with a delivered revision and an agent that supports diagnostics.
func (r *Reconciler) unexplained(ctx context.Context, app *corev1alpha1.Application, entries []corev1alpha1.ComponentReading) ([]ocm.CauseQuery, error) {
	var queries []ocm.CauseQuery
	for _, entry := range entries {
		switch entry.Reason {
		case condition.ReasonProgressing, condition.ReasonProgressDeadlineExceeded, dispatch.ReasonNotProcessed:
			answers, err := r.diagnostics.AnswersCauses(ctx, entry.Cluster)
			if err != nil {
				return nil, err
			}
			if answers {
				queries = append(queries, queryOf(app, entry))
			}
		}
	}
	return queries, nil
}

func queryOf(app *corev1alpha1.Application, entry corev1alpha1.ComponentReading) ocm.CauseQuery {
	return ocm.CauseQuery{Cluster: entry.Cluster, Component: variants.ComponentName(app, entry.Component), Revision: entry.Revision}
}

// dueTimes starts the delay of new candidates, and forgets those that have recovered.
func dueTimes(candidates []ocm.CauseQuery, before map[ocm.CauseQuery]time.Time, now time.Time) map[ocm.CauseQuery]time.Time {
	due := make(map[ocm.CauseQuery]time.Time, len(candidates))
	for _, query := range candidates {
		due[query] = rollout.Earlier(before[query], now.Add(diagnoseAfter))
	}
	return due
}

// chooseQueries gives every component a query before any gets another, and prefers open queries so that works are not replaced. Next is
// when another candidate is due, or zero.
func chooseQueries(
	candidates []ocm.CauseQuery, open map[ocm.CauseQuery]dispatch.Work, due map[ocm.CauseQuery]time.Time, now time.Time,
) (chosen []ocm.CauseQuery, next time.Time) {
	var asked, ready []ocm.CauseQuery
	for _, query := range candidates {
		switch _, isOpen := open[query]; {
		case isOpen:
			asked = append(asked, query)
		case now.Before(due[query]):
			next = rollout.Earlier(next, due[query])
		default:
			ready = append(ready, query)
		}
	}
	var rounds [maxQueriesPerComponent][]ocm.CauseQuery
	counts := map[string]int{}
	for _, query := range slices.Concat(asked, ready) {
		if round := counts[query.Component]; round < len(rounds) {
			rounds[round] = append(rounds[round], query)
			counts[query.Component]++
		}
	}
	chosen = slices.Concat(rounds[:]...)
	return chosen[:min(len(chosen), maxQueriesPerApplication)], next
}

// endDiagnosis withdraws the queries of an Application that is deleted.
func (r *Reconciler) endDiagnosis(ctx context.Context, app types.NamespacedName) error {
	if r.diagnostics == nil {
		return nil
	}
	open, err := r.diagnostics.CauseQueries(ctx, app)
	if err != nil {
		return err
	}
	return r.withdrawExcept(ctx, open, nil)
}

func (r *Reconciler) withdrawExcept(ctx context.Context, open map[ocm.CauseQuery]dispatch.Work, keep []ocm.CauseQuery) error {
	var failure error
	for query, work := range open {
		if !slices.Contains(keep, query) {
			failure = errors.Join(failure, r.diagnostics.Withdraw(ctx, work))
		}
	}
	return failure
}

// headline returns the entry that the Ready condition quotes: the worst, or an equally bad one with its cause as the
// message.
func headline(entries []corev1alpha1.ComponentReading) corev1alpha1.ComponentReading {
	for _, entry := range entries {
		if entry.Cause != "" && entry.Reason == entries[0].Reason {
			entry.Message = entry.Cause
			return entry
		}
	}
	return entries[0]
}
