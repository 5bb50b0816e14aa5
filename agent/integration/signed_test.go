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

// The unsigned fields of the spec are informational.
func TestUnsignedSpecIsIgnored(t *testing.T) {
	h := newHub(t)
	s := h.scenario("web")
	s.edit(`{"metadata":{"labels":{"` + corev1alpha1.ComponentUIDLabel + `":"x","` + corev1alpha1.ComponentNameLabel + `":"x","` +
		corev1alpha1.ComponentNamespaceLabel + `":"x"}},"spec":{"type":"other","properties":{"text":"evil"},"traits":[{"type":"nothing"}],"dependsOn":[{"name":"nobody"}]}}`)
	s.awaitReason("web", condition.Ready, condition.ReasonReady)
	s.awaitHealth("web", revisionOf(s.current), true)
	if last := s.checkNotes("web"); last != "second" {
		t.Errorf("got text %q", last)
	}
	if component := s.get("web"); component.Spec.Type != "other" {
		t.Errorf("the agent has written to the spec: %s", pretty(component.Spec))
	}
}

// OCM reapplies the same manifest after a user deletes the object on the cluster.
func TestManuallyDeletedComponentIsAcceptedAgain(t *testing.T) {
	h := newHub(t)
	manifest := h.deliver("web", "first")
	h.deleteComponent("web")
	h.applyWork(manifest)
	h.awaitHealth("web", revisionOf(manifest), true)
}

func TestKeysArriveAfterComponent(t *testing.T) {
	h := newHubWithoutKeys(t)
	manifest := h.signed(clusterName, h.component("web", "", inline("note", note), `{"text":"first"}`))
	h.applyWork(manifest)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	if status := h.get("web").Status; status.Health != nil || status.IsHealthy != nil {
		t.Errorf("an unverified Component reports health: %s", pretty(status))
	}
	h.deliverKeys(h.ring)
	h.awaitHealth("web", revisionOf(manifest), true)
	h.awaitReason("web", condition.Verified, condition.ReasonFromHub)

	t.Log("new keys trigger a reconcile of the Components that they signed")
	next := h.ring.Prepare(sign.NewPrivateKey())
	h.ring = next.Promote()
	manifest = h.signed(clusterName, h.component("web", "", inline("note", note), `{"text":"second"}`))
	h.applyWork(manifest)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	h.deliverKeys(next)
	h.awaitHealth("web", revisionOf(manifest), true)
}

// Keys that no trusted key has signed are rejected until a user deletes the accepted keys.
func TestUnknownKeysRequireManualReset(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.ring = sign.NewRing()
	h.deliverKeys(h.ring)
	h.awaitEventIn(h.agentNamespace, "not signed by a trusted key")
	manifest := h.signed(clusterName, h.component("web", "", inline("note", note), `{"text":"second"}`))
	h.applyWork(manifest)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	h.restartAgent()
	if got := h.configData("web")["text"]; got != "first" {
		t.Errorf("got text %q", got)
	}
	testkit.Must(h.t, h.client.Delete(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: h.agentNamespace, Name: trust.AcceptedKeys}}))
	h.awaitHealth("web", revisionOf(manifest), true)
}

// Malformed keys neither replace the trusted ones nor keep the agent from starting.
func TestBrokenKeysChangeNothing(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.deliverRawKeys("{")
	h.restartAgent()
	h.awaitEventIn(h.agentNamespace, "has no keys")
	h.deliver("web", "second")
}

func TestDeletionRunsSignedWorkflow(t *testing.T) {
	h := newHub(t)
	manifest := h.signed(clusterName, h.component("db", "", flow("", job("undo", `context.params.current.text`)), `{"text":"a"}`))
	h.applyWork(manifest)
	h.awaitHealth("db", revisionOf(manifest), true)
	h.patch(corev1alpha1.GroupVersion.String(), "Component", "db", `{"spec":{"properties":{"text":"evil"}}}`)
	h.deleteComponent("db")
	h.wantJobs(map[string]int{"undo": 1})
	if diff := cmp.Diff([]string{"a"}, h.jobs()["undo"][0].Spec.Template.Spec.Containers[0].Command); diff != "" {
		t.Errorf("the step's command (-want +got):\n%s", diff)
	}
}

