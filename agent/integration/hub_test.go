package integration_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/rest"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// clusterName is the cluster's name on the fake hub.
const clusterName = "dev-eu"

// hub extends a spoke with a fake hub, which signs manifests, and a fake work agent, which applies them.
type hub struct {
	*spoke
	ring *sign.Ring
	// sequence is the sequence number of the newest statement.
	sequence       int64
	agentNamespace string
	// clockOffset is how far the agent's clock is ahead.
	clockOffset *atomic.Int64
	// trustCalls records the writes of trusted keys and accepted statements. All other writes are in calls.
	trustCalls *callLog
}

// newHub starts an agent that already has the hub's keys. The namespace's ServiceAccounts have no permissions, so any
// successful apply used the agent's.
func newHub(t *testing.T) *hub {
	t.Helper()
	h := newHubWithoutKeys(t)
	h.deliverKeys(h.ring)
	return h
}

func newHubWithoutKeys(t *testing.T) *hub {
	t.Helper()
	h := &hub{ring: sign.NewRing(), sequence: 100, agentNamespace: "agent-" + rand.String(5), clockOffset: &atomic.Int64{}, trustCalls: &callLog{}}
	verifier, spokeClient := h.newTrust(t)
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: h.agentNamespace}}
	if err := spokeClient.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	h.spoke = newSpokeWithAgent(t, agent.Options{Trust: verifier})
	h.revoke()
	return h
}

// newTrust returns a Trust without in-memory state.
func (h *hub) newTrust(t testing.TB) (*trust.Trust, client.Client) {
	t.Helper()
	scheme, err := agent.NewScheme()
	if err != nil {
		t.Fatal(err)
	}
	kubeconfig := rest.CopyConfig(spokeConfig)
	kubeconfig.Wrap(h.trustCalls.wrap)
	spokeClient, err := client.New(kubeconfig, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	return trust.New(trust.Options{
		Cluster: clusterName, Namespace: h.agentNamespace, SpokeClient: spokeClient,
		Now: func() time.Time { return time.Now().Add(time.Duration(h.clockOffset.Load())) },
	}), spokeClient
}

// restartAgent stops the agent and starts another one.
func (h *hub) restartAgent() {
	h.t.Helper()
	h.agent.options.Trust, _ = h.newTrust(h.t)
	h.spoke.restartAgent()
}

// deliverKeys publishes the keys as the hub's addon does.
func (h *hub) deliverKeys(ring *sign.Ring) {
	h.t.Helper()
	published, err := ring.Publish()
	testkit.Must(h.t, err)
	encoded, err := sign.Encode(published)
	testkit.Must(h.t, err)
	h.deliverRawKeys(encoded)
}

func (h *hub) deliverRawKeys(encoded string) {
	h.t.Helper()
	h.apply(&corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{Namespace: h.agentNamespace, Name: trust.DeliveredKeys},
		Data:       map[string]string{trust.KeysEntry: encoded},
	})
}

// apply applies an object as OCM's work agent does.
func (h *hub) apply(object client.Object) {
	h.t.Helper()
	testkit.Must(h.t, h.client.Patch(h.t.Context(), object, client.Apply, client.FieldOwner(dispatch.FieldManager), client.ForceOwnership))
}

// signed returns a Component as it appears in a work. Its definitions and the hidden fields are only in the signed
// payload.
func (h *hub) signed(cluster string, component *corev1alpha1.Component, hidden ...string) *unstructured.Unstructured {
	h.t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(component)
	testkit.Must(h.t, err)
	delete(content, "status")
	object := &unstructured.Unstructured{Object: content}
	object.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Component"))
	return h.pack(cluster, object, "components", append(hidden, "definitionSnapshot")...)
}

