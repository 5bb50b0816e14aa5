package sign

// Reseal is the name that NextEpoch had in the first release.
//
// Deprecated: use NextEpoch.
func (r *Ring) Reseal() *Ring { return r.NextEpoch() }

// Seal is the name that SigningEpoch had in the first release.
//
// Deprecated: use SigningEpoch.
func (r *Ring) Seal() string { return r.SigningEpoch() }
