// Package courier provides Courier, an in-memory fake of dispatch.Dispatcher for fleets of any size.
package courier

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Courier is a fake dispatcher. Delivered objects are healthy immediately, unless they are listed in Sick.
type Courier struct {
	dispatch.Dispatcher
	mutex sync.Mutex
	// Works holds the works of all owners, by cluster and name.
	Works map[string]map[string]dispatch.Work
	// Sick holds the names of unhealthy objects, and of clusters on which all objects are unhealthy.
	Sick map[string]bool
	// Late makes unhealthy objects exceed the dispatcher's progress deadline.
	Late bool
	// Down holds the unreachable clusters, and Mute the clusters that answer no queries.
	Down, Mute map[string]bool
	// Broken holds the clusters for which writes fail.
	Broken map[string]bool
	// Behind simulates a stale cache that has no works yet.
	Behind bool
	// SigningEpoch is the current signing epoch.
	SigningEpoch string
	// Reads counts the calls of Read.
	Reads int
	// Delivered is the last delivery that was written for each cluster.
	Delivered map[string]dispatch.Delivery
	// ListError and WithdrawError fail every call of Owned and OwnedOn, and of Withdraw.
	ListError, WithdrawError error
	// OnDeliver fails a delivery by returning an error.
	OnDeliver func(dispatch.Delivery) error
	// OnConfirm, OnAnswers and OnOwned replace the results of Confirm, Answers and Owned.
	OnConfirm func(owner types.UID) (healthy, others []string)
	OnAnswers func(cluster string) bool
	OnOwned   func(dispatch.Owner) []dispatch.Work
	// log has "+cluster/object" for each write, and "-cluster/object" for each deletion.
	log []string
}

// New returns an empty Courier.
func New() *Courier {
	return &Courier{
		Works: map[string]map[string]dispatch.Work{}, Sick: map[string]bool{}, Down: map[string]bool{}, Mute: map[string]bool{}, Broken: map[string]bool{},
		Delivered: map[string]dispatch.Delivery{}, Dispatcher: answering{},
	}
}

// EnsureNamespace is a no-op.
func (c *Courier) EnsureNamespace(context.Context, string, string) error { return nil }

// Answers reports whether a cluster is not in Mute.
func (c *Courier) Answers(_ context.Context, cluster string) (bool, error) {
	if c.OnAnswers != nil {
		return c.OnAnswers(cluster), nil
	}
	return !c.Mute[cluster], nil
}

// answering accepts every work as the answer to a query. It is embedded so that IsAnswer stays in the method set of the
// value type Courier.
type answering struct{ dispatch.Dispatcher }

func (answering) IsAnswer(*workv1.ManifestWork) bool { return true }

// Deliver writes a work. It fails if the existing work is terminating.
func (c *Courier) Deliver(_ context.Context, d dispatch.Delivery) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.OnDeliver != nil {
		if err := c.OnDeliver(d); err != nil {
			return err
		}
	}
	if c.Works[d.Cluster] == nil {
		c.Works[d.Cluster] = map[string]dispatch.Work{}
	}
	if c.Broken[d.Cluster] {
		return fmt.Errorf("cluster %s cannot be written to", d.Cluster)
	}
	name := d.Content.WorkName()
	existing, exists := c.Works[d.Cluster][name]
	if existing.Deleting {
		return dispatch.ErrTerminating
	}
	if d.Existing && !exists {
		return nil
	}
	annotations := map[string]string{}
	maps.Copy(annotations, existing.Annotations) // merge, like a patch
	maps.Copy(annotations, d.Annotations)
	annotations[dispatch.ContentHashAnnotation], annotations["epoch"] = d.Content.Hash(), c.SigningEpoch
	_, object, _ := strings.Cut(d.Content.Describe(), "/")
	c.Works[d.Cluster][name] = dispatch.Work{
		UID: types.UID(fmt.Sprint(len(c.log))), Cluster: d.Cluster, Name: name, Object: object, Annotations: annotations,
	}
	if c.Delivered != nil {
		c.Delivered[d.Cluster] = d
	}
	c.log = append(c.log, "+"+d.Cluster+"/"+object)
	return nil
}