// The hub does not re-sign a Component that it has deleted.
func TestDeleteWorkflowRunsWithRetiredKey(t *testing.T) {
	h := newHub(t)
	manifest := h.signed(clusterName, h.component("db", "", flow("", job("undo", `"a"`)), `{"text":"a"}`))
	h.applyWork(manifest)
	h.awaitHealth("db", revisionOf(manifest), true)
	h.dropKey("db")
	h.deleteComponent("db")
	h.wantJobs(map[string]int{"undo": 1})
}

// If the delete workflow cannot be verified, a user decides whether to delete without it.
func TestUntrustedWorkflowBlocksDeletion(t *testing.T) {
	h := newHub(t)
	def := flow("", job("undo", `"a"`))
	manifest := h.signed(clusterName, h.component("db", "", def, `{"text":"a"}`))
	h.applyWork(manifest)
	h.awaitHealth("db", revisionOf(manifest), true)
	h.ring = sign.NewRing()
	h.applyWork(h.signed(clusterName, h.component("db", "", def, `{"text":"b"}`)))
	h.awaitReason("db", condition.Verified, condition.ReasonUntrusted)
	testkit.Must(h.t, h.client.Delete(t.Context(), h.get("db")))
	testkit.Until(h.t, waitTimeout, "the message names the command", func() string {
		message := h.awaitReason("db", condition.Ready, condition.ReasonDeleting).Message
		if !strings.Contains(message, "run wheel rollout workflow terminate component/db -n "+h.ns+" --clusters "+clusterName+" on the hub") {
			return message
		}
		return ""
	})
	if h.configData("db-config") == nil {
		t.Error("its objects were deleted")
	}
	h.requestWorkflow("db", "terminate/1")
	h.awaitGone("db")
	h.wantJobs(map[string]int{})
}

// dropKey retires the key that signed the Component, and waits until the agent has accepted that.
func (h *hub) dropKey(name string) {
	h.t.Helper()
	h.awaitStill(name)
	h.trustCalls.take()
	h.deliverKeys(h.ring.Prepare(sign.NewPrivateKey()).Promote().Retire())
	testkit.Until(h.t, waitTimeout, "the keys are accepted", func() string { return cmp.Diff(1, len(h.trustCalls.take())) })
}

// Accepting a statement costs one write, which prevents replays.
func TestSignedChangeWriteCount(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.awaitStill("web")
	h.calls().take()
	h.trustCalls.take()
	h.deliver("web", "second")
	h.awaitStill("web")
	if calls, trustCalls := h.calls().take(), h.trustCalls.take(); len(calls) != 3 || len(trustCalls) != 1 {
		t.Errorf("got %d writes and %d trust writes: %s", len(calls), len(trustCalls), strings.Join(append(calls, trustCalls...), "\n"))
	}
}

// awaitStill waits until the Component is unchanged for twenty consecutive polls.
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

// A settled Component is not verified again, even if its key is retired, until it needs a full reconcile.
func TestSettledComponentIsNotReverified(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	h.dropKey("web")
	h.awaitStill("web")
	h.awaitReason("web", condition.Ready, condition.ReasonReady)

	h.patch("v1", "ConfigMap", "web", `{"data":{"text":"drifted"}}`)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
}

// When the hub takes over a standalone Component, its user-controlled history is dropped.
func TestHubTakeoverDropsHistory(t *testing.T) {
	h := newHub(t)
	h.allow("default", "configmaps")
	h.create(h.standalone("web", "", changeContext, `{"text":"evil"}`))
	h.awaitReason("web", condition.Ready, condition.ReasonReady)
	manifest := h.signed(clusterName, h.component("web", "", inline("table", changeContext), `{"text":"a"}`))
	h.applyWork(manifest)
	h.awaitHealth("web", revisionOf(manifest), true)
	h.wantConfig("web-config", contextData("create", "a to a", "v1 to v1", "false false false", "a"))
}

