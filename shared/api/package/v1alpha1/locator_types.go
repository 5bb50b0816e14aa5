package v1alpha1

// GitLock is the commit that a package was read from or written to.
type GitLock struct {
	Repo      string `json:"repo"`
	Directory string `json:"directory"`
	Ref       string `json:"ref"`
	Commit    string `json:"commit"`
}

// Locator is a package location.
type Locator struct {
	// type is git.
	Type string `json:"type"`
	// +optional
	Git *GitLock `json:"git,omitempty"`
}
