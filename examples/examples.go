// Package examples holds the examples that programs and tests of this project run.
package examples

import "embed"

// Quickstart is the folder quickstart: a definition, and an application of it.
//
//go:embed quickstart/*.yaml
var Quickstart embed.FS

// Vald is the file vald/search.yaml: a ValdOperatorRelease for two clusters.
//
//go:embed vald/search.yaml
var Vald []byte

// ValdNamespace is the file vald/namespace.yaml: what that one needs on the hub.
//
//go:embed vald/namespace.yaml
var ValdNamespace []byte

// ValdStandIn is what a cluster needs on which no real Vald is to run: the file vald/valdrelease-crd.yaml, and the folder vald/chart.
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
