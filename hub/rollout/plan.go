package rollout

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
)

// Plan is what an owner wants on its clusters, and how to roll it out.
type Plan struct {
	Owner dispatch.Owner
	// Revision names the content of the objects.
	Revision string
	// Objects are what clusters should have, in the order of dependencies, unless their Member has others.
	Objects []Object
	// Members are the selected clusters. Their phases are ignored.
	Members  []Member
	Strategy clusterv1alpha1.RolloutStrategy
	// Paused: no cluster gets anything new.
	Paused bool
	// Prerequisites must be healthy on a cluster before the revision starts there. The owner must have announced itself.
	Prerequisites []Prerequisite
	// RollsBack exempts the clusters that have works from the prerequisites, which may be what has failed.
	RollsBack bool
	Fleet     Fleet
	// LastStatus is used by the first Roll after a restart.
	LastStatus LastStatus
	// Former returns the content of earlier revisions. It is called at most once, and only if a cluster keeps such content. If it is nil,
	// that content is not re-signed.
	Former func(ctx context.Context) (Former, error)
}

// Former is the content of earlier revisions.
type Former struct {
	// Stable is the newest revision that was healthy everywhere, with its objects and their Member.Variant. A cluster that joins and has
	// to wait gets them.
	Stable   string
	Objects  []Object
	Variant  string
	Contents Contents
	// Protected is set while the owner has deletion protection. It has the same contents with protection, which clusters get whatever they
	// wait for: it must be there before they lose anything.
	Protected Contents
	// For replaces the other fields for one cluster, if it is set. Works are all that the owner has there. It is called only for clusters
	// that keep something or have joined, and never concurrently.
	For func(ctx context.Context, cluster string, works []dispatch.Work) (Former, error)
}

// Contents are the objects of all stored revisions, by the name of their work and the hash of its content.
type Contents map[[2]string]replacement

// replacement is what a cluster gets that keeps some content. It is usually the same content.
type replacement struct {
	of *dispatch.Content
	by Object
}

// Add adds the objects of a revision.
func (c Contents) Add(objects []Object) { c.Replace(objects, objects) }

// Replace says that clusters which keep some objects get others in their place, one for each.
func (c Contents) Replace(objects, by []Object) {
	for i, object := range objects {
		c[keyOfContent(object.Content)] = replacement{object.Content, by[i]}
	}
}

func keyOfContent(content *dispatch.Content) [2]string {
	return [2]string{content.WorkName(), content.Hash()}
}

func keyOfWork(work dispatch.Work) [2]string {
	return [2]string{work.Name, work.Annotations[dispatch.ContentHashAnnotation]}
}

// Progress is the state of a rollout.
type Progress struct {
	// Members with their phases.
	Members []Member
	// Standings has one entry for each object of each member, in the order of Members.
	Standings []Standing
	// Stopped: more clusters have failed than the strategy allows.
	Stopped bool
	// Recovering counts the members that are.
	Recovering int
	// Next is when the strategy's next progressDeadline after a delivery, or its next minSuccessTime, ends. It can be zero.
	Next time.Time
	// Due is when the progress can change without an event, or zero. It is no later than Next.
	Due time.Time
	// Wanted is that of a Removal.
	Wanted map[string]map[string]string
	// Unprotected is that of a Removal: the clusters with works that are kept, and do not have the owner's deletion protection yet.
	Unprotected sets.Set[string]
	// Everywhere: at the time of Roll, no member was waiting, no other works existed, and the strategy had no progressDeadline.
	Everywhere bool
	// Updated are the indexes of the members whose phase or standings the last UpdateProgress may have changed.
	Updated []int

	rollout *rollout
}

// StandingsOf returns the standings of the member with an index. The progress must come from Roll.
func (p Progress) StandingsOf(member int) []Standing { return p.rollout.members[member].standings }
