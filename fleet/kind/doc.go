// Package kind starts a fleet of kind clusters with upstream OCM, and installs Wheelwright as users do: it builds and
// loads the image, installs the hub chart, and enables the addon. It needs Docker and clusteradm. Start with Up.
package kind
