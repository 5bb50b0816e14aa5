// Package version tells which build of Wheelwright a program is.
package version

// Version is set by the linker: make programs gives it the version of the image.
var Version = "dev"

// ClaimName is the name of the ClusterClaim by which agents tell the hub their version.
const ClaimName = "version.wheelwright.dev"
