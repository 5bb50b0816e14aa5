package gitea

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const webhookSecret = "the secret of the webhook"

const namespace = `{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta2, kind: ManagedClusterSetBinding, metadata: {name: default, namespace: shop}, spec: {clusterSet: default}}
---
{apiVersion: v1, kind: Secret, metadata: {name: read, namespace: shop}, stringData: {username: acme, password: %q}}
---
{apiVersion: v1, kind: Secret, metadata: {name: write, namespace: shop}, stringData: {bearerToken: %q}}
`

// space polls only once an hour, so all commits after the first one arrive by webhook.
const space = `apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: shop, namespace: shop}
spec:
  package: {repository: default, name: shop}
  git: {repo: %q, directory: deploy, poll: 1h, secretRef: {name: read}, commitStatus: {provider: Gitea}}
  automaticOrders: {promoteTo: dev, author: %q}
  workflow:
    stages:
      - {name: dev, target: {clusters: [dev-eu]}}
      - {name: prod, target: {clusters: [prod-eu]}, prerequisites: [healthy]}
    final: {prerequisites: [healthy]}
`

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec: {containers: [{name: web, image: %q}]}
`

func TestWebhooksAndCommitStatuses(t *testing.T) {
	gitea, hub := startGitea(t), shared.fleet.Hub()
	hubClient, err := live.Connect(hub.Config)
	testkit.Must(t, err)
	admin, err := packages.Hub{Client: hubClient}.User(t.Context())
	testkit.Must(t, err)
	shop := &changev1alpha1.Space{}
	t.Cleanup(func() {
		if t.Failed() && hubClient.Get(context.Background(), client.ObjectKey{Namespace: "shop", Name: "shop"}, shop) == nil {
			t.Logf("the Space has %+v\n%+v", shop.Status.CommitStatus, shop.Status.Conditions)
		}
	})
	use := func(image string) string {
		return gitea.push("Use "+image+" <script>$(id)", "deploy/shop.yaml", fmt.Sprintf(deployment, image))
	}

	t.Log("A token that can only read delivers the first commit, and the Space says why it has no status.")
	first := use("web:1")
	testkit.Must(t, apply.Stream(t.Context(), hub.Config, strings.NewReader(fmt.Sprintf(namespace, gitea.token("read:repository"), gitea.token("write:repository")))))
	testplane.Grant(t, hub.Config, "shop", "system:serviceaccount:"+fleet.HubNamespace+":wheelwright-hub",
		rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get"}})
	testkit.Must(t, apply.Stream(t.Context(), hub.Config, strings.NewReader(fmt.Sprintf(space, gitea.repo, admin))))
	awaitImages(t, "web:1", "web:1")
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		err := hubClient.Get(ctx, client.ObjectKey{Namespace: "shop", Name: "shop"}, shop)
		if sent := meta.FindStatusCondition(shop.Status.Conditions, condition.CommitStatusSent); err == nil && (sent == nil || !strings.Contains(sent.Message, "refuses the credentials")) {
			err = fmt.Errorf("the condition is %+v", sent)
		}
		return err
	})
	if why := wheel(t, "why space shop -n shop"); !strings.Contains(why, "Commit statuses:") {
		t.Errorf("wheel why printed %s", why)
	}
	testkit.Must(t, hubClient.Patch(t.Context(), shop, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"git": {"commitStatus": {"secretRef": {"name": "write"}}}}}`))))
	gitea.await(first, "dev", "success dev: 1 of 1 healthy")
	gitea.await(first, "prod", "success prod: 1 of 1 healthy")

	t.Log("A replica that does not lead receives the webhook, and a user promotes the commit.")
	call[struct{}](gitea, http.MethodPost, "/repos/acme/shop/hooks", fmt.Sprintf(
		`{"type": "gitea", "active": true, "events": ["push"], "config": {"url": %q, "content_type": "json", "secret": %q}}`, startStandby(t), webhookSecret))
	second := use("web:2")
	gitea.await(second, "dev", "success dev: 1 of 1 healthy")
	gitea.await(second, "prod", "pending prod: waiting")
	awaitImages(t, "web:2", "web:1")
	wheel(t, "changeorder promote shop-2 --to prod -n shop")
	gitea.await(second, "prod", "success prod: 1 of 1 healthy")
	awaitImages(t, "web:2", "web:2")

	t.Log("An invalid commit fails, and an unpromoted one is superseded.")
	unrelated := gitea.push("Add a README", "README.md", "The shop")
	broken := gitea.push("Break the syntax", "deploy/shop.yaml", "kind: [")
	gitea.await(broken, "dev", "failure dev: not delivered: invalid")
	gitea.await(broken, "prod", "failure prod: not delivered: invalid")
	third := use("web:3")
	gitea.await(third, "dev", "success")
	gitea.await(third, "prod", "pending")
	fourth := use("web:4")
	gitea.await(third, "prod", "error prod: superseded")
	gitea.await(fourth, "dev", "success")
	gitea.await(fourth, "prod", "pending")

	t.Log("A new leader sends only what changes.")
	sent := func() string {
		return fmt.Sprint(gitea.statuses(first), gitea.statuses(second), gitea.statuses(broken), gitea.statuses(third))
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error { // a request whose result is not stored yet would be repeated
		err := hubClient.Get(ctx, client.ObjectKeyFromObject(shop), shop)
		for _, commit := range shop.Status.CommitStatus.Commits {
			for _, status := range commit.Statuses {
				if status.SentTime == nil {
					return fmt.Errorf("%+v is not sent", status)
				}
			}
		}
		return err
	})
	before, leader := sent(), &appsv1.Deployment{}
	leader.Namespace, leader.Name = fleet.HubNamespace, fleet.HubDeployment
	testkit.Must(t, hubClient.Patch(t.Context(), leader, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"replicas": 0}}`))))
	testkit.UntilTrue(t, waitTimeout, "the leader has stopped", func() bool { return len(shared.fleet.Pods("hub").Pods()) == 0 })
	wheel(t, "changeorder abort shop-4 --reason unwanted -n shop")
	gitea.await(fourth, "prod", "failure prod: not delivered: ChangeOrder shop-4 was aborted")
	if after := sent(); after != before || len(gitea.statuses(unrelated)) > 0 {
		t.Errorf("the statuses have changed from\n%s to\n%s, or the unrelated commit has some: %v", before, after, gitea.statuses(unrelated))
	}
}

// startStandby starts a second hub replica, the only one with a webhook receiver, and returns the receiver's URL.
func startStandby(t *testing.T) string {
	receiver, _ := freeAddress(t)
	probes, _ := freeAddress(t)
	secrets := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(secrets, "gitea"), []byte(webhookSecret), 0o600))
	config, err := clientcmd.LoadFromFile(shared.fleet.Hub().Kubeconfig)
	testkit.Must(t, err)
	for _, user := range config.AuthInfos { // the admission policies know the hub by its name
		user.Impersonate = "system:serviceaccount:" + fleet.HubNamespace + ":wheelwright-hub"
	}
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	testkit.Must(t, clientcmd.WriteToFile(*config, kubeconfig))
	start(t, process.Spec{
		Name: "standby", Path: filepath.Join(shared.binaries, "hub"), Env: []string{"POD_NAMESPACE=" + fleet.HubNamespace, "KUBECONFIG=" + kubeconfig},
		Args: []string{
			"--leader-elect", "--insecure-git", "--git-dir=" + t.TempDir(), "--health-probe-bind-address=" + probes,
			"--webhook-bind-address=" + receiver, "--webhook-secrets=" + secrets,
		},
	})
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return get(ctx, "http://"+probes+"/readyz") })
	return "http://" + receiver + "/push"
}

func wheel(t *testing.T, arguments string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), filepath.Join(shared.binaries, "wheel"), strings.Fields(arguments)...)
	command.Env = append(os.Environ(), "KUBECONFIG="+shared.fleet.Hub().Kubeconfig)
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("wheel %s: %v\n%s", arguments, err, output)
	}
	return string(output)
}

// awaitImages waits until dev and prod run these images.
func awaitImages(t *testing.T, images ...string) {
	t.Helper()
	for i, spoke := range shared.fleet.Spokes() {
		spokeClient, err := live.Connect(spoke.Config)
		testkit.Must(t, err)
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
			running := &appsv1.Deployment{}
			err := spokeClient.Get(ctx, client.ObjectKey{Namespace: "shop", Name: "shop"}, running)
			if err == nil && running.Spec.Template.Spec.Containers[0].Image != images[i] {
				err = fmt.Errorf("%s runs %s, want %s", spoke.Name, running.Spec.Template.Spec.Containers[0].Image, images[i])
			}
			return err
		})
	}
}
