package v1

// Supported keys of Infrastructure.NodePools.
const (
	// GeneralPool runs everything except agents, and also agents if they have no pool of their own.
	GeneralPool = "general"
	// AgentPool runs only agents.
	AgentPool = "agent"
)

// Infrastructure is a set of similar clusters. Each of them gets a ValdRelease.
type Infrastructure struct {
	// role of the clusters, such as hot, standby, blue or green. You can use any word. It becomes a label.
	Role string `json:"role"`

	// type of the clusters. You can use any word. It becomes a label.
	Type string `json:"type"`

	// active is true if the clusters get a ValdRelease.
	Active bool `json:"active"`

	// clusters that get a ValdRelease.
	// +listType=atomic
	Clusters []Cluster `json:"clusters"`

	// nodePools of each cluster: general, and agent if agents have their own nodes. They determine the size of the agents.
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="nodePools must have at least one pool: general, and agent where agents have nodes of their own"
	NodePools map[string]NodePool `json:"nodePools"`
}

// Cluster is one cluster.
type Cluster struct {
	// id is the name of the ManagedCluster. It can be empty until the cluster exists.
	ID string `json:"id"`

	// name becomes part of the name of the ValdRelease.
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="a cluster must have a name: it becomes part of the name of its ValdRelease"
	Name string `json:"name"`
}

// NodePool is a group of identical nodes.
type NodePool struct {
	Name string `json:"name"`

	// replicas is the number of nodes.
	Replicas int64 `json:"replicas"`

	// machineResource has the resources of each node.
	MachineResource MachineResource `json:"machineResource"`
}

// MachineResource has the resources of a node.
type MachineResource struct {
	// name of the machine type.
	Name string `json:"name"`

	// cpu as a Kubernetes quantity, such as 16 or 500m.
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="cpu must say how many cores a node has, such as 16"
	CPU string `json:"cpu"`

	// memory as a Kubernetes quantity, such as 32Gi.
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="memory must say how much a node has, such as 32Gi"
	Memory string `json:"memory"`

	// storage as a Kubernetes quantity, such as 200Gi. It has no effect.
	// +optional
	Storage string `json:"storage,omitempty"`
}
