package conformance

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"
)

// TestApply covers applying a work to the spoke.
func TestApply(t *testing.T) {
	t.Run("finalizer precedes apply", finalizerPrecedesApply)
	t.Run("record metadata", recordMetadata)
	t.Run("owned object", ownedObject)
	t.Run("applied conditions", appliedConditions)
	t.Run("available conditions", availableConditions)
	t.Run("one manifest fails", oneManifestFails)
	t.Run("manifest replaced", manifestReplaced)
	t.Run("resource with definition", resourceWithDefinition)
	t.Run("order of kinds", orderOfKinds)
	t.Run("namespace on cluster scoped", namespaceOnClusterScoped)
	t.Run("uid in manifest", uidInManifest)
	t.Run("unknown kind", unknownKind)
	t.Run("forbidden kind", forbiddenKind)
	t.Run("immutable field", immutableField)
	t.Run("work annotation ignored", workAnnotationIgnored)
	t.Run("generation without effect", generationWithoutEffect)
	t.Run("reordered manifests", reorderedManifests)
	t.Run("shared object", sharedObject)
	t.Run("aggregated role", aggregatedRole)
}

func finalizerPrecedesApply(t *testing.T) {
	f := isolated(t, agentOptions{})
	first := f.configMap("first", "")
	f.allowOnHubOnly(f.namespace + "-fence")
	f.startAgent()
	f.create(manifestWork{name: f.namespace, manifests: []object{first}})

	f.create(manifestWork{name: f.namespace + "-fence", manifests: []object{f.configMap("fence", "")}})
	f.awaitWork(f.namespace+"-fence", available(metav1.ConditionTrue))
	f.mustNotLive(first)
	if finalizers := f.mustWork(f.namespace).Finalizers; len(finalizers) != 0 {
		t.Fatalf("finalizers %v, want none before it is allowed", finalizers)
	}

	f.allowOnHub()
	work := f.awaitWork(f.namespace, available(metav1.ConditionTrue))
	if !slices.Contains(work.Finalizers, workv1.ManifestWorkFinalizer) {
		t.Errorf("finalizers %v", work.Finalizers)
	}
	f.awaitLive(first)
}

func recordMetadata(t *testing.T) {
	f := unpolled(t)
	w := manifestWork{name: f.namespace, labels: map[string]string{"team": "red"}, manifests: []object{f.configMap("cm", "")}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))

	hubHash := fmt.Sprintf("%x", sha256.Sum256([]byte(f.hubURL)))
	record := f.awaitRecord(f.namespace, recorded("cm"))
	if want := hubHash + "-record-metadata"; record.Name != want {
		t.Errorf("name %s, want %s", record.Name, want)
	}
	if want := []string{"cluster.open-cluster-management.io/applied-manifest-work-cleanup"}; !slices.Equal(record.Finalizers, want) {
		t.Errorf("finalizers %v, want %v", record.Finalizers, want)
	}
	want := workv1.AppliedManifestWorkSpec{HubHash: hubHash, AgentID: f.agentID, ManifestWorkName: f.namespace}
	if diff := cmp.Diff(want, record.Spec); diff != "" {
		t.Errorf("spec (-want +got):\n%s", diff)
	}

	w.labels = map[string]string{"team": "blue"}
	f.update(w)
	f.fence()
	if diff := cmp.Diff(map[string]string{"team": "red"}, f.mustRecord(f.namespace).Labels); diff != "" {
		t.Errorf("labels after relabeling the work (-want +got):\n%s", diff)
	}
}

func ownedObject(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("cm", "")
	f.create(manifestWork{name: f.namespace, manifests: []object{cm}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))

	record := f.mustRecord(f.namespace)
	live := f.mustLive(cm)
	want := []metav1.OwnerReference{{
		APIVersion: "work.open-cluster-management.io/v1", Kind: "AppliedManifestWork", Name: record.Name, UID: record.UID,
	}}
	if diff := cmp.Diff(want, live.GetOwnerReferences()); diff != "" {
		t.Errorf("owners (-want +got):\n%s", diff)
	}
	for _, entry := range live.GetManagedFields() {
		if entry.Manager != "work-agent" {
			t.Errorf("field manager %s, want work-agent", entry.Manager)
		}
	}
}

func appliedConditions(t *testing.T) {
	f := unpolled(t)
	f.create(manifestWork{name: f.namespace, manifests: []object{f.configMap("cm", "")}})
	f.awaitWork(f.namespace,
		has(condition{kind: "Applied", status: metav1.ConditionTrue, reason: "AppliedManifestWorkComplete", message: "Apply manifest work complete", generation: 1}),
		manifestHas(0, condition{kind: "Applied", status: metav1.ConditionTrue, reason: "AppliedManifestComplete", message: "Apply manifest complete", generation: 1}))
}

