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

// scene is what somebody finds who may write Components, and no more: one that the hub delivered, and what it signed before.
type scene struct {
	*hub
	name string
	// older noted "first", and current notes "second".
	older, current *unstructured.Unstructured
}

func (h *hub) scene(name string) *scene {
	h.t.Helper()
	return &scene{hub: h, name: name, older: h.deliver(name, "first"), current: h.deliver(name, "second")}
}

// write makes the Component what a manifest says, as whoever may write Components can.
func (s *scene) write(manifest *unstructured.Unstructured) {
	s.t.Helper()
	testkit.Must(s.t, s.client.Patch(s.t.Context(), manifest.DeepCopy(), client.Apply, client.FieldOwner("somebody"), client.ForceOwnership))
}

func (s *scene) edit(patch string) {
	s.t.Helper()
	s.patch(corev1alpha1.GroupVersion.String(), "Component", s.name, patch)
}

// renamed is a manifest under another name, with all that was signed for it.
func renamed(manifest *unstructured.Unstructured, name string) *unstructured.Unstructured {
	other := manifest.DeepCopy()
	other.SetName(name)
	return other
}

// vanish deletes the Component behind the agent's back: without its finalizer, nothing of its end is noticed.
func (s *scene) vanish() {
	s.t.Helper()
	testkit.Until(s.t, patience, "the Component is gone at once", func() string {
		found := &corev1alpha1.Component{}
		if s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: s.name}, found) != nil {
			return ""
		}
		testkit.Must(s.t, client.IgnoreNotFound(s.client.Delete(s.t.Context(), found)))
		free := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))
		testkit.Must(s.t, client.IgnoreNotFound(s.client.Patch(s.t.Context(), found, free)))
		return "it is there"
	})
}

