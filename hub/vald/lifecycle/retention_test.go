package lifecycle

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// A cluster that was deleted from the hub counts as neither a typo nor a replacement.
func TestDeletedClusterDoesNotBlockRemoval(t *testing.T) {
	f := newFleet(t, nil)
	f.join("three")
	vor := f.vor("search")
	second := &vor.Spec.Infrastructure[1]
	second.Clusters = append(second.Clusters, valdv1.Cluster{ID: f.cluster("three"), Name: "three"})
	f.create(vor)
	for _, cluster := range []string{"one", "two", "three"} {
		f.reportHealth(cluster, true)
	}
	f.awaitCompleted(vor)
	testkit.Must(t, f.client.Delete(t.Context(), &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: f.cluster("three")}}))
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonPending, f.cluster("three"))
	testkit.Must(t, f.client.Delete(t.Context(), f.work("three"))) // as OCM does

	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) {
		vor.Spec.Infrastructure[0].Active = false
		vor.Spec.Infrastructure[1].Clusters = vor.Spec.Infrastructure[1].Clusters[1:]
	})
	f.await(vor, condition.SpecWarnings, condition.ReasonWarned, "2 clusters no longer in spec.infrastructure: Vald is kept there")
	if f.work("one") == nil || f.work("two") == nil {
		t.Fatal("Vald is deleted although no active cluster exists")
	}
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.Infrastructure[0].Active = true })
	testkit.Eventually(f.t, timeout, func() string {
		if f.work("two") != nil {
			return "the cluster that left still has Vald"
		}
		return ""
	})
}

// A key rotation waits until no work uses the old key, so works must be re-signed even if the hub cannot rebuild them.
func TestRetainedReleasesAreResigned(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	// The API server must return these as they were hashed.
	vor.Spec.VectorEngine.Vald.Overlay.Raw = []byte(`{"metadata": {"labels": {}, "annotations": {"a": "<&>"}},
		"spec": {"extra": {"list": [null, {"a": null}], "empty": {}, "none": [], "float": 1.50, "whole": 2.0, "large": 9007199254740993}}}`)
	f.create(vor)
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
	valid, before := vor.Spec.DeepCopy(), map[string]map[string]any{"one": f.release("one"), "two": f.release("two")}
	type change = func(*valdv1.ValdOperatorRelease)
	for _, tc := range []struct {
		name, typ, reason, message string
		change                     change
	}{
		{"no active cluster", condition.WaitingClusterCreate, condition.ReasonPending, "active", deactivate(0, 1)},
		{"an invalid overlay", condition.WaitingCreateVrs, condition.ReasonFailed, "overlay", func(vor *valdv1.ValdOperatorRelease) {
			vor.Spec.VectorEngine.Vald.Overlay.Raw = []byte(`["no map"]`)
		}},
		{"a mistyped cluster", condition.SpecWarnings, condition.ReasonWarned, `while the spec has "typo"`, func(vor *valdv1.ValdOperatorRelease) {
			vor.Spec.Infrastructure[0].Clusters[0].ID = "typo"
		}},
		{"a paused change", condition.WaitingCreateVrs, condition.ReasonProgressing, "", func(vor *valdv1.ValdOperatorRelease) {
			vor.Annotations = map[string]string{valdv1.PausedAnnotation: "true"}
			vor.Spec.Infrastructure[0].NodePools["agent"] = *withExtraNode(vor, "agent")
		}},
	} {
		f.edit(vor, func(vor *valdv1.ValdOperatorRelease) {
			vor.Spec = *valid.DeepCopy()
			tc.change(vor)
		})
		f.await(vor, tc.typ, tc.reason, tc.message)
		ring := f.ring.Load().Prepare(sign.NewPrivateKey()).Promote()
		f.ring.Store(ring)
		f.keyChanges <- event.GenericEvent{Object: vor.DeepCopy()}
		for cluster, release := range before {
			testkit.Eventually(f.t, timeout, func() string {
				if dispatch.SigningEpochOf(f.work(cluster)) != ring.SigningEpoch() {
					return "with " + tc.name + ", cluster " + cluster + " keeps the old key"
				}
				return ""
			})
			if diff := cmp.Diff(release, f.release(cluster)); diff != "" {
				t.Errorf("with %s, the ValdRelease on cluster %s has changed:\n%s", tc.name, cluster, diff)
			}
		}
	}
}
