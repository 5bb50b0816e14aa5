package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Commit is the source git commit of a revision.
type Commit struct {
	// repo is the address of the repository.
	Repo string `json:"repo"`
	// ref is the branch or tag that was followed, such as refs/heads/main.
	Ref string `json:"ref"`
	// id is the full hash of the commit.
	ID string `json:"id"`
	// author is the name and email address in the commit. Git does not verify them.
	// +optional
	Author string `json:"author,omitempty"`
	// subject is the first line of the commit message.
	// +optional
	Subject string `json:"subject,omitempty"`
	// time is the commit date.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('0001-01-01T00:00:00Z')",message="time must be a time such as 2026-01-31T09:30:00Z"
	// +optional
	Time *metav1.Time `json:"time,omitempty"`
	// contentHash identifies the files that were read, before the package's functions ran.
	ContentHash string `json:"contentHash"`
}
