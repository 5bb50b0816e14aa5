package integration_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/gzipped"
	"wheelwright.dev/wheelwright/shared/sign"
)

// scenario is what an attacker who can only write Components starts with: a delivered Component, and its previous
// signed manifest.
type scenario struct {
	*hub
	name string
	// older has the text "first", and current has "second".
	older, current *unstructured.Unstructured
}

func (h *hub) scenario(name string) *scenario {
	h.t.Helper()
	return &scenario{hub: h, name: name, older: h.deliver(name, "first"), current: h.deliver(name, "second")}
}

// write applies a manifest as the attacker.
func (s *scenario) write(manifest *unstructured.Unstructured) {
	s.t.Helper()
	testkit.Must(s.t, s.client.Patch(s.t.Context(), manifest.DeepCopy(), client.Apply, client.FieldOwner("attacker"), client.ForceOwnership))
}

func (s *scenario) edit(patch string) {
	s.t.Helper()
	s.patch(corev1alpha1.GroupVersion.String(), "Component", s.name, patch)
}

// renamed returns a copy of a signed manifest under another name.
func renamed(manifest *unstructured.Unstructured, name string) *unstructured.Unstructured {
	other := manifest.DeepCopy()
	other.SetName(name)
	return other
}

// forceDelete deletes the Component and strips its finalizer, so that the agent does not process the deletion.
func (s *scenario) forceDelete() {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "the Component is gone", func() string {
		found := &corev1alpha1.Component{}
		if s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: s.name}, found) != nil {
			return ""
		}
		testkit.Must(s.t, client.IgnoreNotFound(s.client.Delete(s.t.Context(), found)))
		removeFinalizers := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))
		testkit.Must(s.t, client.IgnoreNotFound(s.client.Patch(s.t.Context(), found, removeFinalizers)))
		return "it still exists"
	})
}

