// Package examples embeds the example manifests that the demos and tests run. Start with Quickstart.
package examples

import "embed"

// Quickstart is the folder quickstart: a definition, and an Application that uses it.
//
//go:embed quickstart/*.yaml
var Quickstart embed.FS

// Vald is the file vald/search.yaml: a ValdOperatorRelease for two clusters.
//
//go:embed vald/search.yaml
var Vald []byte

// ValdNamespace is the file vald/namespace.yaml: the hub prerequisites of the Vald example.
//
//go:embed vald/namespace.yaml
var ValdNamespace []byte

// ValdStandIn holds vald/valdrelease-crd.yaml and vald/chart, for clusters that do not run a real Vald.
//
//go:embed vald/valdrelease-crd.yaml vald/chart
var ValdStandIn embed.FS

// Packages is the folder packages: two versions of a blueprint.
//
//go:embed packages
var Packages embed.FS

// Change is the folder change: a component with its stages, and the ChangeWorkflow that its changes follow.
//
//go:embed change
var Change embed.FS

// GitOps is the file gitops/shop.yaml: one Space that follows git, with three stages and automatic orders.
//
//go:embed gitops/shop.yaml
var GitOps []byte
