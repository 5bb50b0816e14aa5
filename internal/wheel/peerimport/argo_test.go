package peerimport

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func argoApp(name, source, spec string) string {
	return "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: " + name + "}\nspec: {destination: {server: 'https://kubernetes.default.svc', namespace: shop}, " +
		"source: {repoURL: '" + repo + "', " + source + "}, " + spec + "}\n"
}

func argoSet(name, settings, generators, appName, source string) string {
	server := "'https://kubernetes.default.svc'"
	if name != "env" && name != "files" {
		server = map[bool]string{true: "'{{server}}'", false: "'{{.server}}'"}[settings == ""]
	}
	return "---\napiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: " + name + "}\nspec:\n  " + settings + "\n  generators: " + generators +
		"\n  template: {metadata: {name: " + appName + "}, spec: {destination: {server: " + server + ", namespace: shop}, source: {repoURL: '" + repo + "', " + source + "}}}\n"
}

func TestArgoAppOfApps(t *testing.T) {
	wave := func(name, number string) string {
		return name + ", annotations: {argocd.argoproj.io/sync-wave: '" + number + "'}"
	}
	result := importFiles(t, chart("chart", content.Files{
		"root.yaml":       argoApp("root", "path: apps, helm: {values: 'tag: v2'}", ""),
		"apps/Chart.yaml": "{apiVersion: v2, name: apps, version: 1.0.0}",
		"apps/templates/all.yaml": argoApp(wave("db", "-1"), "path: plain", `ignoreDifferences: [{kind: Secret, jsonPointers: [/data],
  jqPathExpressions: ['.webhooks[]?.clientConfig.caBundle', '.spec.containers[] | select(.name == "a") | .env', '.metadata.annotations["a/b"]']}]`) +
			argoApp("web.v1", "path: overlay, kustomize: {namePrefix: p-, images: ['web=registry.example.com:5000/web:{{ .Values.tag }}'], commonLabels: {team: a}}", "") +
			argoApp("plugin", "path: plain/deep, plugin: {name: a}", "") +
			argoApp("cache", "path: ignored", `sources: [
  {repoURL: registry.example.com/charts, chart: cache, targetRevision: 2.0.0, helm: {valueFiles: [$values/env/prod.yaml], valuesObject: {a: {b: 1}},
    parameters: [{name: a.c, value: '2'}, {name: list, value: 'x,y'}, {name: text, value: '3', forceString: true}]}},
  {repoURL: '`+repo+`', targetRevision: main, ref: values}]`),
		"plain/a.yaml": configMap("a"), "plain/deep/b.yaml": configMap("b"), "env/prod.yaml": "a: {}",
		"overlay/kustomization.yaml": "resources: [a.yaml]", "overlay/a.yaml": configMap("c"),
	}), Options{})
	const rest = "target: {clusters: [local]}, dependsOn: [{name: db}]"
	result.hasSpaces(map[string]string{
		"shop/db": `{git: {directory: plain, build: {kustomize: {resources: ['*.{yaml,yml,json}']}}}, target: {clusters: [local]},
  ignoreFields: [{kind: Secret, paths: [/data, /webhooks/*/clientConfig/caBundle, /spec/containers/a/env, /metadata/annotations/a~1b]}]}`,
		"shop/web-v1": `{git: {directory: overlay, build: {kustomize: {namePrefix: p-, images: [{name: web, newName: "registry.example.com:5000/web", newTag: v2}],
  labels: [{pairs: {team: a}, includeSelectors: true}]}}}, ` + rest + "}",
		"shop/plugin": "{git: {directory: plain/deep}, paused: true, " + rest + "}",
		"shop/cache": `{git: {branch: main, helm: {chart: "oci://registry.example.com/charts/cache", version: 2.0.0, releaseName: cache, takeOver: true,
  valuesFiles: [env/prod.yaml], values: {a: {b: 1, c: 2}, list: "x,y", text: "3"}, integerValues: [/a/c]}}, ` + rest + "}",
	})
	result.reports("spec.source.plugin: plugins are not run", "spec.source: it is left out")
	result.hasInOrder(result.steps, "applications.argoproj.io root -n argocd", "applications.argoproj.io db -n argocd", "APPLY", `"finalizers":null}}' && kubectl delete`)
}

