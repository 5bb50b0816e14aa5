package dispatch

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

var valdReleases = schema.GroupVersionResource{Group: "vald.vdaas.org", Version: "v1", Resource: "valdreleases"}

func observedDelivery(t *testing.T, name string, replicas int64) Delivery {
	t.Helper()
	content, err := NewObservedContent(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "vald.vdaas.org/v1", "kind": "ValdRelease", "metadata": map[string]any{"namespace": "search", "name": name},
		"spec": map[string]any{"agent": map[string]any{"minReplicas": replicas}},
	}}, valdReleases, "search")
	if err != nil {
		t.Fatal(err)
	}
	return Delivery{Cluster: "dev-eu", Owner: Owner{Kind: "ValdOperatorRelease", Namespace: "search", Name: "search", UID: "uid-1"}, Content: content}
}

// A third-party object is delivered unchanged. Its Observation has the revision, the signature and the feedback rule.
func TestPackObserved(t *testing.T) {
	d, ring := observedDelivery(t, "search-a", 2), sign.NewRing()
	d.Annotations = map[string]string{"note": "kept"}
	packed, err := Pack(d, Terms{Ring: ring}, 7)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := json.Marshal(packed)
	if err != nil {
		t.Fatal(err)
	}
	work := &workv1.ManifestWork{}
	if err := json.Unmarshal(raw, work); err != nil {
		t.Fatal(err)
	}
	foreign, observation := map[string]any{}, map[string]any{}
	for i, into := range []*map[string]any{&foreign, &observation} {
		if err := json.Unmarshal(work.Spec.Workload.Manifests[i].Raw, into); err != nil {
			t.Fatal(err)
		}
	}
	want := map[string]any{
		"apiVersion": "vald.vdaas.org/v1", "kind": "ValdRelease", "metadata": map[string]any{"namespace": "search", "name": "search-a"},
		"spec": map[string]any{"agent": map[string]any{"minReplicas": 2.0}},
	}
	if diff := cmp.Diff(want, foreign); diff != "" {
		t.Errorf("the object that is delivered (-want +got):\n%s", diff)
	}
	spec := observation["spec"].(map[string]any)
	if spec["revision"] != Revision(work) || spec["signed"] == nil || spec["question"] != "Deployed" {
		t.Errorf("Observation spec = %v", spec)
	}
	first, second := work.Spec.ManifestConfigs[0], work.Spec.ManifestConfigs[1]
	if first.ResourceIdentifier.Resource != "valdreleases" || len(first.FeedbackRules) != 0 || !first.UpdateStrategy.ServerSideApply.Force {
		t.Errorf("the object is applied with %+v", first)
	}
	if second.ResourceIdentifier.Resource != "observations" || second.FeedbackRules[0].JsonPaths[0].Name != FeedbackName(Revision(work)) {
		t.Errorf("the Observation is applied with %+v", second)
	}
	if work.Annotations["note"] != "kept" || work.Labels[SigningEpochLabel] != ring.SigningEpoch() || work.Annotations[ObjectAnnotation] != "ValdRelease search/search-a" {
		t.Errorf("annotations are %v", work.Annotations)
	}
	if size := len(work.Spec.Workload.Manifests[0].Raw) + len(work.Spec.Workload.Manifests[1].Raw); d.Content.size < size {
		t.Errorf("estimated size = %d, want at least %d", d.Content.size, size)
	}
}

func TestObservedContentIdentity(t *testing.T) {
	base, same, other := observedDelivery(t, "search-a", 2).Content, observedDelivery(t, "search-a", 2).Content, observedDelivery(t, "search-a", 3).Content
	if base.Hash() != same.Hash() || base.Hash() == other.Hash() {
		t.Errorf("hashes are %s, %s for the same, and %s for another spec", base.Hash(), same.Hash(), other.Hash())
	}
	if renamed := observedDelivery(t, "search-b", 2).Content; renamed.WorkName() != base.WorkName() || renamed.Hash() == base.Hash() {
		t.Error("want the same work name and a different hash for a renamed object")
	}
}

