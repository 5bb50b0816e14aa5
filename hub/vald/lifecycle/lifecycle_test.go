package lifecycle

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

func contains(text, substring string) bool { return strings.Contains(text, substring) }

func deactivate(entries ...int) func(*valdv1.ValdOperatorRelease) {
	return func(vor *valdv1.ValdOperatorRelease) {
		for _, entry := range entries {
			vor.Spec.Infrastructure[entry].Active = false
		}
	}
}

// Phases advance in order, and a phase that regresses becomes current again.
func TestPhases(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	id := vor.Spec.Infrastructure[1].Clusters[0].ID
	vor.Spec.Infrastructure[1].Clusters[0].ID = ""
	f.create(vor)
	f.await(vor, condition.WaitingClusterCreate, condition.ReasonPending, `id ""`)
	if f.work("one") != nil || vor.Status.Phase != condition.WaitingClusterCreate {
		t.Errorf("something is delivered in phase %s", vor.Status.Phase)
	}
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.Infrastructure[1].Clusters[0].ID = id })
	f.reportHealth("one", true)
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonProgressing, "1 of 2 clusters")
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
	if got := vor.Status; got.Clusters != (valdv1.ClusterCounts{Desired: 2, Ready: 2}) || got.Phase != condition.Completed || got.Progress.Completed != 2 {
		t.Errorf("completed status = %s", pretty(got))
	}

	f.reportHealth("two", false)
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonProgressing, f.cluster("two"))
	if len(vor.Status.Conditions) != 3 || vor.Status.Phase != condition.WaitingCreateVrs {
		t.Errorf("regressed status = %s", pretty(vor.Status))
	}
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
}

// An edit writes only the works that it changes.
func TestOnlyChangesAreWritten(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	f.create(vor)
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
	first, second := f.work("one"), f.work("two")

	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) {
		vor.Spec.Infrastructure[0].NodePools["agent"] = *withExtraNode(vor, "agent")
	})
	testkit.Eventually(f.t, timeout, func() string {
		if f.work("one").Generation == first.Generation {
			return "the edit is not delivered"
		}
		return ""
	})
	f.reportHealth("one", true)
	f.awaitCompleted(vor)
	if got := f.work("two"); got.Generation != second.Generation || got.ResourceVersion != second.ResourceVersion {
		t.Error("an unaffected cluster was written")
	}
	// An edit without effect updates only the status.
	before := f.writes.Load()
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Name = "other" })
	f.awaitCompleted(vor)
	if f.writes.Load()-before > 3 { // the status, and up to two events
		t.Errorf("%d writes were made for an edit that changes nothing", f.writes.Load()-before)
	}
}

func withExtraNode(vor *valdv1.ValdOperatorRelease, name string) *valdv1.NodePool {
	pool := vor.Spec.Infrastructure[0].NodePools[name]
	pool.Replicas++
	return &pool
}

// A dropped cluster is emptied only while another one is active. An invalid spec removes nothing.
func TestDroppedClusterIsEmptied(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	f.create(vor)
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(vor)

	f.edit(vor, deactivate(0, 1))
	f.await(vor, condition.WaitingClusterCreate, condition.ReasonPending, "active")
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) {
		vor.Spec.Infrastructure[0].Active = true
		vor.Spec.VectorEngine.Vald.Overlay.Raw = []byte(`["no map"]`)
	})
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonFailed, "overlay")
	if f.work("one") == nil || f.work("two") == nil {
		t.Error("an invalid spec removed a running release")
	}
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Vald.Overlay = nil })
	testkit.Eventually(f.t, timeout, func() string {
		if f.work("two") != nil {
			return "the cluster that left still has Vald"
		}
		return ""
	})
	if f.work("one") == nil {
		t.Error("the remaining cluster has no work")
	}
}

// An id that is out of reach may be a typo, so nothing is removed until it is corrected.
func TestMistypedClusterRemovesNothing(t *testing.T) {
	f := newFleet(t, nil)
	f.create(&clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: f.cluster("unbound")}})
	vor := f.vor("search")
	f.create(vor)
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
	rename := func(id string) func(*valdv1.ValdOperatorRelease) {
		return func(vor *valdv1.ValdOperatorRelease) { vor.Spec.Infrastructure[0].Clusters[0].ID = f.cluster(id) }
	}
	for _, running := range [][]string{{"one", "two"}, {"one"}} {
		for id, reason := range map[string]string{"unborn": condition.ReasonPending, "unbound": condition.ReasonFailed} {
			f.edit(vor, rename(id))
			f.await(vor, condition.WaitingCreateVrs, reason, f.cluster(id))
			for _, cluster := range running {
				if f.work(cluster) == nil {
					t.Fatalf("of %q, cluster %s has lost its Vald to the id %s", running, cluster, id)
				}
			}
			f.await(vor, condition.SpecWarnings, condition.ReasonWarned, "1 cluster no longer in spec.infrastructure: Vald is kept there")
		}
		f.edit(vor, rename("one"))
		f.awaitCompleted(vor)
		f.edit(vor, deactivate(1))
		testkit.Eventually(f.t, timeout, func() string {
			if f.work("two") != nil {
				return "the cluster that left still has Vald"
			}
			return ""
		})
	}
}

