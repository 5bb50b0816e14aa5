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

// clusterName is what the hub of these tests calls the cluster.
const clusterName = "dev-eu"

// hub is a spoke with what its hub does to it: it signs, and OCM's work agent brings what it signed.
type hub struct {
	*spoke
	ring *sign.Ring
	// sequence is that of the newest statement.
	sequence int64
	// agentNamespace is the agent's own.
	agentNamespace string
	// later is how far the agent's clock is ahead.
	later *atomic.Int64
	// noted are the writes by which the agent remembers whom to trust, and what it accepted. The others are in calls.
	noted *callLog
}

// newHub starts an agent that has the hub's keys already. Accounts of the test's namespace have no rights: whatever is applied there
// is applied with the agent's.
func newHub(t *testing.T) *hub {
	t.Helper()
	h := newHubWithoutKeys(t)
	h.bringKeys(h.ring)
	return h
}

func newHubWithoutKeys(t *testing.T) *hub {
	t.Helper()
	h := &hub{ring: sign.NewRing(), sequence: 100, agentNamespace: "agent-" + rand.String(5), later: &atomic.Int64{}, noted: &callLog{}}
	trusting, spokeClient := h.newTrust(t)
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: h.agentNamespace}}
	if err := spokeClient.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	h.spoke = newSpokeWithAgent(t, agent.Options{Trust: trusting})
	h.revoke()
	return h
}

// newTrust knows nothing but what the cluster has.
func (h *hub) newTrust(t testing.TB) (*trust.Trust, client.Client) {
	t.Helper()
	scheme, err := agent.NewScheme()
	if err != nil {
		t.Fatal(err)
	}
	kubeconfig := rest.CopyConfig(spokeConfig)
	kubeconfig.Wrap(h.noted.wrap)
	spokeClient, err := client.New(kubeconfig, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	return trust.New(trust.Options{
		Cluster: clusterName, Namespace: h.agentNamespace, SpokeClient: spokeClient,
		Now: func() time.Time { return time.Now().Add(time.Duration(h.later.Load())) },
	}), spokeClient
}

// restartAgent stops the agent and starts another one.
func (h *hub) restartAgent() {
	h.t.Helper()
	h.agent.options.Trust, _ = h.newTrust(h.t)
	h.spoke.restartAgent()
}

// bringKeys is what the hub's addon does.
func (h *hub) bringKeys(ring *sign.Ring) {
	h.t.Helper()
	published, err := ring.Publish()
	testkit.Must(h.t, err)
	encoded, err := sign.Encode(published)
	testkit.Must(h.t, err)
	h.bringAsKeys(encoded)
}

func (h *hub) bringAsKeys(encoded string) {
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

// signed is a Component as it stands in a work of the hub's, which shows neither its definitions nor these fields.
func (h *hub) signed(cluster string, component *corev1alpha1.Component, hidden ...string) *unstructured.Unstructured {
	h.t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(component)
	testkit.Must(h.t, err)
	delete(content, "status")
	object := &unstructured.Unstructured{Object: content}
	object.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Component"))
	return h.pack(cluster, object, "components", append(hidden, "definitionSnapshot")...)
}

func (h *hub) pack(cluster string, object *unstructured.Unstructured, resource string, bulky ...string) *unstructured.Unstructured {
	h.t.Helper()
	content, err := dispatch.NewSignedContent(object, corev1alpha1.GroupVersion.WithResource(resource), bulky...)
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

// bring does what OCM's work agent does with a manifest: it records the work, applies the object, and then notes whose it is.
func (h *hub) bring(manifest *unstructured.Unstructured) {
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

// workOf is what OCM's work agent keeps of the work that brings an object.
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

// withdraw is what OCM's work agent does when a work is deleted on the hub.
func (h *hub) withdraw(manifest *unstructured.Unstructured) {
	h.t.Helper()
	testkit.Must(h.t, h.client.Delete(h.t.Context(), manifest.DeepCopy()))
	h.awaitGone(manifest.GetName())
	testkit.Must(h.t, h.client.Delete(h.t.Context(), h.workOf(manifest)))
}

// note makes a ConfigMap of a text.
const note = `
parameters: text: string
outputs: [{name: "note", value: {apiVersion: "v1", kind: "ConfigMap", data: text: parameters.text}}]
isHealthy: true
`

// deliver brings a Component that notes a text, and waits until it is healthy.
func (h *hub) deliver(name, text string) *unstructured.Unstructured {
	h.t.Helper()
	manifest := h.signed(clusterName, h.component(name, "", inline("note", note), `{"text":"`+text+`"}`))
	h.bring(manifest)
	h.awaitHealth(name, revisionOf(manifest), true)
	return manifest
}

func revisionOf(manifest *unstructured.Unstructured) string {
	revision, _, _ := unstructured.NestedString(manifest.Object, "spec", "revision")
	return revision
}

// awaitEventIn waits for an event in a namespace whose message has a text.
func (h *hub) awaitEventIn(namespace, text string) {
	h.t.Helper()
	testkit.Until(h.t, patience, "an event says "+text, func() string {
		events := &corev1.EventList{}
		testkit.Must(h.t, h.client.List(context.Background(), events, client.InNamespace(namespace)))
		for _, one := range events.Items {
			if strings.Contains(one.Message, text) {
				return ""
			}
		}
		return pretty(events.Items)
	})
}
