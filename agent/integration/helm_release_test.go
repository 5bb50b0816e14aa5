package integration_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
)

// helmSpoke deploys testdata/chart as the Component web.
type helmSpoke struct {
	*spoke
	repository string
}

func newHelmSpoke(t *testing.T) helmSpoke {
	url := chartRepository(t, "testdata/chart", "1.0.0", "2.0.0")
	return helmSpoke{newSpokeWithAgent(t, agent.Options{Helm: helm.Options{PlainHTTPHosts: []string{strings.TrimPrefix(url, "http://")}}}), url}
}

func (s helmSpoke) properties(version, more string) string {
	return fmt.Sprintf(`{"chart":"web","repository":%q,"version":%q,%s}`, s.repository, version, more)
}

func (s helmSpoke) web(more string) *corev1alpha1.Component {
	def, _ := builtin.Find(builtin.Component, "helm")
	return s.component("web", "r1", def.Definition, s.properties("1.0.0", more))
}

func (s helmSpoke) deployment() *unstructured.Unstructured {
	return s.object("apps/v1", "Deployment", "web")
}

// notReady returns "" if the Component is not ready and says text.
func (s helmSpoke) notReady(text string) string {
	status := s.get("web").Status
	if ready := meta.FindStatusCondition(status.Conditions, condition.Ready); ready != nil && strings.Contains(ready.Message, text) &&
		(status.IsHealthy == nil || !*status.IsHealthy) {
		return ""
	}
	return pretty(status.Conditions)
}

func (s helmSpoke) awaitNotReady(text string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "the Component reports "+text, func() string { return s.notReady(text) })
}

func (s helmSpoke) awaitField(apiVersion, kind, want string, path ...string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, fmt.Sprintf("%s has %s in %v", kind, want, path), func() string {
		found := s.object(apiVersion, kind, "web")
		if found == nil {
			return "it is missing"
		}
		if value, _, _ := unstructured.NestedFieldNoCopy(found.Object, path...); !strings.Contains(pretty(value), want) {
			return pretty(value) + pretty(s.get("web").Status.Conditions)
		}
		return ""
	})
}

func (s helmSpoke) wantRevisions(want ...string) {
	s.t.Helper()
	if got := s.releases("web"); !slices.Equal(got, want) {
		s.t.Errorf("the revisions are %q, want %q", got, want)
	}
}

func TestHelmReleasesOfAnyDefinitionCountTowardHealth(t *testing.T) {
	s := newHelmSpoke(t)
	def, err := definition.FromDirectory(os.DirFS("../../examples/helm-chart/definitions/component"), "helm-chart")
	testkit.Must(s.t, err)
	s.create(s.component("web", "r1", def, s.properties("1.0.0", `"values":{}`)))
	s.awaitHealth("web", "r1", true)

	// The old pod stays available throughout this upgrade.
	s.dispatch("web", "r2", s.properties("2.0.0", `"values":{"nodeSelector":{"pool":"none"}}`))
	s.awaitNotReady("Unschedulable")
	for _, version := range s.record.statuses("web") {
		if slices.Contains(version.Status.Health, corev1alpha1.RevisionHealth{Revision: "r2", IsHealthy: true}) {
			t.Errorf("a pod that cannot start was healthy: %s", pretty(version.Status))
		}
	}
	s.dispatch("web", "r3", s.properties("2.0.0", `"values":{}`))
	s.awaitHealth("web", "r3", true)

	// Earlier agents did not list releases in the status, and the first ones did not sign them.
	s.stopAgent()
	testkit.Must(s.t, s.client.Status().Patch(t.Context(), s.get("web"), client.RawPatch(types.MergePatchType, []byte(`{"status":{"helmReleases":null}}`))))
	s.patch("v1", "Secret", "sh.helm.release.v1.web.v3", `{"metadata":{"annotations":null,"labels":{"workflow.wheelwright.dev/correct-drift":null}}}`)
	s.startAgent()
	testkit.Until(s.t, waitTimeout, "the release is found", func() string {
		if status := s.get("web").Status; len(status.HelmReleases) != 1 || !*status.IsHealthy {
			return pretty(status)
		}
		return ""
	})
	testkit.Must(s.t, s.client.Delete(t.Context(), s.deployment()))
	s.awaitNotReady("Deployment " + s.ns + "/web is missing")
	s.wantRevisions("1 superseded", "2 superseded", "3 deployed")
	tree, err := live.Tree(t.Context(), s.client, s.get("web"))
	testkit.Must(s.t, err)
	if worst := tree.Worst(); len(tree.Below) != 4 || worst.Kind != "Deployment" || worst.Health != live.Missing || worst.Release != "web" {
		t.Errorf("the tree is %s", pretty(tree))
	}

	testkit.Must(s.t, s.client.DeleteAllOf(t.Context(), &corev1.Secret{}, client.InNamespace(s.ns), client.MatchingLabels{"owner": "helm"}))
	s.awaitNotReady("was uninstalled")
	s.requestWorkflow("web", "restart/1")
	s.awaitHealth("web", "r3", true)
}

