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

func newReconciler(t *testing.T, vor *valdv1.ValdOperatorRelease, dispatcher dispatch.Dispatcher) *Reconciler {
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
		config: withTemplate().config(t), engine: rollout.New(dispatcher, rollout.Options{}), recorder: record.NewFakeRecorder(100), now: time.Now,
	}
}

// The controller never polls. It waits for events, and retries only on errors.
func TestRequeueOnlyOnError(t *testing.T) {
	refused := errors.New("refused")
	type vor = *valdv1.ValdOperatorRelease
	for name, tc := range map[string]struct {
		change func(vor)
		// deliverError and listError are injected into the dispatcher.
		deliverError, listError error
		wantErr                 error
		want                    string
	}{
		"a cluster has no id yet": {change: func(v vor) { v.Spec.Infrastructure[0].Clusters[0].ID = "" }, want: "WaitingClusterCreate Pending"},
		"invalid spec":            {change: func(v vor) { v.Spec.Infrastructure[0].Clusters = nil }, want: "WaitingClusterCreate Failed"},
		"a work is refused":       {deliverError: refused, wantErr: refused, want: "WaitingCreateVrs Failed"},
		"works cannot be listed":  {listError: refused, wantErr: refused, want: " "},
	} {
		t.Run(name, func(t *testing.T) {
			object := loadVOR(t, "green-blue.yaml")
			if tc.change != nil {
				tc.change(object)
			}
			dispatcher := courier.New()
			dispatcher.OnDeliver, dispatcher.ListError = func(dispatch.Delivery) error { return tc.deliverError }, tc.listError
			r := newReconciler(t, object, dispatcher)
			key := client.ObjectKeyFromObject(object)
			result, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
			if !errors.Is(err, tc.wantErr) || (err == nil) != (tc.wantErr == nil) || result != (ctrl.Result{}) {
				t.Errorf("got %+v, %v", result, err)
			}
			if err := r.hubClient.Get(t.Context(), key, object); err != nil {
				t.Fatal(err)
			}
			reason := ""
			if found := meta.FindStatusCondition(object.Status.Conditions, object.Status.Phase); found != nil {
				reason = found.Reason
			}
			if got := object.Status.Phase + " " + reason; got != tc.want {
				t.Errorf("phase and reason = %q, want %q", got, tc.want)
			}
			if tc.want != "WaitingCreateVrs Failed" && len(dispatcher.Delivered) > 0 {
				t.Errorf("%d releases were delivered", len(dispatcher.Delivered))
			}
		})
	}
	r := newReconciler(t, nil, courier.New())
	result, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: types.NamespacedName{Namespace: "a", Name: "b"}})
	if err != nil || result != (ctrl.Result{}) {
		t.Errorf("deleted object: got %+v, %v", result, err)
	}
}

func TestDeliveryRecordsOwner(t *testing.T) {
	object := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Generation, vor.UID = 7, "uid-1" })
	dispatcher := courier.New()
	r := newReconciler(t, object, dispatcher)
	if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(object)}); err != nil {
		t.Fatal(err)
	}
	if len(dispatcher.Delivered) != 4 {
		t.Fatalf("%d releases were delivered", len(dispatcher.Delivered))
	}
	for cluster, d := range dispatcher.Delivered {
		if d.Annotations["managed-generation"] != "7" || d.Owner.UID != "uid-1" || d.Owner.Kind != "ValdOperatorRelease" {
			t.Errorf("%s: annotations = %v, owner = %v", cluster, d.Annotations, d.Owner)
		}
	}
	// A generation label would change the release with every edit, and a hub owner reference would get it garbage
	// collected.
	for _, release := range build(t, object, r.config, nil).Releases {
		if release.Object.GetOwnerReferences() != nil || release.Object.GetLabels()["managed-generation"] != "" {
			t.Errorf("%s carries %v", release.Object.GetName(), release.Object.Object["metadata"])
		}
	}
}

// An edit must not break a running release.
func TestFollow(t *testing.T) {
	config := withTemplate().config(t)
	before := build(t, loadVOR(t, "green-blue.yaml"), config, nil).Releases[0]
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
		"invalid memory": {machine("16", "lots"), "", true},
		"invalid CPU":    {machine("many", "32Gi"), "", true},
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
		t.Error("adding volumes to running agents was accepted")
	}
	if _, err := Follow(without, Running{identity: identityOf(without)}); err != nil {
		t.Errorf("agents without volumes: %v", err)
	}
}

func TestSpecWarningsConditionPersists(t *testing.T) {
	status := valdv1.ValdOperatorReleaseStatus{}
	apply := func(warnings []string) string {
		status = withWarnings(status, reconcileResult{warnings: warnings})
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
		if got := apply(step.warnings); got != step.want {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
	}
}
