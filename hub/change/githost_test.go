package change_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/hub"
	"wheelwright.dev/wheelwright/hub/internal/githost/githosttest"
	"wheelwright.dev/wheelwright/hub/internal/webhook"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const webhookSecret = "the secret of the webhooks"

var webhookURL string

func receiveWebhooks(options *hub.Options) error {
	ports, err := loopback.FreePorts(1)
	if err != nil {
		return err
	}
	if options.WebhookSecrets, err = os.MkdirTemp("", "webhook-"); err != nil {
		return err
	}
	options.WebhookAddress = fmt.Sprint("127.0.0.1:", ports[0])
	webhookURL = "http://" + options.WebhookAddress + webhook.Path
	return os.WriteFile(filepath.Join(options.WebhookSecrets, "secret"), []byte(webhookSecret), 0o600)
}

// push commits, and sends GitHub's webhook.
func (f *gitFixture) push(files content.Files) string {
	f.Helper()
	commit := f.commit("Change the shop", files)
	body, mac := fmt.Sprintf(`{"ref": "refs/heads/main", "repository": {"full_name": %q}}`, githosttest.Repository), hmac.New(sha256.New, []byte(webhookSecret))
	mac.Write([]byte(body))
	request, err := http.NewRequestWithContext(f.Context(), http.MethodPost, webhookURL, strings.NewReader(body))
	testkit.Must(f, err)
	request.Header.Set("X-GitHub-Event", "push")
	request.Header.Set("X-Hub-Signature-256", fmt.Sprintf("sha256=%x", mac.Sum(nil)))
	response, err := http.DefaultClient.Do(request)
	testkit.Must(f, err)
	if testkit.Must(f, response.Body.Close()); response.StatusCode != http.StatusAccepted {
		f.Fatalf("the webhook is answered with %s", response.Status)
	}
	return commit
}

// awaitStatus waits until the last status of a commit, with a name below the namespace, begins with a state and a description.
func (f *gitFixture) awaitStatus(host *githosttest.Host, commit, name, want string) {
	f.Helper()
	testkit.Eventually(f, waitTimeout, func() string {
		got := ""
		for _, status := range host.Statuses() {
			if status.Commit == commit && status.Name == "wheelwright/"+f.namespace+"/"+name {
				got = status.State + " " + status.Description
			}
		}
		if strings.HasPrefix(got, want) {
			return ""
		}
		space, err := f.admin.Space(f.Context(), "shop")
		testkit.Must(f, err)
		return fmt.Sprintf("%s of %.7s is %q, want %q: %+v %+v", name, commit, got, want, space.Status.CommitStatus, space.Status.Conditions)
	})
}

// The Spaces poll only once an hour, so all later commits arrive by webhook.
func TestCommitStatuses(t *testing.T) {
	f := newGitFixture(t)
	host := githosttest.Start(t, f.url)
	f.url = host.Repo
	app := &corev1.Secret{ObjectMeta: f.named("app"), StringData: map[string]string{"githubAppID": githosttest.AppID, "githubAppPrivateKey": githosttest.AppKey()}}
	testkit.Must(f, f.admin.Client.Create(t.Context(), app))
	testplane.Grant(t, hubConfig, f.namespace, "system:serviceaccount:"+hubNamespace+":wheelwright-hub",
		rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get"}})
	user, err := f.admin.User(t.Context())
	testkit.Must(f, err)
	f.files["notes/notes.yaml"] = "{apiVersion: v1, kind: ConfigMap, metadata: {name: notes}}"
	first := f.commit("Add the shop", greet("hello"))
	shop := f.staged(`[{name: dev, target: {clusters: [@1]}}, {name: prod, target: {clusters: [@1, @2]}, prerequisites: [healthy]}]`)
	shop.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "dev", Author: user}
	shop.Spec.Git.SecretRef, shop.Spec.Git.CommitStatus = &packagev1alpha1.SecretRef{Name: "app"}, &changev1alpha1.CommitStatusSpec{Provider: changev1alpha1.ProviderGitHub}
	notes := f.variant("notes")
	notes.Spec.Upstream, notes.Spec.CloneUpstream, notes.Spec.Git = "", false, shop.Spec.Git.DeepCopy()
	notes.Spec.Git.Directory = "notes"
	testkit.Must(f, f.admin.Client.Create(t.Context(), shop), f.admin.Client.Create(t.Context(), notes))
	f.awaitStatus(host, first, "shop/dev", "success dev: 1 of 1 healthy")
	f.awaitStatus(host, first, "shop/prod", "success prod: 2 of 2 healthy")
	f.awaitStatus(host, first, "notes", "success 1 of 1 healthy")

	t.Log("An unpromoted commit is superseded, although the host fails meanwhile.")
	second := f.push(greet("hi"))
	f.awaitStatus(host, second, "shop/dev", "success")
	f.awaitStatus(host, second, "shop/prod", "pending")
	host.SetFault(func(w http.ResponseWriter, _ *http.Request) { githosttest.Fail(w, http.StatusBadGateway, "upgrading") })
	third := f.push(greet("hey"))
	f.expectDelivered("shop-dev-manifests", "greeting: hey")
	f.awaitSpace("shop", condition.CommitStatusSent, "502 Bad Gateway: upgrading")
	host.SetFault(nil)
	testkit.Must(f, f.patch(f.admin, f.base(), `{"spec": {"git": {"poll": "2h"}}}`)) // an edit ends the backoff
	f.awaitStatus(host, second, "shop/prod", "error prod: superseded")
	f.awaitStatus(host, third, "shop/dev", "success")
	f.awaitSpace("shop", condition.CommitStatusSent, "accepts the statuses")

	t.Log("Each Space reports only the commits that change it.")
	broken := f.push(content.Files{"notes/notes.yaml": "kind: ["})
	f.awaitStatus(host, broken, "notes", "failure not delivered: invalid")
	undownloadable := f.push(content.Files{"notes/kustomization.yaml": "resources: [" + host.URL + "/missing.yaml]"})
	f.awaitStatus(host, undownloadable, "notes", "failure not delivered: a download has failed")

	t.Log("Turning statuses off leaves none pending.")
	f.awaitStatus(host, third, "shop/prod", "pending")
	testkit.Must(f, f.patch(f.admin, f.base(), `{"spec": {"git": {"commitStatus": null}}}`))
	f.awaitStatus(host, third, "shop/prod", "error prod: no longer reported")
	testkit.UntilTrue(f, waitTimeout, "the report is removed", func() bool { return f.awaitSpace("shop", condition.Ready, "").Status.CommitStatus == nil })
	for _, status := range host.Statuses() {
		isNotes := strings.HasSuffix(status.Name, "/notes")
		isUndelivered := status.Commit != first && status.State == "success" && !strings.HasSuffix(status.Name, "/dev")
		if isUndelivered || status.Commit != first && isNotes != (status.Commit == broken || status.Commit == undownloadable) {
			t.Errorf("unexpected status %+v", status)
		}
	}
}
