package hubtarget

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

var fleet = client.ObjectKey{Namespace: "home", Name: "fleet"}

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	testkit.Must(t, yaml.Unmarshal([]byte(text), &object.Object))
	return object
}

// listed returns an object whose UID is its ID.
func listed(id string) *metav1.PartialObjectMetadata {
	parts := strings.Split(id, "/")
	object := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{Kind: parts[0]}, ObjectMeta: metav1.ObjectMeta{Name: parts[len(parts)-1], UID: types.UID(id)}}
	if len(parts) == 3 {
		object.Namespace = parts[1]
	}
	return object
}

func TestPlanRemoval(t *testing.T) {
	for name, tc := range map[string]struct{ dropped, deleting, retained, confirmed, pendingSince, due, unconfirmed, kept string }{
		"kinds without workloads need no confirmation": {dropped: "ChangeWindow/freeze TraitDefinition/a", due: "ChangeWindow/freeze TraitDefinition/a"},
		"other kinds need confirmation": {
			dropped:     "ManagedClusterSetBinding/a/b Namespace/a Placement/a/b Repository/a/b Space/a/b",
			unconfirmed: "ManagedClusterSetBinding/a/b Namespace/a Placement/a/b Repository/a/b Space/a/b",
		},
		"keeps itself": {
			dropped: "Namespace/home Repository/home/default Space/home/fleet", confirmed: "Space/home/fleet-7 Namespace/home-7",
			kept: "Namespace/home Repository/home/default Space/home/fleet",
		},
		"keeps its parent":             {dropped: "Namespace/root Repository/root/default Space/root/fleet", kept: "Namespace/root Repository/root/default Space/root/fleet"},
		"keeps objects in use":         {dropped: "Namespace/shop Repository/shop/apps", kept: "Namespace/shop Repository/shop/apps"},
		"keeps retained objects":       {dropped: "Namespace/a Space/a/b", retained: "Space/a/b", confirmed: "Namespace/a-7", kept: "Namespace/a Space/a/b"},
		"deletes Spaces first":         {dropped: "Namespace/a Placement/a/b Space/a/b", confirmed: "Namespace/a-7 Placement/a/b-7 Space/a/b-7", due: "Space/a/b"},
		"waits for terminating Spaces": {dropped: "Placement/a/b", deleting: "Space/a/b", confirmed: "Placement/a/b-7"},
		"deletes the rest afterwards":  {dropped: "Namespace/a Placement/a/b", confirmed: "Namespace/a-7 Placement/a/b-7", due: "Namespace/a Placement/a/b"},
		"no cascade from a Namespace":  {dropped: "Namespace/a Space/a/b", confirmed: "Namespace/a-7", unconfirmed: "Space/a/b"},
		"stale confirmation":           {dropped: "Space/a/b", confirmed: "Space/a/b-3", unconfirmed: "Space/a/b"},
		"pending ID survives commits":  {dropped: "Space/a/b", confirmed: "Space/a/b-3", pendingSince: "Space/a/b-3", due: "Space/a/b"},
	} {
		var lineage []*changev1alpha1.Space
		for _, namespace := range []string{"home", "root"} {
			lineage = append(lineage, &changev1alpha1.Space{
				ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "fleet"}, Spec: changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "default"}},
			})
		}
		removals := func(ids string) (all []corev1alpha1.ClusterRemoval) {
			for _, id := range strings.Fields(ids) {
				all = append(all, corev1alpha1.ClusterRemoval{ID: id})
			}
			return all
		}
		lineage[0].Spec.ConfirmedRemovals, lineage[0].Status.PendingRemovals = ptr.To(removals(tc.confirmed)), removals(tc.pendingSince)
		marked := map[changev1alpha1.HubObject]*metav1.PartialObjectMetadata{}
		for _, id := range strings.Fields("Space/shop/web " + tc.dropped + " " + tc.deleting) {
			object := listed(id)
			if id == tc.deleting {
				object.DeletionTimestamp = &metav1.Time{}
			}
			if id == tc.retained {
				object.Annotations = map[string]string{"kustomize.toolkit.fluxcd.io/prune": "disabled"}
			}
			marked[hubset.ID(object)] = object
		}
		web := parse(t, "{apiVersion: v1, kind: Space, metadata: {namespace: shop, name: web}, spec: {package: {repository: apps}}}")
		plan := planRemoval(lineage, 7, &hubset.Set{Objects: []hubset.Object{{Unstructured: web}}}, marked)
		var due []string
		for _, object := range plan.due {
			due = append(due, hubset.ID(object).String())
		}
		got := []string{strings.Join(due, " "), strings.Join(plan.unconfirmed, " "), strings.Join(plan.kept, " ")}
		if diff := cmp.Diff([]string{tc.due, tc.unconfirmed, tc.kept}, got); diff != "" {
			t.Errorf("%s: due, unconfirmed and kept differ:\n%s", name, diff)
		}
	}
}

