package vald

import (
	"errors"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/courier"
)

func newReconciler(t *testing.T, vor *valdv1.ValdOperatorRelease, by dispatch.Dispatcher) *Reconciler {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(valdv1.AddToScheme(scheme), clusterv1.Install(scheme), clusterv1beta2.Install(scheme)); err != nil {
		t.Fatal(err)
	}
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "global"}}
	set.Spec.ClusterSelector = clusterv1beta2.ManagedClusterSelector{
		SelectorType: clusterv1beta2.LabelSelector, LabelSelector: &metav1.LabelSelector{},
	}
	objects := []client.Object{set, &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: "user123-someimagesearch", Name: "global"},
		Spec:       clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "global"},
	}}
	if vor != nil {
		objects = append(objects, vor)
	}
	for _, name := range []string{"eu-1", "eu-2", "us-1", "us-2"} {
		cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
		cluster.Status.Conditions = []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}}
		objects = append(objects, cluster)
	}
	hubClient := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithStatusSubresource(&valdv1.ValdOperatorRelease{}).Build()
	return &Reconciler{
		hubClient: hubClient, hubReader: hubClient, writer: owner.NewWriter[*valdv1.ValdOperatorRelease](hubClient, ownerKind, finalizer, time.Now),
		config: withTemplate().config(t), engine: rollout.New(by, rollout.Options{}), recorder: record.NewFakeRecorder(100), now: time.Now,
	}
}

// The rows have options for how often to look again. Here nothing is looked at again but for an event or an error, so that these are
// what each row comes down to.
func TestWhatWaitsIsWokenAndWhatFailsIsTriedAgain(t *testing.T) {
	refused := errors.New("refused")
	type vor = *valdv1.ValdOperatorRelease
	for name, row := range map[string]struct {
		change func(vor)
		// deliverError and listError are those of the dispatcher.
		deliverError, listError error
		fails                   error
		want                    string
	}{
		"77, 78: a cluster has no id yet": {change: func(v vor) { v.Spec.Infrastructure[0].Clusters[0].ID = "" }, want: "WaitingClusterCreate Pending"},
		"79: a mistake in the spec":       {change: func(v vor) { v.Spec.Infrastructure[0].Clusters = nil }, want: "WaitingClusterCreate Failed"},
		"80: a work is refused":           {deliverError: refused, fails: refused, want: "WaitingCreateVrs Failed"},
		"86: works cannot be listed":      {listError: refused, fails: refused, want: " "},
	} {
		t.Run(name, func(t *testing.T) {
			object := vorIn(t, "green-blue.yaml")
			if row.change != nil {
				row.change(object)
			}
			by := courier.New()
			by.OnDeliver, by.ListError = func(dispatch.Delivery) error { return row.deliverError }, row.listError
			r := newReconciler(t, object, by)
			key := client.ObjectKeyFromObject(object)
			result, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
			if !errors.Is(err, row.fails) || (err == nil) != (row.fails == nil) || result != (ctrl.Result{}) {
				t.Errorf("got %+v, %v", result, err)
			}
			if err := r.hubClient.Get(t.Context(), key, object); err != nil {
				t.Fatal(err)
			}
			reason := ""
			if found := meta.FindStatusCondition(object.Status.Conditions, object.Status.Phase); found != nil {
				reason = found.Reason
			}
			if got := object.Status.Phase + " " + reason; got != row.want {
				t.Errorf("it stands at %q, want %q", got, row.want)
			}
			if row.want != "WaitingCreateVrs Failed" && len(by.Delivered) > 0 {
				t.Errorf("%d releases were delivered", len(by.Delivered))
			}
		})
	}
	r := newReconciler(t, nil, courier.New())
	result, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: types.NamespacedName{Namespace: "a", Name: "b"}})
	if err != nil || result != (ctrl.Result{}) {
		t.Errorf("81: one that is gone gives %+v, %v", result, err)
	}
}

