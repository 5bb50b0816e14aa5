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

// incompressible is text that gets no shorter than its random bits: a quarter less.
func incompressible(size int) string {
	random := make([]byte, size)
	_, _ = rand.Read(random) // never fails
	return base64.StdEncoding.EncodeToString(random)[:size]
}

// Values arrive as they were written, up to what docs/definitions.md promises, at create and at upgrade. What the properties take from
// elsewhere is followed as ever, though the cluster does not show them.
func TestLargePropertiesArrive(t *testing.T) {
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
				own := fmt.Sprint(name, i)
				settings.Data["text"] = own
				if err := spokeClient.Update(t.Context(), settings); err != nil {
					t.Fatal(err)
				}
				awaitConfigData(t, namespace, name+"-a", map[string]string{"text": text, "own": own})
				found := &corev1alpha1.Component{}
				if err := spokeClient.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: name + "-a"}, found); err != nil {
					t.Fatal(err)
				}
				if shown := found.Spec.Properties != nil; shown != (text == "small") || live.WholeSpec(found.Spec).Properties == nil {
					t.Errorf("of %d bytes, the cluster shows the properties: %v", len(text), shown)
				}
			}
		})
	}
}

// awaitConfigData waits until the component's ConfigMap on dev-eu has these values, of which it shows the beginning.
func awaitConfigData(t *testing.T, namespace, component string, want map[string]string) {
	t.Helper()
	testkit.Retry(t, patience, func(ctx context.Context) error {
		for key, value := range want {
			got, err := spokeConfig(ctx, "dev-eu", namespace, component, key)
			if err != nil || got != value {
				return fmt.Errorf("%s of %s has %d bytes, want %d: %.50s (%v)", key, component, len(got), len(value), got, err)
			}
		}
		return nil
	})
}

// The hub knows that something is not healthy, and not that the cluster refuses it. It says no more than that, and who can tell.
func TestWhatAClusterRefusesIsNotCalledApplied(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("no key of a ConfigMap", "v")), onClusters("dev-eu"))
	testkit.Retry(t, patience, func(ctx context.Context) error {
		found := awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, condition.ReasonProgressing)
		if says := "or the cluster rejects some of its objects; for details, run wheel why component shop-a -n " + namespace + " --context dev-eu"; !strings.Contains(found.Message, says) {
			return fmt.Errorf("it is said: %s", found.Message)
		}
		return nil
	})
	reach := func(cluster string) (client.Reader, string, error) { return shared.spokeClients[cluster], cluster, nil }
	answer, err := why.ExplainApplication(t.Context(), app, reach)
	if err != nil || len(answer.Causes) != 1 || answer.Causes[0].Reason != condition.ReasonApplyFailed || !strings.Contains(answer.Causes[0].Because, "no key of a ConfigMap") {
		t.Errorf("the clusters say %+v, %v", answer, err)
	}
}
