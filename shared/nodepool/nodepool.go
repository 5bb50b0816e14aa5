package nodepool

// Types of pools.
const (
	// General nodes run everything.
	General = "general"
	// Agent nodes run only Vald agents.
	Agent = "agent"
)

// Label names, without the optional prefix.
const (
	Namespace = "namespace"
	Type      = "type"
	Role      = "role"
)

// Pools lists the node pools that a cluster has for a namespace.
type Pools struct {
	General, Agent bool
	// Unlisted is set if the claim was truncated, so more pools may exist.
	Unlisted bool
}

// Label returns the label key for name, with an optional prefix.
func Label(prefix, name string) string {
	if prefix == "" {
		return name
	}
	return prefix + "/" + name
}
