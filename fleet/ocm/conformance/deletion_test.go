package conformance

import (
	"slices"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/ocm/rbac"
)

// TestDeletion covers deleting works, and the ownership of the objects that remain.
func TestDeletion(t *testing.T) {
	t.Run("deleted work", deletedWork)
	t.Run("objects with finalizers", objectsWithFinalizers)
	t.Run("shared object survives", sharedObjectSurvives)
	t.Run("shared object dropped", sharedObjectDropped)
	t.Run("orphan all", orphanAll)
	t.Run("orphan some", orphanSome)
	t.Run("orphaning revoked", orphaningRevoked)
	t.Run("orphan co owned", orphanCoOwned)
	t.Run("recreated externally", recreatedExternally)
	t.Run("version change", versionChange)
	t.Run("deleted before apply", deletedBeforeApply)
	t.Run("unreadable object", unreadableObject)
}

func deletedWork(t *testing.T) {
	f := unpolled(t)
	first, second := f.configMap("one", ""), f.gadget("two", nil)
	f.create(manifestWork{name: f.namespace, manifests: []object{first, second}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("one", "two"))

	seen := f.workHistory(f.namespace)
	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.mustNotLive(first)
	f.mustNotLive(second)
	f.awaitRecordGone(f.namespace)
	for _, version := range seen.all() {
		if version.DeletionTimestamp != nil && len(version.Finalizers) > 0 && !slices.Contains(version.Finalizers, workv1.ManifestWorkFinalizer) {
			t.Errorf("version %s: finalizers %v", version.ResourceVersion, version.Finalizers)
		}
	}
}

func objectsWithFinalizers(t *testing.T) {
	f := unpolled(t)
	first, second := f.configMap("one", ""), f.configMap("two", "")
	f.create(manifestWork{name: f.namespace, manifests: []object{first, second}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("one", "two"))
	hold := map[string]any{"metadata": map[string]any{"finalizers": []any{"conformance.wheelwright.dev/hold"}}}
	release := map[string]any{"metadata": map[string]any{"finalizers": nil}}
	f.edit(first, hold)
	f.edit(second, hold)

	f.delete(f.namespace)
	f.awaitWork(f.namespace, has(condition{kind: "Deleting", status: metav1.ConditionTrue, reason: "WorkDeleting"}))
	deleting := func(live object) error {
		if live.GetDeletionTimestamp() == nil {
			return errNotDeleting
		}
		return nil
	}
	f.awaitLive(first, deleting)
	f.awaitLive(second, deleting)

	f.edit(first, release)
	f.awaitRecord(f.namespace, recorded("two"))
	f.fence()
	if f.mustWork(f.namespace).DeletionTimestamp == nil || f.mustRecord(f.namespace).DeletionTimestamp == nil {
		t.Errorf("work and record must both be terminating\n%s", f.dump())
	}

	f.edit(second, release)
	f.awaitGone(f.namespace)
	f.awaitRecordGone(f.namespace)
}

// shared creates two works with the same object.
func (f *fixture) shared(name string, o object) (first, second manifestWork) {
	f.Helper()
	first, second = manifestWork{name: name + "-one", manifests: []object{o}}, manifestWork{name: name + "-two", manifests: []object{o}}
	for _, w := range []manifestWork{first, second} {
		f.create(w)
		f.awaitWork(w.name, applied(metav1.ConditionTrue))
		f.awaitRecord(w.name, recorded(o.GetName()))
	}
	f.awaitLive(o, ownedBy(f.mustRecord(first.name), f.mustRecord(second.name)))
	return first, second
}

func sharedObjectSurvives(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("shared", "")
	first, second := f.shared(f.namespace, cm)
	before := f.mustLive(cm)
	f.delete(first.name)
	f.awaitGone(first.name)
	f.awaitLive(cm, sameUID(before), ownedBy(f.mustRecord(second.name)))
}

func sharedObjectDropped(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("shared", "")
	first, second := f.shared(f.namespace, cm)
	before := f.mustLive(cm)
	first.manifests = []object{f.configMap("other", "")}
	f.update(first)
	f.awaitRecord(first.name, recorded("other"))
	f.awaitLive(cm, sameUID(before), ownedBy(f.mustRecord(second.name)))
}

func orphanAll(t *testing.T) {
	f := unpolled(t)
	first, second := f.configMap("one", ""), f.gadget("two", nil)
	f.create(manifestWork{name: f.namespace, manifests: []object{first, second},
		deleteOption: &workv1.DeleteOption{PropagationPolicy: workv1.DeletePropagationPolicyTypeOrphan}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	before := []object{f.awaitLive(first, ownedBy()), f.awaitLive(second, ownedBy())}

	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.must(sameUID(before[0])(f.mustLive(first)))
	f.must(sameUID(before[1])(f.mustLive(second)))
}

// orphaning returns a delete option that orphans only the given object.
func orphaning(o object) *workv1.DeleteOption {
	return &workv1.DeleteOption{
		PropagationPolicy: workv1.DeletePropagationPolicyTypeSelectivelyOrphan,
		SelectivelyOrphan: &workv1.SelectivelyOrphan{OrphaningRules: []workv1.OrphaningRule{workv1.OrphaningRule(identifierOf(o))}},
	}
}

func orphanSome(t *testing.T) {
	f := unpolled(t)
	first, second := f.configMap("one", ""), f.configMap("two", "")
	f.create(manifestWork{name: f.namespace, manifests: []object{first, second}, deleteOption: orphaning(first)})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	before := f.awaitLive(first, ownedBy())
	f.awaitLive(second, ownedBy(f.mustRecord(f.namespace)))

	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.must(sameUID(before)(f.mustLive(first)))
	f.mustNotLive(second)
}

func orphaningRevoked(t *testing.T) {
	f := unpolled(t)
	first, second := f.configMap("one", ""), f.configMap("two", "")
	w := manifestWork{name: f.namespace, manifests: []object{first, second}, deleteOption: orphaning(first)}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitLive(first, ownedBy())

	w.deleteOption = nil
	f.update(w)
	f.awaitLive(first, ownedBy(f.mustRecord(f.namespace)))
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("one", "two"))
	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.mustNotLive(first)
	f.mustNotLive(second)
}

func orphanCoOwned(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("shared", "")
	first, second := f.shared(f.namespace, cm)
	first.deleteOption = &workv1.DeleteOption{PropagationPolicy: workv1.DeletePropagationPolicyTypeOrphan}
	f.update(first)
	f.awaitLive(cm, ownedBy(f.mustRecord(second.name)))
	f.awaitWork(first.name, applied(metav1.ConditionTrue))
}

func recreatedExternally(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("cm", "ours")
	f.create(manifestWork{name: f.namespace, manifests: []object{cm}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("cm"))
	f.fence()
	f.must(spoke.Delete(f.Context(), cm.DeepCopy()))
	theirs := f.configMap("cm", "theirs")
	f.must(spoke.Create(f.Context(), theirs))

	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.must(sameUID(theirs)(f.mustLive(cm)))
}

func versionChange(t *testing.T) {
	f := unpolled(t)
	beta := newObject(testGroup+"/v1beta1", "Gadget", f.namespace, "gadget", map[string]any{"spec": map[string]any{}})
	w := manifestWork{name: f.namespace, manifests: []object{beta}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	record := f.awaitRecord(f.namespace, recorded("gadget"))
	before := f.mustLive(beta)

	w.manifests = []object{f.gadget("gadget", map[string]any{"size": "large"})}
	f.update(w)
	f.awaitLive(w.manifests[0], sameUID(before), field("large", "spec", "size"), ownedBy(record))
	f.awaitRecord(f.namespace, recorded("gadget"), func(record *workv1.AppliedManifestWork) error {
		return equal("v1", record.Status.AppliedResources[0].Version)
	})
	f.fence()
	f.must(sameUID(before)(f.mustLive(beta)))
}

func deletedBeforeApply(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	f.create(manifestWork{name: f.namespace, manifests: []object{cm}})
	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.startAgent()
	f.fence()
	f.mustNotLive(cm)
	f.awaitRecordGone(f.namespace)
}

// A deleted work does not prove that its object is gone: the agent forgets objects that it may no longer read. A
// finalizer blocks garbage collection here.
func unreadableObject(t *testing.T) {
	f := isolated(t, agentOptions{})
	definition := newDefinition("Keepsake", "keepsakes")
	f.must(unstructured.SetNestedField(definition.Object, "lost.wheelwright.dev", "spec", "group"))
	definition.SetName("keepsakes.lost.wheelwright.dev")
	role := &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: f.namespace, Labels: map[string]string{rbac.AggregateLabel: "true"}},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{"lost.wheelwright.dev"}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	}
	f.must(spoke.Create(f.Context(), definition))
	f.must(spoke.Create(f.Context(), role))
	keepsake := newObject("lost.wheelwright.dev/v1", "Keepsake", f.namespace, "keepsake", nil)
	f.startAgent()
	f.create(manifestWork{name: f.namespace, manifests: []object{keepsake}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("keepsake"))
	before := f.mustLive(keepsake)
	f.edit(keepsake, map[string]any{"metadata": map[string]any{"finalizers": []any{"conformance.wheelwright.dev/hold"}}})

	f.must(spoke.Delete(f.Context(), role))
	f.await("the permission to be revoked", func() error { return f.agentMayNotRead("lost.wheelwright.dev", "keepsakes") })
	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.must(sameUID(before)(f.mustLive(keepsake)))
	f.edit(keepsake, map[string]any{"metadata": map[string]any{"finalizers": nil}})
}
