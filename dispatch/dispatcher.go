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

// Dispatcher brings objects to clusters and reads back how they stand. Package ocm implements it.
type Dispatcher interface {
	// Deliver makes the cluster carry the delivery. It returns *ClaimedError or ErrTerminating where its name is taken, and
	// *ClosedError where the cluster takes nothing new. It writes nothing when the cluster carries this content already.
	Deliver(ctx context.Context, d Delivery) error
	// Read says what is known of a delivery, as far as this process has heard.
	Read(ctx context.Context, wanted Delivery) (Reading, error)
	// ReadLive is Read from the hub's API itself, for a decision that opens a gate.
	ReadLive(ctx context.Context, wanted Delivery) (Reading, error)
	// Answers tells whether the cluster has answered a question that was put to it just now, as it must before a gate opens: a
	// dead work agent shows in no reading. Where it has not, it is asked, and the answer is an event of a work.
	Answers(ctx context.Context, cluster string) (bool, error)
	// IsAnswer tells whether a work, as an event has it, is the answer to such a question.
	IsAnswer(work *workv1.ManifestWork) bool

	// Confirm names the clusters on which everything of an owner is healthy, and the others that have something of it, from the hub's API itself. Whether
	// they are alive is for Answers to say.
	Confirm(ctx context.Context, owner types.UID) (healthy, others []string, err error)

	// Owned lists the works of an owner, with those of an object of the same name that it has replaced.
	Owned(ctx context.Context, owner Owner) ([]Work, error)
	// Withdraw deletes a work, and with it its object. The work stays listed, Deleting, for as long as the object does.
	Withdraw(ctx context.Context, work Work) error

	// EnsureNamespace brings a namespace to a cluster.
	EnsureNamespace(ctx context.Context, cluster, namespace string) error
	// ReleaseNamespace drops the work of a namespace that nothing delivered to that cluster needs any more. The namespace
	// itself stays.
	ReleaseNamespace(ctx context.Context, cluster, namespace string) error
}

// Work is one work of an owner.
type Work struct {
	UID     types.UID
	Cluster string
	Name    string
	// Object for people.
	Object string
	// Owner on the hub.
	Owner Owner
	// Namespace that it needs on the spoke, empty for a cluster-scoped object.
	Namespace string
	// Deleting: withdrawn, and its object not confirmed gone.
	Deleting bool
	// Healthy is the result of IsHealthy.
	Healthy bool
	// AwaitedAction is the result of the function of that name.
	AwaitedAction string
	// Annotations are all that the work has, those of the Delivery among them. They must not be changed.
	Annotations map[string]string
}

// ObjectName is the name of the work's object, if that is in a namespace.
func (w Work) ObjectName() string { return w.Object[strings.LastIndexByte(w.Object, '/')+1:] }

// ClaimedError says that another owner delivers the same object to the same cluster.
type ClaimedError struct {
	// Object for people.
	Object  string
	Cluster string
	// By names the other owner.
	By string
}

func (e *ClaimedError) Error() string {
	return fmt.Sprintf("%s on cluster %s is delivered by %s: rename one of the two, or delete the other", e.Object, e.Cluster, e.By)
}

// ClosedError says that a cluster takes nothing new.
type ClosedError struct {
	// Reason is one of a Reading.
	Reason string
	// Message says in a sentence why, and what to do.
	Message string
}

func (e *ClosedError) Error() string { return e.Message }

// PostponedError says that a work has the content, and that signing it with the new key has to wait. It is not a failure.
type PostponedError struct {
	// Until is when to deliver it again.
	Until time.Time
	// Reading is that of the work as it is signed now.
	Reading Reading
}

func (e *PostponedError) Error() string {
	return "re-signing is postponed until " + e.Until.UTC().Format(time.RFC3339)
}

// ErrTerminating says that the work of that name is being deleted. Its end is an event, so waiting for it needs no timer.
var ErrTerminating = errors.New("its previous ManifestWork is still being deleted")
