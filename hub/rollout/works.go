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
	// revisionAnnotation is the revision that the content was written for. writtenAnnotation is the time of the write,
	// or hasFailed.
	revisionAnnotation = "rollout.wheelwright.dev/revision"
	writtenAnnotation  = "rollout.wheelwright.dev/written"
	// variantAnnotation is the Member.Variant that the content was written for.
	variantAnnotation = "rollout.wheelwright.dev/variant"
	// hasFailed marks a work that was rewritten after its cluster failed with this revision. The failure lasts until it
	// is healthy.
	hasFailed = "failed"
	// joinedAnnotation is the revision that a newly joined cluster was waiting for when it received stable content.
	// More stable objects may follow.
	joinedAnnotation = "rollout.wheelwright.dev/joined"
)

// WrittenFor returns the revision and the variant that a work was written for.
func WrittenFor(work dispatch.Work) (revision, variant string) {
	return work.Annotations[revisionAnnotation], work.Annotations[variantAnnotation]
}

func isWrittenFor(work dispatch.Work, revision, variant string) bool {
	return work.Annotations[revisionAnnotation] == revision && work.Annotations[variantAnnotation] == variant
}

// Works holds the works of one owner, by cluster.
type Works map[string][]dispatch.Work

// Works lists an owner's works on all clusters.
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

// Revisions returns the revisions that the works were written for.
func (w Works) Revisions() sets.Set[string] { return w.ValuesOf(revisionAnnotation) }

// Reached reports whether a cluster has a work that was written for a revision.
func (w Works) Reached(cluster, revision string) bool {
	return slices.ContainsFunc(w[cluster], func(work dispatch.Work) bool { return work.Annotations[revisionAnnotation] == revision })
}

// ValuesOf returns the distinct values of an annotation across the works.
func (w Works) ValuesOf(annotation string) sets.Set[string] {
	values := sets.New[string]()
	for _, works := range w {
		for _, work := range works {
			values.Insert(work.Annotations[annotation])
		}
	}
	return values
}

// annotations returns the annotations for an object's work.
func (c *cluster) annotations(object Object) map[string]string {
	annotations := map[string]string{}
	maps.Copy(annotations, object.Annotations)
	name := object.Content.WorkName()
	at := slices.IndexFunc(c.works, func(work dispatch.Work) bool { return work.Name == name })
	if c.held && at >= 0 {
		for _, key := range []string{teardown.DependsOnAnnotation, revisionAnnotation, writtenAnnotation} {
			annotations[key] = c.works[at].Annotations[key]
		}
		return annotations
	}
	dependencies := sets.New[string]()
	for _, dependency := range object.DependsOn {
		dependencies.Insert(c.processed[dependency].Content.WorkName())
	}
	if at >= 0 {
		dependencies = dependencies.Union(c.obsolete().Intersection(sets.New(teardown.Dependencies(c.works[at], nil)...)))
	}
	annotations[teardown.DependsOnAnnotation] = strings.Join(sets.List(dependencies), ",")
	if c.Revision != "" {
		annotations[revisionAnnotation], annotations[writtenAnnotation] = c.Revision, c.options.Now().UTC().Format(time.RFC3339)
		if c.hasFailedWith(object) {
			annotations[writtenAnnotation] = hasFailed
		}
	}
	if c.variant != "" || at >= 0 && c.works[at].Annotations[variantAnnotation] != "" { // a merge patch would keep the previous one
		annotations[variantAnnotation] = c.variant
	}
	if c.waitsFor != "" {
		annotations[joinedAnnotation] = c.waitsFor
	}
	return annotations
}

// obsolete returns the names of the cluster's works that are no longer desired. An object keeps its dependency on such
// a work until it is healthy without it.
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

// NextToGo returns the works that can be withdrawn first when emptying a cluster, because no other work depends on
// them.
//
// Deprecated: Use Engine.Remove, which withdraws works in this order.
func NextToGo(works []dispatch.Work) []dispatch.Work { return teardown.All(works, nil) }

// withdraw deletes works once their successors are ready. A failure does not block the other works.
func (e *Engine) withdraw(ctx context.Context, works []dispatch.Work) error {
	errs := make([]error, 0, len(works))
	for _, work := range works {
		ready, err := e.mayWithdraw(ctx, work)
		if ready {
			err = e.dispatcher.Withdraw(ctx, work)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// Teardown withdraws all works of a deleted owner, dependents first on each cluster, and returns the remaining works.
// An empty result means that every object, or its cluster, is confirmed gone.
func (e *Engine) Teardown(ctx context.Context, owner dispatch.Owner, fleet Fleet, dependsOn map[string][]string) ([]dispatch.Work, error) {
	works, err := e.Works(ctx, owner)
	if err != nil {
		return nil, err
	}
	return e.TeardownExcept(ctx, owner, fleet, dependsOn, works, nil)
}

// TeardownExcept is Teardown for the given works. It skips the clusters in held, the result of HeldByDependents.
func (e *Engine) TeardownExcept(
	ctx context.Context, owner dispatch.Owner, fleet Fleet, dependsOn map[string][]string, all Works, held map[string]Problem,
) ([]dispatch.Work, error) {
	var remaining, next []dispatch.Work
	works := maps.Clone(all)
	for cluster, clusterWorks := range all {
		if !fleet.Joined(cluster) {
			continue
		}
		remaining = append(remaining, clusterWorks...)
		if _, isHeld := held[cluster]; isHeld {
			delete(works, cluster)
		} else {
			next = append(next, teardown.All(clusterWorks, dependsOn)...)
		}
	}
	if len(remaining) == 0 {
		if err := e.confirmGone(ctx, owner, fleet); err != nil {
			return nil, err
		}
		e.departures.Forget(owner.UID)
		e.memories.Forget(owner.UID)
		e.histories.Forget(owner.UID)
		e.changes.forget(types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name})
	}
	return remaining, errors.Join(e.prepareHandover(ctx, works, nil), e.withdraw(ctx, next))
}

// confirmGone returns an error if a live read finds works that the cache does not show yet. This happens when an owner
// is deleted right after a delivery.
func (e *Engine) confirmGone(ctx context.Context, owner dispatch.Owner, fleet Fleet) error {
	healthy, others, err := e.dispatcher.Confirm(ctx, owner.UID)
	if err != nil {
		return err
	}
	if clusters := slices.DeleteFunc(append(healthy, others...), func(cluster string) bool { return !fleet.Joined(cluster) }); len(clusters) > 0 {
		return fmt.Errorf("%s has ManifestWorks for %s that the cache does not show yet: trying again", owner, Quoted(clusters))
	}
	return nil
}
