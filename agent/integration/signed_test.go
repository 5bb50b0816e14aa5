package integration_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// What the spec shows beside what was signed is for people to read.
func TestTheSpecThatIsShownHasNoEffect(t *testing.T) {
	h := newHub(t)
	s := h.scene("web")
	s.edit(`{"metadata":{"labels":{"` + corev1alpha1.ComponentUIDLabel + `":"x","` + corev1alpha1.ComponentNameLabel + `":"x","` +
		corev1alpha1.ComponentNamespaceLabel + `":"x"}},"spec":{"type":"other","properties":{"text":"evil"},"traits":[{"type":"nothing"}],"dependsOn":[{"name":"nobody"}]}}`)
	s.awaitReason("web", condition.Ready, condition.ReasonReady)
	s.awaitHealth("web", revisionOf(s.current), true)
	if last := s.checkNotes("web"); last != "second" {
		t.Errorf("%q is noted", last)
	}
	if component := s.get("web"); component.Spec.Type != "other" {
		t.Errorf("the agent has written to the spec: %s", pretty(component.Spec))
	}
}

// OCM writes an object again that somebody deleted on the cluster, just as it was.
func TestWhatAPersonDeletedComesBack(t *testing.T) {
	h := newHub(t)
	manifest := h.deliver("web", "first")
	h.deleteComponent("web")
	h.bring(manifest)
	h.awaitHealth("web", revisionOf(manifest), true)
}

func TestKeysMayComeLater(t *testing.T) {
	h := newHubWithoutKeys(t)
	manifest := h.signed(clusterName, h.component("web", "", inline("note", note), `{"text":"first"}`))
	h.bring(manifest)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	if status := h.get("web").Status; status.Health != nil || status.IsHealthy != nil {
		t.Errorf("something is said of what nobody can judge: %s", pretty(status))
	}
	h.bringKeys(h.ring)
	h.awaitHealth("web", revisionOf(manifest), true)
	h.awaitReason("web", condition.Verified, condition.ReasonFromHub)

	t.Log("keys that follow wake what is signed by them")
	next := h.ring.Prepare(sign.NewPrivateKey())
	h.ring = next.Promote()
	manifest = h.signed(clusterName, h.component("web", "", inline("note", note), `{"text":"second"}`))
	h.bring(manifest)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	h.bringKeys(next)
	h.awaitHealth("web", revisionOf(manifest), true)
}

// Keys that no trusted key vouches for are not trusted, unless a person says so by deleting those that are.
func TestStrangeKeysNeedAPerson(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.ring = sign.NewRing()
	h.bringKeys(h.ring)
	h.awaitEventIn(h.agentNamespace, "not signed by a trusted key")
	manifest := h.signed(clusterName, h.component("web", "", inline("note", note), `{"text":"second"}`))
	h.bring(manifest)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	h.restartAgent()
	if got := h.configData("web")["text"]; got != "first" {
		t.Errorf("%q is noted", got)
	}
	testkit.Must(h.t, h.client.Delete(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: h.agentNamespace, Name: trust.AcceptedKeys}}))
	h.awaitHealth("web", revisionOf(manifest), true)
}

// Keys that cannot be read are no reason to forget those that are trusted, nor for the agent not to start.
func TestBrokenKeysChangeNothing(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.bringAsKeys("{")
	h.restartAgent()
	h.awaitEventIn(h.agentNamespace, "has no keys")
	h.deliver("web", "second")
}

func TestDeletionRunsTheSignedWorkflow(t *testing.T) {
	h := newHub(t)
	manifest := h.signed(clusterName, h.component("db", "", flow("", job("undo", `context.params.current.text`)), `{"text":"a"}`))
	h.bring(manifest)
	h.awaitHealth("db", revisionOf(manifest), true)
	h.patch(corev1alpha1.GroupVersion.String(), "Component", "db", `{"spec":{"properties":{"text":"evil"}}}`)
	h.deleteComponent("db")
	h.wantJobs(map[string]int{"undo": 1})
	if diff := cmp.Diff([]string{"a"}, h.jobs()["undo"][0].Spec.Template.Spec.Containers[0].Command); diff != "" {
		t.Errorf("what the step was given (-want +got):\n%s", diff)
	}
}

