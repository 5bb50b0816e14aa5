package integration_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// counted renders a number of ConfigMaps, and optionally a Secret.
const counted = `
import "list"

parameters: {
	count:  int
	secret: *"" | string
}
outputs: [
	for i in list.Range(0, parameters.count, 1) {
		name: "config-\(i)"
		value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "\(context.name)-\(i)"}
	},
	if parameters.secret != "" {
		name: "secret"
		value: {apiVersion: "v1", kind: "Secret", metadata: name: "\(context.name)-secret", stringData: token: parameters.secret}
	},
]
`

// ledger reads a Component's tracker from the API server, or returns nil.
func (s *spoke) ledger(name string) *tracker.Ledger {
	s.t.Helper()
	ledger, err := tracker.Read(context.Background(), s.client, object.Owner{Namespace: s.ns, Name: name})
	testkit.Must(s.t, err)
	return ledger
}

func (s *spoke) configs() int {
	s.t.Helper()
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMapList"))
	testkit.Must(s.t, s.client.List(context.Background(), list, client.InNamespace(s.ns), client.HasLabels{corev1alpha1.ComponentUIDLabel}))
	return len(list.Items)
}

func TestLargeTrackerIsCompressed(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("many", "r1", inline("counted", counted), `{"count":400}`))
	s.awaitHealth("many", "r1", true)
	spec := s.tracker("many").Spec
	if len(spec.Compressed) == 0 || len(spec.Resources) != 0 || spec.Count != 400 {
		t.Errorf("the tracker has %d bytes compressed, %d plain resources, and count %d", len(spec.Compressed), len(spec.Resources), spec.Count)
	}
	if ledger := s.ledger("many"); len(ledger.Resources) != 400 || s.configs() != 400 {
		t.Errorf("%d resources are tracked, and %d exist, want 400", len(ledger.Resources), s.configs())
	}

	s.dispatch("many", "r2", `{"count":10}`)
	s.awaitHealth("many", "r2", true)
	spec = s.tracker("many").Spec
	if len(spec.Compressed) != 0 || len(spec.Resources) != 10 || s.configs() != 10 {
		t.Errorf("%d resources are tracked, and %d exist, want 10", len(spec.Resources), s.configs())
	}
	s.deleteComponent("many")
	if left := s.configs(); left != 0 || s.ledger("many") != nil {
		t.Errorf("%d objects are left behind, and the tracker %v", left, s.ledger("many"))
	}
}

func TestTrackerContainsNoSecretData(t *testing.T) {
	const marker = "marker-that-nobody-may-read"
	s := newSpoke(t)
	for name, count := range map[string]int{"plain": 3, "large": 300} {
		s.create(s.component(name, "r1", inline("counted", counted), fmt.Sprintf(`{"count":%d,"secret":%q}`, count, marker)))
		s.awaitHealth(name, "r1", true)
		if s.object("v1", "Secret", name+"-secret") == nil {
			t.Fatal("there is no Secret")
		}
		if got := len(s.ledger(name).Resources); got != count+1 {
			t.Errorf("%d resources are tracked, want %d", got, count+1)
		}
		decoded := pretty(s.ledger(name))
		encoded, err := json.Marshal(s.tracker(name))
		testkit.Must(s.t, err)
		for _, text := range []string{decoded, string(encoded)} {
			if !strings.Contains(text, name) || strings.Contains(text, marker) {
				t.Errorf("the tracker contains Secret data: %s", text)
			}
		}
	}
	if len(s.tracker("large").Spec.Compressed) == 0 {
		t.Error("the large tracker is not compressed")
	}
}

func (s *spoke) patchTracker(name, patch string) error {
	ledger := &corev1alpha1.ResourceTracker{ObjectMeta: metav1.ObjectMeta{Name: s.ns + "." + name}}
	return s.client.Patch(s.t.Context(), ledger, client.RawPatch(types.MergePatchType, []byte(patch)))
}

func TestRemovedTrackerEntryIsRestored(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", configDefinition(), `{"names":["a","b"]}`))
	s.awaitHealth("app", "r1", true)
	testkit.Must(s.t, s.patchTracker("app", `{"spec":{"resources":null}}`))
	testkit.Until(s.t, waitTimeout, "both are recorded again", func() string {
		if n := len(s.tracker("app").Spec.Resources); n != 2 {
			return fmt.Sprintf("%d are", n)
		}
		return ""
	})
}

func TestForeignTrackerEntryIsNotDeleted(t *testing.T) {
	s := newSpoke(t)
	foreign := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "foreign"}}
	s.create(foreign)
	s.create(s.component("app", "r1", configDefinition(), `{"names":["a"]}`))
	s.create(s.component("other", "r1", configDefinition(), `{"names":["a"]}`))
	s.awaitHealth("app", "r1", true)
	s.awaitHealth("other", "r1", true)
	testkit.Must(s.t, s.patchTracker("app", fmt.Sprintf(`{"spec":{"resources":[{"version":"v1","kind":"ConfigMap","namespace":%[1]q,"name":"app-a"},
		{"version":"v1","kind":"ConfigMap","namespace":%[1]q,"name":"foreign"},{"version":"v1","kind":"ConfigMap","namespace":%[1]q,"name":"other-a"},
		{"group":"example.com","version":"v1","kind":"Unheard","name":"x"}]}}`, s.ns)))
	testkit.Until(s.t, waitTimeout, "the foreign entries are dropped", func() string {
		if n := len(s.tracker("app").Spec.Resources); n != 1 {
			return fmt.Sprintf("it has %d", n)
		}
		return ""
	})
	s.deleteComponent("app")
	for _, name := range []string{"foreign", "other-a"} {
		if s.object("v1", "ConfigMap", name) == nil {
			t.Errorf("ConfigMap %s was deleted, which is not the Component's", name)
		}
	}
}