// Each attempt to pass off a Component as the hub's is refused with a condition and an event. Nothing is applied for
// it, and the objects of the genuine Component are unchanged.
func TestAttacks(t *testing.T) {
	h, parent := newHub(t), t
	attacks := []struct {
		name   string
		reason string
		// attack returns the name of the Component that must be refused.
		attack func(*scenario) string
	}{
		{"tampered payload", condition.ReasonUntrusted, func(s *scenario) string {
			payload, _, _ := unstructured.NestedString(s.current.Object, "spec", "signed", "payload")
			decoded, err := base64.StdEncoding.DecodeString(payload)
			testkit.Must(s.t, err)
			statement := sign.Statement{}
			testkit.Must(s.t, json.Unmarshal(decoded, &statement))
			statement.Spec = gzipped.Encode([]byte(`{"type":"note","properties":{"text":"evil"}}`))
			decoded, err = json.Marshal(statement)
			testkit.Must(s.t, err)
			s.edit(`{"spec":{"signed":{"payload":"` + base64.StdEncoding.EncodeToString(decoded) + `"}}}`)
			return s.name
		}},
		{"missing signature", condition.ReasonUntrusted, func(s *scenario) string {
			s.edit(`{"spec":{"signed":null,"properties":{"text":"evil"}}}`)
			return s.name
		}},
		{"unknown key", condition.ReasonUntrusted, func(s *scenario) string {
			stranger := &hub{spoke: s.spoke, ring: sign.NewRing(), sequence: s.sequence}
			s.write(stranger.signed(clusterName, s.component(s.name, "", inline("note", note), `{"text":"evil"}`)))
			return s.name
		}},
		{"signed for another cluster", condition.ReasonUntrusted, func(s *scenario) string {
			s.write(s.signed("prod-eu", s.component(s.name, "", inline("note", note), `{"text":"evil"}`)))
			return s.name
		}},
		{"signed for another Component", condition.ReasonUntrusted, func(s *scenario) string {
			s.write(renamed(s.current, s.name+"-copy"))
			return s.name + "-copy"
		}},
		{"another revision", condition.ReasonUntrusted, func(s *scenario) string {
			s.edit(`{"spec":{"revision":"r2"}}`)
			return s.name
		}},
		{"replay, under the newest revision", condition.ReasonUntrusted, func(s *scenario) string {
			older := s.older.DeepCopy()
			testkit.Must(s.t, unstructured.SetNestedField(older.Object, revisionOf(s.current), "spec", "revision"))
			s.write(older)
			return s.name
		}},
		{"replay", condition.ReasonReplayed, func(s *scenario) string {
			s.write(s.older)
			return s.name
		}},
		{"a lower sequence", condition.ReasonReplayed, func(s *scenario) string {
			past := &hub{spoke: s.spoke, ring: s.ring}
			s.write(past.signed(clusterName, s.component(s.name, "", inline("note", note), `{"text":"evil"}`)))
			return s.name
		}},
		{"replay, after the Component vanished", condition.ReasonReplayed, func(s *scenario) string {
			s.forceDelete()
			s.write(s.older)
			return s.name
		}},
		{"replay, after the agent was restarted", condition.ReasonReplayed, func(s *scenario) string {
			s.stopAgent()
			s.forceDelete()
			s.write(s.older)
			s.restartAgent()
			return s.name
		}},
		{"replay of a withdrawn Component", condition.ReasonReplayed, func(s *scenario) string {
			s.withdraw(s.current)
			s.clockOffset.Store(int64(time.Minute)) // skip the wait for OCM to record the object
			s.write(s.current)
			return s.name
		}},
		{"replay of a withdrawn Component with a forged owner", condition.ReasonReplayed, func(s *scenario) string {
			other := s.deliver(s.name+"-other", "second")
			s.withdraw(s.current)
			s.clockOffset.Store(int64(time.Minute))
			forged := s.current.DeepCopy()
			forged.SetOwnerReferences(s.object("core.wheelwright.dev/v1alpha1", "Component", other.GetName()).GetOwnerReferences())
			s.write(forged)
			return s.name
		}},
		{"a revision on a Component applied by hand", condition.ReasonUntrusted, func(s *scenario) string {
			standalone := s.standalone(s.name+"-by-hand", "", note, `{"text":"evil"}`)
			s.create(standalone)
			s.awaitRefusal(standalone.Name, condition.Applied, "default")
			s.patch(corev1alpha1.GroupVersion.String(), "Component", standalone.Name, `{"spec":{"revision":"r1"}}`)
			return standalone.Name
		}},
		{"the work of another Component as owner", condition.ReasonUntrusted, func(s *scenario) string {
			standalone := s.standalone(s.name+"-by-hand", "", note, `{"text":"evil"}`)
			standalone.OwnerReferences = s.get(s.name).OwnerReferences
			s.create(standalone)
			return standalone.Name
		}},
	}
	for i, c := range attacks {
		t.Run(c.name, func(t *testing.T) {
			h.t = t
			defer func() { h.t = parent }()
			h.clockOffset.Store(0)
			s := h.scenario(fmt.Sprintf("web-%d", i))
			attacked := c.attack(s)
			refused := s.awaitReason(attacked, condition.Verified, c.reason)
			if refused.Status != metav1.ConditionFalse || !strings.HasPrefix(refused.Message, "Refused: ") {
				t.Errorf("the condition is %s: %s", refused.Status, refused.Message)
			}
			s.awaitEventIn(s.ns, refused.Message)
			s.checkNotes(attacked)

			t.Log("the genuine manifest is accepted when OCM reapplies it")
			s.applyWork(s.current)
			s.awaitHealth(s.name, revisionOf(s.current), true)
			if last := s.checkNotes(s.name); last != "second" {
				t.Errorf("got text %q", last)
			}
		})
	}
}

// checkNotes asserts that only signed texts were applied, and "first" never after "second". It returns the last text.
func (s *scenario) checkNotes(name string) (last string) {
	s.t.Helper()
	s.spoke.record.mutex.Lock()
	defer s.spoke.record.mutex.Unlock()
	for _, config := range s.spoke.record.configs {
		if config.name != name || config.data == nil {
			continue
		}
		text := config.data["text"]
		if text == "evil" || text == "first" && last == "second" {
			s.t.Errorf("%s had text %q after %q", name, text, last)
		}
		last = text
	}
	return last
}

// A signature is valid only in the namespace that it was made for.
func TestAttackFromAnotherNamespace(t *testing.T) {
	h := newHub(t)
	s := h.scenario("web")
	other := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.otherNamespace()}}
	s.create(other)
	copied := s.current.DeepCopy()
	copied.SetNamespace(other.Name)
	s.write(copied)
	key, found := client.ObjectKeyFromObject(copied), &corev1alpha1.Component{}
	testkit.Until(s.t, waitTimeout, "it is refused", func() string {
		testkit.Must(s.t, s.client.Get(t.Context(), key, found))
		for _, cond := range found.Status.Conditions {
			if cond.Type == condition.Verified && cond.Reason == condition.ReasonUntrusted {
				return ""
			}
		}
		return pretty(found.Status)
	})
	testkit.Must(s.t, s.client.Delete(context.Background(), found))
	testkit.Until(s.t, waitTimeout, "it is gone", func() string {
		if s.client.Get(context.Background(), key, found) == nil {
			return pretty(found.Status)
		}
		return ""
	})
}
