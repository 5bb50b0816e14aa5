package integration_test

import (
	"context"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/storage"
	"helm.sh/helm/v3/pkg/storage/driver"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/fleet/valdoperator"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/spechash"
)

// observed is a foreign object that is applied as a work agent does, and the Observation beside it.
type observed struct {
	*spoke
	object *unstructured.Unstructured
}

func (s *spoke) observed(apiVersion, kind string) observed {
	object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": apiVersion, "kind": kind}}
	object.SetNamespace(s.ns)
	object.SetName("search")
	return observed{s, object}
}

// ask applies the Observation alone, at a revision that speaks of a spec.
func (o observed) ask(revision string, spec map[string]any) {
	o.t.Helper()
	hash, err := spechash.Of(spec)
	testkit.Must(o.t, err)
	o.applyObject(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": corev1alpha1.GroupVersion.String(), "kind": "Observation",
		"metadata": map[string]any{"namespace": o.ns, "name": "search"},
		"spec": map[string]any{"revision": revision, "question": "Deployed", "object": map[string]any{
			"apiVersion": o.object.GetAPIVersion(), "kind": o.object.GetKind(), "name": o.object.GetName(), "specHash": hash,
		}},
	}})
}

func (o observed) apply(spec map[string]any) {
	o.t.Helper()
	object := o.object.DeepCopy()
	object.Object["spec"] = spec
	o.applyObject(object)
}

func (o observed) applyObject(object *unstructured.Unstructured) {
	o.t.Helper()
	testkit.Must(o.t, o.client.Patch(o.t.Context(), object, client.Apply, client.ForceOwnership, client.FieldOwner("work-agent-wheelwright")))
}

// awaitAnswer waits for an answer about a revision, and gives what is said beside it.
func (o observed) awaitAnswer(revision string, healthy bool) string {
	o.t.Helper()
	return o.await(func(status corev1alpha1.ObservationStatus) bool {
		return len(status.Health) == 1 && status.Health[0] == corev1alpha1.RevisionHealth{Revision: revision, IsHealthy: healthy}
	})
}

// awaitSilence waits until it is said why there is no answer.
func (o observed) awaitSilence(reason, words string) {
	o.t.Helper()
	o.await(func(status corev1alpha1.ObservationStatus) bool {
		found := meta.FindStatusCondition(status.Conditions, condition.Healthy)
		return len(status.Health) == 0 && found != nil && found.Status == metav1.ConditionUnknown && found.Reason == reason &&
			strings.Contains(found.Message, words)
	})
}

func (o observed) await(holds func(corev1alpha1.ObservationStatus) bool) (message string) {
	o.t.Helper()
	testkit.Until(o.t, patience, "the Observation says so", func() string {
		observation := &corev1alpha1.Observation{}
		testkit.Must(o.t, o.client.Get(o.t.Context(), client.ObjectKeyFromObject(o.object), observation))
		if found := meta.FindStatusCondition(observation.Status.Conditions, condition.Healthy); found != nil {
			message = found.Message
		}
		if holds(observation.Status) {
			return ""
		}
		return pretty(observation.Status)
	})
	return message
}

// operate runs a stand-in for Vald's operator in the namespace until the test ends.
func (s *spoke) operate() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- valdoperator.Run(ctx, spokeConfig, s.ns) }()
	s.t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Errorf("the stand-in ended: %v", err)
		}
	})
}

func agents(replicas int64, more map[string]any) map[string]any {
	return map[string]any{"agent": map[string]any{"minReplicas": replicas, "ngt": map[string]any{"dimension": int64(4)}}, "more": more}
}

