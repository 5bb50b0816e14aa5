package peerimport

import (
	"slices"
	"strings"
)

// equivalent is the advice for fields that are not converted.
type equivalent struct {
	// kinds and paths are space-separated lists. Empty kinds matches all.
	kinds, paths string
	// isHarmless is set if the same objects are delivered without the fields.
	isHarmless bool
	advice     string
}

const (
	harmless, blocking = true, false

	fluxSources = "GitRepository HelmRepository OCIRepository HelmChart"
	// Credentials are never copied.
	adviceCredentials = "cloud identities are not used. Create a Secret on the hub, and name it in spec.git.secretRef or in the property credentialsSecretRef"
)

var equivalents = []equivalent{
	{"", "metadata.labels metadata.annotations", harmless, "not copied to the Space"},

	{"Kustomization HelmRelease", "spec.interval spec.retryInterval", harmless, "drift is corrected when it happens, and failures are retried with backoff"},
	{"Kustomization HelmRelease", "spec.kubeConfig", blocking, "register that cluster with the hub, and select it in spec.target"},
	{"Kustomization HelmRelease", "spec.dependsOn.readyExpr", harmless, "a dependency counts when it is healthy. Use its spec.healthRules for other conditions"},
	{"Kustomization", "spec.timeout", harmless, "set progressDeadline in spec.target.rolloutStrategy"},
	{"Kustomization", "spec.force", harmless, "annotate the objects with core.wheelwright.dev/recreate-on-immutable. Jobs are replaced in any case"},
	{"Kustomization", "spec.deletionPolicy", harmless, "deleting the Space removes its objects, unless they have the annotation component.oam.dev/gc-strategy: retain"},
	{"Kustomization", "spec.decryption", harmless, "nothing is decrypted. Each encrypted object is listed, and left out"},
	{"Kustomization", "spec.validation spec.postBuild.substituteStrategy", harmless, "it has no effect on a Space"},
	{"Kustomization", "spec.patchesStrategicMerge spec.patchesJson6902", blocking, "write them as spec.git.build.kustomize.patches"},

	{"HelmRelease", "spec.chart.spec.interval spec.chart.spec.reconcileStrategy spec.chart.metadata", harmless,
		"a range is checked at every poll, and each change of a chart in git is delivered"},
	{"HelmRelease", "spec.install.remediation spec.install.strategy spec.upgrade.remediation spec.upgrade.strategy spec.upgrade.cleanupOnFail spec.rollback", harmless,
		"a failed release is retried. To roll back, set the property rollbackOnFailure, or onFailure in the rollout strategy"},
	{"HelmRelease", "spec.install.timeout spec.upgrade.timeout", harmless, "the property timeout applies to all actions"},
	{"HelmRelease", "spec.install.disableWait spec.install.disableWaitForJobs spec.upgrade.disableWait spec.upgrade.disableWaitForJobs spec.waitStrategy", harmless,
		"health is always assessed. Exempt a kind with ignore in spec.healthRules"},
	{"HelmRelease", "spec.upgrade.force", harmless, "annotate the objects with core.wheelwright.dev/recreate-on-immutable"},
	{"HelmRelease", "spec.uninstall", harmless, "deleting the Space uninstalls the release, with its hooks unless the property disableHooks is set"},
	{"HelmRelease", "spec.install.replace spec.install.disableOpenAPIValidation spec.upgrade.disableOpenAPIValidation spec.install.disableTakeOwnership " +
		"spec.upgrade.disableTakeOwnership spec.install.serverSideApply spec.upgrade.serverSideApply spec.persistentClient", harmless, "it has no effect on a Space"},
	{"HelmRelease", "spec.test.ignoreFailures spec.test.filters", blocking, "all tests run, and count. Remove spec.git.helm.test to run none"},
	{"HelmRelease", "spec.upgrade.preserveValues", blocking, "values replace the previous ones. Add the output of helm get values to spec.git.helm.values"},
	{"HelmRelease", "spec.postRenderers.kustomize.images", blocking, "set the images in the chart's values, or in spec.git.helm.patches"},
	{"HelmRelease", "spec.postRenderers.kustomize.patchesStrategicMerge spec.postRenderers.kustomize.patchesJson6902", blocking, "write them as spec.git.helm.patches"},
	{"HelmRelease " + fluxSources, "spec.verify spec.chart.spec.verify", blocking, "signatures are not verified. Pin a chart with the property digest, and protect the branch"},

	{fluxSources, "spec.interval spec.timeout spec.reconcileStrategy spec.gitImplementation", harmless, "the hub checks for new versions at each spec.git.poll"},
	{fluxSources, "spec.provider spec.serviceAccountName", blocking, adviceCredentials},
	{fluxSources, "spec.proxySecretRef", blocking, "set HTTPS_PROXY for the hub and the agents"},
	{fluxSources, "spec.insecure", blocking, "plain HTTP needs the agent's flag --helm-plain-http-host"},
	{fluxSources, "spec.passCredentials spec.accessFrom spec.sparseCheckout", harmless, "it has no effect on a Space"},
	{"GitRepository", "spec.recurseSubmodules spec.include", blocking, "commit the files, or refer to the other repository as a remote base or a chart dependency"},
	{"OCIRepository", "spec.layerSelector", harmless, "the artifact must be a Helm chart"},
	{"OCIRepository", "spec.ref.semverFilter", blocking, "narrow the range in spec.git.helm.version"},

	{"Application", "spec.syncPolicy.retry spec.syncPolicy.automated.allowEmpty spec.revisionHistoryLimit spec.info operation", harmless, "it has no effect on a Space"},
	{"Application", "spec.syncPolicy.managedNamespaceMetadata", harmless, "an existing Namespace keeps its labels. For new clusters, add the Namespace to the manifests"},
	{"Application", "spec.source", harmless, "it is left out, because spec.sources replaces it"},
	{"Application", "spec.source.plugin", blocking, "plugins are not run. Commit their output, or use a kustomization with helmCharts"},
	{"Application", "spec.source.directory.jsonnet", blocking, adviceJsonnet},
	{"Application", "spec.source.helm.fileParameters", blocking, "put the contents of the files into a values file"},
	{"Application", "spec.source.helm.version spec.source.helm.passCredentials spec.source.helm.kubeVersion spec.source.helm.apiVersions spec.source.name " +
		"spec.source.kustomize.version spec.source.kustomize.forceCommonLabels spec.source.kustomize.forceCommonAnnotations spec.source.helm.skipTests", harmless,
		"the built-in Helm and kustomize are used, and charts see the cluster's own APIs"},
	{"Application", "spec.source.kustomize.patches.path", blocking, "list the file in the kustomization, or put its text into patch"},
	{"Application", "spec.sourceHydrator", blocking, "set spec.git to the dry source. wheel diff --git shows the rendered changes of a pull request"},
	{"Application", "spec.ignoreDifferences.managedFieldsManagers", harmless, "fields that the manifests omit are left alone. List any others in spec.ignoreFields"},
	{"ApplicationSet", "spec.syncPolicy spec.preservedFields spec.ignoreApplicationDifferences spec.applyNestedSelectors spec.generators.git.requeueAfterSeconds " +
		"spec.generators.matrix.generators.git.requeueAfterSeconds spec.generators.merge.generators.git.requeueAfterSeconds", harmless,
		"it has no effect on a Space. With spec.deletionProtection, clusters lose their workloads only after confirmation"},
	{"ApplicationSet", "spec.strategy", blocking, "write the steps as spec.target.rolloutStrategy, or as stages in spec.workflow"},
	{"ApplicationSet", "spec.generators.pullRequest", blocking, "Spaces are not generated. Run wheel deploy from the pull request's pipeline"},
	{"ApplicationSet", "spec.generators.clusterDecisionResource", blocking, "name the OCM Placement in spec.target.placementRef"},
	{"ApplicationSet", "spec.generators.scmProvider spec.generators.plugin", blocking, "Spaces are not generated. Write one for each result"},

	{"Bundle", "namespaceLabels namespaceAnnotations", harmless, "an existing Namespace keeps its labels. For new clusters, add the Namespace to the manifests"},
	{"Bundle", "helm.force", harmless, "annotate the objects with core.wheelwright.dev/recreate-on-immutable"},
	{"Bundle", "helm.waitForJobs helm.takeOwnership helm.disableDNS helm.disableDependencyUpdate forceSyncGeneration", harmless, "it has no effect on a Space"},
	{"Bundle", "helm.valuesFrom", blocking, "read single values with fromSource, or commit the others as a values file"},
	{"Bundle", "rolloutStrategy", blocking, "write it as spec.target.rolloutStrategy"},
	{"Bundle", "ignore.conditions", harmless, "write them as spec.healthRules"},
	{"Bundle", "imageScans", blocking, adviceImages},
	{"Bundle", "overrideTargets", blocking, "set spec.target"},
	{"Bundle GitRepo", "clusterGroup clusterGroupSelector spec.clusterGroup spec.clusterGroupSelector", blocking, "select the group's clusters by their labels in spec.target"},
	{"Bundle GitRepo", "correctDrift spec.correctDrift", harmless, "drift is always corrected, unless a chart has the property correctDrift: false"},
	{"Bundle GitRepo", "keepResources deleteNamespace deleteCRDResources spec.keepResources spec.deleteNamespace", harmless,
		"deleting the Space removes its objects, except for Namespaces, CRDs in use, and those annotated to be retained"},
	{"GitRepo", "spec.forceSyncGeneration spec.disablePolling", harmless, "it has no effect on a Space"},
	{"GitRepo", "spec.helmSecretName spec.helmSecretNameForPaths spec.helmRepoURLRegex", blocking,
		"name a Secret in the property credentialsSecretRef, and in spec.git.dependencies.credentials"},
	{"GitRepo", "spec.caBundle spec.insecureSkipTLSVerify", blocking, "put the certificate into the Secret of spec.git.secretRef"},
}

