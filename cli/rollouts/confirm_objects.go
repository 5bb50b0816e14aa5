package rollouts

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxConfirmations is the maximum length of a Space's spec.confirmedRemovals.
const maxConfirmations = 256

// confirmObjects adds the pending deletions of hub objects to the open confirmations, and returns a summary.
func confirmObjects(earlier, pending []corev1alpha1.ClusterRemoval, only []string) (confirmed []corev1alpha1.ClusterRemoval, summary string, err error) {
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
	// Spaces sort last by name, but other deletions wait for them, so confirm them first.
	slices.Reverse(added)
	count := min(len(added), maxConfirmations-len(confirmed))
	if count <= 0 {
		return nil, "", fmt.Errorf("%d confirmed deletions are still in progress: run this again when they are done", len(confirmed))
	}
	var names []string
	for _, removal := range added[:count] {
		confirmed, names = append(confirmed, removal), append(names, removal.Object)
	}
	summary = fmt.Sprintf("the deletion of %s is confirmed", strings.Join(names, ", "))
	if remaining := len(added) - count; remaining > 0 {
		summary += fmt.Sprintf("; run this again for the other %d when these are gone", remaining)
	}
	return confirmed, summary, nil
}
