package rollout

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/teardown"
)

// Annotations of works. They are written with the content.
const (
	// revisionAnnotation is the revision that the content was written for, and writtenAnnotation when that was, or hasFailed.
	revisionAnnotation = "rollout.wheelwright.dev/revision"
	writtenAnnotation  = "rollout.wheelwright.dev/written"
	// variantAnnotation is the Member.Variant that the content was written for.
	variantAnnotation = "rollout.wheelwright.dev/variant"
	// hasFailed: the cluster had failed with this revision before it was written again, and has failed until it is healthy.
	hasFailed = "failed"
	// joinedAnnotation is the revision that a cluster waited for when it got the content because it had joined. More may have to follow.
	joinedAnnotation = "rollout.wheelwright.dev/joined"
)

// WrittenFor returns the revision and the variant that a work was written for.
func WrittenFor(work dispatch.Work) (revision, variant string) {
	return work.Annotations[revisionAnnotation], work.Annotations[variantAnnotation]
}

func isWrittenFor(work dispatch.Work, revision, variant string) bool {
	return work.Annotations[revisionAnnotation] == revision && work.Annotations[variantAnnotation] == variant
}

// Works are those of one owner, by cluster.
type Works map[string][]dispatch.Work

// Works lists what an owner has on its clusters.
func (e *Engine) Works(ctx context.Context, owner dispatch.Owner) (Works, error) {
	owned, err := e.dispatcher.Owned(ctx, owner)
	if err != nil {
		return nil, err
	}
	works := Works{}
	for _, work := range owned {
		works[work.Cluster] = append(works[work.Cluster], work)
	}
	return works, nil
}

// Revisions are those that works were written for.
func (w Works) Revisions() sets.Set[string] { return w.ValuesOf(revisionAnnotation) }

// Reached tells whether a cluster has a work that was written for a revision.
func (w Works) Reached(cluster, revision string) bool {
	return slices.ContainsFunc(w[cluster], func(work dispatch.Work) bool { return work.Annotations[revisionAnnotation] == revision })
}

// ValuesOf an annotation, as works have it.
func (w Works) ValuesOf(annotation string) sets.Set[string] {
	values := sets.New[string]()
	for _, works := range w {
		for _, work := range works {
			values.Insert(work.Annotations[annotation])
		}
	}
	return values
}

// annotations of the work of an object that is written to a cluster.
func (c *cluster) annotations(object Object) map[string]string {
	made := map[string]string{}
	maps.Copy(made, object.Annotations)
	name := object.Content.WorkName()
	at := slices.IndexFunc(c.works, func(work dispatch.Work) bool { return work.Name == name })
	if c.held && at >= 0 {
		for _, key := range []string{teardown.DependsOnAnnotation, revisionAnnotation, writtenAnnotation} {
			made[key] = c.works[at].Annotations[key]
		}
		return made
	}
	needs := sets.New[string]()
	for _, dependency := range object.DependsOn {
		needs.Insert(c.done[dependency].Content.WorkName())
	}
	if at >= 0 {
		needs = needs.Union(c.obsolete().Intersection(sets.New(teardown.Dependencies(c.works[at], nil)...)))
	}
	made[teardown.DependsOnAnnotation] = strings.Join(sets.List(needs), ",")
	if c.Revision != "" {
		made[revisionAnnotation], made[writtenAnnotation] = c.Revision, c.options.Now().UTC().Format(time.RFC3339)
		if c.hasFailedWith(object) {
			made[writtenAnnotation] = hasFailed
		}
	}
	if c.variant != "" || at >= 0 && c.works[at].Annotations[variantAnnotation] != "" { // a merge patch would keep the previous one
		made[variantAnnotation] = c.variant
	}
	if c.waitsFor != "" {
		made[joinedAnnotation] = c.waitsFor
	}
	return made
}

// obsolete are the names of works there that are wanted no longer. An object that has depended on one of them does so until it is healthy
// without it.
func (c *cluster) obsolete() sets.Set[string] {
	names := sets.New[string]()
	for _, work := range c.works {
		names.Insert(work.Name)
	}
	for _, wanted := range c.Objects {
		names.Delete(wanted.Content.WorkName())
	}
	return names
}

// NextToGo picks from works that are all to leave one cluster those that go now, which are those that none of the others depends on.
//
// Deprecated: Use Engine.Remove, which withdraws works in this order.
func NextToGo(works []dispatch.Work) []dispatch.Work { return teardown.All(works, nil) }

// withdraw deletes works once their successors are ready for it; one that fails does not keep the others.
func (e *Engine) withdraw(ctx context.Context, works []dispatch.Work) error {
	failures := make([]error, 0, len(works))
	for _, work := range works {
		may, err := e.mayWithdraw(ctx, work)
		if may {
			err = e.dispatcher.Withdraw(ctx, work)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// Teardown withdraws all works of an owner that is being deleted, on each cluster the dependents first, and reports what is left. Nothing
// left means that every object is confirmed gone, or its cluster is.
func (e *Engine) Teardown(ctx context.Context, owner dispatch.Owner, fleet Fleet, inSpec map[string][]string) ([]dispatch.Work, error) {
	works, err := e.Works(ctx, owner)
	if err != nil {
		return nil, err
	}
	return e.TeardownExcept(ctx, owner, fleet, inSpec, works, nil)
}

// TeardownExcept is Teardown of these works. Those on the clusters that HeldByDependents has returned stay as they are.
func (e *Engine) TeardownExcept(
	ctx context.Context, owner dispatch.Owner, fleet Fleet, inSpec map[string][]string, all Works, held map[string]Problem,
) ([]dispatch.Work, error) {
	var left, next []dispatch.Work
	works := maps.Clone(all)
	for cluster, there := range all {
		if !fleet.Joined(cluster) {
			continue
		}
		left = append(left, there...)
		if _, isHeld := held[cluster]; isHeld {
			delete(works, cluster)
		} else {
			next = append(next, teardown.All(there, inSpec)...)
		}
	}
	if len(left) == 0 {
		if err := e.confirmGone(ctx, owner, fleet); err != nil {
			return nil, err
		}
		e.outside.Forget(owner.UID)
		e.memories.Forget(owner.UID)
		e.histories.Forget(owner.UID)
		e.attention.forget(types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name})
	}
	return left, errors.Join(e.prepareHandover(ctx, works, nil), e.withdraw(ctx, next))
}

// confirmGone returns an error where the hub's API has works of an owner that the cache does not show. The owner may be deleted right after
// they were written.
func (e *Engine) confirmGone(ctx context.Context, owner dispatch.Owner, fleet Fleet) error {
	healthy, others, err := e.dispatcher.Confirm(ctx, owner.UID)
	if err != nil {
		return err
	}
	if there := slices.DeleteFunc(append(healthy, others...), func(cluster string) bool { return !fleet.Joined(cluster) }); len(there) > 0 {
		return fmt.Errorf("%s has ManifestWorks for %s that the cache does not show yet: trying again", owner, Quoted(there))
	}
	return nil
}
