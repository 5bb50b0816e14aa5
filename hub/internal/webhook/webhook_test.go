package webhook

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/time/rate"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const (
	secret     = "a secret of some length"
	signingKey = "0123456789abcdef0123456789abcdef"
	gitHubBody = `{"ref": "refs/heads/main", "repository": {"full_name": "acme/shop", "default_branch": "main"}, "commits": [{"message": "$(id) <b>"}]}`
	gitLabBody = `{"ref": "refs/heads/main", "project": {"path_with_namespace": "acme/shop", "default_branch": "main"}, "repository": {"name": "shop"}}`
)

type fixture struct {
	*receiver
	now    time.Time
	pushed []push
}

func newFixture(t *testing.T) *fixture {
	f, dir := &fixture{now: time.Unix(1900000000, 0)}, t.TempDir()
	testkit.Must(t, os.Mkdir(filepath.Join(dir, "..data"), 0o700), os.WriteFile(filepath.Join(dir, "first"), []byte(secret+"\n"), 0o600),
		os.WriteFile(filepath.Join(dir, "second"), []byte("whsec_"+base64.StdEncoding.EncodeToString([]byte(signingKey))), 0o600))
	f.receiver = newReceiver(&keyring{dir: dir, now: func() time.Time { return f.now }}, func(_ context.Context, pushed push) (int, error) {
		f.pushed = append(f.pushed, pushed)
		return 1, nil
	})
	return f
}

// post takes headers as names and values in turn. Like a chunked request, it announces no length.
func (f *fixture) post(body string, headers ...string) int {
	request, response := httptest.NewRequest(http.MethodPost, Path, io.NopCloser(strings.NewReader(body))), httptest.NewRecorder()
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	f.ServeHTTP(response, request)
	return response.Code
}

