package dispatch

import workv1 "open-cluster-management.io/api/work/v1"

// Action is the operation that a delivery requires.
type Action string

// Actions of Decide.
const (
	// Create means that the work does not exist.
	Create Action = "Create"
	// Update means that the owner's work has different content, or was signed in an earlier epoch.
	Update Action = "Update"
	// Keep means that no write is needed: the work has this content, or is gone and must not be recreated.
	Keep Action = "Keep"
	// Claimed means that the work belongs to another owner and must not be modified.
	Claimed Action = "Claimed"
	// Wait means that the work is being deleted, so its name is not free yet.
	Wait Action = "Wait"
)

// Decide compares a delivery with the existing work, which may be nil. The epoch comes from Terms.SigningEpoch.
func Decide(d Delivery, epoch string, existing *workv1.ManifestWork) Action {
	switch {
	case existing == nil && d.Existing:
		return Keep
	case existing == nil:
		return Create
	case existing.Labels[OwnerUIDLabel] != string(d.Owner.UID):
		return Claimed
	case !existing.DeletionTimestamp.IsZero():
		return Wait
	case d.Content.isIn(existing, epoch):
		return Keep
	default:
		return Update
	}
}