func (h *hub) pack(cluster string, object *unstructured.Unstructured, resource string, hidden ...string) *unstructured.Unstructured {
	h.t.Helper()
	content, err := dispatch.NewSignedContent(object, corev1alpha1.GroupVersion.WithResource(resource), hidden...)
	testkit.Must(h.t, err)
	h.sequence++
	return h.manifestOf(dispatch.Pack(dispatch.Delivery{Cluster: cluster, Content: content}, dispatch.Terms{Ring: h.ring}, h.sequence))
}

func (h *hub) manifestOf(work *unstructured.Unstructured, err error) *unstructured.Unstructured {
	h.t.Helper()
	testkit.Must(h.t, err)
	manifests, _, err := unstructured.NestedSlice(work.Object, "spec", "workload", "manifests")
	testkit.Must(h.t, err)
	return &unstructured.Unstructured{Object: manifests[0].(map[string]any)}
}

// applyWork imitates OCM's work agent: it creates the AppliedManifestWork, applies the manifest, and then sets its
// owner reference.
func (h *hub) applyWork(manifest *unstructured.Unstructured) {
	h.t.Helper()
	record := h.workOf(manifest)
	testkit.Must(h.t, client.IgnoreAlreadyExists(h.client.Create(h.t.Context(), record)))
	testkit.Must(h.t, h.client.Get(h.t.Context(), client.ObjectKeyFromObject(record), record))
	applied := manifest.DeepCopy()
	h.apply(applied)
	before := applied.DeepCopy()
	applied.SetOwnerReferences([]metav1.OwnerReference{ownedBy(record)})
	testkit.Must(h.t, h.client.Patch(h.t.Context(), applied, client.MergeFrom(before)))
}

// workOf returns the AppliedManifestWork for an object.
func (h *hub) workOf(object *unstructured.Unstructured) *unstructured.Unstructured {
	name := dispatch.WorkName(object.GetKind(), object.GetNamespace(), object.GetName())
	record := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{"hubHash": "0a1b", "agentID": "0a1b", "manifestWorkName": name},
	}}
	record.SetGroupVersionKind(workv1.GroupVersion.WithKind(trust.AppliedWork))
	record.SetName("0a1b-" + name)
	return record
}

func ownedBy(record *unstructured.Unstructured) metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: record.GetAPIVersion(), Kind: record.GetKind(), Name: record.GetName(), UID: record.GetUID()}
}

// withdraw imitates OCM's work agent after a work is deleted on the hub.
func (h *hub) withdraw(manifest *unstructured.Unstructured) {
	h.t.Helper()
	testkit.Must(h.t, h.client.Delete(h.t.Context(), manifest.DeepCopy()))
	h.awaitGone(manifest.GetName())
	testkit.Must(h.t, h.client.Delete(h.t.Context(), h.workOf(manifest)))
}

// note renders a ConfigMap with a text.
const note = `
parameters: text: string
outputs: [{name: "note", value: {apiVersion: "v1", kind: "ConfigMap", data: text: parameters.text}}]
isHealthy: true
`

// deliver delivers a note Component with the text, and waits until it is healthy.
func (h *hub) deliver(name, text string) *unstructured.Unstructured {
	h.t.Helper()
	manifest := h.signed(clusterName, h.component(name, "", inline("note", note), `{"text":"`+text+`"}`))
	h.applyWork(manifest)
	h.awaitHealth(name, revisionOf(manifest), true)
	return manifest
}

func revisionOf(manifest *unstructured.Unstructured) string {
	revision, _, _ := unstructured.NestedString(manifest.Object, "spec", "revision")
	return revision
}

// awaitEventIn waits for an event in a namespace whose message contains text.
func (h *hub) awaitEventIn(namespace, text string) {
	h.t.Helper()
	testkit.Until(h.t, waitTimeout, "an event says "+text, func() string {
		events := &corev1.EventList{}
		testkit.Must(h.t, h.client.List(context.Background(), events, client.InNamespace(namespace)))
		for _, event := range events.Items {
			if strings.Contains(event.Message, text) {
				return ""
			}
		}
		return pretty(events.Items)
	})
}