func digest(key, text string) []byte {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

func fromGitHub(key, body string, more ...string) []string {
	return append([]string{"X-GitHub-Event", "push", "X-Hub-Signature-256", "sha256=" + hex.EncodeToString(digest(key, body))}, more...)
}

func signedByGitLab(key string, at int64) []string {
	signature := base64.StdEncoding.EncodeToString(digest(key, fmt.Sprintf("id.%d.%s", at, gitLabBody)))
	return []string{"X-Gitlab-Event", "Push Hook", "Webhook-Id", "id", "Webhook-Timestamp", fmt.Sprint(at), "Webhook-Signature", "v1,other v1," + signature}
}

func TestOnlyAuthenticPushesCount(t *testing.T) {
	form := url.Values{"payload": {gitHubBody}}.Encode()
	large := gitHubBody + strings.Repeat(" ", maxBody)
	for name, c := range map[string]struct {
		body    string
		headers []string
		want    int
	}{
		"GitHub":                  {gitHubBody, fromGitHub(secret, gitHubBody), 202},
		"GitHub with a form":      {form, fromGitHub(secret, form, "Content-Type", "application/x-www-form-urlencoded"), 202},
		"Gitea":                   {gitHubBody, []string{"X-Gitea-Event", "push", "X-Gitea-Signature", hex.EncodeToString(digest(secret, gitHubBody))}, 202},
		"GitLab's secret token":   {gitLabBody, []string{"X-Gitlab-Event", "Push Hook", "X-Gitlab-Token", secret}, 202},
		"GitLab's signing token":  {gitLabBody, signedByGitLab(signingKey, 1900000000), 202},
		"a ping":                  {"{}", fromGitHub(secret, "{}", "X-GitHub-Event", "ping"), 200},
		"no signature":            {gitHubBody, []string{"X-GitHub-Event", "push"}, 401},
		"an empty signature":      {gitHubBody, []string{"X-GitHub-Event", "push", "X-Hub-Signature-256", "sha256="}, 401},
		"an empty key":            {gitHubBody, fromGitHub("", gitHubBody), 401},
		"another key":             {gitHubBody, fromGitHub("another", gitHubBody), 401},
		"another body":            {gitHubBody + " ", fromGitHub(secret, gitHubBody), 401},
		"another token":           {gitLabBody, []string{"X-Gitlab-Event", "Push Hook", "X-Gitlab-Token", secret[1:]}, 401},
		"another signing token":   {gitLabBody, signedByGitLab("another", 1900000000), 401},
		"an old signature":        {gitLabBody, signedByGitLab(signingKey, 1900000000-301), 401},
		"no JSON":                 {"[", fromGitHub(secret, "["), 400},
		"no repository":           {`{"ref": "x"}`, fromGitHub(secret, `{"ref": "x"}`), 400},
		"a body that is too long": {large, fromGitHub(secret, large), 413},
	} {
		f, want := newFixture(t), "[]"
		if c.want == 202 {
			want = "[{acme/shop refs/heads/main main}]"
		}
		if code := f.post(c.body, c.headers...); code != c.want || fmt.Sprint(f.pushed) != want {
			t.Errorf("%s: got %d and %v, want %d and %s", name, code, f.pushed, c.want, want)
		}
	}
}

func TestRequestsAreLimited(t *testing.T) {
	f := newFixture(t)
	f.requests, f.pushes = rate.NewLimiter(0, 5), rate.NewLimiter(0, 1) // nothing refills
	var got []int
	for _, key := range []string{"wrong", "wrong", secret, secret, "wrong", "wrong"} {
		got = append(got, f.post(gitHubBody, fromGitHub(key, gitHubBody)...))
	}
	if fmt.Sprint(got) != "[401 401 202 429 401 429]" {
		t.Errorf("got %v", got)
	}
	f = newFixture(t)
	for range maxConcurrent {
		f.slots <- struct{}{}
	}
	if code := f.post(gitHubBody, fromGitHub(secret, gitHubBody)...); code != 429 {
		t.Errorf("with all slots taken, got %d", code)
	}
}

func TestSecretsRotate(t *testing.T) {
	f := newFixture(t)
	for _, step := range []struct {
		file, key string
		want      int
	}{{secret, secret, 202}, {secret + "2", secret, 401}, {secret + "2", secret + "2", 202}, {"", "", 500}} {
		testkit.Must(t, os.WriteFile(filepath.Join(f.keys.dir, "first"), []byte(step.file), 0o600))
		f.now = f.now.Add(rereadAfter)
		if code := f.post(gitHubBody, fromGitHub(step.key, gitHubBody)...); code != step.want {
			t.Errorf("%+v: got %d", step, code)
		}
	}
	if _, err := readSecrets(t.TempDir()); err == nil {
		t.Error("a directory without secrets is accepted")
	}
}

func TestPushMarksOneSpacePerAddress(t *testing.T) {
	const https, ssh = "https://git.example/tea/Acme/shop.git", "git@internal.example:acme/shop"
	sources := map[string]*changev1alpha1.GitSource{
		"a": {Repo: https}, "b": {Repo: https, Branch: "main"}, "c": {Repo: ssh, Branch: "main"}, "d": {Repo: https, Branch: "next"},
		"e": {Repo: https, Semver: "1.x", TagPrefix: "web/"}, "f": {Repo: "https://git.example/not-acme/shop"}, "g": nil,
	}
	scheme := runtime.NewScheme()
	testkit.Must(t, changev1alpha1.AddToScheme(scheme))
	for ref, want := range map[string]string{"refs/heads/main": "3 ac", "refs/heads/next": "1 d", "refs/heads/topic": "0 ", "refs/tags/web/v1.0.0": "1 e", "refs/tags/main": "0 "} {
		builder := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&changev1alpha1.Space{})
		for name, source := range sources {
			builder.WithObjects(&changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: name, UID: types.UID(name)}, Spec: changev1alpha1.SpaceSpec{Git: source}})
		}
		hubClient, spaces := builder.Build(), &changev1alpha1.SpaceList{}
		count, err := marker{hubClient}.mark(t.Context(), push{repository: "acme/shop", ref: ref, defaultBranch: "main"})
		testkit.Must(t, err, hubClient.List(t.Context(), spaces))
		got := fmt.Sprint(count, " ")
		for _, space := range spaces.Items {
			if space.Status.LastPushTime != nil {
				got += space.Name
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", ref, got, want)
		}
	}
}
