package githost

import (
	"context"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v4"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// renewBefore is how long before its expiry a token is replaced. It outlasts a slow fetch.
const renewBefore = 10 * time.Minute

// App holds the credentials of a GitHub App, as in a Secret. The zero value is no App.
type App struct {
	// ID is the App's ID or its client ID.
	ID string
	// InstallationID is looked up if it is empty.
	InstallationID string
	PrivateKey     string
	// BaseURL is the root of the API. If it is set, the App is used with no other server.
	BaseURL string
}

// installation gets the tokens of an App for one repository. It is safe for concurrent use.
type installation struct {
	api *api
	// repository is OWNER/NAME.
	repository  string
	issuer, id  string
	key         *rsa.PrivateKey
	permissions map[string]string

	mutex   sync.Mutex
	token   string
	expires time.Time
}

// newInstallation checks the credentials. Its tokens have the permissions that are listed, or all of the App's if that is nil.
func newInstallation(app App, repo Repository, server *api, permissions map[string]string) (*installation, error) {
	i := &installation{api: server, repository: repo.path, issuer: strings.TrimSpace(app.ID), id: strings.TrimSpace(app.InstallationID), permissions: permissions}
	if i.issuer == "" || app.PrivateKey == "" {
		return nil, errors.New("a GitHub App needs both githubAppID and githubAppPrivateKey in the Secret")
	}
	if _, err := strconv.ParseUint(i.id, 10, 64); i.id != "" && err != nil {
		return nil, errors.New("githubAppInstallationID of the Secret is not a number: correct it, or leave it out")
	}
	var err error
	if i.key, err = jwt.ParseRSAPrivateKeyFromPEM([]byte(app.PrivateKey)); err != nil {
		return nil, errors.New("githubAppPrivateKey of the Secret is not an RSA key in PEM format: use the file that GitHub generates")
	}
	return i, nil
}

// current returns the cached token, or a new one if it is about to expire.
func (i *installation) current(ctx context.Context) (string, error) {
	i.mutex.Lock()
	defer i.mutex.Unlock()
	if time.Until(i.expires) > renewBefore {
		return i.token, nil
	}
	created, err := i.create(ctx)
	switch code := codeOf(err); {
	case code == http.StatusUnauthorized:
		return "", fmt.Errorf("%s refuses GitHub App %s (%v): check githubAppID, githubAppPrivateKey and the hub's clock", i.api.root.Host, i.issuer, err)
	case code == http.StatusNotFound || code == http.StatusUnprocessableEntity:
		return "", fmt.Errorf("GitHub App %s gets no token for %s (%v): install it there, and check its permissions and githubAppInstallationID", i.issuer, i.repository, err)
	case code != 0: // not wrapped, because callers would take it for the response to their own request
		return "", fmt.Errorf("getting a token for GitHub App %s: %v", i.issuer, err)
	case err != nil:
		return "", fmt.Errorf("getting a token for GitHub App %s: %w", i.issuer, err)
	case created.Token == "":
		return "", fmt.Errorf("the response of %s has no token: check the address of the API", i.api.root)
	}
	i.token, i.expires = created.Token, created.ExpiresAt
	return i.token, nil
}

// discard makes the next request get a new token, after the server has refused one.
func (i *installation) discard(token string) {
	i.mutex.Lock()
	defer i.mutex.Unlock()
	if i.token == token {
		i.expires = time.Time{}
	}
}

type tokenRequest struct {
	Repositories []string          `json:"repositories"`
	Permissions  map[string]string `json:"permissions,omitempty"`
}

type tokenResponse struct {
	Token     string    `json:"token"`
	ExpiresAt time.Time `json:"expires_at"`
}

func (i *installation) create(ctx context.Context) (*tokenResponse, error) {
	// GitHub accepts a lifetime of ten minutes, and recommends a margin for clock skew.
	now := time.Now()
	claims := jwt.RegisteredClaims{Issuer: i.issuer, IssuedAt: jwt.NewNumericDate(now.Add(-time.Minute)), ExpiresAt: jwt.NewNumericDate(now.Add(8 * time.Minute))}
	signed, err := jwt.NewWithClaims(jwt.SigningMethodRS256, claims).SignedString(i.key)
	if err != nil {
		return nil, fmt.Errorf("signing with githubAppPrivateKey: %w", err)
	}
	id := i.id
	if id == "" { // not kept, since it changes when the App is installed again
		found, err := call[struct{}, identified](ctx, i.api, bearer(signed), "/repos/"+escapeSegments(i.repository)+"/installation", nil)
		if err != nil {
			return nil, err
		}
		id = found.ID.String()
	}
	request := &tokenRequest{Repositories: []string{path.Base(i.repository)}, Permissions: i.permissions}
	return call[tokenRequest, tokenResponse](ctx, i.api, bearer(signed), "/app/installations/"+id+"/access_tokens", request)
}

// identified is any object that the APIs return.
type identified struct {
	ID json.Number `json:"id"`
}

// Transport returns a transport for git that authenticates as the App, at the repository's server and no other. ca has PEM certificates that
// are trusted too, and insecure allows plain HTTP.
func (app App) Transport(repo, ca string, insecure bool, next http.RoundTripper) (http.RoundTripper, error) {
	repository, err := Locate(changev1alpha1.ProviderGitHub, repo, strings.TrimSpace(app.BaseURL))
	if err != nil {
		return nil, fmt.Errorf("using the GitHub App of the Secret: %w", err)
	}
	if !repository.HasOwnAPI() {
		return nil, fmt.Errorf("the GitHub App of the Secret belongs to %s, and the repository is on %s: correct githubAppBaseURL", repository.api.Host, repository.web.Host)
	}
	server, err := newAPI(repository.api, ca, insecure, newLimit())
	if err != nil {
		return nil, err
	}
	tokens, err := newInstallation(app, repository, server, nil)
	if err != nil {
		return nil, err
	}
	return &appTransport{repository: repository, tokens: tokens, next: next}, nil
}

type appTransport struct {
	repository Repository
	tokens     *installation
	next       http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t *appTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if !isSameServer(request.URL, t.repository.web) {
		return t.next.RoundTrip(request)
	}
	token, err := t.tokens.current(request.Context())
	if err != nil {
		if request.Body != nil {
			_ = request.Body.Close()
		}
		return nil, err
	}
	request = request.Clone(request.Context())
	request.SetBasicAuth("x-access-token", token)
	response, err := t.next.RoundTrip(request)
	if err == nil && isDenied(response.StatusCode) {
		t.tokens.discard(token)
	}
	return response, err
}

// isDenied reports whether a token may be revoked, or may lack a permission that the App was granted since.
func isDenied(code int) bool {
	return code == http.StatusUnauthorized || code == http.StatusForbidden || code == http.StatusNotFound
}
