package e2e

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// leakyTemplate exposes its parameters in every way that a definition can.
const leakyTemplate = `
parameters: {password: string, key: *"key" | string}
outputs: [
	{name: "secret", value: {apiVersion: "v1", kind: "Secret", metadata: name: "\(context.name)-rendered", stringData: password: parameters.password}},
	{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: "\(context.name)-config", data: "\(parameters.key)": "x"}},
]
message: "the password is \(parameters.password)"
exports: password: parameters.password
`

// secretStep is a workflow step that applies a Secret and returns its value.
const secretStep = `
import "vela/kube"
parameter: password: string
made: kube.#Apply & {$params: value: {
	apiVersion: "v1", kind: "Secret", metadata: {name: "\(context.name)-stepped", namespace: context.namespace}, stringData: password: parameter.password
}}
$returns: password: parameter.password
`

// TestSecretValuesDoNotLeak delivers a password from the hub, and uses it in properties, outputs, exports, messages,
// steps, step state, rejected objects and unreachable URLs. It must appear in no log, and in no object except Secrets.
func TestSecretValuesDoNotLeak(t *testing.T) {
	password := "p/" + rand.String(20) // not a valid ConfigMap key
	step := &corev1alpha1.WorkflowStepDefinition{ObjectMeta: metav1.ObjectMeta{Name: "secret-" + rand.String(6)}}
	step.Spec.Files = map[string]string{"template.cue": secretStep}
	onSpoke(t, "dev-eu", step)
	namespace := newNamespace(t)
	typ := newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) {
		definition.Spec.Files = map[string]string{"template.cue": leakyTemplate, "workflow.cue": fmt.Sprintf(`workflow: create: [
			{type: %q, properties: password: parameters.password, outputs: [{name: "password", valueFrom: "$returns.password"}]},
			{type: "set-workflow-state", inputs: [{from: "password", parameterKey: "password"}]},
			{type: "dispatch"},
			{type: "notify", if: context.name == "shop-unheard", retries: 0, properties: {urlSecretRef: {name: "given", key: "url"}, message: parameters.password}},
		]`, step.Name)}
	})
	secret := map[string]any{"fromSource": "secret/given.password"}
	grantSecrets(t, namespace)
	create(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "given"},
		StringData: map[string]string{"password": password, "url": "http://127.0.0.1:1/" + password},
	})
	newApplication(t, namespace, "shop", onClusters("dev-eu"), withSecrets("given"), component("fine", typ, map[string]any{"password": secret}),
		component("refused", typ, map[string]any{"password": secret, "key": secret}), component("unheard", typ, map[string]any{"password": secret}))
	for name, want := range map[string]metav1.Condition{
		"fine":    {Type: condition.Ready, Status: metav1.ConditionTrue},
		"refused": {Type: condition.Workflow, Status: metav1.ConditionUnknown, Message: "step dispatch: ConfigMap"},
		"unheard": {Type: condition.Workflow, Status: metav1.ConditionFalse, Message: "notify"},
	} {
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
			delivered := &corev1alpha1.Component{}
			if err := shared.spokeClients["dev-eu"].Get(ctx, client.ObjectKey{Namespace: namespace, Name: "shop-" + name}, delivered); err != nil {
				return err
			}
			got := meta.FindStatusCondition(delivered.Status.Conditions, want.Type)
			if got == nil || got.Status != want.Status || !strings.Contains(got.Message, want.Message) {
				return fmt.Errorf("%s has %+v", name, delivered.Status.Conditions)
			}
			return nil
		})
	}
	for _, cluster := range []string{"hub", "dev-eu"} {
		for location, content := range objectsOf(t, clusterOf(shared.fleet, cluster)) {
			wantNoLeak(t, cluster+": "+location, content, password)
		}
	}
	encrypted := &corev1alpha1.EncryptedSecret{}
	if err := shared.spokeClients["dev-eu"].Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "given"}, encrypted); err != nil {
		t.Fatal(err)
	}
	statement, err := sign.Unverified(encrypted.Spec.Signed) // compression would hide plain text from the search above
	if err != nil {
		t.Fatal(err)
	}
	if err := statement.DecodeSpec(&encrypted.Spec); err != nil || len(encrypted.Spec.Ciphertext) == 0 {
		t.Fatalf("the signed spec has no ciphertext: %v", err)
	}
	wantNoLeak(t, "the ciphertext", encrypted.Spec.Ciphertext, password)
	logs := logsOf(t)
	if len(logs) == 0 {
		t.Error("no logs were found")
	}
	for location, content := range logs {
		wantNoLeak(t, location, content, password)
	}
}

func wantNoLeak(t *testing.T, location string, content []byte, password string) {
	t.Helper()
	for _, form := range []string{password, base64.StdEncoding.EncodeToString([]byte(password))} {
		if i := bytes.Index(content, []byte(form)); i >= 0 {
			t.Errorf("%s shows the password: …%s", location, content[max(0, i-200):i+len(form)])
		}
	}
}

// objectsOf returns all objects of a cluster as JSON, omitting the data of Secrets.
func objectsOf(t *testing.T, cluster fleet.Cluster) map[string][]byte {
	t.Helper()
	encoded := map[string][]byte{}
	kinds, err := discovery.NewDiscoveryClientForConfigOrDie(cluster.Config).ServerPreferredResources()
	if err != nil {
		t.Fatal(err)
	}
	reader, err := client.New(cluster.Config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, group := range kinds {
		for _, kind := range group.APIResources {
			if !slices.Contains(kind.Verbs, "list") {
				continue
			}
			list := &unstructured.UnstructuredList{}
			list.SetAPIVersion(group.GroupVersion)
			list.SetKind(kind.Kind + "List")
			if err := reader.List(t.Context(), list); err != nil {
				t.Fatalf("listing %s on %s: %v", kind.Name, cluster.Name, err)
			}
			for _, object := range list.Items {
				if kind.Kind == "Secret" {
					delete(object.Object, "data")
				}
				content, err := object.MarshalJSON()
				if err != nil {
					t.Fatal(err)
				}
				encoded[kind.Kind+" "+object.GetNamespace()+"/"+object.GetName()] = content
			}
		}
	}
	return encoded
}

// logsOf returns the log files of the fleet's processes or, if there are none, the logs of the agent's pods.
func logsOf(t *testing.T) map[string][]byte {
	t.Helper()
	logs := map[string][]byte{}
	err := filepath.WalkDir(filepath.Dir(shared.fleet.Hub().Kubeconfig), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && strings.HasSuffix(path, ".log") {
			logs[path], err = os.ReadFile(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(logs) > 0 {
		return logs
	}
	pods := &corev1.PodList{}
	if err := shared.spokeClients["dev-eu"].List(t.Context(), pods, client.MatchingLabels{"app.kubernetes.io/name": "wheelwright-agent"}); err != nil {
		t.Fatal(err)
	}
	clientset := kubernetes.NewForConfigOrDie(clusterOf(shared.fleet, "dev-eu").Config)
	for _, pod := range pods.Items {
		content, err := clientset.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{}).DoRaw(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		logs[pod.Name] = content
	}
	return logs
}
