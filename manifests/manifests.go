// Package manifests embeds the CRDs, RBAC and Deployments that Wheelwright installs. See FS. The folders hub and agent
// are kustomizations, which 'make generate' renders from the charts.
package manifests

import "embed"

// FS holds the hub and agent kustomizations.
//
//go:embed hub/*.yaml agent/*.yaml
var FS embed.FS
