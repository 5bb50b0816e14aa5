package gate

import (
	"fmt"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// PausedBy returns the name of the Space whose spec.paused holds a Space: its own, or that of its nearest paused upstream. It is "" if there
// is none.
func PausedBy(space *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) string {
	for steps := 0; space != nil && steps <= len(spaces); steps++ { // upstreams can form a cycle
		if space.Spec.Paused {
			return space.Name
		}
		space = spaces[space.Spec.Upstream]
	}
	return ""
}

// DescribePause returns the message for a paused Space, with the command that resumes it.
func DescribePause(namespace, name string) string {
	return fmt.Sprintf("Space %[1]s is paused: wheel rollout resume space/%[1]s -n %[2]s", name, namespace)
}

// healthIgnoredReason returns why a Space's health counts neither for nor against a change, or "". During an incident,
// its clusters may run manual changes.
func healthIgnoredReason(f Facts, space *changev1alpha1.Space) string {
	if by := PausedBy(space, f.Spaces); by != "" {
		return DescribePause(space.Namespace, by)
	}
	if space.Status.DriftPause != nil {
		return fmt.Sprintf("its drift repair is paused: wheel rollout resume space/%s -n %s", space.Name, space.Namespace)
	}
	return ""
}
