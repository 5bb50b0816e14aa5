package dispatch

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// SealLabel is the name that SigningEpochLabel had in the first release. New works carry both, because wheel keys rotate of that release
// retires the old key as soon as it finds no work with an old value under this name.
const SealLabel = "dispatch.wheelwright.dev/seal"

// SigningEpochOf returns the epoch that a work was signed in, or "" if it is unsigned.
func SigningEpochOf(work metav1.Object) string {
	labels := work.GetLabels()
	return cmp.Or(labels[SigningEpochLabel], labels[SealLabel])
}

// Seal is the name that SigningEpoch had in the first release.
//
// Deprecated: use SigningEpoch.
func (t Terms) Seal() string { return t.SigningEpoch() }

// Reasons that the first release defined in this package.
//
// Deprecated: use those of package condition.
const (
	ReasonHealthy          = condition.ReasonHealthy
	ReasonProgressing      = condition.ReasonProgressing
	ReasonDeadlineExceeded = condition.ReasonProgressDeadlineExceeded
	ReasonClaimed          = condition.ReasonClaimed
	ReasonApplyFailed      = condition.ReasonApplyFailed
)
