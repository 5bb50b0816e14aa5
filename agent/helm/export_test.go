package helm

// AllowNoPreparation lets a test reach the limit of an operation without waiting for minutes.
func (h *Helm) AllowNoPreparation() { h.preparation = 0 }