func TestMergePreservesForeignFields(t *testing.T) {
	live := merge(nil, parse(t, "{apiVersion: v1, kind: Space, metadata: {name: a, labels: {old: x}, annotations: {old: x}}, spec: {upstream: b}}"), fleet)
	live.Object["spec"] = parse(t, "{spec: {upstream: b, byHand: x, confirmedRemovals: [{id: hub}, {id: both}]}}").Object["spec"]
	testkit.Must(t, unstructured.SetNestedField(live.Object, "x", "metadata", "labels", "theirs"))
	desired := parse(t, "{apiVersion: v1, kind: Space, metadata: {name: a, labels: {new: x}}, spec: {confirmedRemovals: [{id: both, clusters: [c]}, {id: git}]}}")
	next := merge(live, desired, fleet)
	if diff := cmp.Diff(parse(t, "{spec: {confirmedRemovals: [{id: hub}, {id: both, clusters: [c]}, {id: git}]}}").Object["spec"], next.Object["spec"]); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(map[string]string{"new": "x", "theirs": "x", changev1alpha1.AppliedLabel: "true"}, next.GetLabels()); diff != "" || next.GetAnnotations()["old"] != "" {
		t.Error(diff, next.GetAnnotations())
	}
	if !isSame(next, merge(next, desired, fleet)) {
		t.Error("a second merge changes the object again")
	}
	if key, isMarked := appliedBy(next); !isMarked || key != fleet {
		t.Errorf("the object is applied by %s", key)
	}
	next.SetName("copy")
	if _, isMarked := appliedBy(next); isMarked {
		t.Error("a copy of an applied object would be pruned")
	}
}

func TestForeignManagers(t *testing.T) {
	for metadata, want := range map[string]string{
		"labels: {app: a}": "",
		"annotations: {change.wheelwright.dev/owned-by: base}":           "variant of a stage of Space base",
		"annotations: {argocd.argoproj.io/tracking-id: a}":               "Argo CD",
		"labels: {kustomize.toolkit.fluxcd.io/name: a}":                  "Flux",
		"ownerReferences: [{kind: Space, name: base, controller: true}]": "controlled by Space base",
	} {
		object := parse(t, "{apiVersion: v1, kind: Space, metadata: {name: a, "+metadata+"}}")
		if got := foreignManager(object); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got %q, want %q", metadata, got, want)
		}
	}
	if got := foreignManager(merge(nil, parse(t, "{apiVersion: v1, kind: Space, metadata: {name: a, labels: {argocd.argoproj.io/instance: a}}}"), fleet)); got != "" {
		t.Errorf("a label from git counts as a manager: %s", got)
	}
}

func TestContestedRepairsAreThrottled(t *testing.T) {
	m, start := &spaceState{objects: map[changev1alpha1.HubObject]*record{}}, time.Unix(0, 0)
	desired := parse(t, "{apiVersion: v1, kind: Space, metadata: {name: a}}")
	for i := range maxRepairs + 1 { // the first write is not a repair
		if m.isContested(desired, start) {
			t.Fatalf("contested after only %d writes", i)
		}
		m.recordSynced(desired, desired, true, start)
	}
	edited := parse(t, "{apiVersion: v1, kind: Space, metadata: {name: a}, spec: {upstream: b}}")
	if !m.isContested(desired, start) || m.isContested(desired, start.Add(repairPeriod)) || m.isContested(edited, start) {
		t.Error("contention must delay repairs for repairPeriod, but not new commits")
	}
}
