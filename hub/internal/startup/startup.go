// Package startup provides SkipInitialList, a predicate for the events that a controller receives when it starts.
package startup

import (
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
)

// SkipInitialList drops the create events of a watch's initial list. Use it on a secondary watch whose handler lists the primary kind:
// all primary objects are queued at startup anyway, and listing them for each event would take quadratic time.
func SkipInitialList() predicate.Predicate {
	return predicate.Funcs{CreateFunc: func(e event.CreateEvent) bool { return !e.IsInInitialList }}
}
