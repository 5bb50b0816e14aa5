package change_test

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

const application = `apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  components: [{name: web, type: web, properties: {image: nginx}}]
`

const definition = `apiVersion: core.wheelwright.dev/v1alpha1
kind: ComponentDefinition
metadata: {name: web}
spec:
  files:
    template.cue: |
      parameters: image: string
      outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", data: image: parameters.image}}]
`

// A Space releases its published package, repairs drift, and deletes its Applications when it is deleted.
func TestSpaceReleasesPackage(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	team.space("shop-dev", "shop", "Development", nil)
	space := team.awaitSpace("shop-dev", condition.Succeeded, "revision 1 was healthy on all clusters")
	app := &corev1alpha1.Application{ObjectMeta: team.named("shop-dev-manifests")}
	get := func() error { return team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app) }
	testkit.Must(team, get())
	unwanted := &corev1alpha1.Application{ObjectMeta: team.named("unwanted"), Spec: *app.Spec.DeepCopy()}
	unwanted.Labels, unwanted.Annotations = maps.Clone(app.Labels), app.Annotations
	testkit.Must(team, team.admin.Client.Create(t.Context(), unwanted))
	app.Spec.Placement.Clusters, app.Spec.Paused = simulated.Names(3), true
	delete(app.Labels, changev1alpha1.SpaceUIDLabel)
	testkit.Must(team, team.admin.Client.Update(t.Context(), app))
	testkit.Eventually(team, waitTimeout, func() string {
		if testkit.Must(team, get()); len(app.Spec.Placement.Clusters) != 2 || app.Spec.Paused || app.Labels[changev1alpha1.SpaceUIDLabel] == "" {
			return "the Application's drift is not repaired"
		}
		if err := team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(unwanted), unwanted); client.IgnoreNotFound(err) != nil || err == nil {
			return "the extra Application is not pruned"
		}
		return ""
	})
	empty := settings("shop-dev", "")
	delete(empty, "settings.yaml")
	team.publish("shop-dev", "empty", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: "shop.shop-dev.main"}}}, empty)
	team.awaitSpace("shop-dev", condition.Ready, "revision 2 is not released, and revision 1 stays: package shop-dev has nothing to deliver")
	testkit.Must(team, team.admin.Client.Delete(t.Context(), space))
	testkit.Eventually(team, waitTimeout, func() string {
		if err := get(); client.IgnoreNotFound(err) != nil || err == nil {
			return "the Application is still there"
		}
		return ""
	})
}

// A second Space that releases the same object is refused, and an undeliverable package cannot be proposed.
func TestInvalidReleases(t *testing.T) {
	team := newTeam(t)
	files := settings("shop", "hello")
	files["app.yaml"], files["definition.yaml"] = application, definition
	team.space("shop", "", "Base", files)
	team.space("shop-dev", "shop", "Development", nil)
	team.awaitSpace("shop-dev", condition.Succeeded, "revision 1 was healthy on all clusters")
	team.space("shop-prod", "shop", "Production", nil)
	team.awaitSpace("shop-prod", condition.Ready, "Application "+team.namespace+"/shop is released by Space "+team.namespace+"/shop-dev")
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: "shop.shop-dev.main"}}}
	draft, err := team.alice.Hub.Create(t.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "shop", PackageName: "shop-dev", WorkspaceName: "broken", Tasks: []packagev1alpha1.Task{task}})
	testkit.Must(team, err)
	for broken, want := range map[string]string{
		strings.Replace(files["app.yaml"], "image:", "imaeg:", 1):                          `Space shop-dev cannot deliver it: Application shop: component "web"`,
		strings.Replace(files["app.yaml"], "type: web", "type: other", 1):                  "ComponentDefinition other does not exist",
		files["app.yaml"] + "  placement: {clusters: [elsewhere]}\n":                       "the target of Space shop-dev does not select elsewhere",
		files["app.yaml"] + "---\n" + strings.Replace(workflow, "healthy", "healthful", 1): `there is no prerequisite "healthful": did you mean healthy?`,
	} {
		pushed := settings("shop-dev", "hello")
		pushed["definition.yaml"], pushed["app.yaml"] = files["definition.yaml"], broken
		current, err := team.admin.Get(t.Context(), draft.Name)
		testkit.Must(team, err)
		if _, err := team.alice.Push(t.Context(), current, pushed); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	current, err := team.admin.Get(t.Context(), draft.Name)
	testkit.Must(team, err)
	proposed := current.DeepCopy()
	proposed.Spec.Lifecycle, proposed.Spec.ProposedBy = packagev1alpha1.Proposed, "alice"
	if err := team.alice.Client.Patch(t.Context(), proposed, client.MergeFrom(current)); err == nil || !strings.Contains(err.Error(), "it cannot be proposed yet: ") {
		t.Errorf("proposing it: %v", err)
	}
	third := simulated.Names(3)[2]
	files["app.yaml"] += "  placement: {clusters: [" + third + "]}\n"
	if _, err := team.alice.Push(t.Context(), current, files); err == nil || !strings.Contains(err.Error(), "does not select "+third+": change spec.target of the Space") {
		t.Errorf("for another cluster: %v", err)
	}
	space, err := team.admin.Space(t.Context(), "shop-dev")
	testkit.Must(team, err)
	space.Spec.Target.Clusters = simulated.Names(3)
	testkit.Must(team, team.admin.Client.Update(t.Context(), space))
	testkit.Eventually(team, waitTimeout, func() string {
		if current, err := team.admin.Get(t.Context(), draft.Name); err != nil || !meta.IsStatusConditionTrue(current.Status.Conditions, condition.Ready) {
			return "the package still does not suit the Space"
		}
		return ""
	})
}