func TestDamagedTrackerIsRebuilt(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", configDefinition(), `{"names":["a","b"]}`))
	s.awaitHealth("app", "r1", true)
	want := s.tracker("app").Spec
	testkit.Must(s.t, s.patchTracker("app", `{"spec":{"resources":null,"compressed":"aGVsbG8="}}`))
	testkit.Until(s.t, waitTimeout, "the tracker is as before", func() string {
		if now := s.tracker("app").Spec; len(now.Resources) != 2 || len(now.Compressed) != 0 || now.RenderHash != want.RenderHash {
			return pretty(now)
		}
		return ""
	})
	testkit.Until(s.t, waitTimeout, "an event reports the repair", func() string {
		events := &corev1.EventList{}
		testkit.Must(s.t, s.client.List(t.Context(), events, client.InNamespace(s.ns)))
		for _, event := range events.Items {
			if event.Reason == condition.ReasonTrackerRebuilt && strings.Contains(event.Message, s.ns+".app: spec.compressed: it is not gzip") {
				return ""
			}
		}
		return fmt.Sprintf("there are %d others", len(events.Items))
	})
	if s.object("v1", "ConfigMap", "app-a") == nil {
		t.Error("an object was deleted with its record")
	}
}

// If the tracker is lost while the agent is down, the applied objects are recovered, but not a user's copies of them.
func TestLostTrackerIsRecovered(t *testing.T) {
	for name, forget := range map[string]func(*spoke){
		"deleted": func(s *spoke) { testkit.Must(s.t, s.client.Delete(s.t.Context(), s.tracker("app"))) },
		"emptied": func(s *spoke) {
			ledger := s.tracker("app")
			ledger.Spec.Resources = nil
			testkit.Must(s.t, s.client.Update(s.t.Context(), ledger))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSpokeWithAgent(t, agent.Options{})
			s.create(s.component("app", "r1", configDefinition(), `{"names":["a","b"]}`))
			s.awaitHealth("app", "r1", true)
			copied := s.object("v1", "ConfigMap", "app-b")
			copied.SetManagedFields(nil)
			copied.SetResourceVersion("")
			copied.SetName("copy")
			s.create(copied)
			s.stopAgent()
			forget(s)
			s.dispatch("app", "r2", `{"names":["a"]}`)
			s.restartAgent()
			s.awaitHealth("app", "r2", true)
			testkit.Until(s.t, waitTimeout, "the removed output is pruned", func() string {
				if s.object("v1", "ConfigMap", "app-b") != nil {
					return "it still exists"
				}
				return ""
			})
			forget(s)
			testkit.Must(s.t, s.client.Delete(t.Context(), s.get("app")))
			s.awaitGone("app")
			if s.object("v1", "ConfigMap", "app-a") != nil {
				t.Error("an object of the lost tracker was not deleted")
			}
			if s.object("v1", "ConfigMap", "copy") == nil {
				t.Error("the user's copy was deleted")
			}
		})
	}
}

// The retain policy is recovered from the object's annotation.
func TestRecoveredObjectKeepsRetainPolicy(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	kept := fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: kept, annotations: {%s: %s}}, data: {text: one}}`,
		corev1alpha1.GCStrategyAnnotation, corev1alpha1.GCRetain)
	s.create(s.component("app", "r1", objectsDefinition(), objectsOf(t, kept, configMap("beside", "a"))))
	s.awaitHealth("app", "r1", true)
	s.stopAgent()
	testkit.Must(s.t, s.client.Delete(t.Context(), s.tracker("app")))
	s.dispatch("app", "r2", objectsOf(t, configMap("beside", "b")))
	s.restartAgent()
	s.awaitHealth("app", "r2", true)
	s.deleteComponent("app")
	s.wantText("kept", "one")
}

// The CRD's validation rejects trackers that clients could not decode.
func TestInvalidTrackersAreRejected(t *testing.T) {
	s := newSpoke(t)
	s.create(s.component("app", "r1", configDefinition(), `{"names":["a"]}`))
	s.awaitHealth("app", "r1", true)
	for name, patch := range map[string]string{
		"no base64":     `{"spec":{"resources":null,"compressed":"$$$"}}`,
		"two lists":     `{"spec":{"compressed":"aGVsbG8="}}`,
		"an empty kind": `{"spec":{"resources":[{"version":"v1","kind":"","name":"x"}]}}`,
	} {
		if err := s.patchTracker("app", patch); !apierrors.IsInvalid(err) {
			t.Errorf("%s: got %v, want it to be invalid", name, err)
		}
	}
}

// A foreign finalizer on a tracker blocks only the tracker, which a Component of the same name reuses.
func TestFinalizerOnTrackerDoesNoHarm(t *testing.T) {
	s := newSpoke(t)
	for _, revision := range []string{"r1", "r2"} {
		s.create(s.component("app", revision, configDefinition(), `{"names":["a"]}`))
		s.awaitHealth("app", revision, true)
		testkit.Must(s.t, s.patchTracker("app", `{"metadata":{"finalizers":["example.com/hold"]}}`))
		s.deleteComponent("app")
		if s.object("v1", "ConfigMap", "app-a") != nil {
			t.Error("the object is left behind")
		}
	}
	testkit.Must(s.t, s.patchTracker("app", `{"metadata":{"finalizers":null}}`))
}