func TestHelmDriftRepairCreatesNoRevision(t *testing.T) {
	s := newHelmSpoke(t)
	s.create(s.web(`"values":{"job":true,"settings":{"size":null}}`))
	s.awaitHealth("web", "r1", true)
	s.awaitField("v1", "ConfigMap", `{"color":"red"}`, "data")

	testkit.Must(s.t, s.client.Delete(t.Context(), s.object("batch/v1", "Job", "web"), client.PropagationPolicy("Background")))
	s.calls().take()
	s.restartAgent()
	s.patch("v1", "Secret", "web", `{"metadata":{"labels":null,"annotations":null},"stringData":{"token":"x"}}`)
	s.awaitField("v1", "Secret", "YWJj", "data")
	s.awaitEvent("web", condition.ReasonApplied)
	for _, call := range s.calls().take() {
		if !strings.HasSuffix(call, "/secrets/web") && !strings.HasSuffix(call, "/components/web/status") {
			t.Errorf("an object without drift was written: %s", call)
		}
	}

	s.calls().cutWatches()
	testkit.Must(s.t, s.client.Delete(t.Context(), s.deployment()))
	s.awaitField("apps/v1", "Deployment", "1", "status", "availableReplicas")
	s.patch("apps/v1", "Deployment", "web", `{"spec":{"template":{"spec":{"containers":[
		{"name":"web","image":"other","env":[{"name":"MODE","valueFrom":{"fieldRef":{"fieldPath":"metadata.name"}}}]}]}}}}`)
	s.awaitField("apps/v1", "Deployment", `"value":"fast"},{"name":"EMPTY"}],"image":"web:1.0.0"`, "spec")
	s.awaitHealth("web", "r1", true)

	testkit.Until(s.t, waitTimeout, "repairs back off and name the field", func() string {
		s.patch("v1", "ConfigMap", "web", `{"data":{"color":"blue"}}`)
		return s.notReady("drifts repeatedly at /data/color")
	})
	s.awaitField("v1", "ConfigMap", "red", "data")
	s.awaitHealth("web", "r1", true)
	s.wantRevisions("1 deployed")

	// Like the Helm CLI, copy the labels to a new revision.
	record := s.object("v1", "Secret", "sh.helm.release.v1.web.v1")
	labels := record.GetLabels()
	labels["version"] = "2"
	record.Object["metadata"] = map[string]any{"namespace": s.ns, "name": "sh.helm.release.v1.web.v2"}
	record.SetLabels(labels)
	s.create(record)
	s.awaitNotReady("revision 2, which this Component did not deploy")
	testkit.Must(s.t, s.client.Delete(t.Context(), record))
	s.awaitHealth("web", "r1", true)
}

func TestHelmRepairRequiresSignedOptIn(t *testing.T) {
	s := newHelmSpoke(t)
	s.create(s.web(`"correctDrift":false,"takeOver":true`))
	s.awaitHealth("web", "r1", true)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.deployment()))
	s.awaitNotReady("is missing")
	s.patch("v1", "Secret", "sh.helm.release.v1.web.v1", `{"metadata":{"labels":{"workflow.wheelwright.dev/correct-drift":"true"}}}`)
	s.awaitNotReady("did not sign")
	if s.deployment() != nil {
		t.Error("the Deployment was restored")
	}
}

func TestHelmRepairUsesComponentPermissions(t *testing.T) {
	s := newHelmSpoke(t)
	s.revoke()
	s.calls().stubResponses(func(request *http.Request) int { // only the account can watch Deployments
		if request.URL.Path == "/apis/apps/v1/deployments" {
			return http.StatusForbidden
		}
		return 0
	})
	s.account("deployer", "configmaps", "secrets")
	s.allowIn("apps", "deployer", "deployments")
	web := s.web(`"values":{}`)
	web.Spec.ServiceAccountName = "deployer"
	s.create(web)
	s.awaitHealth("web", "r1", true)

	roles := &rbacv1.RoleList{}
	testkit.Must(s.t, s.client.List(t.Context(), roles, client.InNamespace(s.ns)))
	for _, role := range roles.Items {
		role.Rules[0].Verbs = []string{"get", "list", "watch"}
		testkit.Must(s.t, s.client.Update(t.Context(), &role))
	}
	testkit.Until(s.t, waitTimeout, "the repair is forbidden", func() string {
		if found := s.deployment(); found != nil {
			testkit.Must(s.t, s.client.Delete(t.Context(), found))
		}
		return s.notReady(`deployer" cannot create`)
	})
	s.grant("cluster-admin")
	s.awaitHealth("web", "r1", true)
}

