package custody

import (
	"context"
	"maps"
	"reflect"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Intent is what one Component wants. Its maps are replaced, never changed, so a shallow copy is a snapshot.
type Intent struct {
	Subject

	// Seen is set once a reconcile of this generation has ended.
	Seen bool
	// Rendered is set once Outputs are all outputs of this generation. Until then, they are the last known ones.
	Rendered bool
	// Outputs are the wanted objects. The value is true for a shared one.
	Outputs map[object.Key]bool
	// Extras are the objects of workflow steps and post traits.
	Extras sets.Set[object.Key]
	// Children are the nested Components among the outputs, with the hashes of their specs.
	Children map[types.NamespacedName]string
	// Releases are the Helm releases that steps of this generation deploy, with their objects. These are nil until the chart is rendered.
	Releases map[string]sets.Set[object.Key]
	// Deployed are the releases in the Component's status, with their objects.
	Deployed map[string]sets.Set[object.Key]
	// AwaitsChart is set while a workflow that has a Helm step is unfinished.
	AwaitsChart bool
	// Fetching is set from the start of a Helm step until it has rendered its chart.
	Fetching bool
	// Final is set once no step or trait can add to Extras.
	Final bool
}

// Subject is the part of an Intent that is known before anything is rendered.
type Subject struct {
	Owner      object.Owner
	Generation int64
	Revision   string
	Handover   handover.Statement
	Deleting   bool
	Protected  bool
	// Dispatched and Account are the identity that the Component acts with.
	Dispatched bool
	Account    string
	// Parent and SpecHash are set for a nested Component.
	Parent   *object.Owner
	SpecHash string
}

// isRecorded reports whether the intent names all outputs and Helm objects of its generation.
func (i *Intent) isRecorded() bool {
	hasChart := len(i.Releases) > 0
	for _, objects := range i.Releases {
		hasChart = hasChart && objects != nil
	}
	return i.Rendered && (hasChart || !i.AwaitsChart)
}

func (i *Intent) wants(key object.Key) bool {
	_, isOutput := i.Outputs[key]
	return isOutput || i.Extras.Has(key) || anyHas(i.Releases, key)
}

func anyHas(releases map[string]sets.Set[object.Key], key object.Key) bool {
	for _, objects := range releases {
		if objects.Has(key) {
			return true
		}
	}
	return false
}

// Board has the intents of all Components of a cluster. It is not persisted: every Component is reconciled after a restart, and an
// intent that is missing delays deletions. It is safe for concurrent use.
type Board struct {
	// components reads from the manager's cache.
	components client.Reader

	mutex      sync.Mutex
	queue      workqueue.TypedRateLimitingInterface[reconcile.Request]
	namespaces map[string]*namespace
}

type namespace struct {
	entries map[string]*entry
	// waiters are reconciled when an intent in the namespace changes.
	waiters sets.Set[types.NamespacedName]
	version int64
}

type entry struct {
	Intent
	// since is when the generation was first seen.
	since time.Time
	// retained and deferred are left by Helm operations and deletions, for the next reconcile.
	retained []string
	deferred []corev1alpha1.TrackedResource
}

// NewBoard returns an empty Board.
func NewBoard(components client.Reader) *Board {
	return &Board{components: components, namespaces: map[string]*namespace{}}
}

// Start implements source.Source: it enqueues Components when the intents that they wait for change.
func (b *Board) Start(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.queue = queue
	return nil
}

// String names the source in the controller's log.
func (b *Board) String() string { return "intents of Components" }

// Begin records that a Component is being reconciled, and returns its intent. A new generation keeps the last known objects.
func (b *Board) Begin(subject Subject) Intent {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	ns := b.namespace(subject.Owner.Namespace)
	found := b.entryOf(subject.Owner)
	if found == nil {
		found = &entry{}
		ns.entries[subject.Owner.Name] = found
	}
	b.change(found, func(intent *Intent) {
		if intent.Generation != subject.Generation {
			found.since = time.Now()
			intent.Seen, intent.Rendered, intent.Final = false, false, false
			intent.Releases = unrendered(intent.Releases)
		}
		intent.Subject = subject
	})
	return found.Intent
}

// unrendered keeps the names of releases, but marks their objects as unknown.
func unrendered(releases map[string]sets.Set[object.Key]) map[string]sets.Set[object.Key] {
	names := maps.Clone(releases)
	for name := range names {
		names[name] = nil
	}
	return names
}

// Update changes the intent of a Component, if it has one. b may be nil.
func (b *Board) Update(owner object.Owner, update func(*Intent)) {
	if b == nil {
		return
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if found := b.entryOf(owner); found != nil {
		b.change(found, update)
	}
}

func (b *Board) change(found *entry, update func(*Intent)) {
	before := found.Intent
	update(&found.Intent)
	if !reflect.DeepEqual(before, found.Intent) {
		b.wake(found.Owner.Namespace)
	}
}

// Forget drops the intent of a Component that is gone.
func (b *Board) Forget(name types.NamespacedName) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	ns := b.namespace(name.Namespace)
	delete(ns.entries, name.Name)
	b.wake(name.Namespace)
	if len(ns.entries) == 0 {
		delete(b.namespaces, name.Namespace)
	}
}

// Version changes with every intent in a namespace.
func (b *Board) Version(namespace string) int64 {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.namespace(namespace).version
}

// Await enqueues owner at the next change of an intent in its namespace. It returns false if there was a change since
// version.
func (b *Board) Await(owner object.Owner, version int64) bool {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.subscribe(owner, owner.Namespace)
	return b.namespace(owner.Namespace).version == version
}

// Defer asks a Component to track an object that its Helm release no longer has, and that cannot be deleted yet.
func (b *Board) Defer(owner object.Owner, resource corev1alpha1.TrackedResource) {
	b.withEntry(owner, func(found *entry) { found.deferred = append(found.deferred, resource) })
}

// TakeDeferred passes the deferred objects to track, and keeps them if that fails. b may be nil.
func (b *Board) TakeDeferred(owner object.Owner, track func([]corev1alpha1.TrackedResource) error) error {
	var deferred []corev1alpha1.TrackedResource
	b.withEntry(owner, func(found *entry) { deferred, found.deferred = found.deferred, nil })
	if len(deferred) == 0 {
		return nil
	}
	err := track(deferred)
	if err != nil {
		b.withEntry(owner, func(found *entry) { found.deferred = append(found.deferred, deferred...) })
	}
	return err
}

// Report records an object that was retained, for the Component's status and events.
func (b *Board) Report(owner object.Owner, key object.Key, cause *RetainedError) {
	b.withEntry(owner, func(found *entry) { found.retained = append(found.retained, key.String()+" "+cause.Error()) })
}

// TakeReports returns what was reported since the last call.
func (b *Board) TakeReports(owner object.Owner) (reports []string) {
	b.withEntry(owner, func(found *entry) { reports, found.retained = found.retained, nil })
	return sets.List(sets.New(reports...))
}

func (b *Board) withEntry(owner object.Owner, do func(*entry)) {
	if b == nil {
		return
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if found := b.entryOf(owner); found != nil {
		do(found)
	}
}

// The methods below need the mutex.

func (b *Board) namespace(name string) *namespace {
	if b.namespaces[name] == nil {
		b.namespaces[name] = &namespace{entries: map[string]*entry{}, waiters: sets.New[types.NamespacedName]()}
	}
	return b.namespaces[name]
}

func (b *Board) entryOf(owner object.Owner) *entry {
	if ns := b.namespaces[owner.Namespace]; ns != nil && ns.entries[owner.Name] != nil && ns.entries[owner.Name].Owner == owner {
		return ns.entries[owner.Name]
	}
	return nil
}

func (b *Board) subscribe(waiter object.Owner, namespace string) {
	b.namespace(namespace).waiters.Insert(types.NamespacedName{Namespace: waiter.Namespace, Name: waiter.Name})
}

func (b *Board) wake(name string) {
	ns := b.namespace(name)
	ns.version++
	for waiter := range ns.waiters {
		if b.queue != nil {
			b.queue.Add(reconcile.Request{NamespacedName: waiter})
		}
	}
	clear(ns.waiters)
}