// A namespace of a cluster can hold one Vald. A second owner reports the conflict, and proceeds once the first is
// deleted.
func TestSecondOwnerWaitsForFirst(t *testing.T) {
	f := newFleet(t, nil)
	first, second := f.vor("first"), f.vor("second")
	f.create(first)
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(first)
	for i := range second.Spec.Infrastructure {
		second.Spec.Infrastructure[i].Clusters[0].Name = fmt.Sprintf("other-%d", i)
	}
	f.create(second)
	f.await(second, condition.WaitingCreateVrs, condition.ReasonFailed, "ValdOperatorRelease "+f.ns+"/first")
	testkit.Must(t, f.client.Delete(t.Context(), first))
	for _, cluster := range []string{"one", "two"} {
		testkit.Eventually(f.t, timeout, func() string {
			if work := f.work(cluster); work == nil || work.Labels[dispatch.OwnerUIDLabel] != string(second.UID) {
				return "the second owner has no work on cluster " + cluster
			}
			return ""
		})
	}
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(second)
	if name := f.release("one")["metadata"].(map[string]any)["name"]; name != f.ns+"-other-0" {
		t.Errorf("cluster one runs %v", name)
	}
	if err := f.client.Get(t.Context(), client.ObjectKeyFromObject(first), first); !apierrors.IsNotFound(err) {
		t.Errorf("the first owner still exists: %v", err)
	}
}

// After a restore from backup, owners have new UIDs while their works still carry the old ones.
func TestRestoredOwnerAdoptsWorks(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	f.create(vor)
	f.reportHealth("one", true)
	f.reportHealth("two", true)
	f.awaitCompleted(vor)
	generation := f.work("one").Generation
	for _, cluster := range []string{"one", "two"} {
		patch := fmt.Sprintf(`{"metadata":{"labels":{%q:"former"}}}`, dispatch.OwnerUIDLabel)
		testkit.Must(t, f.client.Patch(t.Context(), f.work(cluster), client.RawPatch(types.MergePatchType, []byte(patch))))
	}
	f.edit(vor, deactivate(1))
	testkit.Eventually(f.t, timeout, func() string {
		first, second := f.work("one"), f.work("two")
		if second != nil || first == nil || first.Labels[dispatch.OwnerUIDLabel] != string(vor.UID) {
			return "the works still have the previous owner" + f.statuses()
		}
		return ""
	})
	f.awaitCompleted(vor)
	if got := f.work("one").Generation; got != generation {
		t.Errorf("the work was rewritten: generation %d, want %d", got, generation)
	}
}

// Node pools gate the creation of a release, but never affect a running one.
func TestNodePoolsGateCreation(t *testing.T) {
	f := newFleet(t, map[string]string{"REQUIRE_NODEPOOL_MATCH": "true"})
	claim := func(value string) {
		f.setCluster("one", func(cluster *clusterv1.ManagedCluster) {
			cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: nodepool.ClaimName, Value: value}}
		})
	}
	vor := f.vor("search")
	deactivate(1)(vor)
	f.create(vor)
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonPending, "not known yet")
	claim("none")
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonPending, "no node with the labels namespace="+f.ns)
	claim("/another/general,...")
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonPending, "does not report those of namespace "+f.ns)
	claim("/" + f.ns + "/agent,/" + f.ns + "/general")
	f.reportHealth("one", true)
	f.awaitCompleted(vor)
	generation := f.work("one").Generation
	claim("none")
	f.await(vor, condition.SpecWarnings, condition.ReasonWarned, "no longer has nodes of type general")
	claim("/another/general,...")
	f.await(vor, condition.SpecWarnings, condition.ReasonAccepted, "no warnings")
	f.awaitCompleted(vor)
	if f.work("one").Generation != generation {
		t.Error("losing nodes changed a running release")
	}
}

func TestOnlyBoundClustersAreReached(t *testing.T) {
	f := newFleet(t, nil)
	binding := &clusterv1beta2.ManagedClusterSetBinding{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: f.ns}}
	testkit.Must(t, f.client.Delete(t.Context(), binding))
	vor := f.vor("search")
	vor.Spec.Infrastructure[1].Clusters[0].ID = f.cluster("unborn")
	f.create(vor)
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonFailed, "not in a ManagedClusterSet that is bound")
	f.edit(vor, deactivate(0))
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonPending, "no ManagedCluster of that name")
}

// StatefulSet volumes are immutable, so an upgrade that changed them would fail forever.
func TestVolumesAreImmutable(t *testing.T) {
	f := newFleet(t, nil)
	vor := f.vor("search")
	deactivate(1)(vor)
	f.create(vor)
	f.reportHealth("one", true)
	f.awaitCompleted(vor)
	size := func() any {
		size, _, err := unstructured.NestedString(f.release("one"), "spec", "agent", "persistentVolume", "size")
		testkit.Must(t, err)
		return size
	}
	before := size()
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) {
		pool := vor.Spec.Infrastructure[0].NodePools["agent"]
		pool.MachineResource.Memory = "512Gi"
		vor.Spec.Infrastructure[0].NodePools["agent"] = pool
	})
	f.await(vor, condition.SpecWarnings, condition.ReasonWarned, "keep their original volumes")
	f.reportHealth("one", true)
	f.awaitCompleted(vor)
	if after := size(); after != before {
		t.Errorf("volumes go from %v to %v", before, after)
	}
	f.edit(vor, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Vald.Agent.PersistentVolume = nil })
	f.await(vor, condition.WaitingCreateVrs, condition.ReasonFailed, "volumes of running agents cannot be added or removed")
}
