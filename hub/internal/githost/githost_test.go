package githost

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/internal/githost/githosttest"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const gitHub, gitLab, gitea = changev1alpha1.ProviderGitHub, changev1alpha1.ProviderGitLab, changev1alpha1.ProviderGitea

var (
	token  = Credentials{Token: githosttest.Token}
	status = Status{Commit: "abc", Ref: "refs/heads/release/1", Name: "shop/prod", Description: "prod: waiting", State: changev1alpha1.CommitPending}
)

func open(t *testing.T, clients *Clients, provider changev1alpha1.GitProvider, repo string, credentials Credentials) *Client {
	t.Helper()
	repository, err := Locate(provider, repo, "")
	testkit.Must(t, err)
	client, err := clients.For(repository, credentials)
	testkit.Must(t, err)
	return client
}

func wantError(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got %v, want an error with %q", err, part)
	}
}

// No request is made here.
func TestLocate(t *testing.T) {
	for _, c := range []struct {
		provider           changev1alpha1.GitProvider
		repo, apiURL, want string
	}{
		{gitHub, "https://github.com/acme/shop.git", "", "https://api.github.com acme/shop true"},
		{gitHub, "git@github.com:acme/shop.git", "", "https://api.github.com acme/shop true"},
		{gitHub, "ssh://git@ssh.github.com:443/acme/shop", "", "https://api.github.com acme/shop true"},
		{gitHub, "https://acme.ghe.com/acme/shop/", "", "https://api.acme.ghe.com acme/shop true"},
		{gitHub, "https://me@git.example:8443/acme/shop.git", "", "https://git.example:8443/api/v3 acme/shop true"},
		{gitHub, "https://github.com.example/acme/shop", "", "https://github.com.example/api/v3 acme/shop true"},
		{gitHub, "https://git.example/acme/shop", "https://other.example", "https://other.example acme/shop false"},
		{gitHub, "https://git.example/acme/shop", "https://git.example:8443/api/v3", "https://git.example:8443/api/v3 acme/shop false"},
		{gitHub, "https://git.example/acme/shop", "http://git.example/api/v3", "http://git.example/api/v3 acme/shop false"},
		{gitLab, "ssh://git@git.example:2222/acme/web/shop.git", "", "https://git.example/api/v4 acme/web/shop true"},
		{gitLab, "git@git.example:acme/shop.git", "https://git.example:8443/acme/api/v4/", "https://git.example:8443/acme/api/v4 acme/shop true"},
		{gitLab, "https://git.example/lab/acme/shop.git", "https://git.example/lab/api/v4", "https://git.example/lab/api/v4 acme/shop true"},
		{gitLab, "https://git.example/acme/shop.git", "https://git.example/api/v4", "https://git.example/api/v4 acme/shop true"},
		{gitea, "https://git.example/tea/acme/shop.git", "", "https://git.example/tea/api/v1 acme/shop true"},
		{gitea, "http://[::1]:3000/acme/shop.git", "", "http://[::1]:3000/api/v1 acme/shop true"},
		{gitea, "https://git.example/shop.git", "", "the address https://git.example/shop.git does not end in OWNER/NAME"},
		{gitea, "/srv/acme/shop.git", "", "the repository needs an https or ssh address"},
		{gitea, "https://git.example/acme/shop", "https://me:secret@git.example", "the address of the API must have the form https://HOST/PATH"},
	} {
		repository, err := Locate(c.provider, c.repo, c.apiURL)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(repository.api, " ", repository.path, " ", repository.HasOwnAPI())
		}
		if got != c.want {
			t.Errorf("%s with %q: got %s, want %s", c.repo, c.apiURL, got, c.want)
		}
	}
}

func TestEachStateIsSent(t *testing.T) {
	states := []changev1alpha1.CommitState{changev1alpha1.CommitPending, changev1alpha1.CommitPending, changev1alpha1.CommitSuccess, changev1alpha1.CommitFailure, changev1alpha1.CommitCanceled}
	for provider, want := range map[changev1alpha1.GitProvider][]string{
		gitHub: {"pending ", "pending ", "success ", "failure ", "error "},
		gitLab: {"running release/1", "success release/1", "failed release/1", "canceled release/1"}, // GitLab rejects the repeated state, which is not an error
	} {
		host := githosttest.Start(t, "")
		client, next := open(t, NewClients(true), provider, host.Repo, Credentials{Username: "me", Password: githosttest.Token + "\n"}), status
		next.Description = strings.Repeat("ü", 200)
		for _, next.State = range states {
			testkit.Must(t, client.SetStatus(t.Context(), next))
		}
		var got []string
		for _, sent := range host.Statuses() {
			if got = append(got, sent.State+" "+sent.Ref); sent.Commit != "abc" || sent.Name != "shop/prod" || sent.Description != strings.Repeat("ü", 140) {
				t.Errorf("%s received %+v", provider, sent)
			}
		}
		if difference := cmp.Diff(want, got); difference != "" {
			t.Errorf("%s (-want +got):\n%s", provider, difference)
		}
		next.Commit = githosttest.UnknownCommit
		if err := client.SetStatus(t.Context(), next); !errors.As(err, new(RefusedError)) {
			t.Errorf("%s: an unknown commit returns %v", provider, err)
		}
		wantError(t, open(t, NewClients(true), provider, host.Repo, Credentials{Token: "wrong"}).SetStatus(t.Context(), status), "refuses the credentials")
		wantError(t, open(t, NewClients(true), provider, host.URL+"/acme/other", token).SetStatus(t.Context(), status), "does not show the repository acme/other")
	}
}

