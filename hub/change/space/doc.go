// Package space releases the packages of Spaces: it applies what a package becomes on the hub, and sums up how that stands on the clusters.
//
// controller.go reconciles Spaces, due.go says whether there is something to release and what keeps it, apply.go writes the objects,
// reading.go reads them back, and removal.go takes away what is no longer released.
package space
