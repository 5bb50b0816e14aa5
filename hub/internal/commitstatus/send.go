package commitstatus

import (
	"context"
	"errors"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/githost"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// maxBatch is how many statuses one reconcile sends. Requests are paced, and later ones would be out of date.
	maxBatch = 8
	// The delay after a failure doubles from minRetry to maxRetry. Secrets are not watched, so maxRetry is also when a fixed one is noticed.
	minRetry = time.Second
	maxRetry = 5 * time.Minute
)

type sender struct {
	hubReader client.Reader // reads live
	clients   *githost.Clients
	now       func() time.Time
}

// update is a status to send. It points into a report.
type update struct {
	commit *changev1alpha1.ReportedCommit
	status *changev1alpha1.CommitStatus
}

func isUnsent(status *changev1alpha1.CommitStatus) bool {
	return status.SentTime == nil && status.Refusal == ""
}

// send sends the statuses that are unsent both in memory and in the stored report, and records the results in memory.
func (s sender) send(ctx context.Context, state *spaceState, stored *changev1alpha1.CommitStatusReport) {
	if s.now().Before(state.retryTime()) {
		return
	}
	type key struct{ commit, stage string }
	isStored := map[key]bool{}
	for commit, status := range statusesOf(stored) {
		isStored[key{commit.ID, status.Stage}] = state.dest.matches(stored) && isUnsent(status)
	}
	var due []update
	for commit, status := range statusesOf(state.report) {
		if isUnsent(status) && isStored[key{commit.ID, status.Stage}] {
			due = append(due, update{commit, status})
		}
	}
	slices.Reverse(due) // an old status that keeps failing must not hold up the new ones
	err := s.sendAll(ctx, state.dest, due[:min(len(due), maxBatch)])
	if err == nil {
		state.clearFailure()
		return
	}
	retry := s.now().Add(min(minRetry<<min(state.failures, 16), maxRetry))
	state.failure, state.failures = sendResult{condition.ReasonSendFailed, err.Error()}, state.failures+1
	if limited := (*githost.RateLimitError)(nil); errors.As(err, &limited) {
		state.failure.reason, retry = condition.ReasonRateLimited, limited.Until
	}
	state.report.RetryTime = ptr.To(metav1.NewTime(retry.Add(time.Second)).Rfc3339Copy()) // rounded up to what the status can store
}

// sendAll stops at the first failure that is not about a single status.
func (s sender) sendAll(ctx context.Context, dest *destination, updates []update) error {
	if len(updates) == 0 {
		return nil
	}
	host, err := dest.open(ctx, s.hubReader, s.clients)
	if err != nil {
		return err
	}
	for _, u := range updates {
		switch err := host.SetStatus(ctx, dest.statusOf(u.commit, u.status)); {
		case errors.As(err, new(githost.RefusedError)):
			u.status.Refusal = err.Error()
		case err != nil:
			return err
		default:
			u.status.SentTime = ptr.To(metav1.NewTime(s.now()).Rfc3339Copy())
		}
	}
	return nil
}

// abandon cancels the pending statuses of a Space that is deleted, changes its destination or stops reporting. It tries
// only once, because a git host must not block the deletion of a Space. state may be nil.
func (s sender) abandon(ctx context.Context, state *spaceState) {
	if state == nil || state.report == nil {
		return
	}
	var last []update
	for commit, status := range statusesOf(state.report) {
		if status.State == changev1alpha1.CommitPending {
			*status = canceled(noLongerReported).forStage(status.Stage)
		}
		if isUnsent(status) {
			last = append(last, update{commit, status})
		}
	}
	if err := s.sendAll(ctx, state.dest, last); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot send the last commit statuses of a Space", "name", state.dest.name)
	}
	*state = spaceState{uid: state.uid}
}