func TestRateLimitIsSharedPerAccount(t *testing.T) {
	serverTime := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	reset := fmt.Sprint(serverTime.Add(7 * time.Minute).Unix())
	for name, c := range map[string]struct {
		code    int
		header  map[string]string
		message string
		want    time.Duration
	}{
		"Retry-After":              {http.StatusForbidden, map[string]string{"Retry-After": "90"}, "", 90 * time.Second},
		"Retry-After as a date":    {http.StatusServiceUnavailable, map[string]string{"Retry-After": serverTime.Add(time.Minute * 2).Format(http.TimeFormat)}, "", 2 * time.Minute},
		"an absurd Retry-After":    {http.StatusTooManyRequests, map[string]string{"Retry-After": "999999999"}, "", time.Hour},
		"GitHub's primary limit":   {http.StatusForbidden, map[string]string{"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": reset}, "", 7 * time.Minute},
		"the last allowed request": {http.StatusCreated, map[string]string{"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": reset}, "", 7 * time.Minute},
		"GitHub's secondary limit": {http.StatusForbidden, nil, "You have exceeded a secondary rate limit.", time.Minute},
		"GitLab's limit":           {http.StatusTooManyRequests, map[string]string{"RateLimit-Remaining": "0", "RateLimit-Reset": reset}, "", 7 * time.Minute},
		"a limit without headers":  {http.StatusTooManyRequests, nil, "", time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			host, clients, now := githosttest.Start(t, ""), NewClients(true), time.Now()
			host.SetFault(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Date", serverTime.Format(http.TimeFormat))
				for key, value := range c.header {
					w.Header().Set(key, value)
				}
				w.WriteHeader(c.code)
				_, _ = fmt.Fprintf(w, `{"id": 1, "message": %q}`, c.message)
			})
			client, sibling := open(t, clients, gitHub, host.Repo, token), open(t, clients, gitHub, host.URL+"/acme/other", token)
			client.api.limit.now = func() time.Time { return now }
			var limited *RateLimitError
			if err := client.SetStatus(t.Context(), status); errors.As(err, &limited) == (c.code == http.StatusCreated) {
				t.Fatalf("got %v", err)
			}
			host.SetFault(nil)
			if err := sibling.SetStatus(t.Context(), status); !errors.As(err, &limited) || limited.Until.Sub(now) != c.want || host.Requests() != 1 {
				t.Fatalf("got %v after %d requests, want a wait of %s", err, host.Requests(), c.want)
			}
			now = limited.Until
			testkit.Must(t, client.SetStatus(t.Context(), status))
		})
	}
}

func TestResponsesAreNotTrusted(t *testing.T) {
	host, other := githosttest.Start(t, ""), githosttest.Start(t, "")
	client := open(t, NewClients(true), gitHub, host.Repo, token)
	redirect := func(to string, code int) http.HandlerFunc {
		return func(w http.ResponseWriter, request *http.Request) {
			http.Redirect(w, request, to+request.URL.Path, code)
		}
	}
	respond := func(code int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(code)
			_, _ = w.Write([]byte(body))
		}
	}
	for want, fault := range map[string]http.HandlerFunc{
		"redirects the request (307":           redirect(other.URL, http.StatusTemporaryRedirect),
		"redirects the request (301":           redirect(host.URL, http.StatusMovedPermanently),
		"does not come from a git host API":    respond(http.StatusOK, "<html>Sign in</html>"),
		"is not a commit status":               respond(http.StatusOK, "{}"),
		"too large":                            respond(http.StatusOK, strings.Repeat(" ", maxResponse+1)),
		"(403 Forbidden): allow them":          respond(http.StatusForbidden, "an internal page"),
		"(401 Unauthorized: no token *** [0m)": respond(http.StatusUnauthorized, `{"message": "no token\n`+githosttest.Token+`\u001b[0m"}`),
	} {
		host.SetFault(fault)
		wantError(t, client.SetStatus(t.Context(), status), want)
	}
	if other.Requests() != 0 {
		t.Error("a redirect has taken the token to another server")
	}
}

