package peerimport

import (
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

func fluxObject(kind, metadata, spec string) string {
	group := map[string]string{kindKustomization: "kustomize", kindHelmRelease: "helm", "Alert": "notification"}[kind]
	if group == "" {
		group = "source"
	}
	return "---\napiVersion: " + group + ".toolkit.fluxcd.io/v1\nkind: " + kind + "\nmetadata: {" + metadata + "}\nspec: {" + spec + "}\n"
}

func fluxKustomization(name, spec string) string {
	return fluxObject(kindKustomization, "namespace: flux-system, name: "+name, "prune: true, sourceRef: {kind: GitRepository, name: flux-system}, "+spec)
}

// noOverrides holds the HelmRelease settings that match Wheelwright's defaults.
const noOverrides = "driftDetection: {mode: enabled}, upgrade: {crds: CreateReplace}, "

func TestFluxSharedSpacesAndOrder(t *testing.T) {
	files := content.Files{
		"infra/all.yaml": fluxObject("OCIRepository", "name: dns, namespace: dns", "url: 'oci://registry.example.com/dns', ref: {semver: 1.x}") +
			fluxObject(kindHelmRelease, "name: dns, namespace: dns", noOverrides+"chartRef: {kind: OCIRepository, name: dns}"),
		"apps/web/kustomization.yaml": "resources: [all.yaml]\nconfigMapGenerator: [{name: values, files: [values.yaml], options: {disableNameSuffixHash: true}}]",
		"apps/web/values.yaml":        "replicas: 2\n",
		"apps/web/all.yaml": fluxObject("HelmRepository", "name: charts", "url: 'https://charts.example.com/'") + fluxObject("Alert", "name: chat", "summary: a") +
			fluxObject(kindHelmRelease, "name: web", `chart: {spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}, targetNamespace: shop,
  timeout: 9m, values: {host: "${ENV}.example.com", big: 9007199254740993}, driftDetection: {ignore: [{paths: [/spec/replicas], target: {kind: (Deployment|StatefulSet)}}]},
  valuesFrom: [{kind: ConfigMap, name: values}, {kind: Secret, name: db, valuesKey: password, targetPath: db.password}],
  postRenderers: [{kustomize: {patches: [{patch: "- {op: remove, path: /a}", target: {kind: Job}}]}}]`),
		"unused/release.yaml": fluxObject(kindHelmRelease, "name: unused", ""),
	}
	for _, cluster := range []string{"dev", "prod"} {
		files["clusters/"+cluster+"/"+bootstrapFile] = fluxKustomization("flux-system", "path: ./clusters/"+cluster) +
			fluxObject("GitRepository", "name: flux-system, namespace: flux-system", "url: 'ssh://git@git.example.com/platform', ref: {branch: main}, interval: 1m")
		files["clusters/"+cluster+"/infra.yaml"] = fluxKustomization("infra", "path: infra")
	}
	files["clusters/prod/web.yaml"] = fluxKustomization("web", `path: ./apps/web, targetNamespace: shop, dependsOn: [{name: infra}], postBuild: {substitute: {ENV: prod}},
  healthCheckExprs: [{apiVersion: example.com/v1, kind: Database, current: status.ready}]`)
	result := importFiles(t, files, Options{Clusters: map[string]string{"prod": "prod-eu"}})
	const shared = "target: {clusters: [prod-eu]}, dependsOn: [{name: dns, namespace: dns}], healthRules: [{group: example.com, kind: Database, current: status.ready}]"
	result.hasSpaces(map[string]string{
		"dns/dns": "{git: {branch: main, helm: {chart: 'oci://registry.example.com/dns', version: 1.x, releaseName: dns, takeOver: true}}, target: {clusters: [dev, prod-eu]}}",
		"shop/web-resources": `{git: {branch: main, directory: apps/web, build: {kustomize: {namespace: shop}, variables: {ENV: prod},
  exclude: [{group: helm.toolkit.fluxcd.io}, {group: notification.toolkit.fluxcd.io}, {group: source.toolkit.fluxcd.io}]}}, ` + shared + "}",
		"shop/web": `{git: {branch: main, helm: {chart: web, repository: "https://charts.example.com", version: 1.0.0, releaseName: shop-web, takeOver: true,
  valuesFiles: [apps/web/values.yaml], values: {host: prod.example.com, big: 9007199254740993, db: {password: {fromSource: {kind: Secret, name: db, path: password}}}},
  patches: [{patch: "- {op: remove, path: /a}", optional: true, target: {kind: Job, annotationSelector: "!helm.sh/hook"}}]}},
  overrides: [{components: [{name: chart, properties: {correctDrift: false, upgradeCRDs: false, timeout: 9m}}]}],
  ignoreFields: [{kind: Deployment, paths: [/spec/replicas]}, {kind: StatefulSet, paths: [/spec/replicas]}], ` + shared + "}",
	})
	result.reports("Alert shop/chat: on prod-eu, not converted", "unused/release.yaml: skipped", "dependencyHosts: registry.example.com")
	result.hasInOrder(result.steps, "On prod-eu:", "\n    flux suspend kustomization flux-system -n flux-system", "\n    flux suspend kustomization web -n flux-system",
		"\n    flux suspend helmrelease web -n shop", "APPLY", `"prune":false}}' && kubectl delete kustomizations.kustomize.toolkit.fluxcd.io web -n flux-system`)
}

func TestFluxSecretsAreNeverCopied(t *testing.T) {
	result := importFiles(t, chart("chart", content.Files{
		"cluster/ks.yaml": fluxKustomization("app", "path: app, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}, {kind: Secret, name: vars}]}") +
			fluxKustomization("vars", "path: vars, targetNamespace: flux-system"),
		"vars/all.yaml": configMap("vars") + "data: {SIZE: small}\n---\napiVersion: v1\nkind: Secret\nmetadata: {name: vars}\nstringData: {TOKEN: hunter2, DOMAIN: hunter2}\n" +
			"---\napiVersion: v1\nkind: Secret\nmetadata: {name: sealed}\ndata: {a: 'ENC[AES256_GCM,data:hunter2]'}\nsops: {mac: a}\n",
		"app/all.yaml": configMap("a, namespace: shop") + "data: {a: '${SIZE} ${DOMAIN} ${DS_PROMETHEUS}'}\n" + fluxObject(kindHelmRelease, "name: web, namespace: shop",
			noOverrides+`chart: {spec: {chart: chart, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}, values: {a: "${TOKEN:=none}"},
  valuesFrom: [{kind: Secret, name: values}], dependsOn: [{name: elsewhere}]`),
	}), Options{Variables: map[string]string{"DOMAIN": "example.com"}})
	result.hasSpaces(map[string]string{
		"default/vars": `{git: {directory: vars, build: {kustomize: {namespace: flux-system}, exclude: [{kind: Secret, namespace: flux-system, name: sealed}]}},
  target: {clusters: [local]}}`,
		"shop/app": "{git: {directory: app, build: {variables: {DOMAIN: example.com, SIZE: small}, exclude: [{group: helm.toolkit.fluxcd.io}]}}, target: {clusters: [local]}}",
		"shop/web": "{git: {directory: chart, helm: {releaseName: web, takeOver: true, values: {a: '${TOKEN}'}}}, target: {clusters: [local]}, paused: true}",
	})
	result.reports("the variables TOKEN come from a Secret", "the values in Secret shop/values are not copied", "Secret flux-system/sealed: not converted",
		"the references to DS_PROMETHEUS stay", "the input has no HelmRelease shop/elsewhere")
	result.hasInOrder(result.steps, "\n    flux suspend kustomization app", "\n    # flux suspend helmrelease web", "\n    # kubectl patch helmreleases")
	if strings.Contains(result.output+result.report, "hunter2") {
		t.Errorf("a Secret is copied:\n%s%s", result.output, result.report)
	}
}

func TestUnconvertedFieldPausesChildren(t *testing.T) {
	release := func(name, values string) string {
		return fluxObject("HelmRepository", "name: "+name, "url: 'https://charts.example.com'") + fluxObject(kindHelmRelease, "name: "+name,
			noOverrides+"chart: {spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: "+name+"}}}, values: {"+values+"}")
	}
	result := importFiles(t, content.Files{
		"clusters/eu/ks.yaml": fluxKustomization("a", "path: a, targetNamespace: shop, kubeConfig: {secretRef: {name: other}}") +
			fluxKustomization("b", "path: b, targetNamespace: shop, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}"),
		"a/all.yaml": release("a", ""), "b/all.yaml": release("b", "script: 'echo $${HOME}'"),
	}, Options{Clusters: map[string]string{"us": "us-1"}})
	const chart = "target: {clusters: [eu]}, git: {helm: {repository: 'https://charts.example.com', chart: web, version: 1.0.0, takeOver: true, releaseName: "
	result.hasSpaces(map[string]string{"shop/a": "{paused: true, " + chart + "a}}}", "shop/b": "{" + chart + "b, values: {script: 'echo ${HOME}'}}}}"})
	result.reports("--cluster us has no effect")
}

func TestFluxArtifactGenerator(t *testing.T) {
	user := func(name, path string) string {
		return fluxObject(kindKustomization, "name: "+name, "prune: true, path: "+path+", sourceRef: {kind: ExternalArtifact, name: "+name+"}")
	}
	result := importFiles(t, content.Files{
		"ks.yaml": user("a", "./prod") + user("b", "out") + user("c", ".") + `---
apiVersion: source.extensions.fluxcd.io/v1beta1
kind: ArtifactGenerator
metadata: {name: all}
spec:
  sources: [{alias: repo, kind: GitRepository, name: flux-system}]
  artifacts:
  - {name: a, copy: [{from: "@repo/apps/**", to: "@artifact/"}]}
  - {name: b, copy: [{from: "@repo/apps/dev/", to: "@artifact/out/"}]}
  - {name: c, copy: [{from: "@repo/apps/dev/**", to: "@artifact/"}, {from: "@repo/apps/prod/**", to: "@artifact/"}]}
`, "apps/dev/a.yaml": configMap("a"), "apps/prod/a.yaml": configMap("a"),
	}, Options{})
	result.hasSpaces(map[string]string{
		"default/a": "{git: {directory: apps/prod}, target: {clusters: [local]}}", "default/b": "{git: {directory: apps/dev}, target: {clusters: [local]}}",
	})
	result.reports("default/c: not converted\n  not converted: the directory . of its artifact is not a copy of one directory")
}

func TestFluxSourcesAndCycles(t *testing.T) {
	other := func(name, source, spec string) string {
		return fluxObject("GitRepository", "name: "+name, "url: 'https://git.example.com/other.git', "+source) +
			fluxObject(kindKustomization, "name: "+name, "prune: true, path: deploy, sourceRef: {kind: GitRepository, name: "+name+"}, "+spec)
	}
	result := importFiles(t, content.Files{
		"all.yaml": other("a", "ref: {tag: shop/v1.2.3}, interval: 5m, secretRef: {name: git}", "serviceAccountName: team, targetNamespace: shop, suspend: true") +
			other("b", "ref: {commit: abc}", "") + other("c", "", "dependsOn: [{name: d}]") + other("d", "", "dependsOn: [{name: c}]"),
	}, Options{})
	const from = "repo: 'https://git.example.com/other.git', directory: deploy"
	result.hasSpaces(map[string]string{
		"default/a": "{git: {" + from + `, tagPrefix: shop/, semver: 1.2.3, poll: 5m0s, secretRef: {name: git}, build: {kustomize: {namespace: shop}}},
  serviceAccountName: team, paused: true, target: {clusters: [local]}}`,
		"default/b": "{git: {" + from + ", build: {kustomize: {}}}, paused: true, target: {clusters: [local]}}",
		"default/c": "{git: {" + from + ", branch: master, build: {kustomize: {}}}, dependsOn: [{name: d}], target: {clusters: [local]}}",
		"default/d": "{git: {" + from + ", branch: master, build: {kustomize: {}}}, paused: true, target: {clusters: [local]}}",
	})
	result.reports("cannot follow a commit", "wait for each other", "which is paused as it was")
}
