// Package release turns a published package into the objects that the hub delivers: Applications and
// ValdOperatorReleases.
//
// Start at Of in release.go, which classifies the objects of the package. application.go applies the Space's settings
// to Applications, manifests.go wraps plain objects in an Application, and order.go handles sync waves, hooks and
// dependencies.
package release
