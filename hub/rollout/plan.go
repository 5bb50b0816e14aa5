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
	// Objects are the desired objects in dependency order. Member.Objects overrides them.
	Objects []Object
	// Members are the selected clusters. Their phases are ignored.
	Members  []Member
	Strategy clusterv1alpha1.RolloutStrategy
	// Paused withholds new content from all clusters.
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
	// Protected is set while the owner has deletion protection. It holds the same contents with protection enabled.
	// Even waiting clusters receive them, because protection must be in place before any removal.
	Protected Contents
	// For, if set, overrides the other fields for one cluster, given all of the owner's works there. It is called only
	// for clusters that keep content or have just joined, and never concurrently.
	For func(ctx context.Context, cluster string, works []dispatch.Work) (Former, error)
}

// Contents indexes the objects of all stored revisions by work name and content hash.
type Contents map[[2]string]replacement

// replacement is the object to deliver to a cluster that keeps the original content. Usually the two are the same.
type replacement struct {
	original *dispatch.Content
	object   Object
}

// Add adds the objects of a revision.
func (c Contents) Add(objects []Object) { c.Replace(objects, objects) }

// Replace records that a cluster that keeps objects[i] receives replacements[i] instead.
func (c Contents) Replace(objects, replacements []Object) {
	for i, object := range objects {
		c[keyOfContent(object.Content)] = replacement{object.Content, replacements[i]}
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
	Standings []ObjectStatus
	// Stopped is set if more clusters have failed than the strategy allows.
	Stopped bool
	// Recovering is the number of recovering members.
	Recovering int
	// Next is when the strategy's next progressDeadline after a delivery, or its next minSuccessTime, ends. It can be zero.
	Next time.Time
	// Due is when the progress can change without an event, or zero. It is no later than Next.
	Due time.Time
	// Wanted is the input for Removal.Wanted.
	Wanted map[string]map[string]string
	// Unprotected is the input for Removal.Unprotected: the clusters whose kept works still lack the owner's deletion
	// protection.
	Unprotected sets.Set[string]
	// Everywhere is set if, during Roll, no member was waiting, no other works existed, and the strategy had no
	// progressDeadline.
	Everywhere bool
	// Updated are the indexes of the members whose phase or statuses the last UpdateProgress may have changed.
	Updated []int

	rollout *rollout
}

// ObjectStatusesOf returns the object statuses of the member at an index. The progress must come from Roll.
func (p Progress) ObjectStatusesOf(member int) []ObjectStatus {
	return p.rollout.members[member].statuses
}

// StandingsOf is the former name of ObjectStatusesOf.
//
// Deprecated: use ObjectStatusesOf.
func (p Progress) StandingsOf(member int) []Standing { return p.ObjectStatusesOf(member) }
