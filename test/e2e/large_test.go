package e2e

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// incompressible returns random base64 text, which compresses by at most a quarter.
func incompressible(size int) string {
	random := make([]byte, size)
	_, _ = rand.Read(random) // never fails
	return base64.StdEncoding.EncodeToString(random)[:size]
}

// Properties up to the size in docs/definitions.md arrive intact on create and upgrade. Directives still follow their
// sources, although the Component does not show large properties.
func TestLargeProperties(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	spokeClient := shared.spokeClients["dev-eu"]
	settings := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "settings"}, Data: map[string]string{"text": "first"}}
	for _, object := range []client.Object{&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}, settings} {
		if err := spokeClient.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	for name, texts := range map[string][]string{
		"lines":  {"small", strings.Repeat("server.port = 8080\n", 1_000_000/20), strings.Repeat("server.port = 8081\n", 1_000_000/20), "small"},
		"random": {incompressible(370_000), incompressible(370_000)},
	} {
		t.Run(name, func(t *testing.T) {
			with := func(text string) map[string]any {
				return map[string]any{"image": "registry.example/web:1", "config": map[string]any{"text": text, "own": map[string]any{"fromSource": "settings.text"}}}
			}
			app := newApplication(t, namespace, name, component("a", typ, with("first")), onClusters("dev-eu"))
			for i, text := range texts {
				edit(t, app, setProperties("a", with(text)))
				awaitReady(t, app)
				sourced := fmt.Sprint(name, i)
				settings.Data["text"] = sourced
				if err := spokeClient.Update(t.Context(), settings); err != nil {
					t.Fatal(err)
				}
				awaitConfigData(t, namespace, name+"-a", map[string]string{"text": text, "own": sourced})
				delivered := &corev1alpha1.Component{}
				if err := spokeClient.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: name + "-a"}, delivered); err != nil {
					t.Fatal(err)
				}
				if shown := delivered.Spec.Properties != nil; shown != (text == "small") || live.WholeSpec(delivered.Spec).Properties == nil {
					t.Errorf("of %d bytes, the cluster shows the properties: %v", len(text), shown)
				}
			}
		})
	}
}

// awaitConfigData waits until the component's ConfigMap on dev-eu has the wanted values. Failures show only a prefix.
func awaitConfigData(t *testing.T, namespace, component string, want map[string]string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		for key, value := range want {
			got, err := spokeConfig(ctx, "dev-eu", namespace, component, key)
			if err != nil || got != value {
				return fmt.Errorf("%s of %s has %d bytes, want %d: %.50s (%v)", key, component, len(got), len(value), got, err)
			}
		}
		return nil
	})
}

// Feedback does not show that the cluster rejected an object, so the hub must not claim that it was applied. It refers
// to wheel why.
func TestRejectedObjectIsNotCalledApplied(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("no key of a ConfigMap", "v")), onClusters("dev-eu"))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		ready := awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, condition.ReasonProgressing)
		if want := "or the cluster rejects some of its objects; for details, run wheel why component shop-a -n " + namespace + " --context dev-eu"; !strings.Contains(ready.Message, want) {
			return fmt.Errorf("unexpected message: %s", ready.Message)
		}
		return nil
	})
	connect := func(cluster string) (client.Reader, string, error) { return shared.spokeClients[cluster], cluster, nil }
	answer, err := why.ExplainApplication(t.Context(), app, connect)
	if err != nil || len(answer.Causes) != 1 || answer.Causes[0].Reason != condition.ReasonApplyFailed || !strings.Contains(answer.Causes[0].Because, "no key of a ConfigMap") {
		t.Errorf("got explanation %+v, %v", answer, err)
	}
}
