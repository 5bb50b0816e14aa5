package dispatch

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
)

// Dispatcher delivers objects to clusters and reads their feedback. Package ocm implements it.
type Dispatcher interface {
	// Deliver sends the delivery to its cluster, unless the cluster already has this content. It returns *ClaimedError
	// or ErrTerminating if the name is taken, and *ClosedError if the cluster accepts no new deliveries.
	Deliver(ctx context.Context, d Delivery) error
	// Read returns the cached feedback of a delivery.
	Read(ctx context.Context, wanted Delivery) (Feedback, error)
	// ReadLive is like Read but bypasses the cache, for a decision that opens a gate.
	ReadLive(ctx context.Context, wanted Delivery) (Feedback, error)
	// Answers reports whether the cluster has answered a recent heartbeat. Gates require this, because feedback does
	// not reveal a dead work agent. Without an answer, it sends a heartbeat, whose answer arrives as a work event.
	Answers(ctx context.Context, cluster string) (bool, error)
	// IsAnswer reports whether the work in an event answers the last heartbeat.
	IsAnswer(work *workv1.ManifestWork) bool

	// Confirm reads an owner's works live, and returns the clusters on which all of them are healthy, and the remaining
	// clusters. It does not check liveness; see Answers.
	Confirm(ctx context.Context, owner types.UID) (healthy, others []string, err error)

	// Owned lists an owner's works, including those of a deleted predecessor with the same name.
	Owned(ctx context.Context, owner Owner) ([]Work, error)
	// Withdraw deletes a work and its object. The work stays listed as Deleting until the object is gone.
	Withdraw(ctx context.Context, work Work) error

	// EnsureNamespace delivers a namespace to a cluster.
	EnsureNamespace(ctx context.Context, cluster, namespace string) error
	// ReleaseNamespace deletes a namespace's work once no delivery to the cluster needs it. The namespace is orphaned.
	ReleaseNamespace(ctx context.Context, cluster, namespace string) error
}

// Work summarizes a ManifestWork.
type Work struct {
	UID     types.UID
	Cluster string
	Name    string
	// Object is a human-readable description of the delivered object.
	Object string
	// Owner is the hub object that the work delivers.
	Owner Owner
	// Namespace is the object's namespace on the spoke, or empty if it is cluster-scoped.
	Namespace string
	// Deleting is true if the work was withdrawn and its object is not yet confirmed gone.
	Deleting bool
	// Healthy is the result of IsHealthy.
	Healthy bool
	// AwaitedAction is the result of the function of that name.
	AwaitedAction string
	// Annotations holds all of the work's annotations, including the Delivery's. Callers must not modify it.
	Annotations map[string]string
}

// ObjectName returns the name of the work's object, which must be namespaced.
func (w Work) ObjectName() string { return w.Object[strings.LastIndexByte(w.Object, '/')+1:] }

// ClaimedError indicates that another owner delivers the same object to the same cluster.
type ClaimedError struct {
	// Object is a human-readable description of the object.
	Object  string
	Cluster string
	// By names the other owner.
	By string
}

func (e *ClaimedError) Error() string {
	return fmt.Sprintf("%s on cluster %s is delivered by %s: rename one of the two, or delete the other", e.Object, e.Cluster, e.By)
}

// ClosedError indicates that a cluster accepts no new deliveries.
type ClosedError struct {
	// Reason is a feedback reason.
	Reason string
	// Message explains the cause and the remedy.
	Message string
}

func (e *ClosedError) Error() string { return e.Message }

// PostponedError indicates that a work has the content, but re-signing it with the new key must wait. It is not a
// failure.
type PostponedError struct {
	// Until is when to deliver it again.
	Until time.Time
	// Reading is the work's feedback under its current signature.
	Reading Feedback
}

func (e *PostponedError) Error() string {
	return "re-signing is postponed until " + e.Until.UTC().Format(time.RFC3339)
}

// ErrTerminating indicates that a work with the same name is being deleted. A delete event follows, so callers need no
// timer.
var ErrTerminating = errors.New("its previous ManifestWork is still being deleted")
