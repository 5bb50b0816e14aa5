package change_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// staged returns a base with stages in YAML, in which @1 and @2 stand for clusters.
func (f *gitFixture) staged(stages string) *changev1alpha1.Space {
	base := f.base()
	base.Spec.Workflow = &changev1alpha1.SpaceWorkflow{}
	testkit.Must(f, yaml.UnmarshalStrict([]byte(withClusters(stages)), &base.Spec.Workflow.Stages))
	return base
}

func withClusters(text string) string {
	names := simulated.Names(2)
	return strings.NewReplacer("@1", names[0], "@2", names[1]).Replace(text)
}

// editBase applies one operation of a JSON patch in YAML.
func (f *gitFixture) editBase(as changes.Hub, operation string) error {
	patch, err := yaml.YAMLToJSON([]byte("[" + withClusters(operation) + "]"))
	testkit.Must(f, err)
	return as.Client.Patch(f.Context(), f.base(), client.RawPatch(types.JSONPatchType, patch))
}

// awaitAutomatic waits until the hub has created an order with the given phase and message.
func (f *gitFixture) awaitAutomatic(name string, phase changev1alpha1.ChangeOrderPhase, message string) {
	f.Helper()
	testkit.Retry(f, waitTimeout, func(ctx context.Context) error {
		_, err := f.admin.Order(ctx, name)
		return err
	})
	f.awaitOrder(name, phase, message)
}

func (f *gitFixture) expectDelivered(application, want string) {
	f.Helper()
	testkit.Eventually(f, waitTimeout, func() string {
		app := &corev1alpha1.Application{}
		err := f.admin.Client.Get(f.Context(), client.ObjectKey{Namespace: f.namespace, Name: application}, app)
		if spec, _ := yaml.Marshal(app.Spec); !strings.Contains(string(spec), want) {
			return fmt.Sprintf("Application %s does not have %q (%v):\n%s", application, want, err, spec)
		}
		return ""
	})
}

func (f *gitFixture) expectRefusal(err error, message string) {
	f.Helper()
	if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), message) {
		f.Fatalf("got %v, want a refusal with %q", err, message)
	}
}

func overlay(name, stage string) content.Files {
	return content.Files{"deploy/overlays/" + name + "/kustomization.yaml": "resources: [../../../shared]\nnameSuffix: -" + stage}
}

