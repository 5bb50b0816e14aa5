package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// In these tests, users run wheel with a hub-only kubeconfig. Spoke credentials are used only to inject and clear
// faults.

var buildBinaries = sync.OnceValues(func() (string, error) { return build.Wheelwright(context.Background(), nil) })

// hubUser has one of the chart's roles in a namespace.
type hubUser struct {
	*testing.T
	name, namespace, kubeconfig string
}

func newHubUser(t *testing.T, namespace, role string) hubUser {
	u := hubUser{T: t, name: role + "-of-" + namespace, namespace: namespace, kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	subjects, ref := []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: u.name}}, rbacv1.RoleRef{Kind: "ClusterRole", Name: "wheelwright-" + role}
	create(t, &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: role}, Subjects: subjects, RoleRef: ref})
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: u.name,
			ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: "list", Resource: "events"}}}
		if err := shared.hubClient.Create(ctx, review); err != nil || !review.Status.Allowed {
			return fmt.Errorf("the binding is not in effect (%v)", err)
		}
		return nil
	})
	config, err := clientcmd.LoadFromFile(shared.fleet.Hub().Kubeconfig)
	testkit.Must(t, err)
	testkit.Must(t, errors.Join(clientcmdapi.MinifyConfig(config), clientcmdapi.FlattenConfig(config)))
	config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo].Impersonate = u.name
	testkit.Must(t, clientcmd.WriteToFile(*config, u.kubeconfig))
	return u
}

// wheel runs a command, and checks its exit code and output.
func (u hubUser) wheel(arguments string, code int, parts ...string) {
	u.Helper()
	bin, err := buildBinaries()
	testkit.Must(u, err)
	ctx, cancel := context.WithTimeout(u.Context(), waitTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, filepath.Join(bin, "wheel"), append(strings.Fields(arguments), "-n", u.namespace)...)
	command.Env = append(os.Environ(), "KUBECONFIG="+u.kubeconfig)
	output, err := command.CombinedOutput()
	u.Logf("wheel %s\n%s", arguments, output)
	if command.ProcessState.ExitCode() != code || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(string(output), part) }) {
		u.Fatalf("wheel %s: got %v, want exit code %d and %q", arguments, err, code, parts)
	}
}

// awaitAction waits until the hub lists exactly these clusters for a reason, and returns the Application.
func awaitAction(t *testing.T, namespace, name, reason string, clusters ...string) *corev1alpha1.Application {
	t.Helper()
	app := &corev1alpha1.Application{}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, app)
		if waiting := app.Status.AwaitingAction; err != nil || len(waiting) != 1 || waiting[0].Reason != reason || !slices.Equal(waiting[0].Clusters, clusters) {
			return fmt.Errorf("want %s on %v (%v), have %s", reason, clusters, err, dump(app))
		}
		return nil
	})
	return app
}

func awaitEvent(t *testing.T, cluster client.Reader, namespace, reason, text string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		events := &corev1.EventList{}
		err := cluster.List(ctx, events, client.InNamespace(namespace), client.MatchingFields{"reason": reason})
		if !slices.ContainsFunc(events.Items, func(event corev1.Event) bool { return strings.Contains(event.Message, text) }) {
			return fmt.Errorf("no Event %s has %q: %+v (%v)", reason, text, events.Items, err)
		}
		return nil
	})
}

// migration returns a Job that cannot start its pod until the ServiceAccount migrator exists.
func migration(annotations string) string {
	return "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {" + annotations + "}}, spec: {template: {spec: " +
		"{serviceAccountName: migrator, restartPolicy: Never, containers: [{name: main, image: 'web:1'}]}}}}\n"
}