// Deleting a released revision requires the permission to approve, and removes nothing from clusters.
func TestDeletedRevisionStaysDelivered(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	team.space("shop-dev", "shop", "Development", nil)
	team.awaitSpace("shop-dev", condition.Succeeded, "revision 1 was healthy on all clusters")
	app := &corev1alpha1.Application{ObjectMeta: team.named("shop-dev-manifests")}
	testkit.Must(team, team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
	only, err := team.alice.Get(t.Context(), "shop.shop-dev.main")
	testkit.Must(team, err)
	_, err = team.alice.Hub.Change(t.Context(), only, func(spec *packagev1alpha1.PackageRevisionSpec) { spec.Lifecycle = packagev1alpha1.DeletionProposed })
	testkit.Must(team, err)
	if err := team.alice.Hub.Delete(t.Context(), only.Name); err == nil || !strings.Contains(err.Error(), "alice cannot delete it") {
		t.Errorf("alice has deleted the released revision: %v", err)
	}
	testkit.Must(team, team.bob.Hub.Delete(t.Context(), only.Name))
	team.awaitSpace("shop-dev", condition.Ready, "revision 1 stays: package shop-dev has no published revision")
	current := app.DeepCopy()
	if err := team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), current); err != nil || current.UID != app.UID || !current.DeletionTimestamp.IsZero() {
		t.Errorf("the Application is gone: %v", err)
	}
	team.target("shop-dev", nil)
	testkit.Eventually(team, waitTimeout, func() string {
		if err := team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), current); client.IgnoreNotFound(err) != nil || err == nil {
			return "the Application is still there, without a target"
		}
		return ""
	})
}

// A forbidden attempt leaves nothing behind that blocks an authorized user.
func TestVariantOperationsCanBeRetried(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	create := func(by changes.Hub) error {
		variant := &changev1alpha1.Space{ObjectMeta: team.named("shop-dev"), Spec: changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Name: "shop-dev"}, Upstream: "shop"}}
		_, err := by.CreateVariant(t.Context(), variant, true)
		return err
	}
	promote := func(by changes.Hub) error {
		_, err := by.PromoteVariant(t.Context(), "shop-dev", packagev1alpha1.PackageUpgradeTaskSpec{})
		return err
	}
	for i, try := range []func(changes.Hub) error{create, promote} {
		if i > 0 {
			team.edit("shop", "first", "next", "welcome")
		}
		if err := try(team.alice); err == nil || !strings.Contains(err.Error(), "forbidden") {
			t.Fatalf("alice may not publish, and got %v", err)
		}
		testkit.Eventually(team, waitTimeout, func() string { // deletion is asynchronous
			if err := try(team.bob); err != nil {
				return err.Error()
			}
			return ""
		})
	}
}

// New revisions are not released until a closed ChangeWindow opens.
func TestWindowHoldsReleases(t *testing.T) {
	team := newTeam(t)
	team.component()
	window := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: team.namespace}, Spec: changev1alpha1.ChangeWindowSpec{
		Reason: "the auditors are here", WhereSpace: "Slug = 'shop-prod' AND Annotations.team = '" + team.namespace + "'",
	}}
	space, err := team.admin.Space(t.Context(), "shop-prod")
	testkit.Must(team, err)
	marked := space.DeepCopy()
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, "team", team.namespace)
	testkit.Must(team, team.admin.Client.Patch(t.Context(), marked, client.MergeFrom(space)))
	testkit.Must(team, team.admin.Client.Create(t.Context(), window))
	t.Cleanup(func() { _ = team.admin.Client.Delete(context.WithoutCancel(t.Context()), window) }) // it may be gone
	team.edit("shop-prod", "main", "late", "servus")
	team.awaitSpace("shop-prod", condition.Ready, "revision 2 is not released, and revision 1 stays: ChangeWindow "+team.namespace+" is closed until it is deleted: the auditors are here")
	window.Spec.Until = &metav1.Time{Time: time.Now().Add(time.Second)}
	testkit.Must(team, team.admin.Client.Update(t.Context(), window))
	team.awaitSpace("shop-prod", condition.Succeeded, "revision 2 was healthy on all clusters")
}