func TestStagesWithOverlays(t *testing.T) {
	f := newGitFixture(t)
	approve := func(order string) {
		t.Helper()
		f.awaitAutomatic(order, changev1alpha1.PhaseWaiting, "stage prod needs 1 more approval")
		_, err := f.bob.Change(t.Context(), order, func(order *changev1alpha1.ChangeOrder) error {
			order.Spec.Decisions = append(order.Spec.Decisions, changev1alpha1.Decision{
				Number: int32(len(order.Spec.Decisions) + 1), Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob", Contents: order.Status.Contents,
			})
			return nil
		})
		testkit.Must(t, err)
	}
	all := rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"*"}}
	owner := f.newUser("owner", all)
	testkit.Must(t, f.admin.Client.Delete(t.Context(), &packagev1alpha1.Repository{ObjectMeta: f.named("shop")}))
	f.commit("Add dev", overlay("dev", "dev"))
	f.commit("Add prod", overlay("prod", "prod"))
	f.commit("Add qa", overlay("qa", "qa"))
	f.commit("Add the base", content.Files{"shared/kustomization.yaml": "resources: [settings.yaml]", "shared/settings.yaml": settings("shop", "hello")["settings.yaml"]})
	base := f.staged(`[{name: dev, path: overlays/dev, target: {clusters: [@1]}},
{name: prod, path: overlays/prod, target: {clusters: [@2]}, prerequisites: [healthy], approvals: 1}]`)
	base.Spec.Workflow.Final.Prerequisites = []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteHealthy}
	base.Annotations = map[string]string{changev1alpha1.ChangedByAnnotation: "owner"}
	base.Spec.Package.Repository, base.Spec.EnforceWorkflow = "default", ptr.To(true)
	base.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: "owner"}
	testkit.Must(t, owner.Client.Create(t.Context(), base))
	approve("shop-1")
	f.awaitAutomatic("shop-1", changev1alpha1.PhaseComplete, "")
	f.expectDelivered("shop-dev-manifests", "name: settings-dev")
	f.expectDelivered("shop-prod-manifests", "name: settings-prod")

	t.Log("Neither a variant nor what it inherits is edited past the gate.")
	f.expectRefusal(f.patch(owner, f.variant("shop-dev"), `{"spec": {"path": "overlays/prod"}}`), "Space shop owns this variant")
	f.expectRefusal(f.patch(owner, f.variant("shop-dev"), `{"metadata": {"labels": {"Stage": null}}}`), "Space shop owns this variant")
	testkit.Must(t, f.patch(f.alice, f.variant("shop-dev"), `{"spec": {"confirmedRemovals": [{"id": "a"}]}}`))
	f.expectRefusal(f.patch(f.alice, f.base(), `{"spec": {"serviceAccountName": "admin"}}`), "approve or force on stage prod")

	t.Log("A commit for prod passes dev without its soak, and keeps its approval.")
	testkit.Must(t, f.editBase(owner, `{op: add, path: /spec/workflow/stages/1/soak, value: 1000h}`))
	f.commit("Rename prod", overlay("prod", "live"))
	f.fetch("is published as revision 2")
	approve("shop-2")
	f.awaitAutomatic("shop-2", changev1alpha1.PhaseComplete, "")
	f.expectDelivered("shop-prod-manifests", "name: settings-live")

	t.Log("A new stage behind a gate gets an order without a commit.")
	testkit.Must(t, f.editBase(owner, `{op: remove, path: /spec/workflow/stages/1/soak},
{op: add, path: /spec/workflow/stages/1, value: {name: qa, path: overlays/qa, target: {clusters: [@1]}, prerequisites: [healthy]}}`))
	f.expectDelivered("shop-qa-manifests", "name: settings-qa")

	t.Log("A commit that prod cannot build reaches no stage.")
	f.commit("Break prod", content.Files{"deploy/overlays/prod/kustomization.yaml": "resources: [gone]"})
	f.fetch("for Space shop-prod: building deploy/overlays/prod/kustomization.yaml")

	t.Log("The variant of a removed stage stays until it is deleted, and the others go with their base.")
	testkit.Must(t, f.editBase(owner, `{op: remove, path: /spec/workflow/stages/1}`))
	f.awaitSpace("shop", condition.VariantsReady, "Space shop-qa has no stage any more")
	f.expectDelivered("shop-qa-manifests", "name: settings-qa")
	f.expectRefusal(f.alice.Client.Delete(t.Context(), f.variant("shop-qa")), "on stage qa")
	testkit.Must(t, owner.Client.Delete(t.Context(), f.base()))
	testkit.Eventually(t, waitTimeout, func() string {
		spaces := &changev1alpha1.SpaceList{}
		if testkit.Must(t, f.admin.Client.List(t.Context(), spaces, client.InNamespace(f.namespace))); len(spaces.Items) > 0 {
			return fmt.Sprintf("there is still %+v", spaces.Items[0])
		}
		return ""
	})
}

func TestStageValidation(t *testing.T) {
	f := newGitFixture(t)
	const dev = "{name: dev, target: {clusters: [@1]}"
	elsewhere, variant := f.staged("["+dev+"}]"), f.variant("shop-dev")
	elsewhere.Spec.TargetNamespace, variant.Spec.CloneUpstream, variant.Spec.Path = "default", false, "overlays/dev"
	f.expectRefusal(f.bob.Client.Create(t.Context(), elsewhere), "create Applications there")
	f.expectRefusal(f.alice.Client.Create(t.Context(), variant), "cannot change spec.path or spec.valuesFiles")
	for stages, message := range map[string]string{
		"[{name: dev}]": "either whereSpace or target", "[" + dev + ", whereSpace: a}]": "either whereSpace or target",
		"[{name: dev, whereSpace: a, path: a}]": "need its target", "[{name: Dev, target: {clusters: [a]}}]": "lower-case", "[{name: dev, target: {}}]": "exactly one of",
	} {
		f.expectRefusal(f.bob.Client.Create(t.Context(), f.staged(stages)), message)
	}

	base := f.staged("[" + dev + "}]")
	base.Spec.Git, base.Spec.ProposedBy = nil, "bob"
	testkit.Must(t, f.bob.Client.Create(t.Context(), variant))
	testkit.Must(t, f.bob.Client.Create(t.Context(), base))
	f.awaitSpace("shop", condition.VariantsReady, "Space shop-dev exists, and is left as it is")
	f.expectRefusal(f.editBase(f.admin, "{op: add, path: /spec/workflow/stages/-, value: {name: qa, target: {clusters: [a]}}}"), "spec.proposedBy must be")
	testkit.Must(t, f.patch(f.bob, variant, `{"metadata": {"annotations": {"`+changev1alpha1.OwnedByAnnotation+`": "shop"}}}`))
	f.awaitSpace("shop", condition.VariantsReady, "its stages deliver through shop-dev")
	if adopted, err := f.admin.Space(t.Context(), "shop-dev"); err != nil || adopted.UID != variant.UID || adopted.Spec.Path != "" {
		t.Errorf("the variant is %+v (%v)", adopted, err)
	}
}

