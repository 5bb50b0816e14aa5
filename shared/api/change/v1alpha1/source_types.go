package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const (
	// FetchAnnotation on a Space that follows git triggers a fetch whenever its value changes.
	FetchAnnotation = "change.wheelwright.dev/fetch"
	// SourceLabel is on the package revisions that the hub created from a commit or as a clone, with the name of the Space. Only the hub sets it.
	SourceLabel = "change.wheelwright.dev/source"
)

// GitSource is a directory of a git repository with manifests, a kustomization, a Helm chart or a package. The hub only reads it.
// +kubebuilder:validation:XValidation:rule="!has(self.branch) || !has(self.semver)",message="set either branch or semver, not both"
// +kubebuilder:validation:XValidation:rule="!has(self.tagPrefix) || has(self.semver)",message="tagPrefix needs semver"
// +kubebuilder:validation:XValidation:rule="!has(self.build) || !has(self.helm)",message="build does not apply to charts: use helm.values and helm.patches"
type GitSource struct {
	// repo is the address of the repository, such as https://github.com/example/shop.git or git@github.com:example/shop.git.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Repo string `json:"repo"`
	// branch to follow. Defaults to the default branch of the repository.
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Branch string `json:"branch,omitempty"`
	// semver follows the highest tag in a range, such as ">=1.2.0 <2.0.0" or "1.x", instead of a branch. Tags have the form 1.2.3 or v1.2.3.
	// Prereleases match only a range that names one, such as ">=1.0.0-0".
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Semver string `json:"semver,omitempty"`
	// tagPrefix comes before the version in each tag, such as "shop/" for shop/v1.2.3.
	// +kubebuilder:validation:MaxLength=255
	// +optional
	TagPrefix string `json:"tagPrefix,omitempty"`
	// directory to deliver. Defaults to the root. A kustomization may refer to other directories of the same repository.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Directory string `json:"directory,omitempty"`
	// secretRef names a Secret with credentials, with the same keys as for a Repository. Read access is enough.
	// +optional
	SecretRef *packagev1alpha1.SecretRef `json:"secretRef,omitempty"`
	// poll is the interval between checks for new commits. Defaults to 1m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s')",message="poll must be a duration of at least 1s, such as 30s or 5m"
	// +optional
	Poll *metav1.Duration `json:"poll,omitempty"`
	// revisionHistoryLimit is how many published revisions are kept, of this Space and of each of its variants. Older ones that the hub made
	// are deleted once no release, variant or open ChangeOrder needs them. Defaults to 20.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=1000
	// +optional
	RevisionHistoryLimit int32 `json:"revisionHistoryLimit,omitempty"`
	// helm configures the release if the directory is a Helm chart, or names a remote chart.
	// +optional
	Helm *GitHelm `json:"helm,omitempty"`
	// build changes the objects if the directory is a kustomization or has manifests.
	// +optional
	Build *GitBuild `json:"build,omitempty"`
	// dependencies configures how the hub downloads chart dependencies, remote kustomize bases and the charts of kustomizations.
	// +optional
	Dependencies *DependencyAccess `json:"dependencies,omitempty"`
	// commitStatus has the hub set one status for each stage on the commits that change the Space's content.
	// +optional
	CommitStatus *CommitStatusSpec `json:"commitStatus,omitempty"`
}

// GitHelm configures the release of a Helm chart in git.
// +kubebuilder:validation:XValidation:rule="!has(self.chart) || has(self.version)",message="chart needs version"
// +kubebuilder:validation:XValidation:rule="!has(self.version) || has(self.chart)",message="version needs chart"
// +kubebuilder:validation:XValidation:rule="!has(self.repository) || has(self.chart)",message="repository needs chart"
// +kubebuilder:validation:XValidation:rule="!has(self.chart) || has(self.repository) || self.chart.startsWith('oci://')",message="chart needs repository, or must be an oci:// reference"
type GitHelm struct {
	// chart is a name in repository, or an oci://host/path/name reference. With it, the directory holds only values files, and
	// without a directory, the hub reads only those that are named.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^[^./]`
	// +optional
	Chart string `json:"chart,omitempty"`
	// repository is the URL of the chart repository.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Repository string `json:"repository,omitempty"`
	// version of the chart, or a range such as 1.x. The hub checks a range at every poll, and publishes a revision for each new match.
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Version string `json:"version,omitempty"`
	// releaseName defaults to the name of the Space.
	// +kubebuilder:validation:MaxLength=53
	// +optional
	ReleaseName string `json:"releaseName,omitempty"`
	// takeOver adopts an existing Helm release of that name.
	// +optional
	TakeOver bool `json:"takeOver,omitempty"`
	// valuesFiles are files of the same commit, relative to the root of the repository. Later files take precedence.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=1024
	// +optional
	ValuesFiles []string `json:"valuesFiles,omitempty"`
	// values take precedence over valuesFiles.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Values *runtime.RawExtension `json:"values,omitempty"`
	// integerValues are JSON pointers of the numbers that the chart gets as integers, as with helm --set. It gets all others as floats.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=1024
	// +kubebuilder:validation:items:Pattern=`^/`
	// +optional
	IntegerValues []string `json:"integerValues,omitempty"`
	// patches change the objects and hooks that the chart renders.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Patches []corev1alpha1.HelmPatch `json:"patches,omitempty"`
	// targetNamespace is the namespace on the clusters that the chart is installed into. Defaults to the namespace of the Application, which
	// keeps the records of the release in any case.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +optional
	TargetNamespace string `json:"targetNamespace,omitempty"`
	// createNamespace creates targetNamespace if it is missing. It is never deleted.
	// +optional
	CreateNamespace bool `json:"createNamespace,omitempty"`
	// test runs the chart's tests once for each revision of the release, which is healthy only after they have passed.
	// +optional
	Test bool `json:"test,omitempty"`
	// testTimeout is the time limit for all tests together. Defaults to 5m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('1h')",message="testTimeout must be a duration from 1s to 1h, such as 10m"
	// +optional
	TestTimeout *metav1.Duration `json:"testTimeout,omitempty"`
}

// GitSourceStatus is what the hub last read from git. The condition SourceReady reports the result.
type GitSourceStatus struct {
	// ref is the branch or tag, such as refs/heads/main.
	// +optional
	Ref string `json:"ref,omitempty"`
	// commit that ref pointed to.
	// +optional
	Commit string `json:"commit,omitempty"`
	// packageRevision has the content of that commit. It comes from an earlier commit if the content is the same, and is empty if the
	// commit cannot be read as a package.
	// +optional
	PackageRevision string `json:"packageRevision,omitempty"`
	// skipped lists the files of that commit's directory that are left out of the package, with one entry for each reason. The revision's
	// status.notDelivered lists those that are in the package and are not delivered.
	// +optional
	// +listType=atomic
	Skipped []string `json:"skipped,omitempty"`
	// dependencies are the downloads that completed the last valid commit, with what each version, range, tag or branch resolved to.
	// +optional
	// +listType=atomic
	Dependencies []Dependency `json:"dependencies,omitempty"`
	// parts is a hash of the paths and values files that the commit was read for.
	// +optional
	Parts string `json:"parts,omitempty"`
	// lastHandledFetch is the value of the annotation change.wheelwright.dev/fetch at the last fetch.
	// +optional
	LastHandledFetch string `json:"lastHandledFetch,omitempty"`
	// failedCommit is a newer commit whose files or dependencies cannot be downloaded. The hub keeps trying.
	// +optional
	FailedCommit string `json:"failedCommit,omitempty"`
}
