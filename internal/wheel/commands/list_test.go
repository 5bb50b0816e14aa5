package commands

import (
	"encoding/json"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/overview"
	"wheelwright.dev/wheelwright/internal/platform/connection"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/version"
)

// seed creates an object with its status, in which HOME stands for the test's namespace and NOW for the time.
func (f *fixture) seed(text string) *unstructured.Unstructured {
	f.t.Helper()
	now, _ := metav1.Now().MarshalQueryParameter()
	object := &unstructured.Unstructured{}
	testkit.Must(f.t, yaml.Unmarshal([]byte(strings.NewReplacer("HOME", f.namespace, "NOW", `"`+now+`"`).Replace(text)), &object.Object))
	status := object.Object["status"]
	f.create(object)
	object.Object["status"] = status
	f.writeStatus(object)
	return object
}

func trueCondition(typ string) string {
	return "{type: " + typ + ", status: 'True', reason: Healthy, message: fine, lastTransitionTime: NOW}"
}

func TestListAndGetCluster(t *testing.T) {
	f := newFixture(t)
	t.Cleanup(func() { // the root command sets these for the process
		connection.Use(connection.Flags{})
		terminal.Namespace, terminal.Context = "", ""
	})
	f.seed(`{apiVersion: cluster.open-cluster-management.io/v1, kind: ManagedCluster, spec: {hubAcceptsClient: true},
  metadata: {name: HOME, labels: {team: HOME, cluster.open-cluster-management.io/clusterset: default}},
  status: {version: {kubernetes: v1.33.1}, clusterClaims: [{name: ` + version.ClaimName + `, value: v0.9.0}], conditions: [` + trueCondition("ManagedClusterConditionAvailable") + `]}}`)
	f.seed(`{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: shop, namespace: HOME}, spec: {package: {repository: default, name: shop}},
  status: {observedGeneration: 1, conditions: [` + trueCondition("Ready") + `,
    {type: SourceReady, status: 'False', reason: InvalidSource, message: "commit 9999999 of main: \e[2Joops.yaml", lastTransitionTime: NOW}]}}`)
	f.seed(`{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: shop-prod, namespace: HOME},
  spec: {package: {repository: default, name: shop-prod}, upstream: shop, target: {clusters: [other]}},
  status: {observedGeneration: 1, clusters: {desired: 1, healthy: 1}, conditions: [` + trueCondition("Ready") + `, ` + trueCondition("Healthy") + `],
    release: {revision: 2, packageRevision: p, contents: c, time: NOW, generation: 1, hash: feedfacefeedface},
    versions: [{revision: 2, baseRevision: 5, hash: feedfacefeedface, commit: abcdef0123, charts: [{name: shop, version: 1.2.0}], images: ["shop:7"]}]}}`)
	f.seed(`{apiVersion: core.wheelwright.dev/v1alpha1, kind: Application, metadata: {name: web, namespace: HOME},
  spec: {components: [{name: web, type: webservice, properties: {image: "web:1"}}], placement: {clusters: [HOME]}},
  status: {observedGeneration: 1, acceptedGeneration: 1, counts: {clusters: 1, desired: 1, healthy: 1}, rollout: {revision: 3, updated: 1, healthy: 1},
    deliveries: {clusters: [HOME], components: [{fullName: web-web, clusters: "0", healthy: "0", revision: 3, digest: d}]}, conditions: [` + trueCondition("Ready") + `]}}`)
	f.seed(`{apiVersion: core.wheelwright.dev/v1alpha1, kind: Application, metadata: {name: worker, namespace: HOME},
  spec: {components: [{name: main, type: worker}], placement: {clusters: [edge]}},
  status: {observedGeneration: 1, acceptedGeneration: 1, counts: {clusters: 1, desired: 1, unhealthy: 1}, rollout: {revision: 4, updated: 1},
    unhealthyComponents: [{component: main, cluster: edge, state: Unhealthy, reason: Unhealthy, revision: c0ffee, cause: the label is invalid, cannotApply: true}],
    deliveries: {clusters: [edge], components: [{fullName: worker-main, clusters: "0", revision: 4, digest: d}]},
    conditions: [{type: Ready, status: 'False', reason: Progressing, message: 0 of 1 healthy, lastTransitionTime: NOW}]}}`)
	testplane.Grant(t, clusterConfig, f.namespace, "reader", rbacv1.PolicyRule{APIGroups: []string{"core.wheelwright.dev"}, Resources: []string{"applications"}, Verbs: []string{"list"}})

	shop, web := "shop prod 5 shop-1.2.0 abcdef0 1/1 Blocked", "web - 3 - 1/1 Healthy"
	for _, tc := range []struct {
		args        string
		code        int
		has, hasNot []string
	}{
		{"list", 0, []string{"NAME STAGE REVISION VERSION HEALTHY STATUS UPDATED MESSAGE", shop, "commit 9999999 of main", web, "0/1 Failed - main on edge: the label is invalid"}, []string{"feedface", "shop:7", "NAMESPACE"}},
		{"list -A -o wide", 0, []string{"HOME " + shop, "space/shop-prod feedfacefeed shop:7", "application/web - web:1"}, nil},
		{"list --cluster HOME", 0, []string{"web 3 - 1/1 Healthy"}, []string{"shop"}},
		{"list --cluster mars", 1, []string{"there is no cluster mars"}, nil},
		{"list --cluster=", 1, []string{"must name a cluster"}, nil},
		{"list -o name", 1, []string{`unknown output "name"`}, nil},
		{"get application worker --as reader", 0, []string{"main edge Unhealthy 4 -"}, []string{"c0ffee"}},
		{"get application worker -o wide --as reader", 0, []string{"CLUSTERS UPDATED", "main edge Unhealthy 4 (c0ffee)"}, nil},
		{"get space shop", 0, []string{"False InvalidSource", "commit 9999999 of main"}, nil},
		{"why space shop-prod", exitNotHealthy, []string{"its upstream shop is not published: commit 9999999 of main"}, nil},
		{"why shop-prod", exitNotHealthy, []string{"its upstream shop is not published: commit 9999999 of main"}, nil},
		{"get cluster -l team=HOME", 0, []string{"NAME STATUS HEALTHY AGENT KUBERNETES AGE LABELS", "HOME NoAgent 1/1 v0.9.0 v1.33.1", "team=HOME"}, []string{"clusterset"}},
		{"get cluster HOME -o wide", 0, []string{"clusterset=default,team=HOME"}, nil},
		{"get clusters -l team=HOME -o name", 0, []string{"managedcluster.cluster.open-cluster-management.io/HOME"}, nil},
		{"get cluster HOME -o jsonpath={.status.version.kubernetes}", 0, []string{"v1.33.1"}, nil},
		{"get cluster mars", 1, []string{"there is no cluster mars"}, nil},
		{"get cluster -l ==", 1, []string{"--selector"}, nil},
		{"list --as reader", 0, []string{"web 3 - 1/1 Healthy"}, []string{"shop"}},
		{"list --as stranger", 1, []string{"ask for the role wheelwright-viewer"}, nil},
		{"list -A --as stranger", 1, []string{"omit -A"}, nil},
		{"get cluster --as stranger", 1, []string{"wheelwright-fleet-viewer"}, nil},
	} {
		out, code := f.wheel(rootCommand(), strings.Fields(strings.ReplaceAll(tc.args, "HOME", f.namespace))...)
		words := strings.ReplaceAll(strings.Join(strings.Fields(out), " "), f.namespace, "HOME")
		if problem := missing(words, tc.has...); problem != "" || code != tc.code {
			t.Errorf("%s: exit code %d, want %d; %s\n%s", tc.args, code, tc.code, problem, out)
		}
		for _, part := range tc.hasNot {
			if strings.Contains(words, part) {
				t.Errorf("%s shows %q:\n%s", tc.args, part, out)
			}
		}
	}

	out, _ := f.wheel(rootCommand(), "list", "-o", "json")
	var rows []overview.Row
	testkit.Must(t, json.Unmarshal([]byte(out), &rows))
	if len(rows) != 3 || rows[0].Commit != "abcdef0123" || rows[0].State != overview.Blocked || rows[0].Reason != "InvalidSource" || rows[1].Kind != "Application" {
		t.Errorf("the JSON is %s", out)
	}
	if out, _ := newFixture(t).wheel(rootCommand(), "list", "-o", "json"); out != "[]\n" {
		t.Errorf("the JSON of an empty namespace is %q", out)
	}
}
