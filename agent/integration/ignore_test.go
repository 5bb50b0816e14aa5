package integration_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const webAutoscaler = `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web},
	spec: {maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}`

func webDeployment(spec string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
		template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "web:1"}]}}, %s}}`, spec)
}

func (s *spoke) createDocument(document string) *unstructured.Unstructured {
	s.t.Helper()
	object := &unstructured.Unstructured{}
	testkit.Must(s.t, yaml.Unmarshal([]byte(document), &object.Object))
	object.SetNamespace(s.ns)
	s.create(object)
	return object
}

func (s *spoke) webReplicas() int64 {
	replicas, _, _ := unstructured.NestedInt64(s.object("apps/v1", "Deployment", "web").Object, "spec", "replicas")
	return replicas
}

// The agent is the only manager of replicas here, so an apply without the field would reset it to 1.
func TestIdleAutoscalerKeepsReplicas(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, webDeployment("replicas: 3"))))
	s.awaitHealth("app", "r1", true)
	for i, spec := range []string{"", "replicas: 2"} {
		revision := fmt.Sprint("next", i)
		s.dispatch("app", revision, objectsOf(t, webDeployment(spec), webAutoscaler))
		s.awaitHealth("app", revision, true)
		if got := s.webReplicas(); got != 3 {
			t.Errorf("rendering %q changed the replicas from 3 to %d", spec, got)
		}
	}
}

func TestForeignAutoscalerOwnsReplicas(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	autoscaler := s.createDocument(webAutoscaler)
	s.create(s.component("web", "r1", webservice(t), `{"image":"web:1","replicas":2}`))
	s.awaitHealth("web", "r1", true)
	if got := s.webReplicas(); got != 2 {
		t.Fatalf("created with %d replicas, want 2", got)
	}
	s.calls().take()
	s.patch("apps/v1", "Deployment", "web", `{"spec":{"replicas":3}}`)
	s.dispatch("web", "r2", `{"image":"web:1","replicas":2}`)
	s.awaitHealth("web", "r2", true)
	s.restartAgent()
	s.dispatch("web", "r3", `{"image":"web:1","replicas":2}`)
	s.awaitHealth("web", "r3", true)
	if calls := s.calls().take(); slices.ContainsFunc(calls, func(call string) bool { return strings.Contains(call, "/deployments/") }) {
		t.Errorf("scaling and a restart made the agent write the Deployment: %v", calls)
	}

	var once sync.Once
	s.calls().stubResponses(func(request *http.Request) int {
		if request.Method == http.MethodPatch && strings.Contains(request.URL.Path, "/deployments/") {
			once.Do(func() { s.patch("apps/v1", "Deployment", "web", `{"spec":{"replicas":4}}`) })
		}
		return 0
	})
	s.dispatch("web", "r4", `{"image":"web:2","replicas":2}`)
	s.awaitHealth("web", "r4", true)
	if got := s.webReplicas(); got != 4 {
		t.Errorf("got %d replicas, want the 4 that were set between the agent's read and its apply", got)
	}

	testkit.Must(s.t, s.client.Delete(t.Context(), autoscaler))
	testkit.Until(s.t, waitTimeout, "the rendered replicas are back", func() string { return cmp.Diff(int64(2), s.webReplicas()) })
}

func TestIgnoredFieldsKeepTheirLiveValue(t *testing.T) {
	s := newSpoke(t)
	config := func(value string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {theirs: %s, ours: %[1]s}}`, value)
	}
	await := func(what, theirs, ours string) {
		t.Helper()
		testkit.Until(s.t, waitTimeout, what, func() string {
			return cmp.Diff(map[string]string{"theirs": theirs, "ours": ours}, s.configData("config"))
		})
	}
	existing := s.createDocument(config("old"))
	s.install("leaf", objectsDefinition().Files["template.cue"])
	parent := s.component("app", "r1", inline("parent", s.expandNames(`
parameters: objects: [...{...}]
outputs: [{name: "leaf", type: "component", value: {type: "LEAF", properties: objects: parameters.objects}}]`)), objectsOf(t, config("a")))
	parent.Spec.IgnoreFields = []corev1alpha1.IgnoreRule{{Kind: "ConfigMap", Paths: []string{"/data/theirs"}}}
	s.create(parent)
	await("it is adopted", "old", "a")
	testkit.Must(s.t, s.client.Delete(t.Context(), existing))
	await("it is created as rendered", "a", "a")
	s.patch("v1", "ConfigMap", "config", `{"data":{"theirs":"edited","ours":"edited"}}`)
	await("other drift is corrected", "edited", "a")
	s.dispatch("app", "r2", objectsOf(t, config("b")))
	await("it is upgraded", "edited", "b")

	s.edit("app", func(c *corev1alpha1.Component) {
		c.Spec.Revision, c.Spec.IgnoreFields[0].Paths[0] = "r3", "data.theirs"
	})
	s.awaitReason("app", condition.Rendered, condition.ReasonInvalidProperties)
	await("a malformed path changes nothing", "edited", "b")
	s.edit("app", func(c *corev1alpha1.Component) { c.Spec.Revision, c.Spec.IgnoreFields = "r4", nil })
	await("the field is managed again", "b", "b")
}
