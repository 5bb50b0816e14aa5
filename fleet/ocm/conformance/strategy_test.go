package conformance

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestStrategies covers the update strategies.
func TestStrategies(t *testing.T) {
	t.Run("merged annotations", mergedAnnotations)
	t.Run("conflicting fields", conflictingFields)
	t.Run("two field managers", twoFieldManagers)
	t.Run("created only", createdOnly)
	t.Run("read only object", readOnlyObject)
	t.Run("read only absent object", readOnlyAbsentObject)
}

func mergedAnnotations(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	w := manifestWork{name: f.namespace, manifests: []object{gadget}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))

	f.edit(gadget, map[string]any{"metadata": map[string]any{"annotations": map[string]any{"of": "spoke"}}})
	annotated := gadget.DeepCopy()
	annotated.SetAnnotations(map[string]string{"from": "hub"})
	w.manifests = []object{annotated}
	f.update(w)
	f.awaitLive(gadget,
		field("hub", "metadata", "annotations", "from"),
		field("spoke", "metadata", "annotations", "of"))
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
}

func conflictingFields(t *testing.T) {
	f := unpolled(t)
	theirs := f.gadget("gadget", map[string]any{"size": "theirs"})
	f.must(spoke.Patch(f.Context(), theirs.DeepCopy(), client.Apply, client.FieldOwner("other")))

	ours := f.gadget("gadget", map[string]any{"size": "ours", "colour": "red"})
	w := manifestWork{name: f.namespace, manifests: []object{ours}, configs: []config{serverSide(ours, "", false)}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionFalse),
		manifestHas(0, condition{kind: "Applied", status: metav1.ConditionFalse, message: `conflict with "other"`}),
		available(metav1.ConditionTrue))
	f.must(field("theirs", "spec", "size")(f.mustLive(ours)))

	w.manifests = []object{f.gadget("gadget", map[string]any{"colour": "red"})}
	f.update(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitLive(ours, field("theirs", "spec", "size"), field("red", "spec", "colour"))
}

func twoFieldManagers(t *testing.T) {
	f := unpolled(t)
	first := f.gadget("gadget", map[string]any{"size": "small"})
	second := f.gadget("gadget", map[string]any{"colour": "red"})
	firstWork := manifestWork{name: f.namespace + "-one", manifests: []object{first}, configs: []config{serverSide(first, "work-agent", false)}}
	secondWork := manifestWork{name: f.namespace + "-two", manifests: []object{second}, configs: []config{serverSide(second, "work-agent-another", true)}}
	f.create(firstWork)
	f.awaitWork(firstWork.name, applied(metav1.ConditionTrue))
	f.create(secondWork)
	f.awaitWork(secondWork.name, applied(metav1.ConditionTrue))
	f.awaitLive(first, field("small", "spec", "size"), field("red", "spec", "colour"),
		ownedBy(f.mustRecord(firstWork.name), f.mustRecord(secondWork.name)))

	f.must(managedBy("work-agent Apply", "work-agent Update", "work-agent-another Apply")(f.mustLive(first)))

	firstWork.manifests = []object{f.gadget("gadget", map[string]any{"size": "small", "colour": "blue"})}
	f.update(firstWork)
	f.awaitWork(firstWork.name, applied(metav1.ConditionFalse), manifestHas(0, condition{
		kind: "Applied", status: metav1.ConditionFalse, message: `conflict with "work-agent-another"`,
	}))
	f.must(field("red", "spec", "colour")(f.mustLive(first)))
	f.must(applied(metav1.ConditionTrue)(f.mustWork(secondWork.name)))
}

func createdOnly(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", map[string]any{"size": "small"})
	w := manifestWork{name: f.namespace, manifests: []object{gadget},
		configs: []config{config{ResourceIdentifier: identifierOf(gadget)}.with(workv1.UpdateStrategyTypeCreateOnly)}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitLive(gadget, field("small", "spec", "size"), ownedBy(f.mustRecord(f.namespace)))

	w.manifests = []object{f.gadget("gadget", map[string]any{"size": "large"})}
	f.update(w)
	f.awaitWork(f.namespace, has(condition{kind: "Applied", status: metav1.ConditionTrue, generation: 2}))
	f.must(field("small", "spec", "size")(f.mustLive(gadget)))
}

func readOnlyObject(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", map[string]any{"size": "theirs"})
	f.must(spoke.Create(f.Context(), gadget.DeepCopy()))
	f.report(gadget, map[string]any{"isHealthy": true})

	ours := f.gadget("gadget", map[string]any{"size": "ours"})
	f.create(manifestWork{name: f.namespace, manifests: []object{ours},
		configs: []config{healthOf(ours).watched().with(workv1.UpdateStrategyTypeReadOnly)}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue), values(0, map[string]any{"isHealthy": true}))
	live := f.mustLive(gadget)
	f.must(field("theirs", "spec", "size")(live))
	f.must(ownedBy()(live))

	f.delete(f.namespace)
	f.awaitGone(f.namespace)
	f.must(sameUID(live)(f.mustLive(gadget)))
}

func readOnlyAbsentObject(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", nil)
	f.create(manifestWork{name: f.namespace, manifests: []object{gadget},
		configs: []config{config{ResourceIdentifier: identifierOf(gadget)}.with(workv1.UpdateStrategyTypeReadOnly)}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionFalse),
		manifestAvailable(0, metav1.ConditionFalse, "ResourceNotAvailable"))
	f.mustNotLive(gadget)
}