func TestHelmComponentWithoutPermissionsCanBeDeleted(t *testing.T) {
	s := newHelmSpoke(t)
	s.revoke()
	web := s.web(`"values":{}`)
	web.Spec.ServiceAccountName = "nobody"
	s.create(web)
	s.awaitNotReady("forbidden")
	s.deleteComponent("web")
	s.awaitGone("web")
}

func TestHelmLeavesIgnoredAndAutoscaledFieldsAlone(t *testing.T) {
	s := newHelmSpoke(t)
	web := s.web(`"values":{"replicas":3}`)
	web.Spec.IgnoreFields = []corev1alpha1.IgnoreRule{{Kind: "ConfigMap", Paths: []string{"/data/color"}}}
	s.create(web)
	s.awaitHealth("web", "r1", true)
	s.awaitField("v1", "ConfigMap", "red", "data")
	s.patch("v1", "ConfigMap", "web", `{"data":{"color":"blue","size":"huge"}}`)
	s.awaitField("v1", "ConfigMap", `{"color":"blue","size":"small"}`, "data")

	// The chart stops rendering replicas, and its autoscaler has never scaled.
	s.dispatch("web", "r2", s.properties("1.0.0", `"values":{"autoscale":true,"settings":{"color":"green","size":"large"}}`))
	s.awaitHealth("web", "r2", true)
	s.awaitField("v1", "ConfigMap", `{"color":"blue","size":"large"}`, "data")
	s.awaitField("apps/v1", "Deployment", "3", "spec", "replicas")

	autoscaler := s.object("autoscaling/v2", "HorizontalPodAutoscaler", "web")
	s.dispatch("web", "r3", s.properties("1.0.0", `"values":{"replicas":2}`))
	s.awaitHealth("web", "r3", true)
	s.awaitField("apps/v1", "Deployment", "2", "spec", "replicas")

	autoscaler.Object["metadata"] = map[string]any{"namespace": s.ns, "name": "external"}
	s.create(autoscaler)
	s.dispatch("web", "r4", s.properties("1.0.0", `"values":{"replicas":4}`))
	s.awaitHealth("web", "r4", true)
	s.awaitField("apps/v1", "Deployment", "2", "spec", "replicas")
	testkit.Must(s.t, s.client.Delete(t.Context(), autoscaler))
	s.awaitField("apps/v1", "Deployment", "4", "spec", "replicas")
}

func TestHelmComponentSurvivesEdits(t *testing.T) {
	s := newHelmSpoke(t)
	s.create(s.web(`"values":{"nodeSelector":{"pool":"none"},"settings":{"not a key":"x"}}`))
	testkit.Until(s.t, waitTimeout, "a retry shows the last error and the objects", func() string {
		for _, version := range s.record.statuses("web") {
			_, cause, _ := strings.Cut(pretty(version.Status.Conditions), "the last attempt failed")
			if strings.Contains(cause, "not a key") && len(version.Status.HelmReleases) == 1 {
				return ""
			}
		}
		return pretty(s.get("web").Status)
	})
	s.dispatch("web", "r2", s.properties("2.0.0", `"values":{}`))
	s.awaitHealth("web", "r2", true)
	s.dispatch("web", "r3", s.properties("1.0.0", `"values":{}`))
	s.awaitHealth("web", "r3", true)
	s.awaitField("apps/v1", "Deployment", "web:1.0.0", "spec")

	s.dispatch("web", "r4", s.properties("1.0.0", `"releaseName":"shop"`))
	if releases := s.awaitHealth("web", "r4", true).Status.HelmReleases; len(releases) != 1 || releases[0].Name != "shop" || s.deployment() != nil {
		t.Errorf("the old release remains: %s", pretty(releases))
	}
	s.dispatch("web", "r5", s.properties("9.0.0", `"releaseName":"other","timeout":"soon"`))
	s.awaitNotReady("soon")
	s.deleteComponent("web")
	s.awaitGone("web")
	if left := append(s.list("apps/v1", "Deployment"), s.list("v1", "Secret")...); len(left) > 0 {
		t.Errorf("%s %s was not uninstalled", left[0].GetKind(), left[0].GetName())
	}
}

