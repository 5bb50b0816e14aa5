package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// PausedAnnotation pauses the rollout of a ValdOperatorRelease while it is "true". Vald defines the kind, which has no
// field for this.
const PausedAnnotation = "rollout.wheelwright.dev/paused"

// ValdOperatorReleaseSpec describes where and how to run Vald.
type ValdOperatorReleaseSpec struct {
	// infrastructure lists the clusters to run Vald on.
	// +listType=atomic
	Infrastructure []Infrastructure `json:"infrastructure"`

	// vectorEngine is the configuration of Vald.
	VectorEngine VectorEngine `json:"vectorEngine"`
}

// Progress counts phases.
type Progress struct {
	Total     int64 `json:"total"`
	Completed int64 `json:"completed"`
}

// ClusterCounts counts clusters. An absent count is 0.
type ClusterCounts struct {
	// desired is the number of clusters that should run Vald.
	// +optional
	Desired int64 `json:"desired"`
	// ready is the number of clusters that run Vald according to the current spec.
	// +optional
	Ready int64 `json:"ready"`
	// recovering is the number of clusters that have lost their health, and are within the progress deadline. Soaks pause for them
	// instead of restarting.
	// +optional
	Recovering int64 `json:"recovering,omitempty"`
}

// UnhealthyCluster is a cluster on which Vald is not healthy.
type UnhealthyCluster struct {
	// cluster is the name of the ManagedCluster.
	Cluster string `json:"cluster"`
	// reason why it is not healthy, in one word.
	Reason string `json:"reason"`
	// revision of the ValdRelease's delivery.
	// +optional
	Revision string `json:"revision,omitempty"`
	// wasHealthy is true if this revision has been healthy on the cluster. Its progress deadline then counts from the loss of health.
	// +optional
	WasHealthy bool `json:"wasHealthy,omitempty"`
}

// ValdOperatorReleaseStatus is the observed state of Vald on its clusters.
type ValdOperatorReleaseStatus struct {
	// observedGeneration is the generation that this status refers to.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// phase is the type of the condition in progress: WaitingClusterCreate, WaitingCreateVrs, or Completed.
	// +optional
	Phase string `json:"phase,omitempty"`

	// progress counts the phases that precede Completed.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// clusters counts the clusters that should run Vald, and those that do.
	// +optional
	Clusters ClusterCounts `json:"clusters,omitempty"`

	// unhealthyClusters lists clusters that get Vald and are not healthy, failed ones first, at most 50.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	// +optional
	UnhealthyClusters []UnhealthyCluster `json:"unhealthyClusters,omitempty"`

	// knownClusters are the active clusters of the spec that this namespace has been able to reach. If one of them no longer exists, it is gone
	// and not a typo, so it does not keep Vald from being deleted on other clusters.
	// +listType=atomic
	// +optional
	KnownClusters []string `json:"knownClusters,omitempty"`

	// conditions has one entry for each phase that was reached. Entries are never removed, and are all updated in each reconcile.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// ValdOperatorRelease runs a Vald cluster on each of several Kubernetes clusters.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=vor,categories=wheelwright
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Ready",type=integer,JSONPath=`.status.clusters.ready`
// +kubebuilder:printcolumn:name="Clusters",type=integer,JSONPath=`.status.clusters.desired`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ValdOperatorRelease struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec   ValdOperatorReleaseSpec   `json:"spec,omitempty"`
	Status ValdOperatorReleaseStatus `json:"status,omitempty"`
}

// ValdOperatorReleaseList is a list of ValdOperatorReleases.
//
// +kubebuilder:object:root=true
type ValdOperatorReleaseList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ValdOperatorRelease `json:"items"`
}
