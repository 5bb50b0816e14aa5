package rollout

import "k8s.io/apimachinery/pkg/types"

// RestartSettling is for an owner whose selection is not followed for now: the settling time of all clusters that are out of it begins anew.
func (e *Engine) RestartSettling(owner types.UID) {
	known := e.outside.Of(owner)
	known.since, known.begun = nil, nil
}
