package dispatch

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SealLabel is the name that SigningEpochLabel had in the first release. New works carry both, because wheel keys rotate of that release
// retires the old key as soon as it finds no work with an old value under this name.
const SealLabel = "dispatch.wheelwright.dev/seal"

// SigningEpochOf returns the epoch that a work was signed in, or "" if it is unsigned.
func SigningEpochOf(work metav1.Object) string {
	labels := work.GetLabels()
	return cmp.Or(labels[SigningEpochLabel], labels[SealLabel])
}
