package owner

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Memory holds per-owner state between reconciles. It relies on the reconciles of one owner being serialized.
type Memory[T any] struct{ byUID sync.Map }

// Of returns the state of an owner, initially the zero value. The owner's reconcile may modify it.
func (m *Memory[T]) Of(uid types.UID) *T {
	state, _ := m.byUID.LoadOrStore(uid, new(T))
	return state.(*T)
}

// Forget drops the state of a deleted owner.
func (m *Memory[T]) Forget(uid types.UID) { m.byUID.Delete(uid) }
