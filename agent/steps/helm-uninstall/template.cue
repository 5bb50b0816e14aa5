// Uninstalls a Helm release, and waits until its objects are gone. One that is not there is done with.

parameters: {
	// Name of the release. Default: the Component's.
	release?: string
	// Bounds each part of the operation: hooks, waiting, and rolling back.
	timeout?: string
	// Runs no hooks of the chart.
	disableHooks?: bool
	// Keeps the records of the release.
	keepHistory?: bool
	// Uninstalls a release that somebody else made.
	takeOver?: bool
	// Uninstalls all releases that the Component owns, whatever their names, and keeps their CRDs.
	managed?: bool
}

#do: "helm-uninstall"
$params: {
	parameters
	namespace: context.namespace
}
