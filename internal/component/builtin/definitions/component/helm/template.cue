// Installs a Helm chart and keeps the objects of its release healthy.

parameters: {
	// The chart: a name in repository, an oci://host/path/name reference, or a directory of the package, such as ./chart.
	chart: string & !=""
	// URL of the chart repository.
	repository?: string
	// Exact version of the chart, such as 1.2.3. Required for a repository or registry.
	version?: =~"^v?[0-9]+\\.[0-9]+\\.[0-9]+([-+][0-9A-Za-z.+-]+)?$"
	// Expected digest of the chart archive or of its OCI manifest, as sha256:HEX.
	digest?: =~"^sha256:[0-9a-f]{64}$"
	// Overrides for the chart's values.yaml. Numbers are floats, as in a values file.
	values?: {...}
	// JSON pointers of the numbers in values that are integers, as with --set, such as /image/tag.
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
	// Name of the release. Defaults to the name of the Component.
	releaseName?: string
	// Adopt a release or objects that already exist.
	takeOver?: bool
	// A Secret in the Component's namespace with the keys username and password.
	credentialsSecretRef?: {name: string}
	// A Secret in the Component's namespace with additional trusted certificates in ca.crt.
	caSecretRef?: {name: string}
	// Accept any certificate from the repository or registry.
	insecureSkipTLSVerify?: bool
	// Restore objects of the release that are changed or deleted.
	correctDrift: *true | bool
	// Upgrade the CRDs in the chart's crds directory. They are never deleted or downgraded.
	upgradeCRDs: *true | bool
	// Neither install nor upgrade the CRDs in the chart's crds directory.
	skipCRDs?: bool
	// Do not validate values against the chart's values.schema.json.
	skipSchemaValidation?: bool
	// Do not run the chart's hooks.
	disableHooks?: bool
	// Time limit for each hook, for waiting and for a rollback. Defaults to 5m.
	timeout?: string
	// Wait for the objects to be ready before running post-install and post-upgrade hooks.
	wait?: bool
	// Roll back a failed upgrade, and uninstall a failed install. Implies wait.
	rollbackOnFailure?: bool
	// Number of Helm revisions to keep. Defaults to 10.
	maxHistory?: int & >=1

	if repository != _|_ {
		version!: _
	}
	if (*(chart =~ "^oci://") | false) {
		version!: _
	}
}

// The workflow creates all objects, through Helm.
outputs: []
