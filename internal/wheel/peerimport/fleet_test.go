package peerimport

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestFleetBundles(t *testing.T) {
	result := importFiles(t, chart("web", content.Files{
		"repo.yaml": "apiVersion: fleet.cattle.io/v1alpha1\nkind: GitRepo\nmetadata: {name: apps, namespace: fleet-default}\n" +
			"spec: {repo: '" + repo + "', branch: main, paths: [web, raw], targets: [{clusterSelector: {}}]}",
		"web/fleet.yaml": `defaultNamespace: shop
dependsOn: [{name: apps-raw}]
helm: {valuesFiles: [extra.yaml], values: {host: "${ .ClusterName }.example.com", zone: global.fleet.clusterLabels.zone}}
diff: {comparePatches: [{apiVersion: apps/v1, kind: Deployment, name: web, operations: [{op: remove, path: /spec/replicas}]}]}
targetCustomizations:
- {name: prod, clusterSelector: {matchLabels: {env: prod}}, helm: {values: {size: 3}}}
- {name: rest, clusterSelector: {}, helm: {values: {size: 1}}}`,
		"web/extra.yaml": "a: 1",
		"raw/fleet.yaml": `namespace: shop
targetCustomizations:
- {name: edge, clusterSelector: {matchLabels: {env: edge}}, doNotDeploy: true}
- {name: dev, clusterSelector: {matchLabels: {env: dev}}, yaml: {overlays: [small]}}`,
		"raw/a.yaml": configMap("a"), "raw/b.yaml": configMap("b"), "raw/overlays/small/a_patch.yaml": "data: {size: small}", "raw/overlays/small/b.yaml": configMap("c"),
		"other/fleet.yaml": "helm: {repo: 'https://charts.example.com', chart: db, version: 1.0.0}\nrolloutStrategy: {maxUnavailable: 1}",
	}), Options{})
	result.hasSpaces(map[string]string{
		"shop/web": `{git: {branch: main, directory: web, helm: {releaseName: apps-web, takeOver: true,
  values: {host: {fromCluster: {template: '${name}.example.com'}}, zone: {fromCluster: {template: '${labels.zone}'}}}}}, valuesFiles: [extra.yaml],
  target: {clusterSelector: {}}, dependsOn: [{name: raw-default, optional: true}, {name: raw-dev, optional: true}],
  ignoreFields: [{group: apps, kind: Deployment, name: web, paths: [/spec/replicas]}], overrides: [
    {clusterSelector: {matchLabels: {env: prod}}, components: [{name: chart, properties: {values: {size: 3}}}]},
    {clusterSelector: {matchExpressions: [{key: env, operator: NotIn, values: [prod]}]}, components: [{name: chart, properties: {values: {size: 1}}}]}]}`,
		"shop/raw-dev": `{git: {branch: main, directory: raw, build: {kustomize: {resources: [a.yaml, overlays/small/b.yaml],
  patches: [{target: {kind: ConfigMap, name: a}, patch: "apiVersion: v1\ndata:\n  size: small\nkind: ConfigMap\nmetadata:\n  name: a\n"}]}}},
  target: {clusterSelector: {matchLabels: {env: dev}}}}`,
		"shop/raw-default": `{git: {branch: main, directory: raw, build: {kustomize: {resources: [a.yaml, b.yaml]}}},
  target: {clusterSelector: {matchExpressions: [{key: env, operator: NotIn, values: [edge, dev]}]}}}`,
		"default/other": "{git: {helm: {repository: 'https://charts.example.com', chart: db, version: 1.0.0, takeOver: true}}, paused: true, target: {clusterSelector: {}}}",
	})
	result.reports("rolloutStrategy: write it as spec.target.rolloutStrategy", "Fleet names the release after the GitRepo")
	result.hasInOrder(result.steps, `apps -n fleet-default --type merge -p '{"spec":{"keepResources":true}}'`, `"paused":true`, "\n    kubectl delete gitrepos.fleet.cattle.io apps")
}

func TestSelectionFirstMatchWins(t *testing.T) {
	var selections []selection
	for _, text := range []string{"a=1,b=1", "a in (1,2),!c", "b", "c notin (1)"} {
		selector, err := metav1.ParseToLabelSelector(text)
		testkit.Must(t, err)
		s, err := selecting(*selector)
		testkit.Must(t, err)
		selections = append(selections, s)
	}
	selections = append(slices.Insert(selections, 1, named("x")), selection{})
	for n := range 2 * 27 {
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: []string{"x", "y"}[n/27], Labels: map[string]string{}}}
		for key, value := range map[string]int{"a": n % 3, "b": n / 3 % 3, "c": n / 9 % 3} {
			if value > 0 {
				cluster.Labels[key] = []string{"", "1", "2"}[value]
			}
		}
		var got []int
		for i, s := range selections {
			parts, err := s.except(selections[:i])
			testkit.Must(t, err)
			for _, part := range parts {
				if part.matches(cluster) {
					got = append(got, i)
				}
			}
		}
		if want := slices.IndexFunc(selections, func(s selection) bool { return s.matches(cluster) }); !slices.Equal(got, []int{want}) {
			t.Errorf("%s with %v is in %v, want only %d", cluster.Name, cluster.Labels, got, want)
		}
	}
}
