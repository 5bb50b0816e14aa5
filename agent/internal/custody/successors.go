package custody

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// childGrace is how long a deletion waits for the nested Components of a neighbor that the hub did not name. They may never be created.
const childGrace = 20 * time.Second

// WaitError explains why an object is not deleted yet. The check is repeated when the Board changes.
type WaitError struct{ Why string }

func (e *WaitError) Error() string { return e.Why }

// view is a consistent view of the Board for one Component. The mutex is held while it is in use.
type view struct {
	*Board
	ctx  context.Context
	self *entry
	// listed are the Components of the namespaces that were read.
	listed map[string][]corev1alpha1.Component
	// final also waits for the objects of steps and post traits.
	final bool
	// byHelm is set for the deletions of a Helm operation, which is authoritative for its own releases.
	byHelm bool
}

// withView calls do with a view. If do returns false, the Component is waiting, and is subscribed to changes in its
// namespace.
func (b *Board) withView(ctx context.Context, owner object.Owner, do func(view) (done bool)) {
	if b == nil {
		return
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	self := b.entryOf(owner)
	if self == nil {
		self = &entry{Intent: Intent{Subject: Subject{Owner: owner}}}
	}
	if !do(view{Board: b, ctx: ctx, self: self, listed: map[string][]corev1alpha1.Component{}}) {
		b.subscribe(owner, owner.Namespace)
	}
}

// current returns a Component's entry, or nil if it is older than the cached generation. exists is false only if the
// Component is known to be gone.
func (v view) current(name types.NamespacedName) (found *entry, exists bool) {
	components, err := v.list(name.Namespace)
	for i := range components {
		if component := &components[i]; component.Name == name.Name {
			if found = v.entryOf(object.OwnerFor(component)); found == nil || found.Generation < component.Generation {
				return nil, true
			}
			return found, true
		}
	}
	return nil, err != nil
}

// list returns the cache's own Components: unlike a Get, it copies no specs.
func (v view) list(namespace string) ([]corev1alpha1.Component, error) {
	if components, isListed := v.listed[namespace]; isListed {
		return components, nil
	}
	list := &corev1alpha1.ComponentList{}
	if err := v.components.List(v.ctx, list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	v.listed[namespace] = list.Items
	return list.Items, nil
}

func nameOf(owner object.Owner) types.NamespacedName {
	return types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
}

func keyOf(owner object.Owner) object.Key {
	return object.Key{Group: corev1alpha1.GroupVersion.Group, Kind: "Component", Namespace: owner.Namespace, Name: owner.Name}
}

// maxDepth bounds walks over parents, whose labels could form a cycle.
const maxDepth = 16

// lineage returns an entry and its known ancestors, innermost first.
func (v view) lineage(e *entry) []*entry {
	var lineage []*entry
	for e != nil && len(lineage) < maxDepth {
		if lineage = append(lineage, e); e.Parent == nil {
			break
		}
		e = v.entryOf(*e.Parent)
	}
	return lineage
}

// isLeaving reports whether a Component is being deleted or is about to be. It then wants no objects.
func (v view) isLeaving(e *entry) bool {
	lineage := v.lineage(e)
	for i, ancestor := range lineage {
		if ancestor.Deleting || ancestor.Handover.Release || i > 0 && ancestor.isRecorded() && !ancestor.wants(keyOf(lineage[i-1].Owner)) {
			return true
		}
	}
	return false
}

// others returns the Components whose intents affect self, sorted by name. A standalone Component cannot block a
// dispatched one.
func (v view) others() []*entry {
	namespaces := sets.New[string]()
	for _, e := range v.lineage(v.self) {
		namespaces.Insert(e.Owner.Namespace)
		for _, successor := range e.Handover.Successors { // a Space can move to another namespace
			namespaces.Insert(successor.Namespace)
		}
	}
	var others []*entry
	for _, namespace := range sets.List(namespaces) {
		entries := v.namespace(namespace).entries
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			if e := entries[name]; e != v.self && (e.Dispatched || !v.self.Dispatched) && !v.isLeaving(e) {
				others = append(others, e)
			}
		}
	}
	return others
}

// awaited names a Component that may want objects of self but has not recorded its intent yet, or returns "".
func (v view) awaited() string {
	lineage := v.lineage(v.self)
	for _, ancestor := range lineage {
		if ancestor.Parent != nil {
			v.subscribe(v.self.Owner, ancestor.Parent.Namespace)
			parent, exists := v.current(nameOf(*ancestor.Parent))
			if parent == nil && exists {
				return "Component " + ancestor.Parent.Name
			}
			// A child that is still wanted was deleted externally. That is not a handover: the parent is waiting to
			// recreate it.
			if parent != nil && ancestor.Deleting && !v.isLeaving(parent) && parent.wants(keyOf(ancestor.Owner)) {
				break
			}
		}
		if !v.isLeaving(ancestor) && !(v.byHelm && ancestor == v.self) {
			if name := v.unrecorded(ancestor, 0); name != "" {
				return name
			}
		}
		if name := v.pendingSuccessor(ancestor); name != "" {
			return name
		}
	}
	return v.unseenNeighbor()
}

// pendingSuccessor names a successor that has not recorded its intent, or returns "". The hub withdraws a Component
// only after its successors have arrived, so if the Component is deleted, a missing successor will never come.
func (v view) pendingSuccessor(e *entry) string {
	statement, arrived := e.Handover, e.Deleting
	if arrived && !statement.Release {
		return "" // the statement is of an earlier change
	}
	if len(statement.Unknown) > 0 && !arrived {
		return strings.Join(statement.Unknown, ", ")
	}
	for _, successor := range statement.Successors {
		if successor.Namespace != v.self.Owner.Namespace {
			v.subscribe(v.self.Owner, successor.Namespace)
		}
		next, exists := v.current(types.NamespacedName{Namespace: successor.Namespace, Name: successor.Name})
		if !exists && arrived || next == v.self && next.Deleting {
			continue
		}
		if name := v.checkSuccessor(successor, next, statement, arrived); name != "" {
			return name
		}
	}
	return ""
}

// checkSuccessor checks one successor, and follows its own successors if a later change may have passed the objects on.
// Sequences increase along such a chain, so the recursion terminates.
func (v view) checkSuccessor(successor handover.Successor, next *entry, statement handover.Statement, arrived bool) string {
	if next == nil {
		return "Component " + successor.Name
	}
	leaves, isLater := v.isLeaving(next), next.Handover.Sequence > statement.Sequence
	isNamed := !leaves && strings.HasPrefix(next.Revision, successor.Digest)
	if !isNamed && !isLater && !arrived {
		return "Component " + successor.Name
	}
	if !leaves {
		if name := v.unrecorded(next, 0); name != "" {
			return name
		}
	}
	if isLater && !isNamed {
		return v.pendingSuccessor(next)
	}
	return ""
}

// unrecorded names the Component or descendant that has not recorded its intent, or returns "".
func (v view) unrecorded(e *entry, depth int) string {
	if !e.isRecorded() || v.final && !e.Final && !slices.Contains(v.lineage(v.self), e) {
		return "Component " + e.Owner.Name
	}
	for _, name := range slices.SortedFunc(maps.Keys(e.Children), byName) {
		v.subscribe(v.self.Owner, name.Namespace)
		child, _ := v.current(name)
		if child == nil || child.SpecHash != e.Children[name] || depth == maxDepth {
			return "Component " + name.Name
		}
		if name := v.unrecorded(child, depth+1); name != "" {
			return name
		}
	}
	return ""
}

func byName(a, b types.NamespacedName) int { return strings.Compare(a.String(), b.String()) }

// unseenNeighbor names a Component of the namespace that has not been reconciled yet, or returns "". It covers
// restarts, and new owners that the hub does not know as successors. Unlike a successor, a broken neighbor delays
// nothing.
func (v view) unseenNeighbor() string {
	components, err := v.list(v.self.Owner.Namespace)
	if err != nil {
		return fmt.Sprintf("the Components of the namespace (%v)", err)
	}
	var unseen []string
	for i := range components {
		component := &components[i]
		if component.UID == v.self.Owner.UID || component.DeletionTimestamp != nil {
			continue
		}
		found := v.entryOf(object.OwnerFor(component))
		switch {
		case found == nil, found.Generation < component.Generation, !found.Seen && !found.isRecorded():
		case v.isLeaving(found) || v.self.Dispatched && !found.Dispatched:
			continue
		case found.Fetching, time.Since(v.self.since) < childGrace && v.lacksChild(found):
		default:
			continue
		}
		unseen = append(unseen, "Component "+component.Name)
	}
	if len(unseen) == 0 {
		return ""
	}
	return slices.Min(unseen)
}

func (v view) lacksChild(e *entry) bool {
	for name := range e.Children {
		if _, exists := v.current(name); !exists {
			return true
		}
	}
	return false
}

// claimant returns a Component that wants an object of self, or nil. That can be self, if the object moves between its outputs and its Helm release.
func (v view) claimant(key object.Key) *entry {
	_, isOutput := v.self.Outputs[key]
	if (v.byHelm && isOutput && v.self.Rendered || !v.byHelm && anyHas(v.self.Releases, key)) && !v.isLeaving(v.self) {
		return v.self
	}
	for _, other := range v.others() {
		if other.wants(key) {
			return other
		}
	}
	return nil
}

func undecided(name string) error {
	return &WaitError{Why: "waits until it is known which objects " + name + " wants"}
}

// checkUnwanted returns a *WaitError unless it is certain that no Component wants the object.
func (v view) checkUnwanted(key object.Key) error {
	if claimant := v.claimant(key); claimant != nil {
		return &WaitError{Why: "waits to be adopted by Component " + claimant.Owner.Name}
	}
	if name := v.awaited(); name != "" {
		return undecided(name)
	}
	return nil
}

// hasReleased reports whether a Component no longer wants an object that it owns. A Helm release keeps all of its objects until a step
// renders its chart again.
func (v view) hasReleased(owner *entry, key object.Key, live metav1.Object) bool {
	if _, isTracked := object.OwnerOf(live.GetLabels()); !isTracked {
		return v.isLeaving(owner) || owner.Releases[helmrecord.ReleaseOf(live).Name] != nil && !owner.wants(key)
	}
	return v.isLeaving(owner) || owner.isRecorded() && !owner.wants(key)
}

// supersedes reports whether self's change replaces the content that another Component still has. The other's intent
// then no longer blocks self, because its update may be waiting for self to become healthy.
func (v view) supersedes(other *entry) bool {
	lineage, otherLineage := v.lineage(v.self), v.lineage(other)
	own, theirs := lineage[len(lineage)-1], otherLineage[len(otherLineage)-1]
	isOutdated := func(e *entry) bool {
		return slices.ContainsFunc(own.Handover.Successors, func(successor handover.Successor) bool {
			return successor.Namespace == e.Owner.Namespace && successor.Name == e.Owner.Name && !strings.HasPrefix(e.Revision, successor.Digest)
		})
	}
	return isOutdated(theirs) && !isOutdated(own) && theirs.Handover.Sequence <= own.Handover.Sequence
}

// Leaves reports whether a Component is being deleted, or is about to be. b may be nil.
func (b *Board) Leaves(ctx context.Context, owner object.Owner) (leaves bool) {
	b.withView(ctx, owner, func(v view) bool {
		leaves = v.isLeaving(v.self)
		return true
	})
	return leaves
}

// MayAdopt reports whether adopter may take an object, which requires that its owner has released it. b may be nil.
func (b *Board) MayAdopt(ctx context.Context, adopter, owner object.Owner, key object.Key, live metav1.Object) (allowed bool) {
	b.withView(ctx, adopter, func(v view) bool {
		found, _ := v.current(nameOf(owner))
		if allowed = found != nil && found.Owner == owner && !v.isLeaving(v.self) && (v.hasReleased(found, key, live) || v.supersedes(found)); !allowed {
			v.subscribe(adopter, owner.Namespace)
		}
		return true
	})
	return allowed
}

// Succession describes how other Components affect the deletion of a Component.
type Succession struct {
	// Wait is a *WaitError while their intents are unknown.
	Wait error
	// Returns is set if the hub has reverted the removal, and creates a Component of the same name again.
	Returns bool
	// Objects and Releases describe one object and one release that a successor wants, or are "".
	Objects, Releases string
	// SameIdentity is set if the successor that wants the release can adopt it.
	SameIdentity bool
}

// SuccessionOf examines a deleted Component that has these objects, and the Helm releases of its intent.
func (b *Board) SuccessionOf(ctx context.Context, owner object.Owner, objects []object.Key) (found Succession) {
	b.withView(ctx, owner, func(v view) bool {
		if name := v.awaited(); name != "" {
			found.Wait = undecided(name)
		}
		found.Returns = v.isReinstated()
		for _, other := range v.others() {
			v.addClaims(&found, other, objects)
		}
		return found == Succession{}
	})
	return found
}

func (v view) addClaims(found *Succession, other *entry, objects []object.Key) {
	objects = slices.Clip(objects)
	for name, releaseObjects := range v.self.Deployed {
		if _, wants := other.Releases[name]; (wants || other.Deployed[name] != nil) && other.Owner.Namespace == v.self.Owner.Namespace {
			found.Releases, found.SameIdentity = fmt.Sprintf("Component %s wants Helm release %s", other.Owner.Name, name), sameIdentity(v.self, other)
		} else {
			objects = append(objects, releaseObjects.UnsortedList()...)
		}
	}
	for _, key := range objects {
		if found.Objects == "" && !other.Outputs[key] && (other.wants(key) || anyHas(other.Deployed, key)) {
			found.Objects = fmt.Sprintf("Component %s wants %s", other.Owner.Name, key)
		}
	}
}

func sameIdentity(a, b *entry) bool {
	return a.Dispatched == b.Dispatched && a.Account == b.Account && a.Owner.Namespace == b.Owner.Namespace
}

// isReinstated reports whether a later change names self as a successor.
func (v view) isReinstated() bool {
	if !v.self.Handover.Release {
		return false
	}
	for _, other := range v.namespace(v.self.Owner.Namespace).entries {
		if other.Handover.Release && other.Handover.Sequence > v.self.Handover.Sequence &&
			slices.ContainsFunc(other.Handover.Successors, func(successor handover.Successor) bool { return successor.Name == v.self.Owner.Name }) {
			return true
		}
	}
	return false
}

// ReleaseOwner is the state of the Component that owns a Helm release, as another one sees it.
type ReleaseOwner struct {
	// Exists is false if the Component is gone.
	Exists bool
	// Leaves is set if it has released everything.
	Leaves bool
	// SameIdentity is set if both act with the same permissions. Helm acts on a record's content, so no other identity
	// may adopt the records.
	SameIdentity bool
	// Awaitable is set if the caller should wait for a release instead of failing, because the hub's changes arrive in any order.
	Awaitable bool
}

// ReleaseOwnerOf returns the state of owner as caller sees it. caller can wait for a change with Await.
func (b *Board) ReleaseOwnerOf(ctx context.Context, caller, owner object.Owner) (state ReleaseOwner) {
	b.withView(ctx, caller, func(v view) bool {
		found, exists := v.current(nameOf(owner))
		state = ReleaseOwner{Exists: exists && (found == nil || found.Owner == owner), Awaitable: v.self.Dispatched}
		if state.Exists && found != nil {
			state.SameIdentity = sameIdentity(v.self, found)
			state.Leaves = (v.isLeaving(found) || state.SameIdentity && v.supersedes(found)) && !v.isLeaving(v.self)
		}
		return true
	})
	return state
}

// AwaitsRelease names a Component that is going to adopt a Helm release of owner, or is "".
func (b *Board) AwaitsRelease(ctx context.Context, owner object.Owner, release string) (name string) {
	b.withView(ctx, owner, func(v view) bool {
		for _, other := range v.others() {
			if _, wants := other.Releases[release]; wants && v.self.Deleting && other.AwaitsChart && sameIdentity(v.self, other) {
				name = other.Owner.Name
			}
		}
		return true
	})
	return name
}
