package git

// SetMaxAnswer lowers the limit, so that a test does not have to send that much.
func (r *Remotes) SetMaxAnswer(bytes int64) { r.maxResponse = bytes }
