package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ApplicationDeliveries summarizes the ManifestWorks of an Application, for users who may not read them.
type ApplicationDeliveries struct {
	// clusters that have any of its Components, sorted by name.
	// +listType=atomic
	// +optional
	Clusters []string `json:"clusters,omitempty"`
	// components has one entry for each Component and the revision that it was delivered for.
	// +listType=atomic
	// +optional
	Components []DeliveredComponent `json:"components,omitempty"`
	// tooLarge is true if the other fields are omitted, because they would exceed 128 KiB.
	// +optional
	TooLarge bool `json:"tooLarge,omitempty"`
}

// DeliveredComponent is a Component that some clusters have from the same revision.
type DeliveredComponent struct {
	// fullName is the name of the Component on the clusters.
	FullName string `json:"fullName"`
	// clusters that have it, as indexes into deliveries.clusters, such as 0-4,7.
	Clusters string `json:"clusters"`
	// healthy are those of them that last reported it healthy, in the same format. They may be unreachable now.
	// +optional
	Healthy string `json:"healthy,omitempty"`
	// deleting is true if it is being deleted from them.
	// +optional
	Deleting bool `json:"deleting,omitempty"`
	// revision of the Application that it was delivered for. Later revisions may have the same content.
	// +optional
	Revision int64 `json:"revision,omitempty"`
	// clusterValues is the number of the stored record of the overrides and cluster values that it was built with.
	// +optional
	ClusterValues int64 `json:"clusterValues,omitempty"`
	// defaultServiceAccountName is the hub's default account, if it was delivered with one.
	// +optional
	DefaultServiceAccountName string `json:"defaultServiceAccountName,omitempty"`
	// digest of its content on all of these clusters. wheel diff uses it to verify content rebuilt from the revision.
	Digest string `json:"digest"`
	// lastWriteTime is when the hub last wrote it to any of these clusters.
	// +optional
	LastWriteTime *metav1.MicroTime `json:"lastWriteTime,omitempty"`
}