// Whoever may write Components has these ways to make the agent take something for the hub's word. Each is refused, with a condition and
// an event; nothing is applied for it; and what the hub's own Component made goes on as it was.
func TestAttacks(t *testing.T) {
	h, whole := newHub(t), t
	attacks := []struct {
		name   string
		reason string
		// attack gives the name of the Component that is refused.
		attack func(*scene) string
	}{
		{"tampered payload", condition.ReasonUntrusted, func(s *scene) string {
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
		{"missing signature", condition.ReasonUntrusted, func(s *scene) string {
			s.edit(`{"spec":{"signed":null,"properties":{"text":"evil"}}}`)
			return s.name
		}},
		{"unknown key", condition.ReasonUntrusted, func(s *scene) string {
			stranger := &hub{spoke: s.spoke, ring: sign.NewRing(), sequence: s.sequence}
			s.write(stranger.signed(clusterName, s.component(s.name, "", inline("note", note), `{"text":"evil"}`)))
			return s.name
		}},
		{"another cluster's", condition.ReasonUntrusted, func(s *scene) string {
			s.write(s.signed("prod-eu", s.component(s.name, "", inline("note", note), `{"text":"evil"}`)))
			return s.name
		}},
		{"another Component's", condition.ReasonUntrusted, func(s *scene) string {
			s.write(renamed(s.current, s.name+"-copy"))
			return s.name + "-copy"
		}},
		{"another revision", condition.ReasonUntrusted, func(s *scene) string {
			s.edit(`{"spec":{"revision":"r2"}}`)
			return s.name
		}},
		{"an older one, under the newest revision", condition.ReasonUntrusted, func(s *scene) string {
			older := s.older.DeepCopy()
			testkit.Must(s.t, unstructured.SetNestedField(older.Object, revisionOf(s.current), "spec", "revision"))
			s.write(older)
			return s.name
		}},
		{"an older one", condition.ReasonReplayed, func(s *scene) string {
			s.write(s.older)
			return s.name
		}},
		{"a lower sequence", condition.ReasonReplayed, func(s *scene) string {
			past := &hub{spoke: s.spoke, ring: s.ring}
			s.write(past.signed(clusterName, s.component(s.name, "", inline("note", note), `{"text":"evil"}`)))
			return s.name
		}},
		{"an older one, after the Component vanished", condition.ReasonReplayed, func(s *scene) string {
			s.vanish()
			s.write(s.older)
			return s.name
		}},
		{"an older one, after the agent was restarted", condition.ReasonReplayed, func(s *scene) string {
			s.stopAgent()
			s.vanish()
			s.write(s.older)
			s.restartAgent()
			return s.name
		}},
		{"the newest one, after the hub has withdrawn it", condition.ReasonReplayed, func(s *scene) string {
			s.withdraw(s.current)
			s.later.Store(int64(time.Minute)) // so that nobody waits for OCM's note
			s.write(s.current)
			return s.name
		}},
		{"the same, as if another Component's work had brought it", condition.ReasonReplayed, func(s *scene) string {
			other := s.deliver(s.name+"-other", "second")
			s.withdraw(s.current)
			s.later.Store(int64(time.Minute))
			forged := s.current.DeepCopy()
			forged.SetOwnerReferences(s.object("core.wheelwright.dev/v1alpha1", "Component", other.GetName()).GetOwnerReferences())
			s.write(forged)
			return s.name
		}},
		{"a revision on a Component applied by hand", condition.ReasonUntrusted, func(s *scene) string {
			byHand := s.standalone(s.name+"-by-hand", "", note, `{"text":"evil"}`)
			s.create(byHand)
			s.awaitRefusal(byHand.Name, condition.Applied, "default")
			s.patch(corev1alpha1.GroupVersion.String(), "Component", byHand.Name, `{"spec":{"revision":"r1"}}`)
			return byHand.Name
		}},
		{"the work of another Component as owner", condition.ReasonUntrusted, func(s *scene) string {
			byHand := s.standalone(s.name+"-by-hand", "", note, `{"text":"evil"}`)
			byHand.OwnerReferences = s.get(s.name).OwnerReferences
			s.create(byHand)
			return byHand.Name
		}},
	}
	for i, c := range attacks {
		t.Run(c.name, func(t *testing.T) {
			h.t = t
			defer func() { h.t = whole }()
			h.later.Store(0)
			s := h.scene(fmt.Sprintf("web-%d", i))
			attacked := c.attack(s)
			refused := s.awaitReason(attacked, condition.Verified, c.reason)
			if refused.Status != metav1.ConditionFalse || !strings.HasPrefix(refused.Message, "Refused: ") {
				t.Errorf("the condition is %s: %s", refused.Status, refused.Message)
			}
			s.awaitEventIn(s.ns, refused.Message)
			s.checkNotes(attacked)

			t.Log("the hub's word is taken again when OCM brings it")
			s.bring(s.current)
			s.awaitHealth(s.name, revisionOf(s.current), true)
			if last := s.checkNotes(s.name); last != "second" {
				t.Errorf("%q is noted", last)
			}
		})
	}
}

// checkNotes wants nothing but what the hub signed to have been noted, and "first" never after "second". It gives the last note.
func (s *scene) checkNotes(name string) (last string) {
	s.t.Helper()
	s.spoke.record.mutex.Lock()
	defer s.spoke.record.mutex.Unlock()
	for _, config := range s.spoke.record.configs {
		if config.name != name || config.data == nil {
			continue
		}
		text := config.data["text"]
		if text == "evil" || text == "first" && last == "second" {
			s.t.Errorf("%s noted %q after %q", name, text, last)
		}
		last = text
	}
	return last
}

// What was signed for a namespace is worth nothing in another one.
func TestAttackFromAnotherNamespace(t *testing.T) {
	h := newHub(t)
	s := h.scene("web")
	other := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.otherNamespace()}}
	s.create(other)
	copied := s.current.DeepCopy()
	copied.SetNamespace(other.Name)
	s.write(copied)
	key, found := client.ObjectKeyFromObject(copied), &corev1alpha1.Component{}
	testkit.Until(s.t, patience, "it is refused", func() string {
		testkit.Must(s.t, s.client.Get(t.Context(), key, found))
		for _, one := range found.Status.Conditions {
			if one.Type == condition.Verified && one.Reason == condition.ReasonUntrusted {
				return ""
			}
		}
		return pretty(found.Status)
	})
	testkit.Must(s.t, s.client.Delete(context.Background(), found))
	testkit.Until(s.t, patience, "it is gone", func() string {
		if s.client.Get(context.Background(), key, found) == nil {
			return pretty(found.Status)
		}
		return ""
	})
}