const (
	adviceJsonnet = "Jsonnet is not evaluated. Commit its output"
	adviceImages  = "images are not scanned. Keep a tool that commits new tags, since each commit is delivered"
)

// otherKinds has the advice for the tools' kinds that deliver nothing.
var otherKinds = map[string]string{
	"Alert": "alert on the hub's metrics, and report to the git host with spec.git.commitStatus", "Provider": "report to the git host with spec.git.commitStatus",
	"Receiver": "enable the hub's receiver for push webhooks", "ImageRepository": adviceImages, "ImagePolicy": adviceImages, "ImageUpdateAutomation": adviceImages,
	"Bucket": "commit the files to git, or publish them with wheel pkg publish", "AppProject": "use RBAC on the hub, spec.serviceAccountName and ChangeWindows",
	"ResourceSet":              "import the objects that it has generated: kubectl get kustomizations,helmreleases -A -o yaml | wheel import -",
	"ResourceSetInputProvider": "Spaces are not generated. Write one for each result",
	"ClusterGroup":             "select clusters by their labels, or with a Placement", "HelmOp": "write a Space with spec.git.helm.chart",
}

func (e equivalent) isFor(kind string) bool {
	return e.kinds == "" || slices.Contains(strings.Fields(e.kinds), kind)
}

func findEquivalent(kind, path string) (equivalent, bool) {
	for _, entry := range equivalents {
		if entry.isFor(kind) && slices.Contains(strings.Fields(entry.paths), path) {
			return entry, true
		}
	}
	return equivalent{}, false
}

func hasNestedEquivalent(kind, path string) bool {
	return slices.ContainsFunc(equivalents, func(entry equivalent) bool {
		return entry.isFor(kind) && strings.Contains(" "+entry.paths, " "+path+".")
	})
}