func TestRemoteChartValuesFiles(t *testing.T) {
	f := newGitFixture(t)
	files := content.Files{
		"deploy/dev.yaml": "stage: development", "shared/extra.yaml": "extra: outside",
		withClusters("deploy/clusters/@1.yaml"): "cluster: first", withClusters("deploy/clusters/@2.yaml"): "cluster: second",
	}
	f.commit("Add the values", files)
	base := f.staged(`[{name: dev, target: {clusters: [@1]}, valuesFiles: [dev.yaml, "clusters/${name}.yaml"]},
{name: prod, target: {clusters: [@2]}, valuesFiles: ["optional:prod.yaml", "clusters/${name}.yaml"]}]`)
	base.Spec.Git.Helm = &changev1alpha1.GitHelm{Chart: "web", Repository: "https://charts.example.com", Version: "1.0.0"}
	base.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: "bob"}
	testkit.Must(t, f.bob.Client.Create(t.Context(), base))
	f.expectDelivered("shop-dev", "stage: development")
	f.expectDelivered("shop-prod", "cluster: second")
	f.awaitRelease("shop-prod", 1)
	f.awaitRelease("shop-dev", 1)

	t.Log("The file of a cluster of prod does not change dev.")
	f.commit("Change the second cluster", content.Files{withClusters("deploy/clusters/@2.yaml"): "cluster: changed"})
	f.fetch("is published as revision 2")
	if release := f.awaitRelease("shop-dev", 2).Status.Release; release.UnchangedSince != 1 {
		t.Errorf("the release of dev is %+v", release)
	}
	f.awaitAutomatic("shop-2", changev1alpha1.PhaseUnverified, "")
	f.awaitRelease("shop-prod", 2)

	t.Log("A checkout is previewed for each stage.")
	dir := t.TempDir()
	for name, text := range f.files {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "deploy/prod.yaml"), []byte("stage: production"), 0o600))
	checkout := &deploy.Deployment{Hub: f.admin.Hub, Name: "shop"}
	_, _, err := checkout.Load(t.Context(), deploy.Source{Path: filepath.Join(dir, "deploy")}, "shop")
	testkit.Must(t, err)
	planned, err := checkout.DryRun(t.Context())
	testkit.Must(t, err)
	differ := preview.New(preview.Options{})
	defer differ.Close()
	report, err := differ.Files(t.Context(), f.admin.Client, planned, checkout.Files)
	testkit.Must(t, err)
	// Simulated agents take no charts, so each stage's component is new. Only the checkout has the value stage for prod.
	if _, prod, _ := strings.Cut(report.Text(), "=== stage prod"); !strings.Contains(prod, "shop-prod-chart") || !strings.Contains(prod, " stage: ") {
		t.Errorf("the preview is:\n%s", report.Text())
	}

	t.Log("No stage gets a revision that one cannot deliver, and a file outside the directory needs no commit.")
	testkit.Must(t, f.editBase(f.bob, `{op: add, path: /spec/workflow/stages/1/overrides, value: [{components: [{name: gone}]}]}`))
	f.awaitSpace("shop-prod", condition.Ready, `no component "gone"`)
	testkit.Must(t, f.editBase(f.bob, `{op: add, path: /spec/workflow/stages/0/valuesFiles/-, value: ../shared/extra.yaml}`))
	f.awaitAutomatic("shop-3", changev1alpha1.PhaseRefused, "cannot be built for Space shop-prod")
	testkit.Must(t, f.editBase(f.bob, `{op: remove, path: /spec/workflow/stages/1/overrides}`))
	f.expectDelivered("shop-dev", "extra: outside")
}
