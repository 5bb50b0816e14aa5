package v1alpha1

import "k8s.io/apimachinery/pkg/types"

// ReleaseVersion describes a release by its charts, commit and images. It is only informational.
type ReleaseVersion struct {
	// revision is the number of the released revision in the Space's own package.
	Revision int64 `json:"revision"`
	// uid of that PackageRevision.
	// +optional
	UID types.UID `json:"uid,omitempty"`
	// hash of the release.
	// +optional
	Hash string `json:"hash,omitempty"`
	// baseRevision is the revision of the base Space that it derives from, which is the number that wheel deploy printed. It is absent
	// if that revision cannot be found.
	// +optional
	BaseRevision int64 `json:"baseRevision,omitempty"`
	// commit is the git commit that introduced its content.
	// +optional
	Commit string `json:"commit,omitempty"`
	// ref is the branch or tag of that commit, such as refs/heads/main.
	// +optional
	Ref string `json:"ref,omitempty"`
	// charts that its components install, at most 16.
	// +listType=atomic
	// +optional
	Charts []ChartVersion `json:"charts,omitempty"`
	// images of its containers on the clusters that were selected when it was released, at most 32.
	// +listType=atomic
	// +optional
	Images []string `json:"images,omitempty"`
	// incomplete says why charts or images may be missing from these lists.
	// +optional
	Incomplete string `json:"incomplete,omitempty"`
	// applications has the revision that each of its Applications had with it, by name.
	// +optional
	Applications map[string]int64 `json:"applications,omitempty"`
}

// ChartVersion identifies a Helm chart.
type ChartVersion struct {
	// name of the chart.
	Name string `json:"name"`
	// version of the chart.
	// +optional
	Version string `json:"version,omitempty"`
	// appVersion is the version of the application that the chart installs.
	// +optional
	AppVersion string `json:"appVersion,omitempty"`
}

// ReleasedVersion returns the entry of status.versions for status.release, or nil if the hub has not recorded it yet.
func (s *Space) ReleasedVersion() *ReleaseVersion {
	release, versions := s.Status.Release, s.Status.Versions
	if release == nil || len(versions) == 0 || versions[0].UID != release.UID || versions[0].Hash != release.Hash {
		return nil
	}
	return &versions[0]
}
