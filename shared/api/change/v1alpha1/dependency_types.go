package v1alpha1

import packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"

// DependencyAccess configures the downloads that complete a package. The hub contacts only the hosts in its chart value dependencyHosts.
type DependencyAccess struct {
	// credentials are matched by address. The longest matching url wins.
	// +listType=map
	// +listMapKey=url
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Credentials []DependencyCredentials `json:"credentials,omitempty"`
	// repositories has the URL of each chart repository that a Chart.yaml refers to as @name or alias:name, by name.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Repositories map[string]string `json:"repositories,omitempty"`
}

// DependencyCredentials are the credentials for the dependencies at or below an address.
type DependencyCredentials struct {
	// url is a scheme, a host and optionally a path, such as https://github.com/example, oci://registry.example.com or ssh://git.example.com.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^(https?|oci|ssh)://[^/@?#\s]+(/[^?#\s]*)?$`
	URL string `json:"url"`
	// secretRef names a Secret in the Space's namespace, with the same keys as for a Repository.
	SecretRef packagev1alpha1.SecretRef `json:"secretRef"`
}

// DependencyType is what a dependency is downloaded as.
type DependencyType string

// The types of dependencies.
const (
	DependencyChart DependencyType = "Chart"
	DependencyGit   DependencyType = "Git"
	DependencyFile  DependencyType = "File"
)

// Dependency records one download that completed a package.
type Dependency struct {
	// type is Chart, Git or File.
	Type DependencyType `json:"type"`
	// url of the chart repository, the registry, the git repository or the file.
	URL string `json:"url"`
	// name of the chart.
	// +optional
	Name string `json:"name,omitempty"`
	// requested is the version or range of a chart, or the git ref.
	// +optional
	Requested string `json:"requested,omitempty"`
	// resolved is the version of the chart, or the commit.
	// +optional
	Resolved string `json:"resolved,omitempty"`
	// digest of the chart's archive, or of the file.
	// +optional
	Digest string `json:"digest,omitempty"`
	// followed is true for a range or a branch. The hub checks it at every poll, and publishes a revision when it resolves differently.
	// +optional
	Followed bool `json:"followed,omitempty"`
}
