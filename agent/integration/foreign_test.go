package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func (a *app) awaitJSON(apiVersion, kind, name, want string, path ...string) {
	a.t.Helper()
	testkit.Until(a.t, waitTimeout, fmt.Sprintf("%v of %s contains %s", path, kind, want), func() string {
		value, _, _ := unstructured.NestedFieldNoCopy(a.object(apiVersion, kind, name).Object, path...)
		if got := pretty(value); !strings.Contains(got, want) {
			return got
		}
		return ""
	})
}

// editAsPlatform applies a JSON patch that also changes the label "drift", and waits until the agent has restored that. The agent has then
// decided about the rest of the patch.
func (a *app) editAsPlatform(apiVersion, kind, name, operation string) {
	a.t.Helper()
	patch := fmt.Appendf(nil, `[%s, {"op": "replace", "path": "/metadata/labels/drift", "value": "some"}]`, operation)
	testkit.Must(a.t, a.client.Patch(a.t.Context(), a.object(apiVersion, kind, name), client.RawPatch(types.JSONPatchType, patch), client.FieldOwner("platform")))
	a.awaitJSON(apiVersion, kind, name, "none", "metadata", "labels", "drift")
}

func (a *app) wantJSON(apiVersion, kind, name, want string, path ...string) {
	a.t.Helper()
	value, _, _ := unstructured.NestedFieldNoCopy(a.object(apiVersion, kind, name).Object, path...)
	if got := pretty(value); !strings.Contains(got, want) {
		a.t.Fatalf("%v of %s is %s, want %s", path, kind, got, want)
	}
}

func TestAppendedEntriesAreKept(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		const webhooks, hookKind = "admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"
		deliver := func(secrets, expressions, tier string) {
			a.deliver(
				fmt.Sprintf(`{apiVersion: v1, kind: ServiceAccount, metadata: {name: web, labels: {drift: none}}, %s}`, secrets),
				fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: web, labels: {drift: none}}, spec: {ports: [{port: 80}], selector: {tier: %s}}}`, tier),
				fmt.Sprintf(`{apiVersion: %s, kind: %s, metadata: {name: %s, labels: {drift: none}}, webhooks: [{name: check.example.com, sideEffects: None,
  admissionReviewVersions: [v1], clientConfig: {service: {namespace: %[3]s, name: web}}, namespaceSelector: {matchExpressions: [%s]}}]}`, webhooks, hookKind, a.ns, expressions))
			a.awaitHealthy()
		}
		want := func(secrets, expressions, selector string) {
			t.Helper()
			a.wantJSON("v1", "ServiceAccount", "web", secrets, "imagePullSecrets")
			a.wantJSON(webhooks, hookKind, a.ns, `"matchExpressions":[`+expressions+`]`, "webhooks")
			a.wantJSON("v1", "Service", "web", selector, "spec", "selector")
		}
		const first, second = `{"key":"a","operator":"In","values":["x"]}`, `{"key":"b","operator":"Exists"}`
		const platform = `{"key":"control-plane","operator":"DoesNotExist"}`
		deliver("imagePullSecrets: [{name: a}, {name: b}]", first+","+second, "web")

		a.editAsPlatform("v1", "ServiceAccount", "web", `{"op": "add", "path": "/imagePullSecrets/-", "value": {"name": "platform"}}`)
		a.editAsPlatform(webhooks, hookKind, a.ns, `{"op": "add", "path": "/webhooks/0/namespaceSelector/matchExpressions/-", "value": `+platform+`}`)
		a.editAsPlatform("v1", "Service", "web", `{"op": "add", "path": "/spec/selector/rollouts-pod-template-hash", "value": "abc"}`)
		const allSecrets, selector = `[{"name":"a"},{"name":"b"},{"name":"platform"}]`, `{"rollouts-pod-template-hash":"abc","tier":"web"}`
		want(allSecrets, first+","+second+","+platform, selector)

		// Changes to the manifest's own entries, and other keys in a selector, are still drift.
		a.editAsPlatform("v1", "ServiceAccount", "web", `{"op": "remove", "path": "/imagePullSecrets/0"}`)
		a.editAsPlatform(webhooks, hookKind, a.ns, `{"op": "add", "path": "/webhooks/0/namespaceSelector/matchExpressions/0/values/-", "value": "y"}`)
		a.editAsPlatform("v1", "Service", "web", `{"op": "add", "path": "/spec/selector/other", "value": "x"}`)
		want(allSecrets, first+","+second+","+platform, selector)

		a.restartAgent()
		deliver("imagePullSecrets: [{name: b}]", second, "api")
		want(`[{"name":"b"},{"name":"platform"}]`, second+","+platform, `{"rollouts-pod-template-hash":"abc","tier":"api"}`)
		for _, tier := range []string{"web", "api"} { // the second apply must not drop what the first one carried along
			deliver("automountServiceAccountToken: "+fmt.Sprint(tier == "web"), "", tier)
			want(`[{"name":"platform"}]`, platform, tier)
		}
	})
}

func TestAggregatedRulesAreNeverEmptied(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		const rbac = "rbac.authorization.k8s.io/v1"
		deliver := func(rules string) {
			a.deliver(
				fmt.Sprintf(`{apiVersion: %s, kind: ClusterRole, metadata: {name: %s, labels: {drift: none, revision: r%d}}, %s
  aggregationRule: {clusterRoleSelectors: [{matchLabels: {part-of: %[2]s}}]}}`, rbac, a.ns, a.revisions, rules),
				fmt.Sprintf(`{apiVersion: %s, kind: ClusterRole, metadata: {name: %s-part, labels: {part-of: %[2]s}},
  rules: [{apiGroups: [""], resources: [configmaps], verbs: [get]}]}`, rbac, a.ns))
			a.awaitHealthy()
		}
		deliver("rules: [],")
		a.awaitJSON(rbac, "ClusterRole", a.ns, "configmaps", "rules")
		role := a.object(rbac, "ClusterRole", a.ns)
		roles := &unstructured.UnstructuredList{}
		roles.SetGroupVersionKind(role.GroupVersionKind())
		events, err := a.client.Watch(t.Context(), roles, client.MatchingFields{"metadata.name": a.ns})
		testkit.Must(a.t, err)
		defer events.Stop()

		a.editAsPlatform(rbac, "ClusterRole", a.ns, `{"op": "add", "path": "/metadata/labels/other", "value": "x"}`)
		deliver("rules: [],")
		deliver(`rules: [{apiGroups: [""], resources: [pods], verbs: [get]}],`)
		deliver("")
		for event := range events.ResultChan() {
			seen := event.Object.(*unstructured.Unstructured)
			if rules := pretty(seen.Object["rules"]); rules != pretty(role.Object["rules"]) {
				t.Fatalf("the rules became %s", rules)
			}
			if seen.GetLabels()["revision"] == "r3" {
				return
			}
		}
		t.Error("the watch ended early")
	})
}