// The children of a standalone Component do not get the agent's permissions when the hub takes it over.
func TestHubTakeoverDoesNotElevateChildren(t *testing.T) {
	h := newHub(t)
	h.allow("default", "configmaps", "components")
	h.install("leaf", twoKinds)
	h.create(h.standalone("web", "", h.expandNames(`outputs: [{name: "leaf", type: "component", value: type: "LEAF"}], isHealthy: true`), `{}`))
	testkit.Until(h.t, waitTimeout, "the child exists", func() string {
		if h.object(corev1alpha1.GroupVersion.String(), "Component", "web-leaf") == nil {
			return "not found"
		}
		return ""
	})
	h.awaitRefusal("web-leaf", condition.Applied, "default")
	refused := `outputs: [{name: "bad", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "Bad Name"}}]`
	h.applyWork(h.signed(clusterName, h.component("web", "", inline("refused", refused), `{}`)))
	h.awaitReason("web", condition.Applied, condition.ReasonApplyFailed)
	h.awaitReason("web-leaf", condition.Verified, condition.ReasonAltered)
	if h.object("v1", "Secret", "web-leaf") != nil {
		t.Error("the child created a Secret without permission")
	}
}

// A forged revision grants no permissions to children.
func TestForgedParentDoesNotElevateChildren(t *testing.T) {
	h := newHub(t)
	forged := h.component("web", "r1", inline("note", note), `{"text":"evil"}`)
	h.create(forged)
	child := h.standalone("web-part", "", note, `{"text":"evil"}`)
	child.Labels = map[string]string{
		corev1alpha1.ComponentUIDLabel: string(forged.UID), corev1alpha1.ComponentNameLabel: forged.Name, corev1alpha1.ComponentNamespaceLabel: forged.Namespace,
	}
	h.create(child)
	h.awaitReason("web", condition.Verified, condition.ReasonUntrusted)
	h.awaitRefusal("web-part", condition.Applied, "default")
	h.awaitReason("web-part", condition.Verified, condition.ReasonStandalone)
}

// The agent answers the signed query, regardless of later edits.
func TestEditedQuery(t *testing.T) {
	h := newHub(t)
	h.deliver("web", "first")
	query := h.pack(clusterName, &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": corev1alpha1.GroupVersion.String(), "kind": "Observation",
		"metadata": map[string]any{"namespace": h.ns, "name": "wheelwright-unused"},
		"spec":     map[string]any{"question": "Unused", "asked": "2026-01-01T00:00:00.000000Z"},
	}}, "observations")
	key := client.ObjectKeyFromObject(query)
	changed := query.DeepCopy()
	testkit.Must(h.t, unstructured.SetNestedField(changed.Object, "Alive", "spec", "question"))
	h.apply(changed)
	h.awaitAnswer(key, corev1alpha1.ObservationStatus{Health: []corev1alpha1.RevisionHealth{{Revision: revisionOf(query)}}}, condition.ReasonFromHub)

	changed = query.DeepCopy()
	testkit.Must(h.t, unstructured.SetNestedField(changed.Object, "r2", "spec", "revision"))
	h.apply(changed)
	h.awaitAnswer(key, corev1alpha1.ObservationStatus{}, condition.ReasonUntrusted)
}

func (h *hub) awaitAnswer(key client.ObjectKey, want corev1alpha1.ObservationStatus, reason string) {
	h.t.Helper()
	testkit.Until(h.t, waitTimeout, "the query is answered", func() string {
		found := &corev1alpha1.Observation{}
		testkit.Must(h.t, h.client.Get(h.t.Context(), key, found))
		if len(found.Status.Conditions) != 1 || found.Status.Conditions[0].Reason != reason || found.Status.ObservedGeneration != found.Generation {
			return pretty(found.Status)
		}
		return cmp.Diff(want.Health, found.Status.Health)
	})
}
