package source

import (
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// spaceState is kept between reconciles of one Space. Losing it costs one fetch. Only fetched and cursor are used
// outside the reconcile.
type spaceState struct {
	uid types.UID
	// listed is the time of the last listing that was used, and handled the value of the fetch annotation at that time.
	listed  time.Time
	handled string
	fetched atomic.Pointer[time.Time]
	// build is the result of the last build.
	build *buildResult
	// approved is when the hub last approved a revision.
	approved time.Time
	// draft is the last revision that was ready to be proposed, and drafted the value of listed at that time.
	draft   types.UID
	drafted time.Time
	cursor  pollCursor
}

// untilPoll is the delay until the last listing expires, so that Spaces which share a repository wake together.
func (s *spaceState) untilPoll(interval time.Duration) time.Duration {
	if wait := time.Until(s.listed.Add(interval)); wait > 0 {
		return wait
	}
	return min(interval, retryBusy)
}

type stateStore struct {
	mutex   sync.Mutex
	bySpace map[types.NamespacedName]*spaceState
}

func (s *stateStore) get(space *changev1alpha1.Space) *spaceState {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	key := client.ObjectKeyFromObject(space)
	if found := s.bySpace[key]; found != nil && found.uid == space.UID {
		return found
	}
	if s.bySpace == nil {
		s.bySpace = map[types.NamespacedName]*spaceState{}
	}
	state, now := &spaceState{uid: space.UID}, time.Now()
	state.fetched.Store(&now)
	if space.Status.Git != nil {
		state.handled = space.Status.Git.LastHandledFetch
	}
	s.bySpace[key] = state
	return state
}

func (s *stateStore) forget(key types.NamespacedName) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	delete(s.bySpace, key)
}

// LastFetch returns when this process last read the repository of a Space that follows git. Before the first success it is the time of the
// first attempt, so that the age of a source that never works grows too.
func (r *Reconciler) LastFetch(space types.NamespacedName) (time.Time, bool) {
	r.states.mutex.Lock()
	defer r.states.mutex.Unlock()
	found := r.states.bySpace[space]
	if found == nil {
		return time.Time{}, false
	}
	return *found.fetched.Load(), true
}
