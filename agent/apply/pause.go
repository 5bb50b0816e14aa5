package apply

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/object"
)

// keepDrift returns the state of an object that is left unchanged while drift repair is paused. It returns false if the
// object is new, is rendered differently, or is applied by a workflow step. A restarted agent has no last apply, so it
// uses the hash on the object.
func keepDrift(owner object.Owner, desired Object, last applied, live *unstructured.Unstructured, stale bool) (State, bool) {
	switch {
	case !desired.KeepsDrift || desired.Unwatched || stale:
	case live == nil && (last.hash == desired.Hash || last.hash == "" && desired.WasDelivered):
		return State{Output: desired.Output, Unrepaired: true}, true
	case isOwned(live, owner) && (last.hash == desired.Hash || last.hash == "" && appliedHash(live) == desired.Hash):
		return State{Output: desired.Output, Live: live, Settled: true}, true
	}
	return State{}, false
}