// A third-party object's health is unknown until it exists on the cluster, regardless of the Observation's answer.
func TestReadObserved(t *testing.T) {
	d := observedDelivery(t, "search-a", 2)
	read := func(change func(foreign, observation *workv1.ManifestCondition)) Feedback {
		work := healthyWork(d)
		observation := work.Status.ResourceStatus.Manifests[0]
		observation.ResourceMeta = workv1.ManifestResourceMeta{
			Group: "core.wheelwright.dev", Kind: "Observation", Namespace: "search", Name: "valdrelease-search-a",
		}
		foreign := *observation.DeepCopy()
		foreign.ResourceMeta = workv1.ManifestResourceMeta{Group: "vald.vdaas.org", Kind: "ValdRelease", Namespace: "search", Name: "search-a"}
		foreign.StatusFeedbacks = workv1.StatusFeedbackResult{}
		change(&foreign, &observation)
		work.Status.ResourceStatus.Manifests = []workv1.ManifestCondition{foreign, observation}
		if foreign.Conditions[0].Status != metav1.ConditionTrue || observation.Conditions[0].Status != metav1.ConditionTrue {
			work.Status.Conditions[0].Status, work.Status.Conditions[0].Message = metav1.ConditionFalse, "Failed to apply manifest work"
		}
		return Read(d, Source{
			Work: work, Cluster: availableCluster("dev-eu"), Addon: availableAddon("dev-eu"), Now: noon.Add(time.Hour), ProgressDeadline: time.Minute,
		})
	}
	no := false
	reject := func(manifest *workv1.ManifestCondition) {
		manifest.Conditions[0].Status, manifest.Conditions[0].Message = metav1.ConditionFalse, "a webhook denies it"
	}
	for name, c := range map[string]struct {
		change  func(foreign, observation *workv1.ManifestCondition)
		reason  string
		message string
	}{
		"healthy":       {func(_, _ *workv1.ManifestCondition) {}, condition.ReasonHealthy, ""},
		"missing":       {func(foreign, _ *workv1.ManifestCondition) { foreign.Conditions[1].Status = metav1.ConditionFalse }, ReasonNotAvailable, "not on the cluster"},
		"refused":       {func(foreign, _ *workv1.ManifestCondition) { reject(foreign) }, condition.ReasonApplyFailed, "a webhook denies it"},
		"query refused": {func(_, observation *workv1.ManifestCondition) { reject(observation) }, condition.ReasonApplyFailed, "a webhook denies it"},
		"no answer":     {func(_, observation *workv1.ManifestCondition) { observation.StatusFeedbacks.Values = nil }, ReasonNotProcessed, "its health is not known yet"},
		"not running": {func(_, observation *workv1.ManifestCondition) {
			observation.StatusFeedbacks.Values[0].Value.Boolean = &no
		}, condition.ReasonProgressDeadlineExceeded,
			"; for details, run kubectl describe observation valdrelease-search-a -n search --context dev-eu"},
	} {
		if got := read(c.change); got.Reason != c.reason || !strings.Contains(got.Message, c.message) {
			t.Errorf("%s: got %+v, want %s: %s", name, got, c.reason, c.message)
		}
	}
}

func TestObservedContentDoesNotDetectCrashes(t *testing.T) {
	d, healthy := observedDelivery(t, "search-a", 2), false
	work, cluster := healthyWork(d), availableCluster("dev-eu")
	cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: capability.Claim()}}
	observation := &work.Status.ResourceStatus.Manifests[0]
	observation.StatusFeedbacks.Values[0].Value.Boolean = &healthy
	observation.ResourceMeta = workv1.ManifestResourceMeta{Group: "core.wheelwright.dev", Kind: "Observation", Namespace: "search", Name: "valdrelease-search-a"}
	work.Status.ResourceStatus.Manifests = append(work.Status.ResourceStatus.Manifests, workv1.ManifestCondition{
		ResourceMeta: workv1.ManifestResourceMeta{Group: "vald.vdaas.org", Kind: "ValdRelease", Namespace: "search", Name: "search-a"},
		Conditions:   observation.Conditions,
	})
	d.History = History{Revision: Revision(work)}
	got := Read(d, Source{Work: work, Cluster: cluster, Addon: availableAddon("dev-eu"), Now: noon.Add(time.Hour), ProgressDeadline: time.Minute})
	if got.Reason != condition.ReasonProgressing || got.DetectsCrashes {
		t.Errorf("got %+v, want a gap that restarts a soak", got)
	}
}
