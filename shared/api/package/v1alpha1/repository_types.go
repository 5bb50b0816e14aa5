package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RepositoryType is where the published revisions of a Repository are kept.
// +kubebuilder:validation:Enum=cluster;git
type RepositoryType string

const (
	RepositoryTypeCluster RepositoryType = "cluster"
	RepositoryTypeGit     RepositoryType = "git"
)

// RepositorySpec describes a repository of packages.
// +kubebuilder:validation:XValidation:rule="(has(self.type) && self.type == 'git') == has(self.git)",message="the field git must be set if and only if the type is git"
// +kubebuilder:validation:XValidation:rule="has(self.type) == has(oldSelf.type) && (!has(self.type) || self.type == oldSelf.type) && (!has(self.git) || !has(oldSelf.git) || self.git.repo == oldSelf.git.repo && has(self.git.directory) == has(oldSelf.git.directory) && (!has(self.git.directory) || self.git.directory == oldSelf.git.directory))",message="type, git.repo and git.directory cannot change: create another Repository"
type RepositorySpec struct {
	// type is git to read and write published revisions in a git repository, or cluster to store them on the hub.
	// +kubebuilder:default=cluster
	// +optional
	Type RepositoryType `json:"type,omitempty"`
	// description is one or two sentences on what the repository is for.
	// +optional
	Description string `json:"description,omitempty"`
	// deployment marks a repository whose packages are configured for use: a package that is cloned into it gets the context that its
	// functions read, such as its name.
	// +optional
	Deployment bool `json:"deployment,omitempty"`
	// approvalPolicy restricts which users with the approve permission may approve a revision.
	// +kubebuilder:default=Anyone
	// +optional
	ApprovalPolicy ApprovalPolicy `json:"approvalPolicy,omitempty"`
	// git is required for the type git.
	// +optional
	Git *GitRepository `json:"git,omitempty"`
}

// ApprovalPolicy is who may approve a revision.
// +kubebuilder:validation:Enum=Anyone;SecondPerson
type ApprovalPolicy string

const (
	// ApprovalAnyone lets users approve their own proposals.
	ApprovalAnyone ApprovalPolicy = "Anyone"
	// ApprovalSecondPerson requires an approver other than the proposer.
	ApprovalSecondPerson ApprovalPolicy = "SecondPerson"
)

// GitRepository is a git repository with packages.
type GitRepository struct {
	// repo is the address of the repository, such as https://github.com/example/blueprints.git.
	// +kubebuilder:validation:MinLength=1
	Repo string `json:"repo"`
	// branch that published revisions are committed to.
	// +kubebuilder:default=main
	// +optional
	Branch string `json:"branch,omitempty"`
	// directory that the packages are in. Defaults to the whole repository.
	// +optional
	Directory string `json:"directory,omitempty"`
	// secretRef refers to the credentials: username and password, bearerToken, or ssh-privatekey and known_hosts; optionally ca.crt.
	// +optional
	SecretRef *SecretRef `json:"secretRef,omitempty"`
	// poll is how often to look for new revisions.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0')",message="poll must be a time such as 30s or 5m"
	// +optional
	Poll *metav1.Duration `json:"poll,omitempty"`
}

// RepositoryStatus is the observed state of a Repository.
type RepositoryStatus struct {
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// packages and revisions that are published here.
	// +optional
	Packages int32 `json:"packages,omitempty"`
	// +optional
	Revisions int32 `json:"revisions,omitempty"`
	// commit of the branch that was read last.
	// +optional
	Commit string `json:"commit,omitempty"`
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Repository stores packages, on the hub or in git.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=wheelwright
// +kubebuilder:printcolumn:name="Type",type=string,JSONPath=`.spec.type`
// +kubebuilder:printcolumn:name="Packages",type=integer,JSONPath=`.status.packages`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Address",type=string,JSONPath=`.spec.git.repo`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')",message="the name of a Repository must have at most 63 characters and no dots, because it prefixes the names of its revisions"
type Repository struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +kubebuilder:default={}
	// +optional
	Spec RepositorySpec `json:"spec,omitempty"`
	// +kubebuilder:default={"observedGeneration":-1}
	Status RepositoryStatus `json:"status,omitempty"`
}

// RepositoryList is a list of Repositories.
// +kubebuilder:object:root=true
type RepositoryList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Repository `json:"items"`
}