func availableConditions(t *testing.T) {
	f := unpolled(t)
	f.create(manifestWork{name: f.namespace, manifests: []object{f.configMap("cm", "")}})
	work := f.awaitWork(f.namespace,
		has(condition{kind: "Available", status: metav1.ConditionTrue, reason: "ResourcesAvailable", message: "All resources are available", generation: 1}),
		manifestAvailable(0, metav1.ConditionTrue, "ResourceAvailable"))

	var kinds []string
	for _, condition := range work.Status.ResourceStatus.Manifests[0].Conditions {
		kinds = append(kinds, condition.Type)
	}
	slices.Sort(kinds)
	if diff := cmp.Diff([]string{"Applied", "Available", "StatusFeedbackSynced"}, kinds); diff != "" {
		t.Errorf("conditions of the manifest (-want +got):\n%s", diff)
	}
}

func oneManifestFails(t *testing.T) {
	f := unpolled(t)
	misplaced := f.configMap("homeless", "")
	misplaced.SetNamespace(f.namespace + "-missing")
	second, third := f.configMap("second", ""), f.configMap("third", "")
	f.create(manifestWork{name: f.namespace, manifests: []object{misplaced, second, third}})
	f.awaitLive(second)
	f.awaitLive(third)
	f.awaitWork(f.namespace,
		manifestApplied(0, metav1.ConditionFalse), manifestApplied(1, metav1.ConditionTrue), manifestApplied(2, metav1.ConditionTrue),
		manifestHas(0, condition{kind: "Applied", status: metav1.ConditionFalse, reason: "AppliedManifestFailed", message: "Failed to apply manifest: "}),
		has(condition{kind: "Applied", status: metav1.ConditionFalse, reason: "AppliedManifestWorkFailed", generation: 1}),
		has(condition{kind: "Available", status: metav1.ConditionFalse, reason: "ResourcesNotAvailable", message: "1 of 3 resources are not available"}))
}

func manifestReplaced(t *testing.T) {
	f := unpolled(t)
	first, second := f.configMap("first", ""), f.configMap("second", "")
	w := manifestWork{name: f.namespace, manifests: []object{first}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("first"))

	w.manifests = []object{second}
	f.update(w)
	f.awaitLive(second)
	f.awaitLiveGone(first)
	f.awaitRecord(f.namespace, recorded("second"))
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
}

func resourceWithDefinition(t *testing.T) {
	f := unpolled(t)
	definition := newDefinition("Widget", "widgets")
	resource := newObject(testGroup+"/v1", "Widget", f.namespace, "one", map[string]any{"spec": map[string]any{}})
	seen := f.workHistory(f.namespace)
	f.create(manifestWork{name: f.namespace, manifests: []object{resource, definition}})

	awaitVersion(f, seen, "a pass without the kind", manifestHas(0, condition{
		kind: "Applied", status: metav1.ConditionFalse, message: `the server doesn't have a resource type "Widget"`,
	}), manifestApplied(1, metav1.ConditionTrue))
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), manifestApplied(0, metav1.ConditionTrue))
	f.awaitLive(resource)
}

// newDefinition returns a CRD that accepts any spec.
func newDefinition(kind, plural string) object {
	return newObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", plural+"."+testGroup, map[string]any{
		"spec": map[string]any{
			"group": testGroup,
			"scope": "Namespaced",
			"names": map[string]any{"plural": plural, "kind": kind},
			"versions": []any{map[string]any{
				"name": "v1", "served": true, "storage": true,
				"schema": map[string]any{"openAPIV3Schema": map[string]any{
					"type": "object", "x-kubernetes-preserve-unknown-fields": true,
				}},
			}},
		},
	})
}

func orderOfKinds(t *testing.T) {
	f := unpolled(t)
	manifests := []object{
		f.gadget("resource", nil),
		f.deployment("deployment"),
		f.serviceAccount("account"),
		newObject("v1", "Namespace", "", f.namespace+"-extra", nil),
		newDefinition("Sprocket", "sprockets"),
	}
	var histories []*history[object]
	for _, manifest := range manifests {
		histories = append(histories, f.liveHistory(manifest))
	}
	f.create(manifestWork{name: f.namespace, manifests: manifests})
	work := f.awaitWork(f.namespace, applied(metav1.ConditionTrue))

	inOrder := []int{3, 4, 2, 1, 0} // namespace, definition, account, deployment, resource
	for i := range len(inOrder) - 1 {
		before, after := inOrder[i], inOrder[i+1]
		if creation(f, histories[before]) >= creation(f, histories[after]) {
			t.Errorf("%s was created before %s", manifests[after].GetKind(), manifests[before].GetKind())
		}
	}
	for i, manifest := range work.Status.ResourceStatus.Manifests {
		if manifest.ResourceMeta.Kind != manifests[i].GetKind() || manifest.ResourceMeta.Ordinal != int32(i) {
			t.Errorf("status %d is for %+v, want %s", i, manifest.ResourceMeta, manifests[i].GetKind())
		}
	}
}