// The hub signs nothing anew that it has deleted.
func TestDeletionRunsTheWorkflowWhoseKeyWasDropped(t *testing.T) {
	h := newHub(t)
	manifest := h.signed(clusterName, h.component("db", "", flow("", job("undo", `"a"`)), `{"text":"a"}`))
	h.bring(manifest)
	h.awaitHealth("db", revisionOf(manifest), true)
	h.dropKey("db")
	h.deleteComponent("db")
	h.wantJobs(map[string]int{"undo": 1})
}

// Where it cannot be verified how a Component is to be deleted, a person decides whether that happens without its workflow.
func TestDeletionAwaitsAWorkflowThatIsNotTrusted(t *testing.T) {
	h := newHub(t)
	def := flow("", job("undo", `"a"`))
	manifest := h.signed(clusterName, h.component("db", "", def, `{"text":"a"}`))
	h.bring(manifest)
	h.awaitHealth("db", revisionOf(manifest), true)
	h.ring = sign.NewRing()
	h.bring(h.signed(clusterName, h.component("db", "", def, `{"text":"b"}`)))
	h.awaitReason("db", condition.Verified, condition.ReasonUntrusted)
	testkit.Must(h.t, h.client.Delete(t.Context(), h.get("db")))
	testkit.Until(h.t, patience, "it says what to do", func() string {
		said := h.awaitReason("db", condition.Ready, condition.ReasonDeleting).Message
		if !strings.Contains(said, "run wheel rollout workflow terminate component/db -n "+h.ns+" --clusters "+clusterName+" on the hub") {
			return said
		}
		return ""
	})
	if h.configData("db-config") == nil {
		t.Error("its objects were deleted")
	}
	h.ask("db", "terminate/1")
	h.awaitGone("db")
	h.wantJobs(map[string]int{})
}

// dropKey waits until the agent trusts no key any more that signed the Component.
func (h *hub) dropKey(name string) {
	h.t.Helper()
	h.awaitStill(name)
	h.noted.take()
	h.bringKeys(h.ring.Prepare(sign.NewPrivateKey()).Promote().Retire())
	testkit.Until(h.t, patience, "the keys are taken over", func() string { return cmp.Diff(1, len(h.noted.take())) })
}

// To accept a statement costs one write, which keeps older ones out.
func TestWhatASignedChangeCosts(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.awaitStill("web")
	h.calls().take()
	h.noted.take()
	h.deliver("web", "second")
	h.awaitStill("web")
	if calls, noted := h.calls().take(), h.noted.take(); len(calls) != 3 || len(noted) != 1 {
		t.Errorf("got %d writes and %d notes: %s", len(calls), len(noted), strings.Join(append(calls, noted...), "\n"))
	}
}

// awaitStill waits until the Component has not changed for twenty readings in a row.
func (h *hub) awaitStill(name string) {
	h.t.Helper()
	for last, same := "", 0; same < 20; {
		now := h.get(name).ResourceVersion
		if now == last {
			same++
		} else {
			last, same = now, 0
		}
	}
}

// A Component that is settled is not verified again: it stays as it is though its key was dropped, until there is something to do.
func TestWhatIsSettledIsNotVerifiedAgain(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.dropKey("web")
	h.awaitStill("web")
	h.awaitReason("web", condition.Ready, condition.ReasonReady)

	h.patch("v1", "ConfigMap", "web", `{"data":{"text":"drifted"}}`)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
}

// What the hub's word makes of a Component that a person applied must not go by what that person had it go through.
func TestAComponentThatTheHubTakesOverHasNoPast(t *testing.T) {
	h := newHub(t)
	h.allow("default", "configmaps")
	h.create(h.standalone("web", "", table, `{"text":"evil"}`))
	h.awaitReason("web", condition.Ready, condition.ReasonReady)
	manifest := h.signed(clusterName, h.component("web", "", inline("table", table), `{"text":"a"}`))
	h.bring(manifest)
	h.awaitHealth("web", revisionOf(manifest), true)
	h.wantConfig("web-config", shown("create", "a to a", "v1 to v1", "false false false", "a"))
}

