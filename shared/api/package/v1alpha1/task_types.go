package v1alpha1

// TaskType is what a task does to the contents of a package revision.
// +kubebuilder:validation:Enum=init;clone;edit;upgrade;render
type TaskType string

const (
	TaskTypeInit    TaskType = "init"
	TaskTypeClone   TaskType = "clone"
	TaskTypeEdit    TaskType = "edit"
	TaskTypeUpgrade TaskType = "upgrade"
	TaskTypeRender  TaskType = "render"
)

// Task is one step in building a package revision. Tasks run in order, each once. The first error stops the run.
// +kubebuilder:validation:XValidation:rule="self.type == 'render' ? [has(self.init), has(self.clone), has(self.edit), has(self.upgrade)].filter(x, x).size() == 0 : (self.type == 'init' ? has(self.init) : self.type == 'clone' ? has(self.clone) : self.type == 'edit' ? has(self.edit) : has(self.upgrade)) && [has(self.init), has(self.clone), has(self.edit), has(self.upgrade)].filter(x, x).size() == 1",message="a task has exactly the field that its type names, and a render task has none"
type Task struct {
	Type TaskType `json:"type"`
	// init creates a package.
	// +optional
	Init *PackageInitTaskSpec `json:"init,omitempty"`
	// clone copies a package, and records its upstream for later upgrades.
	// +optional
	Clone *PackageCloneTaskSpec `json:"clone,omitempty"`
	// edit starts a new revision from another revision of the same package.
	// +optional
	Edit *PackageEditTaskSpec `json:"edit,omitempty"`
	// upgrade merges upstream changes into a revision.
	// +optional
	Upgrade *PackageUpgradeTaskSpec `json:"upgrade,omitempty"`
}

// PackageInitTaskSpec describes a new package. Files that exist are kept.
type PackageInitTaskSpec struct {
	// subpackage is the folder of the new package in the package revision. Defaults to the package revision itself.
	// +optional
	Subpackage string `json:"subpackage,omitempty"`
	// description is one or two sentences on what the package is for.
	// +optional
	Description string `json:"description,omitempty"`
	// keywords to find the package by.
	// +listType=atomic
	// +optional
	Keywords []string `json:"keywords,omitempty"`
	// site is the address of the package's web page.
	// +optional
	Site string `json:"site,omitempty"`
}

// PackageCloneTaskSpec names the package to copy.
type PackageCloneTaskSpec struct {
	// upstreamRef is the package to copy.
	Upstream UpstreamPackage `json:"upstreamRef"`
}

// UpstreamPackage is where a package comes from: a PackageRevision, or a folder in a git repository.
// +kubebuilder:validation:XValidation:rule="has(self.upstreamRef) != has(self.git)",message="name exactly one of upstreamRef and git"
type UpstreamPackage struct {
	// upstreamRef is a published PackageRevision in the same namespace.
	// +optional
	UpstreamRef *PackageRevisionRef `json:"upstreamRef,omitempty"`
	// git is a folder in a git repository.
	// +optional
	Git *GitPackage `json:"git,omitempty"`
}

// PackageRevisionRef refers to a PackageRevision in the same namespace.
type PackageRevisionRef struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// SecretRef refers to a Secret in the same namespace.
type SecretRef struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// GitPackage is a package in a git repository.
type GitPackage struct {
	// repo is the address of the repository, such as https://github.com/example/blueprints.git.
	// +kubebuilder:validation:MinLength=1
	Repo string `json:"repo"`
	// ref is a branch, a tag or a commit.
	// +kubebuilder:validation:MinLength=1
	Ref string `json:"ref"`
	// directory of the package in the repository. Defaults to the whole repository.
	// +optional
	Directory string `json:"directory,omitempty"`
	// secretRef refers to the credentials: username and password, bearerToken, or ssh-privatekey and known_hosts; optionally ca.crt.
	// +optional
	SecretRef *SecretRef `json:"secretRef,omitempty"`
}

// PackageEditTaskSpec names the revision to begin with.
type PackageEditTaskSpec struct {
	// sourceRef is a published revision of the same package.
	Source PackageRevisionRef `json:"sourceRef"`
}

// PackageUpgradeTaskSpec names the three revisions of an upgrade: the old upstream, the new upstream and the local
// revision.
type PackageUpgradeTaskSpec struct {
	// oldUpstreamRef is the revision that the local one was cloned from or last upgraded to.
	OldUpstream PackageRevisionRef `json:"oldUpstreamRef"`
	// newUpstreamRef is the revision to upgrade to.
	NewUpstream PackageRevisionRef `json:"newUpstreamRef"`
	// localPackageRevisionRef is the published revision to upgrade.
	LocalPackageRevisionRef PackageRevisionRef `json:"localPackageRevisionRef"`
	// strategy selects how local and upstream changes are merged. Defaults to upstream.updateStrategy of the local
	// Kptfile, or else resource-merge.
	// +optional
	Strategy MergeStrategy `json:"strategy,omitempty"`
	// conflict is what to do if both sides changed the same value: fail lists the conflicts and changes nothing, ours keeps the
	// local values, theirs takes those of the new upstream.
	// +kubebuilder:default=fail
	// +optional
	Conflict ConflictAction `json:"conflict,omitempty"`
	// resolve sets per-conflict sides.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=500
	// +optional
	Resolve []ConflictResolution `json:"resolve,omitempty"`
}

// MergeStrategy selects how an upgrade merges local and upstream changes. The strategies are the same as in kpt.
// +kubebuilder:validation:Enum=resource-merge;fast-forward;force-delete-replace;copy-merge
type MergeStrategy string

const (
	// ResourceMerge merges field by field.
	ResourceMerge MergeStrategy = "resource-merge"
	// FastForward takes the new upstream, and fails if there are local changes.
	FastForward MergeStrategy = "fast-forward"
	// ForceDeleteReplace takes the new upstream, and drops local changes except those of the Kptfile.
	ForceDeleteReplace MergeStrategy = "force-delete-replace"
	// CopyMerge takes every file of the new upstream, and keeps files that are only local.
	CopyMerge MergeStrategy = "copy-merge"
)

// ConflictAction is what to do about a conflict.
// +kubebuilder:validation:Enum=fail;ours;theirs
type ConflictAction string

const (
	ConflictFail   ConflictAction = "fail"
	ConflictOurs   ConflictAction = "ours"
	ConflictTheirs ConflictAction = "theirs"
)

// ConflictResolution resolves a conflict.
type ConflictResolution struct {
	// file and path as in the conflict.
	File string `json:"file"`
	// +optional
	Path string `json:"path,omitempty"`
	// resource as in the conflict. It can be omitted if the file has one resource.
	// +optional
	Resource string `json:"resource,omitempty"`
	// take is ours for the local value, or theirs for the new upstream's.
	// +kubebuilder:validation:Enum=ours;theirs
	Take ConflictAction `json:"take"`
}

// Conflict is a value that the two sides of an upgrade changed differently.
type Conflict struct {
	// file of the package.
	File string `json:"file"`
	// resource is the kind and name of the object. It is empty if the conflict is about a whole file.
	// +optional
	Resource string `json:"resource,omitempty"`
	// path of the field, such as spec.template.spec.containers[name=web].image. It is empty if the conflict is about the whole
	// resource.
	// +optional
	Path string `json:"path,omitempty"`
	// base, ours and theirs are the values in the old upstream, here and in the new upstream, as YAML. A value that does not exist is
	// empty.
	// +optional
	Base string `json:"base,omitempty"`
	// +optional
	Ours string `json:"ours,omitempty"`
	// +optional
	Theirs string `json:"theirs,omitempty"`
}
