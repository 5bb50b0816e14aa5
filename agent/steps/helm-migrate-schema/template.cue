// Applies the CRDs of the chart that a Component moves to, which an upgrade by Helm would leave as they are. Nothing is removed,
// and objects are left as they are stored.

parameters: {
	// API lines of the Component. Nothing is done where they are the same.
	fromVersion: string
	toVersion:   string
	// Parameters before and after. The chart is taken from toParams where it is not given beside them.
	fromParams: {...}
	toParams: {...}
	// The chart: its name in the repository, an oci:// reference, or a path in a directory that the agent's operator allows.
	chart?: string
	// URL of a chart repository. Left out for oci:// and paths.
	repository?: string
	// Of a repository, the default is the latest; a registry needs one.
	version?: string
	// Expected digest of the chart archive or of its OCI manifest, as sha256:HEX.
	digest?: string
	// Values that enable or disable subcharts. Default: those in toParams.
	values?: {...}
	// A Secret of the Component's namespace with username and password.
	credentialsSecretRef?: {name: string}
	// A Secret of the Component's namespace with certificates in ca.crt, trusted beside the system's.
	caSecretRef?: {name: string}
	// Takes any certificate of the repository or registry.
	insecureSkipTLSVerify?: bool
	// Name of the release. Default: the Component's.
	release?: string
	// Bounds each part of the operation: hooks, waiting, and rolling back.
	timeout?: string
}

#do: "helm-migrate-schema"
$params: {
	parameters
	namespace: context.namespace
}
