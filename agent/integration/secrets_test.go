package integration_test

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// useEncryptionKey restarts the agent with another key.
func (h *hub) useEncryptionKey(seed string) {
	h.t.Helper()
	h.agent.options.EncryptionKey = []byte(seed)
	h.restartAgent()
}

// deliverSecret delivers Secret db, encrypted for the agent's present key.
func (h *hub) deliverSecret(password string, spec corev1alpha1.EncryptedSecretSpec) *unstructured.Unstructured {
	h.t.Helper()
	key, err := encryption.NewKey(h.agent.options.EncryptionKey)
	testkit.Must(h.t, err)
	content := encryption.Content{Type: corev1.SecretTypeOpaque, Data: map[string][]byte{"password": []byte(password)}}
	spec.Recipient = key.Public()
	spec.Ciphertext, err = encryption.Encrypt(content, key.Public(), encryption.Target{Cluster: clusterName, Secret: client.ObjectKey{Namespace: h.ns, Name: "db"}})
	testkit.Must(h.t, err)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	testkit.Must(h.t, err)
	object := &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"namespace": h.ns, "name": "db"}, "spec": fields}}
	object.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("EncryptedSecret"))
	manifest := h.pack(clusterName, object, "encryptedsecrets", "ciphertext")
	h.applyWork(manifest)
	return manifest
}

// awaitSecret waits for the reason of EncryptedSecret db, and for the password in its Secret. "" stands for a missing object.
func (h *hub) awaitSecret(reason, password string) {
	h.t.Helper()
	testkit.Until(h.t, waitTimeout, "Secret db", func() string {
		encrypted, secret, key := &corev1alpha1.EncryptedSecret{}, &corev1.Secret{}, client.ObjectKey{Namespace: h.ns, Name: "db"}
		testkit.Must(h.t, client.IgnoreNotFound(h.client.Get(h.t.Context(), key, encrypted)))
		testkit.Must(h.t, client.IgnoreNotFound(h.client.Get(h.t.Context(), key, secret)))
		got := ""
		if ready := meta.FindStatusCondition(encrypted.Status.Conditions, condition.Ready); ready != nil {
			got = ready.Reason
		}
		if got != reason || string(secret.Data["password"]) != password || encrypted.Status.ObservedGeneration != encrypted.Generation {
			return fmt.Sprintf("the password is %q, and the status %s", secret.Data["password"], pretty(encrypted.Status))
		}
		return ""
	})
}

func (h *hub) deliverConsumer(source string, secrets ...string) string {
	h.t.Helper()
	component := h.component("web", "", inline("user", source), `{}`)
	component.Spec.Secrets = secrets
	manifest := h.signed(clusterName, component)
	h.applyWork(manifest)
	return revisionOf(manifest)
}

const readsDB = `
outputs: [{name: "web", value: {apiVersion: "apps/v1", kind: "Deployment", metadata: name: "web", spec: {
	selector: matchLabels: app: "web"
	template: {metadata: labels: app: "web", spec: containers: [{name: "web", image: "web", envFrom: [{secretRef: name: "db"}]}]}
}}}]
isHealthy: true
`

var asAgent = corev1alpha1.EncryptedSecretSpec{ServiceAccountNames: []string{""}}