func TestTLSIsRequiredAndVerified(t *testing.T) {
	var user atomic.Value
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		name, password, _ := request.BasicAuth()
		user.Store(name + ":" + password + " " + request.URL.Path)
		_, _ = w.Write([]byte(`{"id": 1}`))
	}))
	defer server.Close()
	credentials := Credentials{Username: "me", Password: "secret"}
	wantError(t, open(t, NewClients(false), gitea, server.URL+"/acme/shop", credentials).SetStatus(t.Context(), status), "certificate")
	credentials.CA = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	testkit.Must(t, open(t, NewClients(false), gitea, server.URL+"/acme/shop", credentials).SetStatus(t.Context(), status))
	if got := user.Load(); got != "me:secret /api/v1/repos/acme/shop/statuses/abc" {
		t.Errorf("the server received %v", got)
	}
	plain, err := Locate(gitea, githosttest.Start(t, "").Repo, "")
	testkit.Must(t, err)
	_, err = NewClients(false).For(plain, token)
	wantError(t, err, "has no TLS")
}

func TestGiteaLostCommitIsRefusal(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch {
		case request.Method == http.MethodPost:
			githosttest.Fail(w, http.StatusInternalServerError, "")
		case request.URL.Path == "/api/v1/repos/acme/shop/git/commits/abc":
			_, _ = w.Write([]byte(`{"sha": "abc"}`))
		default:
			githosttest.Fail(w, http.StatusNotFound, "")
		}
	}))
	defer server.Close()
	for commit, isLost := range map[string]bool{"abc": false, "def": true} {
		err := open(t, NewClients(true), gitea, server.URL+"/acme/shop", token).SetStatus(t.Context(), Status{Commit: commit})
		if err == nil || errors.As(err, new(RefusedError)) != isLost {
			t.Errorf("commit %s returns %v", commit, err)
		}
	}
}

func TestAppTokenRenewal(t *testing.T) {
	host := githosttest.Start(t, "")
	client := open(t, NewClients(true), gitHub, host.Repo, Credentials{App: App{ID: githosttest.AppID + "\n", PrivateKey: githosttest.AppKey()}})
	send := func(requests int) {
		t.Helper()
		before := host.Requests()
		if testkit.Must(t, client.SetStatus(t.Context(), status)); host.Requests()-before != requests {
			t.Errorf("got %d requests, want %d", host.Requests()-before, requests)
		}
	}
	send(3) // the installation, a token and the status
	send(1)
	host.RevokeTokens(renewBefore / 2)
	wantError(t, client.SetStatus(t.Context(), status), "refuses the credentials")
	send(3)
	send(3) // that token expires soon
}

func TestWrongCredentialsAreExplained(t *testing.T) {
	host, other, key := githosttest.Start(t, ""), githosttest.Start(t, ""), githosttest.AppKey()
	for want, app := range map[string]App{
		"has no credentials for the API":                 {},
		"needs both githubAppID and githubAppPrivateKey": {ID: "1"},
		"is not an RSA key":                              {ID: "1", PrivateKey: "text"},
		"githubAppInstallationID of the Secret is not":   {ID: "1", PrivateKey: key, InstallationID: "../1"},
		"refuses GitHub App 1 ":                          {ID: "1", PrivateKey: key},
		"gets no token for acme/shop":                    {ID: githosttest.AppID, PrivateKey: key, InstallationID: "5"},
		"githubAppBaseURL of the Secret is not":          {ID: githosttest.AppID, PrivateKey: key, BaseURL: other.URL + "/api/v3"},
	} {
		repository, err := Locate(gitHub, host.Repo, "")
		testkit.Must(t, err)
		client, err := NewClients(true).For(repository, Credentials{App: app})
		if err == nil {
			err = client.SetStatus(t.Context(), status)
		}
		if wantError(t, err, want); errors.As(err, new(RefusedError)) {
			t.Errorf("%v counts as the fault of one status", err)
		}
	}
}

func TestAppTransportIsScopedToServer(t *testing.T) {
	var leaked atomic.Bool
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		leaked.Store(leaked.Load() || request.Header.Get("Authorization") != "")
	}))
	defer other.Close()
	host := githosttest.Start(t, other.URL)
	app := App{ID: githosttest.AppID, PrivateKey: githosttest.AppKey(), BaseURL: host.URL + "/api/v3"}
	transport, err := app.Transport(host.Repo, "", true, http.DefaultTransport)
	testkit.Must(t, err)
	get := func(address string, want int) {
		t.Helper()
		response, err := (&http.Client{Transport: transport}).Get(address + "/info/refs")
		testkit.Must(t, err)
		if testkit.Must(t, response.Body.Close()); response.StatusCode != want {
			t.Errorf("%s answers %d, want %d", address, response.StatusCode, want)
		}
	}
	get(host.Repo, http.StatusOK)
	host.RevokeTokens(time.Hour)
	get(host.Repo, http.StatusUnauthorized)
	get(host.Repo, http.StatusOK)
	if get(other.URL, http.StatusOK); leaked.Load() {
		t.Error("another server received the token")
	}
	_, err = app.Transport(other.URL+"/acme/shop.git", "", true, http.DefaultTransport)
	wantError(t, err, "correct githubAppBaseURL")
}
