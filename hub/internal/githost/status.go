package githost

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"k8s.io/utils/lru"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const (
	// maxClients bounds the repositories and the accounts that are remembered.
	maxClients = 1000
	// maxDescription is GitHub's limit, in characters. The others allow more.
	maxDescription = 140
)

// Credentials for an API. An App takes precedence over a token, and a token over a password.
type Credentials struct {
	Username, Password, Token string
	App                       App
	// CA has PEM certificates that are trusted in addition to those of the system.
	CA string
}

// Status is a commit status.
type Status struct {
	Commit string
	// Ref is the full name of the branch or tag, by which GitLab groups statuses.
	Ref               string
	Name, Description string
	State             changev1alpha1.CommitState
}

// RefusedError means that the server refuses one status, such as that of a commit which it no longer has. Sending it again does not help.
type RefusedError struct{ error }

// Clients keeps the tokens and the rate limits that Spaces share. It is safe for concurrent use.
type Clients struct {
	insecure bool
	mutex    sync.Mutex
	clients  *lru.Cache
	limits   *lru.Cache
}

// NewClients returns an empty set. insecure allows plain HTTP.
func NewClients(insecure bool) *Clients {
	return &Clients{insecure: insecure, clients: lru.New(maxClients), limits: lru.New(maxClients)}
}

// Client sets the statuses of one repository.
type Client struct {
	repository Repository
	api        *api
	// auth is used unless there is an app.
	auth authorization
	app  *installation
}

// For returns the client of a repository. It makes no request.
func (c *Clients) For(repository Repository, credentials Credentials) (*Client, error) {
	account := sha256.Sum256(fmt.Appendf(nil, "%q %q", repository.api, credentials))
	key := fmt.Sprintf("%x %s %s", account, repository.provider, repository.path)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	shared, found := c.limits.Get(account)
	if !found {
		shared = newLimit()
		c.limits.Add(account, shared)
	}
	if client, found := c.clients.Get(key); found {
		return client.(*Client), nil
	}
	server, err := newAPI(repository.api, credentials.CA, c.insecure, shared.(*limit))
	if err != nil {
		return nil, err
	}
	client := &Client{repository: repository, api: server}
	if err := client.authenticate(credentials); err != nil {
		return nil, err
	}
	c.clients.Add(key, client)
	return client, nil
}

func (c *Client) authenticate(credentials Credentials) (err error) {
	provider, token := c.repository.provider, strings.TrimSpace(cmp.Or(credentials.Token, credentials.Password))
	switch app := credentials.App; {
	case app != App{} && provider != changev1alpha1.ProviderGitHub:
		return fmt.Errorf("the Secret has a GitHub App, and the provider is %s: use a token", provider)
	case app != App{}:
		if text := strings.TrimSpace(app.BaseURL); text != "" {
			if base, err := parseAPI(text); err != nil || !isSameServer(base, c.api.root) {
				return fmt.Errorf("githubAppBaseURL of the Secret is not an address on %s: correct it, or apiURL", c.api.root.Host)
			}
		}
		c.app, err = newInstallation(app, c.repository, c.api, map[string]string{"statuses": "write"})
		return err
	case token == "":
		return errors.New("the Secret has no credentials for the API: add bearerToken, password or a GitHub App, or name another Secret in commitStatus.secretRef")
	case provider == changev1alpha1.ProviderGitea && credentials.Token == "" && credentials.Username != "": // it takes real passwords too
		c.auth = authorization{header: "Basic " + base64.StdEncoding.EncodeToString([]byte(credentials.Username+":"+token)), secret: token}
	default:
		c.auth = bearer(token)
	}
	return nil
}

type statusRequest struct {
	State       string `json:"state"`
	Description string `json:"description"`
	Context     string `json:"context,omitempty"`
	Name        string `json:"name,omitempty"`
	Ref         string `json:"ref,omitempty"`
}