func TestHubSecretLifecycle(t *testing.T) {
	h := newHub(t)
	h.useEncryptionKey("first key")
	revision := h.deliverConsumer(readsDB, "db")
	h.awaitReason("web", condition.Ready, condition.ReasonWaitingForSecret)

	t.Log("it is written as one of the accounts, before the Component's objects")
	h.deliverSecret("first", corev1alpha1.EncryptedSecretSpec{ServiceAccountNames: []string{"powerless"}})
	h.awaitSecret(condition.ReasonSecretForbidden, "")
	h.awaitHealth("web", revision, false)
	if applied := h.list("apps/v1", "Deployment"); len(applied) > 0 {
		t.Errorf("the Component did not wait: %s", pretty(applied))
	}
	h.account("deployer", "secrets")
	asDeployer := corev1alpha1.EncryptedSecretSpec{ServiceAccountNames: []string{"powerless", "deployer"}}
	older := h.deliverSecret("first", asDeployer)
	h.awaitSecret(condition.ReasonSecretsWritten, "first")
	h.awaitHealth("web", revision, true)

	t.Log("drift is repaired, also in an immutable Secret")
	h.patch("v1", "Secret", "db", `{"immutable":true,"stringData":{"password":"edited"}}`)
	h.awaitSecret(condition.ReasonSecretsWritten, "first")

	t.Log("a rotation restarts workloads on request")
	restartedAt := func() string {
		at, _, _ := unstructured.NestedString(h.object("apps/v1", "Deployment", "web").Object, "spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt")
		return at
	}
	h.deliverSecret("second", asDeployer)
	h.awaitSecret(condition.ReasonSecretsWritten, "second")
	restarting := corev1alpha1.EncryptedSecretSpec{ServiceAccountNames: []string{""}, RestartWorkloads: true}
	h.deliverSecret("second", restarting)
	h.awaitSecret(condition.ReasonSecretsWritten, "second")
	if at := restartedAt(); at != "" {
		t.Errorf("it was restarted without a request or without a change, at %s", at)
	}
	h.deliverSecret("third", restarting)
	h.awaitSecret(condition.ReasonSecretsWritten, "third")
	if restartedAt() == "" {
		t.Error("it was not restarted")
	}

	t.Log("an older value is refused, and a lost key loses nothing")
	h.applyWork(older)
	h.awaitSecret(condition.ReasonReplayed, "third")
	h.deliverSecret("third", asAgent)
	h.useEncryptionKey("second key")
	h.awaitSecret(condition.ReasonEncryptionKeyMissing, "third")
	h.awaitHealth("web", revision, true)
	last := h.deliverSecret("fourth", asDeployer)
	h.awaitSecret(condition.ReasonSecretsWritten, "fourth")
	testkit.Must(h.t, h.client.Delete(t.Context(), last))
	h.awaitSecret("", "")
}

func TestHubSecretConflict(t *testing.T) {
	h := newHub(t)
	h.useEncryptionKey("key")
	h.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: h.ns, Name: "db"}, StringData: map[string]string{"password": "theirs"}})
	manifest := h.deliverSecret("ours", asAgent)
	h.awaitSecret(condition.ReasonSecretConflict, "theirs")
	testkit.Must(h.t, h.client.Delete(t.Context(), manifest))
	h.awaitSecret("", "theirs")

	t.Log("a label hands the Secret over")
	manifest = h.deliverSecret("ours", asAgent)
	h.patch("v1", "Secret", "db", `{"metadata":{"labels":{"core.wheelwright.dev/from-hub":"true"}}}`)
	h.awaitSecret(condition.ReasonSecretsWritten, "ours")
	testkit.Must(h.t, h.client.Delete(t.Context(), manifest))
	h.awaitSecret("", "")

	t.Log("a Component that rendered it can replace it in one change")
	const pasted = `outputs: [{name: "db", value: {apiVersion: "v1", kind: "Secret", metadata: name: "db", stringData: password: "pasted"}}]`
	h.awaitHealth("web", h.deliverConsumer(pasted), true)
	manifest = h.deliverSecret("ours", asAgent)
	h.awaitSecret(condition.ReasonSecretConflict, "pasted")
	h.awaitHealth("web", h.deliverConsumer(pasted, "db"), false)
	h.awaitHealth("web", h.deliverConsumer(readsDB, "db"), true)
	h.awaitSecret(condition.ReasonSecretsWritten, "ours")

	t.Log("and render it again in one change, without a deletion in between")
	before := h.object("v1", "Secret", "db").GetUID()
	h.awaitHealth("web", h.deliverConsumer(pasted), true)
	h.awaitSecret(condition.ReasonSecretConflict, "pasted")
	testkit.Must(h.t, h.client.Delete(t.Context(), manifest))
	h.awaitSecret("", "pasted")
	if h.object("v1", "Secret", "db").GetUID() != before {
		t.Error("the Secret was deleted and created again")
	}
}
