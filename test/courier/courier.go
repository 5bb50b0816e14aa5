// Package courier has a dispatcher for tests that keeps in memory what it delivers, for fleets of any size.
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

// Courier delivers to clusters that have nothing but what it delivered. Objects are healthy there at once, unless they are sick.
type Courier struct {
	dispatch.Dispatcher
	mutex sync.Mutex
	// Works are those of all owners, by cluster and name.
	Works map[string]map[string]dispatch.Work
	// Sick are the names of objects that are not healthy anywhere, and of clusters where nothing is.
	Sick map[string]bool
	// Late: what is sick has been so for longer than the dispatcher's own deadline.
	Late bool
	// Down are clusters that are not heard of, and Mute are those that answer no question.
	Down, Mute map[string]bool
	// Broken are clusters that cannot be written to.
	Broken map[string]bool
	// Behind: the cache has not heard of any work yet.
	Behind bool
	// SigningEpoch is what is signed with.
	SigningEpoch string
	// Reads are how many readings were asked for.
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

// New makes one that has delivered nothing yet.
func New() *Courier {
	return &Courier{
		Works: map[string]map[string]dispatch.Work{}, Sick: map[string]bool{}, Down: map[string]bool{}, Mute: map[string]bool{}, Broken: map[string]bool{},
		Delivered: map[string]dispatch.Delivery{}, Dispatcher: answering{},
	}
}

// EnsureNamespace has nothing to do.
func (c *Courier) EnsureNamespace(context.Context, string, string) error { return nil }

// Answers tells whether a cluster is not mute.
func (c *Courier) Answers(_ context.Context, cluster string) (bool, error) {
	if c.OnAnswers != nil {
		return c.OnAnswers(cluster), nil
	}
	return !c.Mute[cluster], nil
}

// answering accepts every work as the answer to a question. As a method of *Courier, IsAnswer would leave the method set of Courier.
type answering struct{ dispatch.Dispatcher }

func (answering) IsAnswer(*workv1.ManifestWork) bool { return true }

// Deliver writes a work, unless the former one is still there.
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
	former, there := c.Works[d.Cluster][name]
	if former.Deleting {
		return dispatch.ErrTerminating
	}
	if d.Existing && !there {
		return nil
	}
	annotations := map[string]string{}
	maps.Copy(annotations, former.Annotations) // those that a delivery does not name stay, as in a patch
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

// Read tells how a delivery stands.
func (c *Courier) Read(_ context.Context, d dispatch.Delivery) (dispatch.Reading, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.Reads++
	work, there := c.Works[d.Cluster][d.Content.WorkName()]
	switch {
	case work.Deleting:
		return dispatch.Reading{State: dispatch.Unknown, Reason: dispatch.ReasonTerminating}, nil
	case !there || !d.Content.Is(work.Annotations[dispatch.ContentHashAnnotation]) || work.Annotations["epoch"] != c.SigningEpoch:
		return dispatch.Reading{State: dispatch.Unknown, Reason: dispatch.ReasonNotDispatched}, nil
	case c.Down[d.Cluster]:
		return dispatch.Reading{State: dispatch.Unknown, Reason: dispatch.ReasonClusterUnavailable}, nil
	case c.Late && (c.Sick[work.Object] || c.Sick[d.Cluster]):
		return dispatch.Reading{State: dispatch.Unhealthy, Reason: condition.ReasonProgressDeadlineExceeded}, nil
	case c.Sick[work.Object], c.Sick[d.Cluster]:
		return dispatch.Reading{State: dispatch.Unhealthy, Reason: condition.ReasonProgressing}, nil
	}
	return dispatch.Reading{State: dispatch.Healthy, Reason: condition.ReasonHealthy}, nil
}

// ReadLive is Read.
func (c *Courier) ReadLive(ctx context.Context, d dispatch.Delivery) (dispatch.Reading, error) {
	return c.Read(ctx, d)
}

// Confirm names all clusters that have works: none is asked how they are.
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

// Owned lists all works that the cache has heard of: there is one owner.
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

// OwnedOn is Owned for one cluster.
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
	if now, there := c.Works[work.Cluster][work.Name]; there && !now.Deleting {
		now.Deleting = true
		c.Works[work.Cluster][work.Name] = now
		c.log = append(c.log, "-"+work.Cluster+"/"+work.Object)
	}
	return nil
}

// Finish ends what is being deleted.
func (c *Courier) Finish() {
	for _, works := range c.Works {
		for name, work := range works {
			if work.Deleting {
				delete(works, name)
			}
		}
	}
}

// Take gives the log, and begins a new one.
func (c *Courier) Take() string {
	defer func() { c.log = nil }()
	return strings.Join(c.log, " ")
}
