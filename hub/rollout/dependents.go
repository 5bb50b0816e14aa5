package rollout

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Dependent is another owner that has to leave a cluster first.
type Dependent struct {
	Owner dispatch.Owner
	// Name is for messages.
	Name string
	// Except lists the clusters on which another owner takes over the dependency.
	Except sets.Set[string]
}

// HeldByDependents returns the clusters that an owner cannot leave yet. It considers the clusters in works for which
// leaves returns true, and must be called after Announce. An event on a dependent's work there enqueues the owner.
func (e *Engine) HeldByDependents(
	ctx context.Context, owner dispatch.Owner, works Works, leaves func(cluster string) bool, dependents []Dependent,
) (map[string]Problem, error) {
	held := map[string]Problem{}
	for cluster := range works {
		if !leaves(cluster) {
			continue
		}
		names := sets.New[string]()
		for _, dependent := range dependents {
			if dependent.Except.Has(cluster) {
				continue
			}
			e.announcements.watch(owner, subject{key: keyOf(dependent.Owner), cluster: cluster})
			dependentWorks, err := e.worksOn(ctx, dependent.Owner, cluster)
			if err != nil {
				return nil, err
			}
			if len(dependentWorks) > 0 {
				names.Insert(dependent.Name)
			}
		}
		if len(names) > 0 {
			held[cluster] = Problem{condition.ReasonWaitingForDependents, fmt.Sprintf(
				"waiting for its dependents to leave first: %s; remove them, or the entry in their spec.dependsOn", Quoted(sets.List(names)))}
		}
	}
	return held, nil
}