// failMigration makes the Job exceed its deadline. A rerun succeeds.
func failMigration(t *testing.T, cluster, namespace string) {
	t.Helper()
	spokeClient, job := shared.spokeClients[cluster], &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "migrate"}}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		return spokeClient.Patch(ctx, job, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"activeDeadlineSeconds":1}}`)))
	})
}

func allowMigration(t *testing.T, cluster, namespace string) {
	onSpoke(t, cluster, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "migrator"}})
}

func writeFolder(t *testing.T, files content.Files) string {
	dir := t.TempDir()
	for name, text := range files {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

// deleteSpaces deletes a test's Spaces, which would otherwise recreate their Applications.
func deleteSpaces(t *testing.T, namespace string) {
	ctx := context.WithoutCancel(t.Context())
	spaces := &changev1alpha1.SpaceList{}
	testkit.Must(t, shared.hubClient.List(ctx, spaces, client.InNamespace(namespace)))
	for i := range spaces.Items {
		testkit.Must(t, client.IgnoreNotFound(shared.hubClient.Delete(ctx, &spaces.Items[i])))
	}
}

func TestRetryFailedHook(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	t.Cleanup(func() { deleteSpaces(t, namespace) })
	deployer, viewer := newHubUser(t, namespace, "deployer"), newHubUser(t, namespace, "viewer")
	chart := chartOf(textConfig("web", "{{ .Values.text }}"), "{{ if .Values.migrate }}\n"+migration("helm.sh/hook: pre-upgrade")+"{{ end }}")
	deploy := "deploy shop " + writeFolder(t, chart) + " --clusters " + prodCluster
	deployer.wheel(deploy+" --set text=first", 0)
	deployer.wheel("rollout retry shop", 1, "nothing to retry")

	// A rolled-back upgrade fails permanently without the usual ten retries.
	space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop"}}
	testkit.Must(t, shared.hubClient.Patch(t.Context(), space, client.RawPatch(types.MergePatchType, []byte(
		`{"spec":{"overrides":[{"components":[{"name":"chart","properties":{"rollbackOnFailure":true,"values":{"migrate":true,"text":"second"}}}]}]}}`))))
	failMigration(t, prodCluster, namespace)
	before := awaitAction(t, namespace, "shop", condition.ReasonWorkflowFailed, prodCluster)
	works := generations(worksOf(t, before))
	allowMigration(t, prodCluster, namespace)

	deployer.wheel(deploy+" --set text=first", 1, "is unchanged", "waits on "+prodCluster, "wheel rollout retry shop -n "+namespace)
	viewer.wheel("why application shop", 1, "wheel rollout retry component/shop-chart -n "+namespace)
	viewer.wheel("rollout retry shop", 1, `cannot create resource "workflowrequests"`)
	deployer.wheel("rollout retry shop --clusters mars", 1, "is on mars")
	deployer.wheel("rollout retry shop", 0, "shop-chart on "+prodCluster+": done")
	deployer.wheel(deploy+" --set text=first", 0, "is unchanged", "healthy on 1 of 1")

	if got, err := spokeConfig(t.Context(), prodCluster, namespace, "web", "text"); got != "second" {
		t.Errorf("the upgrade gave %q (%v)", got, err)
	}
	after := before.DeepCopy()
	awaitReady(t, after)
	if current := generations(worksOf(t, after)); after.Generation != before.Generation || fmt.Sprint(current) != fmt.Sprint(works) {
		t.Errorf("the retry changed the Application or its works: generation %d, works %v, before %v", after.Generation, current, works)
	}
	awaitEvent(t, shared.hubClient, namespace, "WorkflowRequest", deployer.name+" asked to retry")
	awaitEvent(t, shared.spokeClients[prodCluster], namespace, "WorkflowRequest", deployer.name)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		all := metadataOf(workv1.GroupVersion, "ManifestWork")
		testkit.Must(t, shared.hubClient.List(ctx, all, client.InNamespace(prodCluster)))
		for i := range all.Items {
			if request, _ := ocm.RequestOf(&all.Items[i]); request.Namespace == namespace {
				return fmt.Errorf("the work of %s is left", request)
			}
		}
		return nil
	})
}

func TestProtectedSpaceRequiresApproverExceptForRetry(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	t.Cleanup(func() { deleteSpaces(t, namespace) })
	deployer, admin := newHubUser(t, namespace, "deployer"), newHubUser(t, namespace, "admin")
	allowed := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	testkit.Must(t, shared.spokeClients["dev-eu"].Create(t.Context(), allowed))
	allowMigration(t, "dev-eu", namespace)
	deployer.wheel("deploy shop --clusters dev-eu "+writeFolder(t, chartOf(migration(""))), 0)
	base := &changev1alpha1.Space{}
	testkit.Must(t, shared.hubClient.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "shop"}, base))
	variant := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop-prod"}, Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: base.Spec.Package.Repository, Name: "shop-prod"}, Upstream: "shop", CloneUpstream: true,
		Target: &corev1alpha1.ApplicationPlacement{Clusters: []string{"prod-eu"}},
	}}
	create(t, variant)
	failMigration(t, "prod-eu", namespace)
	app := awaitAction(t, namespace, "shop-prod", condition.ReasonJobFailed, "prod-eu")
	allowMigration(t, "prod-eu", namespace)

	enforce := func(ctx context.Context, user string, on bool) error {
		return shared.hubClient.Patch(ctx, base, client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
			`{"metadata":{"annotations":{%q:%q}},"spec":{"enforceWorkflow":%t,"workflow":{"stages":[{"name":"prod","whereSpace":"Slug = 'shop-prod'","approvals":1}]}}}`,
			changev1alpha1.ChangedByAnnotation, user, on)))
	}
	awaitProtection := func(ctx context.Context, stages string) {
		testkit.Until(t, waitTimeout, "the protection is "+stages, func() string {
			err := errors.Join(shared.hubClient.Get(ctx, client.ObjectKeyFromObject(app), app),
				shared.hubClient.Get(ctx, client.ObjectKeyFromObject(base), base), shared.hubClient.Get(ctx, client.ObjectKeyFromObject(variant), variant))
			if on := stages != ""; err != nil || app.Annotations[changev1alpha1.GatedStagesAnnotation] != stages || base.IsEnforced() != on || variant.IsEnforced() != on {
				return fmt.Sprint(app.Annotations, base.Status.Protection, variant.Status.Protection, err)
			}
			return ""
		})
	}
	root, err := packages.Hub{Client: shared.hubClient}.User(t.Context())
	testkit.Must(t, err)
	testkit.Must(t, enforce(t.Context(), root, true))
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		testkit.Must(t, enforce(ctx, root, false))
		awaitProtection(ctx, "")
	})
	awaitProtection(t.Context(), "prod")

	deployer.wheel("rollout workflow restart shop", 1, "requires the verb approve or force on stage prod")
	// A direct request cannot bypass the check by omitting the stage or naming another user.
	request := &corev1alpha1.WorkflowRequest{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "by-hand"}, Spec: corev1alpha1.WorkflowRequestSpec{
		Application: app.Name, ApplicationUID: app.UID, Action: corev1alpha1.ActionRestart, RequestedBy: deployer.name,
	}}
	if err := shared.hubClient.Create(t.Context(), request.DeepCopy()); !apierrors.IsForbidden(err) {
		t.Errorf("a request in another user's name: got %v", err)
	}
	request.Spec.RequestedBy = root
	create(t, request)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(request), request)
		if ready := meta.FindStatusCondition(request.Status.Conditions, condition.Ready); ready == nil || ready.Reason != condition.ReasonRequestRefused {
			return fmt.Errorf("the request is not refused: %+v (%v)", request.Status, err)
		}
		return nil
	})

	deployer.wheel("rollout retry shop", 0, "shop-prod-chart on prod-eu: done", "succeeded for 1 Component")
	admin.wheel("rollout workflow restart space/shop --clusters prod-eu", 0, "shop-prod-chart on prod-eu: done")
	records := &changev1alpha1.ChangeRecordList{}
	testkit.Must(t, shared.hubClient.List(t.Context(), records, client.InNamespace(namespace)))
	if !slices.ContainsFunc(records.Items, func(record changev1alpha1.ChangeRecord) bool {
		return record.Spec.By == admin.name && strings.Contains(record.Spec.Message, "restart")
	}) {
		t.Errorf("no record names %s: %+v", admin.name, records.Items)
	}
}

// heldWorkflow suspends the creation of Component shop-db, and fails to delete Component broken-db.
const heldWorkflow = `
parameters: config: string
outputs: [{name: "config", value: {apiVersion: "v1", kind: "ConfigMap", metadata: name: parameters.config + "-config", data: text: "applied"}}]
workflow: {
	create: [{type: "dispatch"}, {type: "suspend", if: context.name == "shop-db"}]
	delete: [{type: "run-job", name: "backup", if: context.name == "broken-db", properties: {}}, {type: "dispatch-delete"}]
}
`

func newHeldDefinition(t *testing.T) string {
	return newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) {
		definition.Spec.Files = map[string]string{"template.cue": heldWorkflow}
	})
}

func TestWorkflowActionsFromHub(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newHeldDefinition(t)
	deployer := newHubUser(t, namespace, "deployer")
	app := newApplication(t, namespace, "shop", component("db", typ, map[string]any{"config": "data"}))
	awaitAction(t, namespace, "shop", condition.ReasonWorkflowSuspended, "dev-eu", "prod-eu")
	deployer.wheel("rollout retry shop", 1, "WorkflowSuspended", "nothing to retry")
	deployer.wheel("rollout workflow resume shop --clusters dev-eu", 0, "shop-db on dev-eu: done")
	awaitAction(t, namespace, "shop", condition.ReasonWorkflowSuspended, "prod-eu")

	loseStatus := func() {
		t.Helper()
		delivered := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop-db"}}
		testkit.Must(t, shared.spokeClients["prod-eu"].Status().Patch(t.Context(), delivered, client.RawPatch(types.JSONPatchType, []byte(`[{"op":"remove","path":"/status"}]`))))
		awaitAction(t, namespace, "shop", condition.ReasonStatusLost, "prod-eu")
	}
	loseStatus()
	deployer.wheel("rollout workflow restart application/shop", 0, "shop-db on prod-eu: done", "is suspended now")
	awaitAction(t, namespace, "shop", condition.ReasonWorkflowSuspended, "prod-eu")
	loseStatus()
	deployer.wheel("rollout workflow skip component/shop-db --clusters prod-eu", 0, "shop-db on prod-eu: done")
	awaitReady(t, app)

	edit(t, app, func(app *corev1alpha1.Application) { app.Spec.Components[0].Name = "database" })
	awaitAction(t, namespace, "shop", condition.ReasonConfirmationRequired, "dev-eu", "prod-eu")
	deployer.wheel("rollout workflow resume component/shop-db --clusters dev-eu", 0, "done: the Component is deleted")
	deployer.wheel("rollout workflow terminate shop", 0, "shop-db on prod-eu: done: the Component is deleted")
	awaitReady(t, app)
	for cluster := range shared.spokeClients {
		if got, err := spokeConfig(t.Context(), cluster, namespace, "data", "text"); got != "applied" {
			t.Errorf("the ConfigMap that moved has %q on %s (%v)", got, cluster, err)
		}
	}
}

func TestTerminateFailedDeletion(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newHeldDefinition(t)
	deployer := newHubUser(t, namespace, "deployer")
	app := newApplication(t, namespace, "broken", onClusters("dev-eu"), component("db", typ, map[string]any{"config": "data"}))
	awaitReady(t, app)
	testkit.Must(t, shared.hubClient.Delete(t.Context(), app))
	awaitAction(t, namespace, "broken", condition.ReasonWorkflowFailed, "dev-eu")
	terminate := "rollout workflow terminate component/broken-db -n " + namespace + " --clusters dev-eu"
	deployer.wheel("rollout retry broken", 1, "broken-db on dev-eu: failed", "step backup failed", "wheel "+terminate+" on the hub")
	deployer.wheel(terminate, 0, "the Component is deleted")
}
