package integration_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// deleteComponent deletes a Component and waits until it is gone.
func (s *spoke) deleteComponent(name string) {
	s.t.Helper()
	testkit.Must(s.t, s.client.Delete(s.t.Context(), s.get(name)))
	s.awaitGone(name)
}

func (s *spoke) awaitGone(name string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "Component "+name+" is gone", func() string {
		component := &corev1alpha1.Component{}
		err := s.client.Get(context.Background(), client.ObjectKey{Namespace: s.ns, Name: name}, component)
		if apierrors.IsNotFound(err) {
			return ""
		}
		testkit.Must(s.t, err)
		return pretty(component.Status)
	})
}

// A Component that is deleted before it has a finalizer disappears immediately, but may linger in the agent's cache.
func TestDeletedComponentIsNotApplied(t *testing.T) {
	var deleted atomic.Bool
	reconciled := make(chan struct{}, 100)
	s := newSpokeWithAgent(t, agent.Options{Wrap: func(next reconcile.Reconciler) reconcile.Reconciler {
		return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
			result, err := next.Reconcile(ctx, request)
			if deleted.Load() {
				reconciled <- struct{}{}
			}
			return result, err
		})
	}})
	s.calls().failRequests(func(request *http.Request) bool {
		if request.Method == http.MethodPatch && strings.HasSuffix(request.URL.Path, "/components/app") && deleted.CompareAndSwap(false, true) {
			app := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "app"}}
			if err := s.client.Delete(request.Context(), app); err != nil {
				t.Error(err)
			}
		}
		return false
	})
	s.create(s.component("app", "r1", configDefinition(), `{"names":["a"]}`))
	<-reconciled
	if s.configData("app-a") != nil || s.ledger("app") != nil {
		t.Error("objects were applied and have leaked")
	}
}

// The agent caches a kind's versions. An object still exists after the version that it was applied with is no longer
// served.
func TestDeleteObjectOfUnservedVersion(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	kinds := newGadgets(s)
	kinds.install()
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, kinds.object("first"))))
	s.awaitHealth("app", "r1", true)
	kinds.serveOnly("v2")
	s.deleteComponent("app")
	if s.object(kinds.group+"/v2", "Gadget", "first") != nil {
		t.Error("the Gadget was not deleted")
	}
}

func TestDeletionOrder(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	s.calls().take()
	s.deleteComponent("web")

	var deleted []string
	for _, call := range s.calls().take() {
		if method, path, _ := strings.Cut(call, " "); method == "DELETE" {
			parts := strings.Split(path, "/")
			deleted = append(deleted, parts[len(parts)-2])
		}
	}
	if want := []string{"deployments", "services", "configmaps", "resourcetrackers"}; !slices.Equal(want, deleted) {
		t.Errorf("deleted %v, want %v", deleted, want)
	}
	for _, kind := range []string{"Deployment", "Service"} {
		apiVersion := map[string]string{"Deployment": "apps/v1", "Service": "v1"}[kind]
		if s.object(apiVersion, kind, "web") != nil {
			t.Errorf("%s is left", kind)
		}
	}
}

func TestDeletionWaitsForFinalizers(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", configDefinition(), `{"names":["a"],"hold":true}`))
	s.awaitHealth("app", "r1", true)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("app")))
	waiting := s.awaitReason("app", condition.Ready, condition.ReasonDeleting)
	testkit.Until(s.t, waitTimeout, "the message names what is left", func() string {
		waiting = s.awaitReason("app", condition.Ready, condition.ReasonDeleting)
		if strings.Contains(waiting.Message, "app-a") && strings.Contains(waiting.Message, "example.com/hold") {
			return ""
		}
		return waiting.Message
	})
	component := s.get("app")
	if component.Status.Health != nil || component.Status.IsHealthy != nil {
		t.Errorf("a Component that is being deleted reports health: %s", pretty(component.Status))
	}
	s.tracker("app") // fails if the tracker is gone
	s.patch("v1", "ConfigMap", "app-a", `{"metadata":{"finalizers":null}}`)
	s.awaitGone("app")
}

// Deletion needs only the tracker, not a definition or valid properties.
func TestBrokenDefinitionDoesNotBlockDeletion(t *testing.T) {
	s := newSpoke(t)
	def := &corev1alpha1.ComponentDefinition{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "-configs"}}
	def.Spec.Files = map[string]string{"template.cue": configs}
	s.create(def)
	component := s.component("app", "", configDefinition(), `{"names":["a"]}`)
	component.Spec.Type, component.Spec.DefinitionSnapshot = def.Name, nil
	s.create(component)
	s.awaitReason("app", condition.Ready, condition.ReasonReady)

	s.patchDefinition(def, "outputs: [")
	s.awaitReason("app", condition.Rendered, condition.ReasonDefinitionInvalid)
	testkit.Must(s.t, s.client.Delete(t.Context(), def))
	s.awaitReason("app", condition.Rendered, condition.ReasonDefinitionNotFound)
	if s.configData("app-a") == nil {
		t.Error("the existing object was deleted")
	}
	s.deleteComponent("app")
	if s.configData("app-a") != nil {
		t.Error("the object is left behind")
	}
}

func TestNamespaceDeletionDoesNotHang(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("web", "r1", webservice(t), webProperties))
	s.awaitHealth("web", "r1", true)
	testkit.Must(s.t, s.client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.ns}}))
	s.awaitGone("web")
	testkit.Until(s.t, waitTimeout, "the namespace is gone", func() string {
		namespace := &corev1.Namespace{}
		err := s.client.Get(t.Context(), client.ObjectKey{Name: s.ns}, namespace)
		if apierrors.IsNotFound(err) {
			return ""
		}
		testkit.Must(s.t, err)
		return pretty(namespace.Status)
	})
}

func (s *spoke) patchDefinition(def *corev1alpha1.ComponentDefinition, template string) {
	s.t.Helper()
	before := def.DeepCopy()
	def.Spec.Files["template.cue"] = template
	testkit.Must(s.t, s.client.Patch(s.t.Context(), def, client.MergeFrom(before)))
}