func TestInputEncodings(t *testing.T) {
	app := argoApp("web", "path: web, directory: {recurse: false}, helm: {}", "")
	utf16 := "\xff\xfe" + strings.Join(strings.Split(app, ""), "\x00") + "\x00"
	parsed, err := parse("app.yaml", app)
	testkit.Must(t, err)
	for _, text := range []string{
		"\ufeff" + strings.ReplaceAll(app, "\n", " # a comment\r\n"), utf16, string(parsed[0].json), `{apiVersion: v1, kind: List, items: [` + string(parsed[0].json) + "]}",
	} {
		importFiles(t, chart("web", content.Files{"app.yaml": text}), Options{}).
			hasSpaces(map[string]string{"shop/web": "{git: {directory: web, helm: {releaseName: web, takeOver: true}}, target: {clusters: [local]}}"})
	}
}

func TestArgoGenerators(t *testing.T) {
	const prod = "{clusters: {selector: {matchLabels: {env: prod, argocd.argoproj.io/secret-type: cluster}}}}"
	files := chart("chart", content.Files{
		"sets.yaml": argoSet("site", "", "["+prod+"]", "'{{name}}-site'",
			"path: chart, helm: {valueFiles: ['../values/{{metadata.labels.region}}.yaml'], values: 'host: {{name}}.example.com'}") +
			argoSet("overlays", "goTemplate: true", "[{clusters: {}}]", "'{{.name}}-web'", `path: 'overlays/{{index .metadata.labels "env"}}'`) +
			argoSet("addons", "", "[{matrix: {generators: [{git: {repoURL: '"+repo+"', directories: [{path: 'addons/*'}, {path: addons/off, exclude: true}]}}, "+prod+"]}}]",
				"'{{path.basename}}-{{name}}'", "path: '{{path}}'") +
			argoSet("files", "goTemplate: true", "[{git: {repoURL: '"+repo+"', files: [{path: '**/app.json'}]}}, {list: {elements: [{app: {name: listed}, path: {path: addons/off}}]}}, {pullRequest: {a: b}}]",
				"'{{.app.name | upper | lower}}'", "path: '{{.path.path}}'") +
			argoSet("computed", "goTemplate: true", "["+prod+"]", "computed", `path: 'overlays/{{if eq .name "eu"}}prod{{else}}dev{{end}}'`),
		"values/west.yaml": "a: 1", "overlays/dev/a.yaml": configMap("a"), "overlays/prod/a.yaml": configMap("a"),
		"addons/dns/a.yaml": configMap("dns"), "addons/off/a.yaml": configMap("off-"), "teams/a/app.json": `{"app": {"name": "team"}}`, "teams/a/a.yaml": configMap("team"),
	})
	const inProd = "target: {clusterSelector: {matchLabels: {env: prod}}}"
	result := importFiles(t, files, Options{})
	result.hasSpaces(map[string]string{
		"shop/site": `{git: {directory: chart, helm: {takeOver: true}}, valuesFiles: ['../values/${labels.region}.yaml'], overrides: [{components: [{name: chart,
  properties: {releaseName: {fromCluster: {template: '${name}-site'}}, values: {host: {fromCluster: {template: '${name}.example.com'}}}}}]}], ` + inProd + "}",
		"shop/web-dev":  "{git: {directory: overlays/dev}, target: {clusterSelector: {matchLabels: {env: dev}}}}",
		"shop/web-prod": "{git: {directory: overlays/prod}, " + inProd + "}",
		"shop/dns":      "{git: {directory: addons/dns}, " + inProd + "}",
		"shop/team":     "{git: {directory: teams/a}, paused: true, target: {clusters: [local]}}",
		"shop/listed":   "{git: {directory: addons/off}, paused: true, target: {clusters: [local]}}",
	})
	result.reports("spec.generators[2].pullRequest: Spaces are not generated", `computes with a value of the cluster in {{if eq .name "eu"}}`)
	result.hasInOrder(result.steps, "applicationsets.argoproj.io site", "applications.argoproj.io '${name}-site'", "applicationsets.argoproj.io site -n argocd --cascade=orphan")

	cluster := func(name, env string) clusterv1.ManagedCluster {
		return clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"env": env}}}
	}
	files["sets.yaml"] = argoSet("merged", "goTemplate: true", `[{merge: {mergeKeys: [name], generators: [{clusters: {selector: {matchLabels: {env: prod}}, values: {dir: prod}}},
    {list: {elements: [{name: canary, values: {dir: dev}}]}}]}}]`, "'web-{{.name}}'", "path: 'overlays/{{.values.dir | lower}}'")
	importFiles(t, files, Options{ManagedClusters: []clusterv1.ManagedCluster{cluster("eu", "prod"), cluster("us", "prod"), cluster("canary", "prod"), cluster("test", "dev")}}).
		hasSpaces(map[string]string{
			"shop/merged":     "{git: {directory: overlays/prod}, target: {clusters: [eu, us]}}",
			"shop/web-canary": "{git: {directory: overlays/dev}, target: {clusters: [canary]}}",
		})
}