func namespaceOnClusterScoped(t *testing.T) {
	f := unpolled(t)
	role := newObject("rbac.authorization.k8s.io/v1", "ClusterRole", f.namespace, f.namespace, map[string]any{"rules": []any{}})
	f.create(manifestWork{name: f.namespace, manifests: []object{role}})
	work := f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
	if namespace := work.Status.ResourceStatus.Manifests[0].ResourceMeta.Namespace; namespace != "" {
		t.Errorf("namespace %q in the status, want none", namespace)
	}
	record := f.awaitRecord(f.namespace, recorded(f.namespace))
	if namespace := record.Status.AppliedResources[0].Namespace; namespace != "" {
		t.Errorf("namespace %q in the record, want none", namespace)
	}
}

func aggregatedRole(t *testing.T) {
	f := unpolled(t)
	role := newObject("rbac.authorization.k8s.io/v1", "ClusterRole", "", f.namespace, map[string]any{
		"aggregationRule": map[string]any{"clusterRoleSelectors": []any{map[string]any{"matchLabels": map[string]any{"aggregate": "true"}}}},
		"rules":           []any{},
	})
	w := manifestWork{name: "aggregated", manifests: []object{role}}
	f.create(w)
	f.awaitWork(w.name, applied(metav1.ConditionTrue))
	// No controller aggregates rules on this spoke.
	f.edit(role, map[string]any{"rules": []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"pods"}, Verbs: []string{"get"}}}})
	aggregated := f.mustLive(role).Object["rules"]

	role.SetLabels(map[string]string{"an": "update"})
	f.update(w)
	updated := f.awaitLive(role, field("update", "metadata", "labels", "an"))
	f.must(field(aggregated, "rules")(updated))
}

