package integration_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// immutableTemplate returns a template that renders object under the name "fixed".
func immutableTemplate(object string) string {
	return fmt.Sprintf("parameters: {v: string, annotations: [string]: string}\n"+
		"outputs: [{name: \"fixed\", value: %s & {metadata: {name: \"fixed\", annotations: parameters.annotations}}}]\nisHealthy: true\n", object)
}

const podTemplate = `{metadata: labels: app: parameters.v, spec: {restartPolicy: RESTART, containers: [{name: "main", image: parameters.v}]}}`

// immutables lists objects with an immutable field, and the field's name in errors.
var immutables = map[string]struct{ apiVersion, kind, object, field string }{
	"data of a ConfigMap": {"v1", "ConfigMap", `{apiVersion: "v1", kind: "ConfigMap", immutable: true, data: v: parameters.v}`, "data"},
	"type of a Secret":    {"v1", "Secret", `{apiVersion: "v1", kind: "Secret", type: "example.com/\(parameters.v)"}`, "type"},
	// This address cannot be taken by chance: the first 256 of the range are reserved for static assignment.
	"cluster IP of a Service": {"v1", "Service", `{apiVersion: "v1", kind: "Service",
		spec: {ports: [{port: 80}], if parameters.v == "b" {clusterIP: "10.96.0.77"}}}`, "spec.clusterIPs"},
	"selector of a Deployment": {"apps/v1", "Deployment", `{apiVersion: "apps/v1", kind: "Deployment",
		spec: {selector: matchLabels: app: parameters.v, template: ` + strings.ReplaceAll(podTemplate, "RESTART", `"Always"`) + `}}`, "spec.selector"},
	"claims of a StatefulSet": {"apps/v1", "StatefulSet", `{apiVersion: "apps/v1", kind: "StatefulSet", spec: {
		serviceName: parameters.v, selector: matchLabels: app: "x", template: {metadata: labels: app: "x", spec: containers: [{name: "main", image: "x"}]}}}`, "spec (Forbidden: updates to statefulset spec"},
}

func TestImmutableFieldIsNamed(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{Wrap: eventsOnly})
	for name, tc := range immutables {
		t.Run(name, func(t *testing.T) {
			s.create(s.component("app", "r1", inline("fixed", immutableTemplate(tc.object)), `{"v":"a","annotations":{}}`))
			s.awaitHealth("app", "r1", true)
			uid := s.object(tc.apiVersion, tc.kind, "fixed").GetUID()
			changes := s.countChanges(tc.apiVersion, tc.kind)
			s.calls().take()
			s.dispatch("app", "r2", `{"v":"b","annotations":{}}`)
			s.awaitHealth("app", "r2", false)
			refused := s.awaitReason("app", condition.Applied, condition.ReasonApplyFailed)
			for _, want := range []string{tc.kind + " ", tc.field, corev1alpha1.RecreateAnnotation} {
				if !strings.Contains(refused.Message, want) {
					t.Errorf("the message lacks %q: %s", want, refused.Message)
				}
			}
			if s.object(tc.apiVersion, tc.kind, "fixed").GetUID() != uid {
				t.Error("the object was recreated without the annotation")
			}
			s.awaitQuiet("app")
			tries := 0
			for _, call := range s.calls().take() {
				if strings.HasSuffix(call, "/fixed") {
					tries++
				}
			}
			// Once for the new revision, once for the event of its own status, and once each time that the object changes.
			if changed := changes(); tries > 2+changed {
				t.Errorf("the refused change was tried %d times in a short while, in which the object changed %d times", tries, changed)
			}
			s.deleteComponent("app")
		})
	}
}

// eventsOnly disables timed requeues. The agent polls slow pods, even if they have started meanwhile.
func eventsOnly(next reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		_, err := next.Reconcile(ctx, request)
		return reconcile.Result{}, err
	})
}

// countChanges counts the updates to objects of a kind until stop is called.
func (s *spoke) countChanges(apiVersion, kind string) (stop func() int) {
	s.t.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(apiVersion)
	list.SetKind(kind + "List")
	testkit.Must(s.t, s.client.List(s.t.Context(), list, client.InNamespace(s.ns)))
	watcher, err := s.client.Watch(s.t.Context(), list, client.InNamespace(s.ns), &client.ListOptions{
		Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()},
	})
	testkit.Must(s.t, err)
	counted := make(chan int)
	go func() {
		count := 0
		for event := range watcher.ResultChan() {
			if event.Type == watch.Modified {
				count++
			}
		}
		counted <- count
	}()
	return func() int {
		watcher.Stop()
		return <-counted
	}
}

func TestRecreateOnImmutable(t *testing.T) {
	s := newSpoke(t)
	const recreate = `"annotations":{"core.wheelwright.dev/recreate-on-immutable":"true"}`
	for name, tc := range immutables {
		t.Run(name, func(t *testing.T) {
			s.create(s.component("app", "r1", inline("fixed", immutableTemplate(tc.object)), `{"v":"a",`+recreate+`}`))
			s.awaitHealth("app", "r1", true)
			uid := s.object(tc.apiVersion, tc.kind, "fixed").GetUID()
			s.dispatch("app", "r2", `{"v":"b",`+recreate+`}`)
			s.awaitHealth("app", "r2", true)
			if s.object(tc.apiVersion, tc.kind, "fixed").GetUID() == uid {
				t.Error("the object was not recreated")
			}
			s.deleteComponent("app")
		})
	}
	t.Run("waits for finalizers", func(t *testing.T) {
		tc := immutables["data of a ConfigMap"]
		s.create(s.component("app", "r1", inline("fixed", immutableTemplate(tc.object)), `{"v":"a",`+recreate+`}`))
		s.awaitHealth("app", "r1", true)
		s.patch("v1", "ConfigMap", "fixed", `{"metadata":{"finalizers":["example.com/hold"]}}`)
		s.dispatch("app", "r2", `{"v":"b",`+recreate+`}`)
		waiting := s.awaitReason("app", condition.Applied, condition.ReasonProgressing)
		if !strings.Contains(waiting.Message, "example.com/hold") {
			t.Errorf("the message does not name what holds it: %s", waiting.Message)
		}
		s.patch("v1", "ConfigMap", "fixed", `{"metadata":{"finalizers":null}}`)
		s.awaitHealth("app", "r2", true)
	})
	t.Run("keeps a foreign object", func(t *testing.T) {
		s.createConfig("other", "theirs")
		s.patch("v1", "ConfigMap", "other", `{"immutable":true}`)
		s.create(s.component("second", "q1", annotatedDefinition(), annotatedProperties("other", "ours", corev1alpha1.RecreateAnnotation, "true")))
		s.awaitReason("second", condition.Applied, condition.ReasonApplyFailed)
		s.wantText("other", "theirs")
	})
}
