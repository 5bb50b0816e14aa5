package dispatch

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

func TestPack(t *testing.T) {
	for name, watch := range map[string]bool{"Watch": true, "OlderHub": false} {
		t.Run(name, func(t *testing.T) {
			d := delivery(t)
			work, err := Pack(d, Terms{Features: Features{FeedbackWatch: watch}}, 1)
			if err != nil {
				t.Fatal(err)
			}
			r := Revision(work)
			config := map[string]any{
				"resourceIdentifier": map[string]any{"group": "core.wheelwright.dev", "resource": "components", "namespace": "shop", "name": "shop-web"},
				"updateStrategy": map[string]any{"type": "ServerSideApply", "serverSideApply": map[string]any{
					"force": true, "fieldManager": "work-agent-wheelwright"}},
				"feedbackRules": []any{map[string]any{"type": "JSONPaths", "jsonPaths": []any{map[string]any{
					"name": "isHealthy-" + r, "path": `.status.health[?(@.revision=="` + r + `")].isHealthy`}, map[string]any{
					"name": "awaits-" + r, "path": `.status.awaitedActions[?(@.revision=="` + r + `")].reason`}}}},
			}
			if watch {
				config["feedbackScrapeType"] = "Watch"
			}
			want := map[string]any{
				"apiVersion": "work.open-cluster-management.io/v1", "kind": "ManifestWork",
				"metadata": map[string]any{
					"namespace": "dev-eu", "name": d.Content.WorkName(),
					"labels": map[string]any{KindLabel: "object", OwnerUIDLabel: "uid-1", NamespaceLabel: "shop"},
					"annotations": map[string]any{
						ContentHashAnnotation: d.Content.Hash(), RevisionAnnotation: r,
						ObjectAnnotation: "Component shop/shop-web", OwnerAnnotation: "Application/shop/shop",
					},
				},
				"spec": map[string]any{
					"deleteOption":    map[string]any{"propagationPolicy": "Foreground"},
					"manifestConfigs": []any{config},
					"workload": map[string]any{"manifests": []any{map[string]any{
						"apiVersion": "core.wheelwright.dev/v1alpha1", "kind": "Component",
						"metadata": map[string]any{"namespace": "shop", "name": "shop-web"},
						"spec":     map[string]any{"type": "webservice", "revision": r, "properties": map[string]any{"image": "web:1"}},
					}}},
				},
			}
			if diff := cmp.Diff(want, work.Object); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestPackNamespaceOrphans(t *testing.T) {
	work, err := PackNamespace("dev-eu", "shop")
	if err != nil {
		t.Fatal(err)
	}
	spec := work.Object["spec"].(map[string]any)
	if diff := cmp.Diff(map[string]any{"propagationPolicy": "Orphan"}, spec["deleteOption"]); diff != "" {
		t.Error(diff)
	}
	want := []any{map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "shop"}}}
	if diff := cmp.Diff(want, spec["workload"].(map[string]any)["manifests"]); diff != "" {
		t.Error(diff)
	}
	if _, owned := work.GetLabels()[OwnerUIDLabel]; owned {
		t.Error("the namespace work has an owner")
	}
}

func TestDecide(t *testing.T) {
	cases := map[string]struct {
		change func(*workv1.ManifestWork) *workv1.ManifestWork
		want   Action
	}{
		"NoWork":      {func(*workv1.ManifestWork) *workv1.ManifestWork { return nil }, Create},
		"SameContent": {func(w *workv1.ManifestWork) *workv1.ManifestWork { return w }, Keep},
		"OtherContent": {func(w *workv1.ManifestWork) *workv1.ManifestWork {
			w.Annotations[ContentHashAnnotation] = "v1:other"
			return w
		}, Update},
		"HashLost": {func(w *workv1.ManifestWork) *workv1.ManifestWork { w.Annotations = nil; return w }, Update},
		"OtherOwner": {func(w *workv1.ManifestWork) *workv1.ManifestWork {
			w.Labels[OwnerUIDLabel] = "uid-2"
			return w
		}, Claimed},
		"NotOurs": {func(w *workv1.ManifestWork) *workv1.ManifestWork { w.Labels = nil; return w }, Claimed},
		"OwnLeaving": {func(w *workv1.ManifestWork) *workv1.ManifestWork {
			w.DeletionTimestamp = &metav1.Time{Time: noon}
			return w
		}, Wait},
		"OtherLeaving": {func(w *workv1.ManifestWork) *workv1.ManifestWork {
			w.Labels[OwnerUIDLabel], w.DeletionTimestamp = "uid-2", &metav1.Time{Time: noon}
			return w
		}, Claimed},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			d := delivery(t)
			if got := Decide(d, "", c.change(healthyWork(d))); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestDecideDoesNotRecreateDeletedWork(t *testing.T) {
	d := delivery(t)
	d.Existing = true
	if got := Decide(d, "", nil); got != Keep {
		t.Errorf("got %s, want %s", got, Keep)
	}
}

func TestParseOwner(t *testing.T) {
	d := delivery(t)
	work := healthyWork(d)
	if got, ok := ParseOwner(work); !ok || got != d.Owner {
		t.Errorf("got %v %v, want %v", got, ok, d.Owner)
	}
	for _, annotation := range []string{"", "x", "a/b", "a/b/c/d"} {
		work.Annotations[OwnerAnnotation] = annotation
		if got, ok := ParseOwner(work); ok {
			t.Errorf("%q was read as owner %v", annotation, got)
		}
	}
}

// The statement holds the full spec and is bound to one cluster. The visible spec omits the bulky fields.
func TestPackSigns(t *testing.T) {
	object := component("shop-web", map[string]any{"image": "web:1"})
	object.Object["spec"].(map[string]any)["definitionSnapshot"] = map[string]any{"name": "webservice"}
	signed, err := NewSignedContent(object, components, "definitionSnapshot")
	if err != nil {
		t.Fatal(err)
	}
	d, ring := delivery(t), sign.NewRing()
	d.Content = signed
	work, err := Pack(d, Terms{Ring: ring}, 7)
	if err != nil {
		t.Fatal(err)
	}
	manifest := work.Object["spec"].(map[string]any)["workload"].(map[string]any)["manifests"].([]any)[0].(map[string]any)
	got := &corev1alpha1.Component{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(manifest, got); err != nil {
		t.Fatal(err)
	}
	if got.Spec.DefinitionSnapshot != nil || got.Spec.Revision != Revision(work) {
		t.Errorf("the object shows %+v", got.Spec)
	}
	published, err := ring.Publish()
	if err != nil {
		t.Fatal(err)
	}
	keys, err := sign.FirstKeySet(published)
	if err != nil {
		t.Fatal(err)
	}
	statement, err := keys.Verify(got.Spec.Signed, sign.Subject{Cluster: "dev-eu", Kind: "Component", Namespace: "shop", Name: "shop-web"})
	if err != nil {
		t.Fatal(err)
	}
	spec := map[string]any{}
	if err := statement.DecodeSpec(&spec); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{"type": "webservice", "properties": map[string]any{"image": "web:1"}, "definitionSnapshot": map[string]any{"name": "webservice"}}
	if diff := cmp.Diff(want, spec); diff != "" || statement.Revision != Revision(work) || statement.Sequence != 7 {
		t.Errorf("signed at %s, %d: %s", statement.Revision, statement.Sequence, diff)
	}
	if _, changed := object.Object["spec"].(map[string]any)["revision"]; changed {
		t.Error("packing has changed the object, which other clusters get too")
	}
	if signed.size < len(fmt.Sprint(manifest)) {
		t.Errorf("estimated size = %d, want at least %d", signed.size, len(fmt.Sprint(manifest)))
	}
}

// A new signing key or a restored hub starts a new epoch, which rewrites works. Retiring the previous key does not.
func TestNewSigningEpochRequiresUpdate(t *testing.T) {
	d := delivery(t)
	signed, err := NewSignedContent(component("shop-web", map[string]any{"image": "web:1"}), components)
	if err != nil {
		t.Fatal(err)
	}
	d.Content = signed
	ring := sign.NewRing()
	promoted := ring.Prepare(sign.NewPrivateKey()).Promote()
	work := healthyWork(d)
	work.Labels[SigningEpochLabel] = ring.SigningEpoch()
	for name, c := range map[string]struct {
		ring *sign.Ring
		want Action
	}{
		"same keys":       {ring, Keep},
		"new key trusted": {ring.Prepare(sign.NewPrivateKey()), Keep},
		"new key signs":   {promoted, Update},
		"a new epoch":     {ring.NextEpoch(), Update},
	} {
		if got := Decide(d, c.ring.SigningEpoch(), work); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		feedback := Read(d, Source{
			Work: work, SigningEpoch: c.ring.SigningEpoch(), Cluster: availableCluster("dev-eu"), Addon: availableAddon("dev-eu"), Now: noon, ProgressDeadline: time.Minute,
		})
		if (feedback.State == Healthy) != (c.want == Keep) {
			t.Errorf("%s: state = %s", name, feedback.State)
		}
	}
	if promoted.Retire().SigningEpoch() != promoted.SigningEpoch() {
		t.Error("retiring the previous key changed the epoch")
	}
}

func TestNextSequenceIncreases(t *testing.T) {
	work := &workv1.ManifestWork{}
	if first, next := NextSequence(nil, noon), NextSequence(work, noon.Add(time.Second)); next <= first {
		t.Errorf("%d comes after %d", next, first)
	}
	work.Annotations = map[string]string{SequenceAnnotation: strconv.FormatInt(noon.Add(time.Hour).UnixMicro(), 10)}
	if got, want := NextSequence(work, noon), noon.Add(time.Hour).UnixMicro()+1; got != want {
		t.Errorf("after the clock went back: got %d, want %d", got, want)
	}
}

func TestCheckOpen(t *testing.T) {
	deleting, noFinalizer := availableAddon("dev-eu"), availableAddon("dev-eu")
	deleting.DeletionTimestamp, noFinalizer.Finalizers = &metav1.Time{Time: noon}, nil
	installing := availableAddon("dev-eu")
	installing.Status.Conditions = installing.Status.Conditions[:1]
	conflict := metav1.Condition{
		Type: addonv1alpha1.ManagedClusterAddOnManifestApplied, Status: metav1.ConditionFalse, Reason: addonv1alpha1.AddonManifestAppliedReasonWorkApplyFailed,
	}
	updating, neverApplied := availableAddon("dev-eu"), availableAddon("dev-eu")
	updating.Status.Conditions[1], neverApplied.Status.Conditions = conflict, []metav1.Condition{conflict}
	for name, c := range map[string]struct {
		addon *addonv1alpha1.ManagedClusterAddOn
		open  bool
	}{
		"enabled": {availableAddon("dev-eu"), true}, "not enabled": {nil, false}, "being disabled": {deleting, false}, "no finalizer yet": {noFinalizer, false},
		"not installed yet": {installing, false}, "running, but its update failed": {updating, true}, "its installation failed": {neverApplied, false},
	} {
		if err := CheckOpen("dev-eu", c.addon); (err == nil) != c.open {
			t.Errorf("%s: %v", name, err)
		}
	}
}