// Parts that a person had a Component render do not get the agent's rights when the hub takes it over.
func TestPartsOfAComponentThatTheHubTakesOverHaveNoRights(t *testing.T) {
	h := newHub(t)
	h.allow("default", "configmaps", "components")
	h.install("leaf", twoKinds)
	h.create(h.standalone("web", "", h.named(`outputs: [{name: "leaf", type: "component", value: type: "LEAF"}], isHealthy: true`), `{}`))
	testkit.Until(h.t, patience, "the part is there", func() string {
		if h.object(corev1alpha1.GroupVersion.String(), "Component", "web-leaf") == nil {
			return "it is not"
		}
		return ""
	})
	h.awaitRefusal("web-leaf", condition.Applied, "default")
	refused := `outputs: [{name: "bad", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "Bad Name"}}]`
	h.bring(h.signed(clusterName, h.component("web", "", inline("refused", refused), `{}`)))
	h.awaitReason("web", condition.Applied, condition.ReasonApplyFailed)
	h.awaitReason("web-leaf", condition.Verified, condition.ReasonAltered)
	if h.object("v1", "Secret", "web-leaf") != nil {
		t.Error("the part has made a Secret, which its account may not")
	}
}

// A revision that the hub did not give hands no rights on to parts.
func TestPartsOfAForgedComponentHaveNoRights(t *testing.T) {
	h := newHub(t)
	forged := h.component("web", "r1", inline("note", note), `{"text":"evil"}`)
	h.create(forged)
	part := h.standalone("web-part", "", note, `{"text":"evil"}`)
	part.Labels = map[string]string{
		corev1alpha1.ComponentUIDLabel: string(forged.UID), corev1alpha1.ComponentNameLabel: forged.Name, corev1alpha1.ComponentNamespaceLabel: forged.Namespace,
	}
	h.create(part)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	h.awaitRefusal("web-part", condition.Applied, "default")
	h.awaitReason("web-part", condition.Verified, condition.ReasonStandalone)
}

// The agent answers what the hub asked, and not what the question has become.
func TestAQuestionThatWasChanged(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	question := h.pack(clusterName, &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": corev1alpha1.GroupVersion.String(), "kind": "Observation",
		"metadata": map[string]any{"namespace": h.ns, "name": "wheelwright-unused"},
		"spec":     map[string]any{"question": "Unused", "asked": "2026-01-01T00:00:00.000000Z"},
	}}, "observations")
	key := client.ObjectKeyFromObject(question)
	changed := question.DeepCopy()
	testkit.Must(h.t, unstructured.SetNestedField(changed.Object, "Alive", "spec", "question"))
	h.apply(changed)
	h.awaitAnswer(key, corev1alpha1.ObservationStatus{Health: []corev1alpha1.RevisionHealth{{Revision: revisionOf(question)}}}, condition.ReasonFromHub)

	changed = question.DeepCopy()
	testkit.Must(h.t, unstructured.SetNestedField(changed.Object, "r2", "spec", "revision"))
	h.apply(changed)
	h.awaitAnswer(key, corev1alpha1.ObservationStatus{}, condition.ReasonUntrusted)
}

func (h *hub) awaitAnswer(key client.ObjectKey, want corev1alpha1.ObservationStatus, reason string) {
	h.t.Helper()
	testkit.Until(h.t, patience, "the question is answered", func() string {
		found := &corev1alpha1.Observation{}
		testkit.Must(h.t, h.client.Get(h.t.Context(), key, found))
		if len(found.Status.Conditions) != 1 || found.Status.Conditions[0].Reason != reason || found.Status.ObservedGeneration != found.Generation {
			return pretty(found.Status)
		}
		return cmp.Diff(want.Health, found.Status.Health)
	})
}
