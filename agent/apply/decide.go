package apply

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

// decision is what to do about one object.
type decision int

const (
	// write means that the object is not known to be up to date.
	write decision = iota
	// keep means that the live object is unchanged since the last apply, which is still desired.
	keep
	// await means that the object was applied, and its watch event is pending.
	await
)

// decide compares desired with the last apply and with the live object, which may be nil. stale means that the watch
// has not caught up with the last apply.
//
// The generation increases with every spec change, and only then. If a kind has no generation or never increments it,
// any change counts as drift. Labels and annotations do not affect the generation, so they are compared separately.
func decide(desired Object, last applied, live *unstructured.Unstructured, stale bool) decision {
	switch {
	case !last.matches(desired):
		return write
	case stale:
		return await
	case live == nil || live.GetUID() != last.uid:
		return write
	case live.GetResourceVersion() == last.resourceVersion:
		return keep
	case isBefore(live, last): // a backup of the cluster was restored
		return write
	case last.generation == 0 || hasFixedGeneration(desired.Key) || live.GetGeneration() != last.generation:
		return write
	case !includes(live.GetLabels(), desired.Output.Object.GetLabels()):
		return write
	case !includes(live.GetAnnotations(), desired.Output.Object.GetAnnotations()):
		return write
	}
	return keep
}

// isBefore reports whether live is nil or older than the last apply.
func isBefore(live *unstructured.Unstructured, last applied) bool {
	return live == nil || resourceversion.Older(live.GetResourceVersion(), last.resourceVersion)
}

// hasFixedGeneration reports whether the API server never increments the generation of this kind.
func hasFixedGeneration(key object.Key) bool {
	return key.Group == "scheduling.k8s.io" && key.Kind == "PriorityClass"
}

func includes(all, subset map[string]string) bool {
	for key, value := range subset {
		if got, ok := all[key]; !ok || got != value {
			return false
		}
	}
	return true
}
