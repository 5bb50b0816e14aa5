// Package version identifies the Wheelwright build. See Version.
package version

// Version is set by the linker. "make programs" sets it to the image version.
var Version = "dev"

// ClaimName is the name of the ClusterClaim in which agents report their version to the hub.
const ClaimName = "version.wheelwright.dev"