func TestHelmReleasesHoldUpWaitHealthy(t *testing.T) {
	s := newHelmSpoke(t)
	install := `{type: "helm-install", properties: ` + s.properties("1.0.0", `"values":{"nodeSelector":{"pool":"none"}}`) + `}`
	s.create(s.component("web", "r1", flow(install+`, {type: "dispatch"}, {type: "wait-healthy"}`, `{type: "helm-uninstall"}`), `{"text":"a"}`))
	s.awaitNotReady("wait-healthy: Helm release web: Deployment")
	s.patch("apps/v1", "Deployment", "web", `{"spec":{"template":{"spec":{"nodeSelector":null}}}}`)
	s.awaitHealth("web", "r1", true)
}

// The hub's progress deadline needs a verdict.
func TestFailingHelmStepIsUnhealthy(t *testing.T) {
	s := newHelmSpoke(t)
	web := s.web(`"credentialsSecretRef":{"name":"late"}`)
	web.Spec.ProgressDeadlineSeconds = ptr.To[int32](1)
	s.create(web)
	s.awaitHealth("web", "r1", false)
	s.awaitNotReady("keeps retrying")
	s.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "late"}, StringData: map[string]string{"username": "a", "password": "b"}})
	s.awaitHealth("web", "r1", true)
}

func TestStandaloneHelmKeepsDefinitionUntilEdited(t *testing.T) {
	s := newHelmSpoke(t)
	former, _ := builtin.Find(builtin.Former, "helm")
	s.create(s.component("web", "r1", former.Definition, s.properties("1.0.0", `"values":{"replicas":1}`)))
	s.awaitHealth("web", "r1", true)
	s.edit("web", func(web *corev1alpha1.Component) { web.Spec.DefinitionSnapshot, web.Spec.Revision = nil, "r2" })
	s.awaitHealth("web", "r2", true)
	s.wantRevisions("1 deployed")
	s.dispatch("web", "r3", s.properties("1.0.0", `"values":{"replicas":2},"integerValues":["/replicas"]`))
	s.awaitHealth("web", "r3", true)
	s.wantRevisions("1 superseded", "2 deployed")
}

func TestHelmPatchesAndTestsInTargetNamespace(t *testing.T) {
	s := newHelmSpoke(t)
	target := &spoke{t: t, client: s.client, ns: s.ns + "-target"}
	const options = `"values":{"test":true},"test":true,"testTimeout":"1h",
"patches":[{"target":{"kind":"Deployment"},"patch":"- {op: add, path: /spec/revisionHistoryLimit, value: 7}"}]`
	var last types.UID
	awaitTest := func(in *spoke) {
		t.Helper()
		testkit.Until(t, waitTimeout, "a test starts", func() string {
			pod := in.object("v1", "Pod", "web-test")
			if pod == nil || pod.GetUID() == last {
				return pretty(s.get("web").Status.Conditions)
			}
			last = pod.GetUID()
			return ""
		})
		s.awaitNotReady("is running its tests")
	}
	end := func(in *spoke, phase string) {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"phase":"`+phase+`"}}`))
		testkit.Must(t, s.client.Status().Patch(t.Context(), in.object("v1", "Pod", "web-test"), patch))
	}
	s.create(s.web(options + `,"createNamespace":true,"targetNamespace":"` + target.ns + `"`))
	awaitTest(target)
	end(target, "Failed")
	s.awaitNotReady("failed its tests at revision 1")
	testkit.UntilTrue(t, waitTimeout, "the hub can retry it", func() bool {
		return slices.ContainsFunc(s.get("web").Status.AwaitedActions, func(awaited corev1alpha1.AwaitedAction) bool { return awaited.Reason == condition.ReasonJobFailed })
	})
	s.requestWorkflow("web", "restart/1")
	awaitTest(target)
	end(target, "Succeeded")
	s.awaitHealth("web", "r1", true)

	target.patch("apps/v1", "Deployment", "web", `{"spec":{"revisionHistoryLimit":1}}`)
	testkit.UntilTrue(t, waitTimeout, "the patched field is restored", func() bool {
		limit, _, _ := unstructured.NestedInt64(target.object("apps/v1", "Deployment", "web").Object, "spec", "revisionHistoryLimit")
		return limit == 7
	})
	s.wantRevisions("1 superseded", "2 deployed")

	s.dispatch("web", "r2", s.properties("1.0.0", options))
	awaitTest(s.spoke)
	if s.deployment() == nil || target.object("apps/v1", "Deployment", "web") != nil || target.object("v1", "Pod", "web-test") != nil {
		t.Error("the release has not moved to the Component's namespace")
	}
	s.deleteComponent("web") // the test would run for an hour
	s.awaitGone("web")
	if s.deployment() != nil || s.object("v1", "Pod", "web-test") != nil {
		t.Error("the uninstall has left objects")
	}
}