// What is said of a ValdRelease is true of what runs: never of another spec, and of nothing that nobody looks after.
func TestAValdReleaseIsJudgedByWhatRuns(t *testing.T) {
	o := newSpokeWithAgent(t, agent.Options{}).observed("vald.vdaas.org/v1", "ValdRelease")
	o.apply(agents(1, nil))
	o.ask("r1", agents(1, nil))
	o.awaitSilence(condition.ReasonUnbound, "operator manages ValdRelease")

	o.operate()
	o.awaitAnswer("r1", true)

	// Nothing is healthy of a spec that is not there yet.
	o.ask("r2", agents(3, nil))
	if message := o.awaitAnswer("r2", false); !strings.Contains(message, "differs from what the hub delivered") {
		t.Errorf("it says %q", message)
	}
	o.apply(agents(3, nil))
	o.awaitAnswer("r2", true)
	if status := o.spoke.object("apps/v1", "StatefulSet", "vald-agent").Object["status"].(map[string]any); status["readyReplicas"] != int64(3) {
		t.Errorf("healthy with %v of 3 agents", status["readyReplicas"])
	}

	// An operator leaves a release as it is where another spec renders the same.
	silent := agents(3, map[string]any{"said": "in vain"})
	o.apply(silent)
	o.ask("r3", silent)
	o.awaitAnswer("r3", true)

	// What is taken away from a spec leaves nothing behind that counts.
	o.apply(agents(3, nil))
	o.ask("r4", agents(3, nil))
	o.awaitAnswer("r4", true)

	// What was read before is no answer once it cannot be read.
	o.calls().answerSome(func(request *http.Request) int {
		if strings.HasSuffix(request.URL.Path, "/statefulsets/vald-agent") {
			return http.StatusInternalServerError
		}
		return 0
	})
	o.patch("apps/v1", "StatefulSet", "vald-agent", `{"metadata":{"labels":{"example.com/note":"hello"}}}`)
	o.await(func(status corev1alpha1.ObservationStatus) bool {
		found := meta.FindStatusCondition(status.Conditions, condition.Healthy)
		return len(status.Health) == 0 && found != nil && found.Status == metav1.ConditionUnknown
	})
	o.calls().answerSome(nil)
	o.awaitAnswer("r4", true)

	// What is deleted is missed, with no word from the hub.
	testkit.Must(o.t, o.client.Delete(t.Context(), o.spoke.object("apps/v1", "Deployment", "vald-lb-gateway")))
	if message := o.awaitAnswer("r4", false); !strings.Contains(message, "vald-lb-gateway is gone") {
		t.Errorf("it says %q", message)
	}
}

// A chart that cannot be deployed says why, by its operator's words.
func TestAFailedReleaseSaysWhy(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.operate()
	o := s.observed("vald.vdaas.org/v1", "ValdRelease")
	spec := agents(-1, nil)
	o.apply(spec)
	o.ask("r1", spec)
	testkit.Until(o.t, patience, "the operator's words are there", func() string {
		if message := o.awaitAnswer("r1", false); !strings.Contains(message, "its operator reports") {
			return message
		}
		return ""
	})
}

// Whoever may write Secrets can make a record that takes all memory. This one is not of a kind for which operators of other tests, which
// run in this process, would read it.
func TestARecordThatTakesTooMuchSaysNothing(t *testing.T) {
	o := newSpokeWithAgent(t, agent.Options{}).observed("v1", "ConfigMap")
	clients, err := kubernetes.NewForConfig(spokeConfig)
	testkit.Must(o.t, err)
	testkit.Must(o.t, storage.Init(driver.NewSecrets(clients.CoreV1().Secrets(o.ns))).Create(&release.Release{
		Name: "search", Namespace: o.ns, Version: 1, Info: &release.Info{Status: release.StatusDeployed},
		Manifest: "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a, ", 200_000) + "*a]\n",
	}))
	o.applyObject(o.object)
	o.ask("r1", nil)
	o.awaitSilence(condition.ReasonEvaluationExceeded, "the record of a Helm release")
}

// A kind may come to the cluster after the question about it, and it is served a moment after the last event about it.
func TestAKindIsAwaited(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	group := s.ns + ".example.com" // no other run has made it
	o := s.observed(group+"/v1", "Late")
	o.ask("r1", map[string]any{})
	o.awaitSilence(condition.ReasonUnbound, "has no kind Late")
	missed := atomic.Int32{}
	s.calls().answerSome(func(request *http.Request) int {
		if request.URL.Path == "/apis/"+group+"/v1" && missed.Add(1) <= 10 {
			return http.StatusNotFound
		}
		return 0
	})
	content, err := os.ReadFile("../../examples/vald/valdrelease-crd.yaml")
	testkit.Must(o.t, err)
	late := strings.NewReplacer("vald.vdaas.org", group, "ValdRelease", "Late", "valdrelease", "late", "vrs", "lt", "[vr,", "[lte,").Replace(string(content))
	definition := &apiextensionsv1.CustomResourceDefinition{}
	testkit.Must(o.t, yaml.UnmarshalStrict([]byte(late), definition))
	_, err = envtest.InstallCRDs(spokeConfig, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{definition}, MaxTime: patience})
	testkit.Must(o.t, err)
	o.apply(map[string]any{})
	o.awaitSilence(condition.ReasonUnbound, "operator manages Late")
	if missed.Load() < 10 {
		t.Errorf("the kind was found at try %d: the API server was to lag behind", missed.Load())
	}
}
