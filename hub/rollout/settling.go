package rollout

import "k8s.io/apimachinery/pkg/types"

// RestartSettling resets the settling time of an owner's deselected clusters. Call it while the owner's selection is
// not being applied.
func (e *Engine) RestartSettling(owner types.UID) {
	tracked := e.departures.Of(owner)
	tracked.since, tracked.started = nil, nil
}