func uidInManifest(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("cm", "")
	cm.SetUID("11111111-2222-3333-4444-555555555555")
	w := manifestWork{name: f.namespace, manifests: []object{cm}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	if uid := f.mustLive(cm).GetUID(); uid == cm.GetUID() {
		t.Errorf("the object has the manifest's UID")
	}

	w.manifests = []object{f.configMap("cm", "changed")}
	w.manifests[0].SetUID(cm.GetUID())
	f.update(w)
	f.awaitLive(cm, field("changed", "data", "key"))
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
}

// The hub's API server rejects unparsable manifests, so this uses a kind that the spoke does not serve.
func unknownKind(t *testing.T) {
	f := unpolled(t)
	unknown := newObject("unknown.example.com/v1", "Unknown", f.namespace, "unknown", nil)
	f.expectStall(f.namespace, unknown, manifestHas(0, condition{
		kind: "Applied", status: metav1.ConditionFalse, message: `the server doesn't have a resource type "Unknown"`,
	}), manifestAvailable(0, metav1.ConditionUnknown, "IncompleteResourceMeta"))
}

func forbiddenKind(t *testing.T) {
	f := unpolled(t)
	f.expectStall(f.namespace, f.vault("vault"), manifestHas(0, condition{
		kind: "Applied", status: metav1.ConditionFalse, message: "forbidden",
	}), manifestAvailable(0, metav1.ConditionUnknown, "FetchingResourceFailed"))
}

// expectStall checks that a bad manifest blocks pruning and recording of the other manifests until it is removed, but
// does not block applying them.
func (f *fixture) expectStall(name string, bad object, checks ...workCheck) {
	f.Helper()
	dropped, kept := f.configMap("dropped", ""), f.configMap("kept", "")
	w := manifestWork{name: name, manifests: []object{dropped, kept}}
	f.create(w)
	f.awaitWork(name, applied(metav1.ConditionTrue))
	f.awaitRecord(name, recorded("dropped", "kept"))

	added := f.configMap("added", "")
	w.manifests = []object{bad, added, f.configMap("kept", "changed")}
	f.update(w)
	f.awaitWork(name, append(checks, applied(metav1.ConditionFalse), manifestApplied(1, metav1.ConditionTrue))...)
	f.awaitLive(added)
	f.awaitLive(kept, field("changed", "data", "key"))
	f.fence()
	f.mustLive(dropped)
	f.must(recorded("dropped", "kept")(f.mustRecord(name)))

	w.manifests = w.manifests[1:]
	f.update(w)
	f.awaitLiveGone(dropped)
	f.awaitRecord(name, recorded("added", "kept"))
}

func immutableField(t *testing.T) {
	f := unpolled(t)
	binding := func(role string) object {
		return newObject("rbac.authorization.k8s.io/v1", "RoleBinding", f.namespace, "binding", map[string]any{
			"roleRef":  map[string]any{"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role},
			"subjects": []any{map[string]any{"kind": "ServiceAccount", "name": "default", "namespace": f.namespace}},
		})
	}
	w := manifestWork{name: f.namespace, manifests: []object{binding("view")}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))

	w.manifests = []object{binding("edit")}
	f.update(w)
	work := f.awaitWork(f.namespace, applied(metav1.ConditionFalse), manifestApplied(0, metav1.ConditionFalse))
	f.must(available(metav1.ConditionTrue)(work))
}

func workAnnotationIgnored(t *testing.T) {
	f := unpolled(t)
	gadget := f.gadget("gadget", map[string]any{"size": "small"})
	w := manifestWork{name: f.namespace, manifests: []object{gadget}}
	f.create(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("gadget"))
	f.fence()

	f.edit(gadget, map[string]any{"spec": map[string]any{"size": "large"}})
	w.annotations = map[string]string{"note": "one"}
	f.update(w)
	f.fence()
	f.must(field("large", "spec", "size")(f.mustLive(gadget)))

	w.labels = map[string]string{"an": "apply"}
	f.update(w)
	f.awaitLive(gadget, field("small", "spec", "size"))
}

func generationWithoutEffect(t *testing.T) {
	f := unpolled(t)
	w := manifestWork{name: f.namespace, manifests: []object{f.configMap("cm", "")}}
	f.create(w)
	work := f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
	manifest := work.Status.ResourceStatus.Manifests[0]
	manifestTime := transition(f, manifest.Conditions, "Applied")
	workTime := transition(f, work.Status.Conditions, "Applied")
	f.awaitNextSecond(manifestTime)

	w.configs = []config{healthOf(f.gadget("none", nil))}
	f.update(w)
	work = f.awaitWork(f.namespace,
		has(condition{kind: "Applied", status: metav1.ConditionTrue, generation: 2}),
		manifestHas(0, condition{kind: "Applied", status: metav1.ConditionTrue, generation: 2}))
	if now := transition(f, work.Status.ResourceStatus.Manifests[0].Conditions, "Applied"); !now.After(manifestTime.Time) {
		t.Errorf("transition of the manifest %v, want one after %v", now, manifestTime)
	}
	if now := transition(f, work.Status.Conditions, "Applied"); !now.Equal(&workTime) {
		t.Errorf("transition of the work %v, want still %v", now, workTime)
	}
}

func reorderedManifests(t *testing.T) {
	f := unpolled(t)
	healthy, silent := f.gadget("healthy", nil), f.gadget("silent", nil)
	w := manifestWork{name: f.namespace, manifests: []object{healthy, silent},
		configs: []config{healthOf(healthy).watched(), healthOf(silent).watched()}}
	f.create(w)
	f.awaitLive(healthy)
	f.report(healthy, map[string]any{"isHealthy": true})
	f.awaitWork(f.namespace, values(0, map[string]any{"isHealthy": true}), values(1, map[string]any{}))

	seen := f.workHistory(f.namespace)
	w.manifests = []object{silent, healthy}
	f.update(w)
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), values(0, map[string]any{}), values(1, map[string]any{"isHealthy": true}))
	for _, version := range seen.all() {
		for _, manifest := range version.Status.ResourceStatus.Manifests {
			hasValue := len(manifest.StatusFeedbacks.Values) == 1
			if isHealthy := manifest.ResourceMeta.Name == "healthy"; hasValue != isHealthy {
				t.Errorf("version %s: values of %s: %v", version.ResourceVersion, manifest.ResourceMeta.Name, manifest.StatusFeedbacks.Values)
			}
			if meta.FindStatusCondition(manifest.Conditions, "Available") == nil {
				t.Errorf("version %s: %s has lost its conditions", version.ResourceVersion, manifest.ResourceMeta.Name)
			}
		}
	}
}

func sharedObject(t *testing.T) {
	f := unpolled(t)
	cm := f.configMap("shared", "")
	first, second := manifestWork{name: f.namespace + "-one", manifests: []object{cm}}, manifestWork{name: f.namespace + "-two", manifests: []object{cm}}
	f.create(first)
	f.create(second)
	f.awaitWork(first.name, applied(metav1.ConditionTrue))
	f.awaitWork(second.name, applied(metav1.ConditionTrue))
	records := []*workv1.AppliedManifestWork{f.awaitRecord(first.name, recorded("shared")), f.awaitRecord(second.name, recorded("shared"))}
	live := f.awaitLive(cm, ownedBy(records...))
	for _, record := range records {
		if uid := record.Status.AppliedResources[0].UID; uid != string(live.GetUID()) {
			t.Errorf("recorded UID %s, want %s", uid, live.GetUID())
		}
	}
}
