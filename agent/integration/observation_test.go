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

// observed is a foreign object, applied as by OCM's work agent, and its Observation.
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

// query applies only the Observation, with a revision and the hash of spec.
func (o observed) query(revision string, spec map[string]any) {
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

// awaitAnswer waits for the answer to a revision, and returns the message of the Healthy condition.
func (o observed) awaitAnswer(revision string, healthy bool) string {
	o.t.Helper()
	return o.await(func(status corev1alpha1.ObservationStatus) bool {
		return len(status.Health) == 1 && status.Health[0] == corev1alpha1.RevisionHealth{Revision: revision, IsHealthy: healthy}
	})
}

// awaitUnknown waits until there is no answer, and the Healthy condition has the reason and message.
func (o observed) awaitUnknown(reason, text string) {
	o.t.Helper()
	o.await(func(status corev1alpha1.ObservationStatus) bool {
		found := meta.FindStatusCondition(status.Conditions, condition.Healthy)
		return len(status.Health) == 0 && found != nil && found.Status == metav1.ConditionUnknown && found.Reason == reason &&
			strings.Contains(found.Message, text)
	})
}

func (o observed) await(matches func(corev1alpha1.ObservationStatus) bool) (message string) {
	o.t.Helper()
	testkit.Until(o.t, waitTimeout, "the Observation has the expected status", func() string {
		observation := &corev1alpha1.Observation{}
		testkit.Must(o.t, o.client.Get(o.t.Context(), client.ObjectKeyFromObject(o.object), observation))
		if found := meta.FindStatusCondition(observation.Status.Conditions, condition.Healthy); found != nil {
			message = found.Message
		}
		if matches(observation.Status) {
			return ""
		}
		return pretty(observation.Status)
	})
	return message
}

// startOperator runs a fake Vald operator in the namespace until the test ends.
func (s *spoke) startOperator() {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- valdoperator.Run(ctx, spokeConfig, s.ns) }()
	s.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			s.t.Errorf("the fake operator failed: %v", err)
		}
	})
}

func valdSpec(replicas int64, more map[string]any) map[string]any {
	return map[string]any{"agent": map[string]any{"minReplicas": replicas, "ngt": map[string]any{"dimension": int64(4)}}, "more": more}
}

// The health of a ValdRelease reflects the running objects: never another spec, or a release without an operator.
func TestValdReleaseHealth(t *testing.T) {
	o := newSpokeWithAgent(t, agent.Options{}).observed("vald.vdaas.org/v1", "ValdRelease")
	o.apply(valdSpec(1, nil))
	o.query("r1", valdSpec(1, nil))
	o.awaitUnknown(condition.ReasonUnbound, "operator manages ValdRelease")

	o.startOperator()
	o.awaitAnswer("r1", true)

	// A spec that is not applied yet is unhealthy.
	o.query("r2", valdSpec(3, nil))
	if message := o.awaitAnswer("r2", false); !strings.Contains(message, "differs from what the hub delivered") {
		t.Errorf("got message %q", message)
	}
	o.apply(valdSpec(3, nil))
	o.awaitAnswer("r2", true)
	if status := o.spoke.object("apps/v1", "StatefulSet", "vald-agent").Object["status"].(map[string]any); status["readyReplicas"] != int64(3) {
		t.Errorf("healthy with %v of 3 agents", status["readyReplicas"])
	}

	// The operator creates no revision if the new spec renders the same objects.
	noop := valdSpec(3, map[string]any{"said": "in vain"})
	o.apply(noop)
	o.query("r3", noop)
	o.awaitAnswer("r3", true)

	// Neither does removing that field again.
	o.apply(valdSpec(3, nil))
	o.query("r4", valdSpec(3, nil))
	o.awaitAnswer("r4", true)

	// A read error invalidates the previous answer.
	o.calls().stubResponses(func(request *http.Request) int {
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
	o.calls().stubResponses(nil)
	o.awaitAnswer("r4", true)

	// A deletion is detected without a new query.
	testkit.Must(o.t, o.client.Delete(t.Context(), o.spoke.object("apps/v1", "Deployment", "vald-lb-gateway")))
	if message := o.awaitAnswer("r4", false); !strings.Contains(message, "vald-lb-gateway is gone") {
		t.Errorf("got message %q", message)
	}
}

// A failed release reports the operator's error.
func TestFailedReleaseReportsOperatorError(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	s.startOperator()
	o := s.observed("vald.vdaas.org/v1", "ValdRelease")
	spec := valdSpec(-1, nil)
	o.apply(spec)
	o.query("r1", spec)
	testkit.Until(o.t, waitTimeout, "the operator's error is reported", func() string {
		if message := o.awaitAnswer("r1", false); !strings.Contains(message, "its operator reports") {
			return message
		}
		return ""
	})
}

// Anyone who can write Secrets can craft a record that exhausts memory. The test uses a ConfigMap, so that the
// in-process operators of other tests do not read the record.
func TestOversizedRecordLeavesHealthUnknown(t *testing.T) {
	o := newSpokeWithAgent(t, agent.Options{}).observed("v1", "ConfigMap")
	clients, err := kubernetes.NewForConfig(spokeConfig)
	testkit.Must(o.t, err)
	testkit.Must(o.t, storage.Init(driver.NewSecrets(clients.CoreV1().Secrets(o.ns))).Create(&release.Release{
		Name: "search", Namespace: o.ns, Version: 1, Info: &release.Info{Status: release.StatusDeployed},
		Manifest: "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a, ", 200_000) + "*a]\n",
	}))
	o.applyObject(o.object)
	o.query("r1", nil)
	o.awaitUnknown(condition.ReasonEvaluationExceeded, "the record of a Helm release")
}

// A CRD may be installed after the query, and discovery lags behind the CRD's last event.
func TestObservationWaitsForKind(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	group := s.ns + ".example.com" // unique to this run
	o := s.observed(group+"/v1", "Late")
	o.query("r1", map[string]any{})
	o.awaitUnknown(condition.ReasonUnbound, "has no kind Late")
	missed := atomic.Int32{}
	s.calls().stubResponses(func(request *http.Request) int {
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
	_, err = envtest.InstallCRDs(spokeConfig, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{definition}, MaxTime: waitTimeout})
	testkit.Must(o.t, err)
	o.apply(map[string]any{})
	o.awaitUnknown(condition.ReasonUnbound, "operator manages Late")
	if missed.Load() < 10 {
		t.Errorf("the kind was found at attempt %d, before the simulated lag ended", missed.Load())
	}
}