// GitHub and Gitea have no state for a canceled run. Gitea's "warning" and "skipped" would count as a success.
var (
	gitHubStates = map[changev1alpha1.CommitState]string{
		changev1alpha1.CommitPending: "pending", changev1alpha1.CommitSuccess: "success", changev1alpha1.CommitFailure: "failure", changev1alpha1.CommitCanceled: "error",
	}
	gitLabStates = map[changev1alpha1.CommitState]string{
		changev1alpha1.CommitPending: "running", changev1alpha1.CommitSuccess: "success", changev1alpha1.CommitFailure: "failed", changev1alpha1.CommitCanceled: "canceled",
	}
)

// UpdatesPending reports whether a provider can change the description of a status that stays pending.
func UpdatesPending(provider changev1alpha1.GitProvider) bool {
	return provider != changev1alpha1.ProviderGitLab
}

// SetStatus creates or replaces a status. The error can be a *RateLimitError or a RefusedError.
func (c *Client) SetStatus(ctx context.Context, status Status) error {
	auth := c.auth
	if c.app != nil {
		token, err := c.app.current(ctx)
		if err != nil {
			return err
		}
		auth = bearer(token)
	}
	path, request := c.requestFor(status)
	created, err := call[statusRequest, identified](ctx, c.api, auth, path, request)
	if err == nil && created.ID == "" {
		return fmt.Errorf("the response of %s is not a commit status: check the provider and the address of the API", c.api.root)
	}
	if c.app != nil && isDenied(codeOf(err)) {
		c.app.discard(auth.secret)
	}
	if c.repository.provider == changev1alpha1.ProviderGitea && codeOf(err) == http.StatusInternalServerError && c.lacks(ctx, status.Commit) {
		return RefusedError{errors.New("the repository does not have the commit")}
	}
	return c.explain(err, status)
}

// lacks reports whether Gitea has lost a commit, as after a force push. For its status, Gitea reports only an internal error.
func (c *Client) lacks(ctx context.Context, commit string) bool {
	path := "/repos/" + escapeSegments(c.repository.path) + "/git/commits/" + url.PathEscape(commit) + "?stat=false&files=false"
	_, err := call[struct{}, struct{}](ctx, c.api, c.auth, path, nil)
	return codeOf(err) == http.StatusNotFound
}

func (c *Client) requestFor(status Status) (string, *statusRequest) {
	request, commit := &statusRequest{Description: fmt.Sprintf("%.*s", maxDescription, status.Description)}, url.PathEscape(status.Commit)
	if c.repository.provider != changev1alpha1.ProviderGitLab {
		request.State, request.Context = gitHubStates[status.State], status.Name
		return "/repos/" + escapeSegments(c.repository.path) + "/statuses/" + commit, request
	}
	request.State, request.Name = gitLabStates[status.State], status.Name
	if ref := strings.SplitN(status.Ref, "/", 3); len(ref) == 3 { // refs/heads/NAME or refs/tags/NAME
		request.Ref = ref[2]
	}
	return "/projects/" + url.PathEscape(c.repository.path) + "/statuses/" + commit, request
}

// explain classifies the error of a status request, and adds advice.
func (c *Client) explain(err error, status Status) error {
	var respErr *responseError
	if !errors.As(err, &respErr) {
		return err
	}
	host, isGitLab := c.api.root.Host, c.repository.provider == changev1alpha1.ProviderGitLab
	switch code := respErr.code; {
	case isGitLab && status.State == changev1alpha1.CommitPending && strings.Contains(respErr.message, "Cannot transition status via :run from :running"):
		return nil // an earlier request has arrived, although its response was lost
	case code == http.StatusBadRequest, code == http.StatusUnprocessableEntity, isGitLab && strings.Contains(respErr.message, "Commit Not Found"):
		return RefusedError{err}
	case code == http.StatusUnauthorized || code == http.StatusForbidden:
		return fmt.Errorf("%s refuses the credentials (%w): allow them to set the commit statuses of %s", host, err, c.repository.path)
	case code == http.StatusNotFound:
		return fmt.Errorf("%s does not show the repository %s (%w): check the provider, the address of the API and the credentials' access", c.api.root, c.repository.path, err)
	case code/100 == 3:
		return fmt.Errorf("%s redirects the request (%w): use the current address of the repository and of the API", host, err)
	}
	return fmt.Errorf("%s has failed: %w", host, err)
}

func escapeSegments(path string) string {
	return strings.ReplaceAll(url.PathEscape(path), "%2F", "/")
}