// A closing ChangeWindow pauses a release in progress, regardless of other edits.
func TestClosedWindowPausesRelease(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", settings("shop", "hello"))
	variant := &changev1alpha1.Space{ObjectMeta: team.named("shop-dev"), Spec: changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop-dev"}, Upstream: "shop"}}
	variant.Annotations = map[string]string{"team": team.namespace}
	variant.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(2), RolloutStrategy: &clusterv1alpha1.RolloutStrategy{
		Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{
			MaxConcurrency: intstr.FromInt32(1), RolloutConfig: clusterv1alpha1.RolloutConfig{MinSuccessTime: metav1.Duration{Duration: time.Hour}},
		},
	}}
	_, err := team.bob.CreateVariant(t.Context(), variant, true)
	testkit.Must(team, err)
	team.awaitSpace("shop-dev", condition.Synced, "revision 1 is on 1 of 2 clusters")
	window := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: team.namespace}, Spec: changev1alpha1.ChangeWindowSpec{
		Reason: "the auditors are here", WhereSpace: "Annotations.team = '" + team.namespace + "'",
	}}
	testkit.Must(team, team.admin.Client.Create(t.Context(), window))
	t.Cleanup(func() { _ = team.admin.Client.Delete(context.WithoutCancel(t.Context()), window) })
	change := func(change func(*changev1alpha1.Space)) {
		space, err := team.admin.Space(t.Context(), "shop-dev")
		testkit.Must(team, err)
		next := space.DeepCopy()
		change(next)
		testkit.Must(team, team.admin.Client.Patch(t.Context(), next, client.MergeFrom(space)))
	}
	app := &corev1alpha1.Application{ObjectMeta: team.named("shop-dev-manifests")}
	testkit.Eventually(team, waitTimeout, func() string {
		if testkit.Must(team, team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app)); !app.Spec.Paused {
			return "the Application is not paused"
		}
		return ""
	})
	change(func(space *changev1alpha1.Space) { space.Spec.Target.RolloutStrategy = nil })
	testkit.Eventually(team, waitTimeout, func() string {
		if space, err := team.admin.Space(t.Context(), "shop-dev"); err != nil || space.Status.ObservedGeneration != space.Generation {
			return "the hub has not reconciled the Space"
		}
		return ""
	})
	testkit.Must(team, team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
	if !app.Spec.Paused || app.Spec.Placement.RolloutStrategy == nil {
		t.Errorf("the Application was released: %+v", app.Spec)
	}
	change(func(space *changev1alpha1.Space) { space.Annotations = nil })
	team.awaitSpace("shop-dev", condition.Succeeded, "revision 1 was healthy on all clusters")
}

// A paused order holds its change, and an aborted order deletes its drafts.
func TestPauseAndAbortOrder(t *testing.T) {
	team := newTeam(t)
	team.component()
	team.edit("shop-prod", "main", "own", "servus")
	team.edit("shop", "first", "welcome", "welcome")
	team.order("greeting")
	team.promote("greeting", "prod")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "conflict")
	_, err := team.alice.Change(t.Context(), "greeting", func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.Paused = true
		return nil
	})
	testkit.Must(team, err)
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "it is paused")
	_, err = team.alice.Change(t.Context(), "greeting", func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.Decisions = []changev1alpha1.Decision{{Number: 1, Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "enough"}}
		return nil
	})
	testkit.Must(team, err)
	team.awaitOrder("greeting", changev1alpha1.PhaseAborted, "alice has aborted it: enough")
	testkit.Eventually(team, waitTimeout, func() string {
		left := &packagev1alpha1.PackageRevisionList{}
		testkit.Must(team, team.admin.Client.List(t.Context(), left, client.InNamespace(team.namespace), client.MatchingLabels{changev1alpha1.OrderLabel: "greeting"}))
		for _, revision := range left.Items {
			if revision.Status.PublishTimestamp == nil {
				return revision.Name + " is still there"
			}
		}
		return ""
	})
	space, err := team.admin.Space(t.Context(), "shop-prod")
	testkit.Must(team, err)
	if !meta.IsStatusConditionTrue(space.Status.Conditions, condition.Healthy) {
		t.Errorf("prod is %+v", space.Status)
	}
}