func TestWhatIsDeliveredNamesItsOrigin(t *testing.T) { // row 82
	object := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Generation, vor.UID = 7, "uid-1" })
	by := courier.New()
	r := newReconciler(t, object, by)
	if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(object)}); err != nil {
		t.Fatal(err)
	}
	if len(by.Delivered) != 4 {
		t.Fatalf("%d releases were delivered", len(by.Delivered))
	}
	for cluster, d := range by.Delivered {
		if d.Annotations["managed-generation"] != "7" || d.Owner.UID != "uid-1" || d.Owner.Kind != "ValdOperatorRelease" {
			t.Errorf("%s: it is noted as %v, of %v", cluster, d.Annotations, d.Owner)
		}
	}
	// An owner of the hub's, or a generation, would make each edit a new release, or delete it on its cluster.
	for _, release := range build(t, object, r.config, nil).Releases {
		if release.Object.GetOwnerReferences() != nil || release.Object.GetLabels()["managed-generation"] != "" {
			t.Errorf("%s carries %v", release.Object.GetName(), release.Object.Object["metadata"])
		}
	}
}

// What runs is not broken by an edit.
func TestWhatRunsIsFollowed(t *testing.T) {
	config := withTemplate().config(t)
	before := build(t, vorIn(t, "green-blue.yaml"), config, nil).Releases[0]
	running := Running{identity: identityOf(before), agents: agentsOf(before)}
	machine := func(cpu, memory string) func(*valdv1.ValdOperatorRelease) {
		return func(vor *valdv1.ValdOperatorRelease) {
			vor.Spec.Infrastructure[0].NodePools["agent"] = pool(2, cpu, memory)
		}
	}
	for name, tc := range map[string]struct {
		change  func(*valdv1.ValdOperatorRelease)
		size    string
		refused bool
	}{
		"nothing":        {func(*valdv1.ValdOperatorRelease) {}, "15Gi", false},
		"more memory":    {machine("16", "64Gi"), "15Gi", false},
		"less memory":    {machine("16", "8Gi"), "15Gi", false},
		"no such amount": {machine("16", "lots"), "", true},
		"no cores":       {machine("many", "32Gi"), "", true},
		"another name":   {func(vor *valdv1.ValdOperatorRelease) { vor.Spec.Infrastructure[0].Clusters[0].Name = "renamed" }, "15Gi", false},
		"no volumes":     {func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Vald.Agent.PersistentVolume = nil }, "", true},
	} {
		after, err := Follow(build(t, changed(t, tc.change), config, nil).Releases[0], running)
		if (err != nil) != tc.refused {
			t.Errorf("%s: %v", name, err)
		}
		if err == nil {
			values{"agent.persistentVolume.size": tc.size, "agent.persistentVolume.storageClass": "standard"}.check(t, after)
			if after.Object.GetName() != before.Object.GetName() {
				t.Errorf("%s: %s becomes %s, and loses its indexes", name, before.Object.GetName(), after.Object.GetName())
			}
		}
	}
	without := build(t, changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Vald.Agent.PersistentVolume = nil }), config, nil).Releases[0]
	if _, err := Follow(before, Running{identity: identityOf(without)}); err == nil {
		t.Error("agents that run are given volumes")
	}
	if _, err := Follow(without, Running{identity: identityOf(without)}); err != nil {
		t.Errorf("agents without volumes: %v", err)
	}
}

func TestSpecWarningsComesAndStays(t *testing.T) {
	status := valdv1.ValdOperatorReleaseStatus{}
	look := func(warnings []string) string {
		status = withWarnings(status, findings{warnings: warnings})
		found := meta.FindStatusCondition(status.Conditions, condition.SpecWarnings)
		if found == nil {
			return ""
		}
		return string(found.Status) + " " + found.Message
	}
	for i, step := range []struct {
		warnings []string
		want     string
	}{
		{nil, ""}, {[]string{}, ""}, {[]string{"a", "b"}, "True a; b"}, {nil, "True a; b"}, {[]string{}, "False there are no warnings"},
	} {
		if got := look(step.warnings); got != step.want {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
	}
}