// Read returns the feedback for a delivery.
func (c *Courier) Read(_ context.Context, d dispatch.Delivery) (dispatch.Feedback, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.Reads++
	work, exists := c.Works[d.Cluster][d.Content.WorkName()]
	switch {
	case work.Deleting:
		return dispatch.Feedback{State: dispatch.Unknown, Reason: dispatch.ReasonTerminating}, nil
	case !exists || !d.Content.Is(work.Annotations[dispatch.ContentHashAnnotation]) || work.Annotations["epoch"] != c.SigningEpoch:
		return dispatch.Feedback{State: dispatch.Unknown, Reason: dispatch.ReasonNotDispatched}, nil
	case c.Down[d.Cluster]:
		return dispatch.Feedback{State: dispatch.Unknown, Reason: dispatch.ReasonClusterUnavailable}, nil
	case c.Late && (c.Sick[work.Object] || c.Sick[d.Cluster]):
		return dispatch.Feedback{State: dispatch.Unhealthy, Reason: condition.ReasonProgressDeadlineExceeded}, nil
	case c.Sick[work.Object], c.Sick[d.Cluster]:
		return dispatch.Feedback{State: dispatch.Unhealthy, Reason: condition.ReasonProgressing}, nil
	}
	return dispatch.Feedback{State: dispatch.Healthy, Reason: condition.ReasonHealthy}, nil
}

// ReadLive is the same as Read.
func (c *Courier) ReadLive(ctx context.Context, d dispatch.Delivery) (dispatch.Feedback, error) {
	return c.Read(ctx, d)
}

// Confirm returns all clusters that have works in others, without checking their health.
func (c *Courier) Confirm(_ context.Context, owner types.UID) (healthy, others []string, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.OnConfirm != nil {
		healthy, others = c.OnConfirm(owner)
		return healthy, others, nil
	}
	for cluster, works := range c.Works {
		if len(works) > 0 {
			others = append(others, cluster)
		}
	}
	return nil, others, nil
}

// Owned lists all cached works. It assumes a single owner.
func (c *Courier) Owned(_ context.Context, owner dispatch.Owner) ([]dispatch.Work, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.OnOwned != nil {
		return c.OnOwned(owner), nil
	}
	if c.Behind || c.ListError != nil {
		return nil, c.ListError
	}
	var all []dispatch.Work
	for _, works := range c.Works {
		for _, work := range works {
			all = append(all, work)
		}
	}
	return all, nil
}

// OwnedOn is like Owned, for one cluster.
func (c *Courier) OwnedOn(_ context.Context, _ dispatch.Owner, cluster string) ([]dispatch.Work, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.Behind || c.ListError != nil {
		return nil, c.ListError
	}
	return slices.Collect(maps.Values(c.Works[cluster])), nil
}

// Withdraw marks a work as being deleted, until Finish.
func (c *Courier) Withdraw(_ context.Context, work dispatch.Work) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.WithdrawError != nil {
		return c.WithdrawError
	}
	if current, exists := c.Works[work.Cluster][work.Name]; exists && !current.Deleting {
		current.Deleting = true
		c.Works[work.Cluster][work.Name] = current
		c.log = append(c.log, "-"+work.Cluster+"/"+work.Object)
	}
	return nil
}

// Finish completes all pending deletions.
func (c *Courier) Finish() {
	for _, works := range c.Works {
		for name, work := range works {
			if work.Deleting {
				delete(works, name)
			}
		}
	}
}

// Take returns and clears the log.
func (c *Courier) Take() string {
	defer func() { c.log = nil }()
	return strings.Join(c.log, " ")
}
