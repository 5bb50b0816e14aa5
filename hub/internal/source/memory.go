package source

import (
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// memory saves work between the reconciles of one Space. Losing it costs one fetch. Only fetched and turn are used outside the reconcile.
type memory struct {
	uid types.UID
	// listed is the time of the last listing that was used, and handled the value of the fetch annotation at that time.
	listed  time.Time
	handled string
	fetched atomic.Pointer[time.Time]
	// read is the last commit that was read.
	read *reading
	// approved is when the hub last approved a revision.
	approved time.Time
	// draft is the last revision that was ready to be proposed, and drafted the value of listed at that time.
	draft   types.UID
	drafted time.Time
	turn    turn
}

// untilPoll is the delay until the last listing expires, so that Spaces which share a repository wake together.
func (m *memory) untilPoll(interval time.Duration) time.Duration {
	if wait := time.Until(m.listed.Add(interval)); wait > 0 {
		return wait
	}
	return min(interval, retryBusy)
}

type memories struct {
	mutex   sync.Mutex
	bySpace map[types.NamespacedName]*memory
}

func (m *memories) of(space *changev1alpha1.Space) *memory {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	key := client.ObjectKeyFromObject(space)
	if found := m.bySpace[key]; found != nil && found.uid == space.UID {
		return found
	}
	if m.bySpace == nil {
		m.bySpace = map[types.NamespacedName]*memory{}
	}
	made, now := &memory{uid: space.UID}, time.Now()
	made.fetched.Store(&now)
	if space.Status.Git != nil {
		made.handled = space.Status.Git.LastHandledFetch
	}
	m.bySpace[key] = made
	return made
}

func (m *memories) forget(key types.NamespacedName) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	delete(m.bySpace, key)
}

// LastFetch returns when this process last read the repository of a Space that follows git. Before the first success it is the time of the
// first attempt, so that the age of a source that never works grows too.
func (r *Reconciler) LastFetch(space types.NamespacedName) (time.Time, bool) {
	r.memories.mutex.Lock()
	defer r.memories.mutex.Unlock()
	found := r.memories.bySpace[space]
	if found == nil {
		return time.Time{}, false
	}
	return *found.fetched.Load(), true
}
