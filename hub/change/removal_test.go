package change_test

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// applications returns a package with Applications of these names.
func applications(names ...string) content.Files {
	files := content.Files{"Kptfile": settings("shop", "")["Kptfile"], "definition.yaml": definition}
	for _, name := range names {
		files[name+".yaml"] = strings.Replace(application, "name: shop", "name: "+name, 1)
	}
	return files
}

func (t *team) editShop(edit func(*changev1alpha1.Space)) {
	t.Helper()
	space, err := t.admin.Space(t.Context(), "shop")
	testkit.Must(t, err)
	next := space.DeepCopy()
	edit(next)
	testkit.Must(t, t.admin.Client.Patch(t.Context(), next, client.MergeFrom(space)))
}

func (t *team) publishShop(from, workspace string, files content.Files) {
	t.Helper()
	source := packagev1alpha1.PackageRevisionRef{Name: "shop.shop." + from}
	t.publish("shop", workspace, packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: source}}, files)
}

// awaitComponents waits until the first clusters have exactly these Components, each given as one string.
func (t *team) awaitComponents(want ...string) {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		for i, cluster := range simulated.Names(len(want)) {
			works := &workv1.ManifestWorkList{}
			testkit.Must(t, t.admin.Client.List(t.Context(), works, client.InNamespace(cluster)))
			var got []string
			for _, work := range works.Items {
				if name, isOurs := strings.CutPrefix(work.Annotations[dispatch.ObjectAnnotation], "Component "+t.namespace+"/"); isOurs {
					got = append(got, name)
				}
			}
			if slices.Sort(got); strings.Join(got, " ") != want[i] {
				return fmt.Sprintf("%s has %q, want %q", cluster, got, want[i])
			}
		}
		return ""
	})
}

// An Application that is renamed or dropped leaves each cluster in its turn.
func TestSpaceRemovalFollowsStrategy(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", applications("old", "extra"))
	team.editShop(func(space *changev1alpha1.Space) {
		space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(2)}
	})
	team.awaitSpace("shop", condition.Healthy, "healthy on 2 clusters")
	team.editShop(func(space *changev1alpha1.Space) {
		space.Spec.Target.RolloutStrategy = &clusterv1alpha1.RolloutStrategy{Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{
			MaxConcurrency: intstr.FromInt32(1), RolloutConfig: clusterv1alpha1.RolloutConfig{MinSuccessTime: metav1.Duration{Duration: time.Hour}},
		}}
	})
	second := `"` + simulated.Names(2)[1] + `": waiting for `
	team.publishShop("first", "dropped", applications("old"))
	team.awaitSpace("shop", condition.Removing, second+"minSuccessTime")
	team.awaitComponents("old-web", "extra-web old-web")
	team.publishShop("dropped", "renamed", applications("new"))
	team.awaitSpace("shop", condition.Removing, "1 cluster will lose Application old (the Application is no longer released); "+second+"the new release")
	team.awaitComponents("new-web", "extra-web old-web")
	team.editShop(func(space *changev1alpha1.Space) { space.Spec.Target.RolloutStrategy = nil })
	team.awaitComponents("new-web", "new-web")
	testkit.Eventually(team, waitTimeout, func() string {
		apps := &corev1alpha1.ApplicationList{}
		if testkit.Must(team, team.admin.Client.List(t.Context(), apps, client.InNamespace(team.namespace))); len(apps.Items) != 1 {
			return fmt.Sprintf("there are %d Applications, want 1", len(apps.Items))
		}
		return ""
	})
}

// A window holds the removals of a complete release, and the limit holds them after that.
func TestWindowAndLimitHoldRemovals(t *testing.T) {
	team := newTeam(t)
	team.space("shop", "", "Base", applications("app"))
	team.editShop(func(space *changev1alpha1.Space) {
		space.Annotations = map[string]string{"team": team.namespace}
		space.Spec.Target, space.Spec.RemovalLimit = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(2)}, ptr.To(intstr.FromInt32(1))
	})
	team.awaitSpace("shop", condition.Succeeded, "was healthy on all clusters")
	window := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: team.namespace}, Spec: changev1alpha1.ChangeWindowSpec{
		Reason: "freeze", WhereSpace: "Annotations.team = '" + team.namespace + "'",
	}}
	testkit.Must(team, team.admin.Client.Create(t.Context(), window))
	t.Cleanup(func() { _ = team.admin.Client.Delete(context.WithoutCancel(t.Context()), window) }) // it may be gone
	app := &corev1alpha1.Application{ObjectMeta: team.named("app")}
	testkit.Eventually(team, waitTimeout, func() string {
		if testkit.Must(team, team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app)); app.Annotations[corev1alpha1.HoldRemovalAnnotation] == "" {
			return "the window does not hold the Application"
		}
		return ""
	})
	team.editShop(func(space *changev1alpha1.Space) { space.Spec.Target = nil })
	team.awaitSpace("shop", condition.Ready, "spec.target was removed, and the release stays: ChangeWindow "+team.namespace)
	testkit.Must(team, team.admin.Client.Delete(t.Context(), window))
	team.awaitSpace("shop", condition.Removing, "needs confirmation")
	team.awaitComponents("app-web", "app-web")
	testkit.Must(team, rollouts.Confirmation{Key: client.ObjectKeyFromObject(app), Clusters: simulated.Names(1)}.Run(t.Context(), io.Discard, team.admin.Client))
	team.awaitSpace("shop", condition.Removing, "1 cluster will lose")
	team.awaitComponents("", "app-web")
	testkit.Must(team, rollouts.Confirmation{Key: client.ObjectKey{Namespace: team.namespace, Name: "shop"}, OfSpace: true}.Run(t.Context(), io.Discard, team.admin.Client))
	team.awaitComponents("", "")
}
