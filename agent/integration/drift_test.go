package integration_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestDeletedObjectIsRecreated(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	for _, ref := range []struct{ apiVersion, kind, name string }{
		{"v1", "ConfigMap", "web-config"}, {"v1", "Service", "web"}, {"apps/v1", "Deployment", "web"},
	} {
		before := s.object(ref.apiVersion, ref.kind, ref.name)
		testkit.Must(s.t, s.client.Delete(t.Context(), before))
		testkit.Until(s.t, waitTimeout, ref.kind+" is back", func() string {
			if now := s.object(ref.apiVersion, ref.kind, ref.name); now == nil || now.GetUID() == before.GetUID() {
				return "not recreated yet"
			}
			return ""
		})
	}
	s.awaitHealth("web", "r1", true)
	if diff := cmp.Diff(map[string]string{"greeting": "hello"}, s.configData("web-config")); diff != "" {
		t.Errorf("ConfigMap (-want +got):\n%s", diff)
	}
}

func TestDriftIsCorrected(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)

	t.Run("data without a generation", func(t *testing.T) {
		s.patch("v1", "ConfigMap", "web-config", `{"data":{"greeting":"drifted","foreign":"stays"}}`)
		testkit.Until(s.t, waitTimeout, "the data is back", func() string {
			// Server-side apply owns only the rendered fields, so a foreign field stays.
			return cmp.Diff(map[string]string{"greeting": "hello", "foreign": "stays"}, s.configData("web-config"))
		})
	})
	t.Run("spec with a generation", func(t *testing.T) {
		s.patch("apps/v1", "Deployment", "web", `{"spec":{"replicas":5}}`)
		testkit.Until(s.t, waitTimeout, "the replicas are back", func() string {
			return cmp.Diff(int64(1), s.object("apps/v1", "Deployment", "web").Object["spec"].(map[string]any)["replicas"])
		})
	})
	t.Run("the owner's label", func(t *testing.T) {
		uid := string(s.get("web").UID)
		s.patch("apps/v1", "Deployment", "web", `{"metadata":{"labels":{"`+corev1alpha1.ComponentUIDLabel+`":null}}}`)
		testkit.Until(s.t, waitTimeout, "the label is back", func() string {
			return cmp.Diff(uid, s.object("apps/v1", "Deployment", "web").GetLabels()[corev1alpha1.ComponentUIDLabel])
		})
	})
	t.Run("a label that is rendered", func(t *testing.T) {
		s.patch("apps/v1", "Deployment", "web", `{"metadata":{"labels":{"app.kubernetes.io/name":"drifted"}}}`)
		testkit.Until(s.t, waitTimeout, "the label is back", func() string {
			return cmp.Diff("web", s.object("apps/v1", "Deployment", "web").GetLabels()["app.kubernetes.io/name"])
		})
	})
	s.awaitHealth("web", "r1", true)
}

func TestUnownedObjectIsAdopted(t *testing.T) {
	s := newSpoke(t)
	s.create(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "web-config"}, Data: map[string]string{"greeting": "mine"}})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	if diff := cmp.Diff(map[string]string{"greeting": "hello"}, s.configData("web-config")); diff != "" {
		t.Errorf("ConfigMap (-want +got):\n%s", diff)
	}
}

func TestDeletedTrackerIsRecreated(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	before := s.tracker("web")
	testkit.Must(s.t, s.client.Delete(t.Context(), before))
	testkit.Until(s.t, waitTimeout, "the tracker is back", func() string {
		ledger := &corev1alpha1.ResourceTrackerList{}
		testkit.Must(s.t, s.client.List(t.Context(), ledger))
		for _, item := range ledger.Items {
			if item.Name == before.Name && item.UID != before.UID {
				return cmp.Diff(before.Spec, item.Spec)
			}
		}
		return "not recreated yet"
	})
}

// The generation of a PriorityClass never changes.
func TestPriorityClassDrift(t *testing.T) {
	s := newSpoke(t)
	source := `
outputs: [{name: "class", value: {apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: name: "NAME", value: 7, description: "rendered"}}]
isHealthy: true
`
	s.create(s.component("app", "r1", inline("class", strings.ReplaceAll(source, "NAME", s.ns)), `{}`))
	s.awaitHealth("app", "r1", true)
	class := &unstructured.Unstructured{}
	class.SetGroupVersionKind(schema.GroupVersionKind{Group: "scheduling.k8s.io", Version: "v1", Kind: "PriorityClass"})
	class.SetName(s.ns)
	testkit.Must(s.t, s.client.Patch(t.Context(), class, client.RawPatch(types.MergePatchType, []byte(`{"description":"drifted"}`)), client.FieldOwner("x")))
	testkit.Until(s.t, waitTimeout, "the drift is corrected", func() string {
		testkit.Must(s.t, s.client.Get(t.Context(), client.ObjectKey{Name: s.ns}, class))
		if class.Object["description"] != "rendered" {
			return pretty(class.Object)
		}
		return ""
	})
}

// A controller that reverts every repair must not cause a hot loop.
func TestDriftRepairBacksOff(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	s.calls().take()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	configs, err := s.client.Watch(ctx, &corev1.ConfigMapList{}, client.InNamespace(s.ns))
	testkit.Must(s.t, err)
	go func() {
		defer close(done)
		for event := range configs.ResultChan() {
			config, ok := event.Object.(*corev1.ConfigMap)
			if !ok || config.Name != "web-config" || config.Data["greeting"] != "hello" {
				continue
			}
			patch := client.RawPatch(types.MergePatchType, []byte(`{"data":{"greeting":"mine"}}`))
			if err := s.client.Patch(ctx, config, patch, client.FieldOwner("other-controller")); err != nil && ctx.Err() == nil {
				t.Error(err)
			}
		}
	}()
	s.awaitHealth("web", "r1", false)
	unhealthy := s.awaitReason("web", condition.Healthy, condition.ReasonUnhealthy)
	if want := "other-controller changes .data.greeting"; !strings.Contains(unhealthy.Message, want) {
		t.Errorf("the message lacks %q: %s", want, unhealthy.Message)
	}
	writes := slices.DeleteFunc(s.calls().take(), func(call string) bool { return !strings.HasSuffix(call, "/configmaps/web-config") })
	if len(writes) > 30 {
		t.Errorf("the agent wrote %d times", len(writes))
	}
	cancel()
	<-done
	s.awaitHealth("web", "r1", true)
	if diff := cmp.Diff(map[string]string{"greeting": "hello"}, s.configData("web-config")); diff != "" {
		t.Errorf("ConfigMap (-want +got):\n%s", diff)
	}
}
