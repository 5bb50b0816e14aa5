package change_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// release publishes a package before its Space exists, so that proposing cannot check it.
func (t *team) release(files content.Files, cluster string) {
	t.publish("shop", "first", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}, files)
	testkit.Must(t, t.bob.Client.Create(t.Context(), &changev1alpha1.Space{ObjectMeta: t.named("shop"), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop"}, Target: &corev1alpha1.ApplicationPlacement{Clusters: []string{cluster}},
	}}))
}

func (t *team) advertise(cluster, claim string) {
	patch := fmt.Appendf(nil, `{"status":{"clusterClaims":[{"name":%q,"value":%q}]}}`, capability.ClaimName, claim)
	testkit.Must(t, t.admin.Client.Status().Patch(t.Context(), &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: cluster}}, client.RawPatch(types.MergePatchType, patch)))
}

// awaitChunks waits for a number of stored chunks and of their works, and returns the works.
func (t *team) awaitChunks(stored, delivered int) []workv1.ManifestWork {
	t.Helper()
	revisions, works := &appsv1.ControllerRevisionList{}, &workv1.ManifestWorkList{}
	testkit.Eventually(t, waitTimeout, func() string {
		testkit.Must(t, t.admin.Client.List(t.Context(), revisions, client.InNamespace(t.namespace), client.HasLabels{chunk.ApplicationLabel}))
		testkit.Must(t, t.admin.Client.List(t.Context(), works, client.MatchingLabels{dispatch.KindLabel: dispatch.KindChunk, dispatch.NamespaceLabel: t.namespace}))
		if len(revisions.Items) != stored || len(works.Items) != delivered {
			return fmt.Sprintf("%d chunks are stored and %d delivered, want %d and %d", len(revisions.Items), len(works.Items), stored, delivered)
		}
		return ""
	})
	return works.Items
}

func (t *team) awaitApplication(app *corev1alpha1.Application, reason string) {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		testkit.Must(t, t.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
		if ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready); ready == nil || ready.Reason != reason || ready.ObservedGeneration != app.Generation {
			return fmt.Sprintf("Application %s is not %s: %+v", app.Name, reason, ready)
		}
		return ""
	})
}

func TestLargeContentWaitsForCapableAgent(t *testing.T) {
	team, cluster, files := newTeam(t), simulated.Names(3)[2], settings("shop", "hello")
	for i := range 9 {
		files[fmt.Sprintf("big-%d.yaml", i)] = fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: big-%d}\ndata: {text: %s}\n", i, strings.Repeat("x", 200_000))
	}
	team.advertise(cluster, "other")
	team.release(files, cluster)
	team.awaitSpace("shop", condition.Ready, "the agent on cluster "+cluster+" does not list chunks")
	team.awaitChunks(1, 0)
	team.advertise(cluster, capability.Claim())
	team.awaitSpace("shop", condition.Ready, "healthy on 1 cluster")
	works := team.awaitChunks(1, 1)

	// Deleted chunks are stored and delivered again.
	testkit.Must(team, team.admin.Client.DeleteAllOf(t.Context(), &appsv1.ControllerRevision{}, client.InNamespace(team.namespace), client.HasLabels{chunk.ApplicationLabel}))
	testkit.Must(team, team.admin.Client.Delete(t.Context(), &works[0]))
	team.awaitChunks(0, 1) // from the hub's memory
	app := &corev1alpha1.Application{ObjectMeta: team.named("shop-manifests")}
	testkit.Must(team, rollouts.Pause(t.Context(), team.admin.Client, client.ObjectKeyFromObject(app), true))
	team.awaitChunks(1, 1)

	// Content that fits needs no chunk on the cluster, and the former revision keeps its own.
	team.edit("shop", "first", "small", "hello")
	space := team.awaitSpace("shop", condition.Succeeded, "revision 2 was healthy")
	team.awaitChunks(1, 0)
	testkit.Must(team, team.admin.Client.Delete(t.Context(), space))
	team.awaitChunks(0, 0)
}

func TestRevisionsKeepTheirChunks(t *testing.T) {
	team, cluster := newTeam(t), simulated.Names(1)[0]
	team.advertise(cluster, capability.Claim())
	hubClient, limit := team.admin.Client, int32(1)
	app := &corev1alpha1.Application{ObjectMeta: team.named("shop")}
	app.Spec.Placement.Clusters, app.Spec.RevisionHistoryLimit = []string{cluster}, &limit
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: "web"}}
	app.Spec.Definitions = &corev1alpha1.OwnDefinitions{Components: []corev1alpha1.OwnDefinition{
		{Name: "web", DefinitionContent: corev1alpha1.DefinitionContent{Files: map[string]string{"template.cue": "parameters: {}\noutputs: []"}}},
	}}
	testkit.Must(team, hubClient.Create(t.Context(), app))
	key := client.ObjectKeyFromObject(app)
	update := func(text string) {
		defer team.awaitApplication(app, condition.ReasonReady)
		defer chunk.Lock(team.namespace)()
		reference, chunks, err := chunk.Split(corev1alpha1.ContentChart, []byte(text))
		testkit.Must(team, err)
		testkit.Must(team, chunk.Store{HubClient: hubClient, HubReader: hubClient}.Put(t.Context(), key, chunks, nil))
		before := app.DeepCopy()
		app.Spec.Components[0].Content = reference
		testkit.Must(team, hubClient.Patch(t.Context(), app, client.MergeFrom(before)))
	}
	update("first")
	update("second")
	second := team.awaitChunks(2, 1)[0].Name
	update("third")
	team.awaitChunks(2, 1) // the first has left the history
	_, err := rollouts.Undo(t.Context(), hubClient, key, 0)
	testkit.Must(team, err)
	team.awaitApplication(app, condition.ReasonReady)
	if got := team.awaitChunks(2, 1)[0].Name; got != second {
		t.Errorf("after the rollback, the cluster has %s, want %s", got, second)
	}

	// The reference is worthless in any other Application.
	for _, name := range []metav1.ObjectMeta{team.named("other"), {Namespace: "default", Name: app.Name}} {
		other := &corev1alpha1.Application{ObjectMeta: name, Spec: corev1alpha1.ApplicationSpec{
			Components: slices.Clone(app.Spec.Components), Definitions: app.Spec.Definitions, Placement: app.Spec.Placement,
		}}
		testkit.Must(team, hubClient.Create(t.Context(), other))
		team.awaitApplication(other, condition.ReasonContentMissing)
		testkit.Must(team, hubClient.Delete(t.Context(), other))
	}
}

func TestSpaceReportsOversizedApplication(t *testing.T) {
	for _, size := range []int{1_800_000, 2_500_000, 3_400_000} { // etcd, its client and the API server each have a limit
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			team, files := newTeam(t), settings("shop", "hello")
			files["app.yaml"] = strings.Replace(application, "nginx", strings.Repeat("x", size), 1)
			team.release(files, simulated.Names(1)[0])
			team.awaitSpace("shop", condition.Ready, "bytes, and etcd's default limit is 1.5 MiB")
		})
	}
}
