// Package capability names the features that an agent may lack. Agents ignore unknown signed fields, so they advertise
// their capabilities in a ClusterClaim, and the hub withholds content that needs a missing one. Start with Claim and
// Missing.
package capability

import (
	"slices"
	"strings"

	clusterv1 "open-cluster-management.io/api/cluster/v1"
)

// ClaimName is the ClusterClaim that lists an agent's capabilities, separated by commas.
const ClaimName = "capabilities.wheelwright.dev"

// Capabilities. A released name never changes its meaning.
const (
	// Chunks: the agent reads spec.content of a Component.
	Chunks = "chunks"
	// Helm: the Helm steps have the parameters that the helm type uses, and releases count toward health.
	Helm = "helm"
	// JobManifests: the step run-job takes a whole Job in manifest.
	JobManifests = "job-manifests"
	// SecretCopies: the agent honors spec.copies of an EncryptedSecret.
	SecretCopies = "secret-copies"
	// Secrets: the agent decrypts EncryptedSecrets, and honors spec.secrets of a Component.
	Secrets = "secrets"
	// IgnoreFields: the agent honors spec.ignoreFields of a Component.
	IgnoreFields = "ignore-fields"
	// Diagnostics: the agent answers the Cause query.
	Diagnostics = "diagnostics"
	// DataPatches: traits can patch outputs with strategic merge patches and JSON patches.
	DataPatches = "data-patches"
	// DeletionProtection: the agent honors spec.deletionProtection of a Component.
	DeletionProtection = "deletion-protection"
	// FullNames: fromDependency finds a Component whose name does not start with its Application's name.
	FullNames = "full-names"
	// Steps: the agent runs the workflow step definitions of a snapshot.
	Steps = "steps"
	// SharedDefinitions: the agent reads a definitionSnapshot from a chunk. The hub uses this format only for agents that have it.
	SharedDefinitions = "shared-definitions"
	// Handover: the agent passes objects between Components, as the hub's handover statements ask. No content requires it.
	Handover = "handover"
	// TypedSources: fromSource can have a type.
	TypedSources = "typed-sources"
	// HealthRules: the agent honors spec.healthRules of a Component.
	HealthRules = "health-rules"
	// CrashDetection: a Component stays unhealthy between the restarts of a crashing container. No content requires it.
	CrashDetection = "crash-detection"
	// Requests: the agent applies WorkflowRequests from the hub. No content requires it.
	Requests = "requests"
	// DriftPause: the agent applies WorkflowRequests with the action PauseDriftRepair. No content requires it.
	DriftPause = "drift-pause"
	// HelmValueTypes: the Helm steps have floatValues and integerValues. No content requires it: the helm type looks in context.capabilities.
	HelmValueTypes = "helm-value-types"
	// HelmPatches: the Helm steps have patches.
	HelmPatches = "helm-patches"
	// HelmTargetNamespace: the Helm steps have targetNamespace and createNamespace.
	HelmTargetNamespace = "helm-target-namespace"
	// HelmTests: the Helm steps have test and testTimeout.
	HelmTests = "helm-tests"
)

// supported are the capabilities of this build.
var supported = []string{
	Chunks,
	SharedDefinitions,
	Helm,
	Secrets,
	SecretCopies,
	JobManifests,
	IgnoreFields,
	Diagnostics,
	DataPatches,
	DeletionProtection,
	FullNames,
	Steps,
	Handover,
	TypedSources,
	HealthRules,
	CrashDetection,
	Requests,
	DriftPause,
	HelmValueTypes,
	HelmPatches,
	HelmTargetNamespace,
	HelmTests,
}

// Claim returns the value of the ClusterClaim for this build.
func Claim() string { return strings.Join(supported, ",") }

// Context returns context.capabilities of a workflow.
func Context() map[string]any {
	context := make(map[string]any, len(supported))
	for _, name := range supported {
		context[name] = true
	}
	return context
}

// ClaimOf returns the value that a cluster advertises. It is empty for nil, and for agents that predate capabilities.
func ClaimOf(cluster *clusterv1.ManagedCluster) string {
	if cluster == nil {
		return ""
	}
	for _, claim := range cluster.Status.ClusterClaims {
		if claim.Name == ClaimName {
			return claim.Value
		}
	}
	return ""
}

// Missing returns the required capabilities that a claim does not list.
func Missing(claim string, required ...string) []string {
	advertised := strings.Split(claim, ",")
	return slices.DeleteFunc(slices.Clone(required), func(name string) bool { return slices.Contains(advertised, name) })
}
