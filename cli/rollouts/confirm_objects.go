package rollouts

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxConfirmations is the most entries that spec.confirmedRemovals of a Space can have.
const maxConfirmations = 256

// confirmObjects adds the pending deletions of objects on the hub to the confirmations that are still open, and says what it adds.
func confirmObjects(earlier, pending []corev1alpha1.ClusterRemoval, only []string) (confirmed []corev1alpha1.ClusterRemoval, what string, err error) {
	if len(pending) == 0 {
		return nil, "", errors.New("no removal waits for confirmation")
	}
	var objects []string
	var added []corev1alpha1.ClusterRemoval
	for _, removal := range pending {
		objects = append(objects, removal.Object)
		switch {
		case slices.ContainsFunc(earlier, func(other corev1alpha1.ClusterRemoval) bool { return other.ID == removal.ID }):
			confirmed = append(confirmed, removal)
		case len(only) == 0 || slices.Contains(only, removal.Object):
			added = append(added, removal)
		}
	}
	for _, object := range only {
		if !slices.Contains(objects, object) {
			return nil, "", fmt.Errorf("the deletion of %s does not wait for confirmation: choose from %s", object, strings.Join(objects, ", "))
		}
	}
	if len(added) == 0 {
		return confirmed, "the deletion is confirmed already", nil
	}
	// Spaces sort last by name, and the others wait for them. So they get the room first.
	slices.Reverse(added)
	room := min(len(added), maxConfirmations-len(confirmed))
	if room <= 0 {
		return nil, "", fmt.Errorf("%d confirmed deletions are still in progress: run this again when they are done", len(confirmed))
	}
	var names []string
	for _, removal := range added[:room] {
		confirmed, names = append(confirmed, removal), append(names, removal.Object)
	}
	what = fmt.Sprintf("the deletion of %s is confirmed", strings.Join(names, ", "))
	if left := len(added) - room; left > 0 {
		what += fmt.Sprintf("; run this again for the other %d when these are gone", left)
	}
	return confirmed, what, nil
}
