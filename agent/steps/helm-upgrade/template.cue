// Upgrades a Helm release, or makes it.

parameters: {
	// The chart: its name in the repository, an oci:// reference, or a path in a directory that the agent's operator allows.
	chart: string
	// URL of a chart repository. Left out for oci:// and paths.
	repository?: string
	// Of a repository, the default is the latest; a registry needs one.
	version?: string
	// Expected digest of the chart archive or of its OCI manifest, as sha256:HEX.
	digest?: string
	// A Secret of the Component's namespace with username and password.
	credentialsSecretRef?: {name: string}
	// A Secret of the Component's namespace with certificates in ca.crt, trusted beside the system's.
	caSecretRef?: {name: string}
	// Takes any certificate of the repository or registry.
	insecureSkipTLSVerify?: bool
	// As in the chart's values.yaml. They stand in the place of those of the last revision.
	values?: {...}
	// Passes the numbers in values as floats, as Helm does for a values file. By default, whole numbers are integers.
	floatValues?: bool
	// With floatValues, JSON pointers of the numbers in values that stay integers, as with --set.
	integerValues?: [...=~"^/"]
	// Changes to the objects and hooks that the chart renders, as in the patches of a kustomization.
	patches?: [...{
		// A strategic merge patch or a JSON 6902 patch, as YAML or JSON.
		patch: string & !=""
		// The objects to patch. All fields but the selectors are regular expressions. Defaults to the object that the patch names.
		target?: {group?: string, version?: string, kind?: string, name?: string, namespace?: string, labelSelector?: string, annotationSelector?: string}
		// What a strategic merge patch may change of its target.
		options?: {allowNameChange?: bool, allowKindChange?: bool}
		// Allow the patch to match nothing.
		optional?: bool
	}]
	// Namespace to install the chart into. Defaults to that of the Component, which keeps the records of the release in any case.
	targetNamespace?: =~"^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$"
	// Create targetNamespace if it is missing. It is never deleted.
	createNamespace?: bool
	// Run the chart's tests once for each revision, when its objects are healthy. The release is healthy only after they have passed.
	test?: bool
	// Time limit for all tests together. Defaults to 5m.
	testTimeout?: string
	// Name of the release. Default: the Component's.
	release?: string
	// Bounds each part of the operation: hooks, waiting, and rolling back.
	timeout?: string
	// Waits until Helm finds the objects ready.
	wait?: bool
	// Rolls back an upgrade that fails, and uninstalls what fails to install. It waits, as wait does.
	rollbackOnFailure?: bool
	// Whether a release that is not there is made. Default true.
	install?: bool
	// Leaves out the CRDs of a chart that is installed.
	skipCRDs?: bool
	// Runs no hooks of the chart.
	disableHooks?: bool
	// How many revisions are kept. Default 10.
	maxHistory?: int & >=1
	// Takes a release that somebody else made, and objects that are there already.
	takeOver?: bool
	// Restores objects of the release that are changed or deleted.
	correctDrift?: bool
	// Upgrades the chart's CRDs, and never deletes or downgrades them.
	upgradeCRDs?: bool
	// Does not validate values against the chart's values.schema.json.
	skipSchemaValidation?: bool
	// Manages the release as the helm type does: pins the chart, keeps CRDs, recovers from failed revisions, and uninstalls the
	// Component's other releases.
	managed?: bool
}

#do: "helm-upgrade"
$params: {
	parameters
	namespace: context.namespace
}
