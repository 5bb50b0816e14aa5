package commitstatus

import (
	"cmp"
	"fmt"
	"iter"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// spaceState is the in-memory state of one Space. It is restored from the Space's status and then runs ahead of it, so
// that neither a conflict nor a stale cache causes a status to be sent twice.
type spaceState struct {
	uid        types.UID
	generation int64
	// dest and report are nil while nothing is reported.
	dest   *destination
	report *changev1alpha1.CommitStatusReport
	// failure is the result of the last send if it failed. failures counts consecutive failures.
	failure  sendResult
	failures int
}

// sendResult is the reason and message of the CommitStatusSent condition.
type sendResult struct{ reason, message string }

func restore(space *changev1alpha1.Space) *spaceState {
	s, stored := &spaceState{uid: space.UID}, space.Status.CommitStatus
	if !isEnabled(space) || stored == nil {
		return s
	}
	if dest := newDestination(space); dest.matches(stored) {
		s.dest, s.report = dest, stored.DeepCopy()
	}
	if sent := meta.FindStatusCondition(space.Status.Conditions, condition.CommitStatusSent); sent != nil && s.dest != nil {
		if s.generation = sent.ObservedGeneration; stored.RetryTime != nil {
			s.failure = sendResult{sent.Reason, sent.Message}
		}
	}
	return s
}

// continuesAt reports whether the statuses so far belong to a destination, which may be nil.
func (s *spaceState) continuesAt(dest *destination) bool {
	return s.report == nil || dest != nil && dest.matches(s.report)
}

// setDestination adopts the current spec. After an edit, all failures are retried immediately.
func (s *spaceState) setDestination(dest *destination, generation int64) {
	if s.dest = dest; s.report == nil {
		s.report = &changev1alpha1.CommitStatusReport{Repo: dest.repo, Name: dest.name}
	}
	if s.generation != generation {
		s.generation = generation
		s.clearFailure()
		for _, status := range statusesOf(s.report) {
			status.Refusal = ""
		}
	}
}

func (s *spaceState) clearFailure() { s.failure, s.failures, s.report.RetryTime = sendResult{}, 0, nil }

// retryTime is zero if nothing has failed.
func (s *spaceState) retryTime() time.Time {
	if s.report.RetryTime == nil {
		return time.Time{}
	}
	return s.report.RetryTime.Time
}

// condition returns the CommitStatusSent condition. It ignores statuses that are about to be sent, or it would flip on
// every commit.
func (s *spaceState) condition() *metav1.Condition {
	status, result := metav1.ConditionUnknown, sendResult{condition.ReasonWaiting, "no status is sent yet: that needs a commit, and a target or a stage"}
	var refused sendResult
	for commit, reported := range statusesOf(s.report) {
		if reported.SentTime != nil {
			status, result = metav1.ConditionTrue, sendResult{condition.ReasonSent, fmt.Sprintf("%s accepts the statuses", s.dest.spec.Provider)}
		}
		if reported.Refusal != "" && commit.ID == s.report.Commits[len(s.report.Commits)-1].ID {
			refused = sendResult{condition.ReasonSendFailed, fmt.Sprintf("%s has refused the status %s of commit %.7s: %s", s.dest.spec.Provider, s.dest.nameOf(reported), commit.ID, reported.Refusal)}
		}
	}
	if failed := cmp.Or(s.failure, refused); failed != (sendResult{}) {
		status, result = metav1.ConditionFalse, failed
	}
	return &metav1.Condition{Type: condition.CommitStatusSent, Status: status, Reason: result.reason, Message: condition.Message(result.message), ObservedGeneration: s.generation}
}

// statusesOf iterates over all statuses of a report, which may be nil. They can be changed in place.
func statusesOf(report *changev1alpha1.CommitStatusReport) iter.Seq2[*changev1alpha1.ReportedCommit, *changev1alpha1.CommitStatus] {
	return func(yield func(*changev1alpha1.ReportedCommit, *changev1alpha1.CommitStatus) bool) {
		for i := 0; report != nil && i < len(report.Commits); i++ {
			for j := range report.Commits[i].Statuses {
				if !yield(&report.Commits[i], &report.Commits[i].Statuses[j]) {
					return
				}
			}
		}
	}
}

type stateStore struct {
	mutex   sync.Mutex
	bySpace map[types.NamespacedName]*spaceState
}

func (s *stateStore) get(space *changev1alpha1.Space) *spaceState {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	key := client.ObjectKeyFromObject(space)
	if s.bySpace == nil {
		s.bySpace = map[types.NamespacedName]*spaceState{}
	}
	if found := s.bySpace[key]; found == nil || found.uid != space.UID {
		s.bySpace[key] = restore(space)
	}
	return s.bySpace[key]
}

// forget removes and returns the state of a Space, or nil.
func (s *stateStore) forget(key types.NamespacedName) *spaceState {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	defer delete(s.bySpace, key)
	return s.bySpace[key]
}
