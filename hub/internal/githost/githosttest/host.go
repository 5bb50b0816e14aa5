// Package githosttest fakes the parts of the GitHub and GitLab APIs that the hub uses, based on their documentation.
// Start serves one repository on loopback.
package githosttest

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/golang-jwt/jwt/v4"
)

const (
	// Repository is the only repository. Token is a personal access token for it, and AppID is a GitHub App installed
	// in it.
	Repository = "acme/shop"
	Token      = "personal-token"
	AppID      = "1234"
	// UnknownCommit is the only commit that the repository lacks.
	UnknownCommit = "0000000000000000000000000000000000000000"
	installation  = "77"
)

var appKey = sync.OnceValue(func() *rsa.PrivateKey {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		panic(err)
	}
	return key
})

// AppKey returns the private key of the App, in the format that GitHub generates.
func AppKey() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(appKey())}))
}

// Status is an accepted commit status. State uses the provider's vocabulary.
type Status struct{ Commit, Ref, Name, State, Description string }

// Host is GitHub Enterprise Server below /api/v3, and GitLab below /api/v4.
type Host struct {
	// URL is the server's address, and Repo is the repository's.
	URL, Repo string

	mutex    sync.Mutex
	statuses []Status
	requests int
	// tokens maps each installation token to its permissions. Nil means all permissions of the App.
	tokens   map[string]map[string]string
	lifetime time.Duration
	fault    http.HandlerFunc
}

// Start serves until the test ends. git is the address of a repository without credentials that the host passes fetches on to, or "".
func Start(t testing.TB, git string) *Host {
	h, mux := &Host{tokens: map[string]map[string]string{}, lifetime: time.Hour}, http.NewServeMux()
	for pattern, handler := range map[string]http.HandlerFunc{
		"GET /api/v3/repos/" + Repository + "/installation":                 h.findInstallation,
		"POST /api/v3/app/installations/" + installation + "/access_tokens": h.createToken,
		"POST /api/v3/repos/" + Repository + "/statuses/{sha}":              h.withFault(h.setGitHubStatus),
		"POST /api/v4/projects/{id}/statuses/{sha}":                         h.withFault(h.setGitLabStatus),
		"/api/": func(w http.ResponseWriter, _ *http.Request) { Fail(w, http.StatusNotFound, "Not Found") },
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, request *http.Request) {
			h.mutex.Lock()
			defer h.mutex.Unlock()
			h.requests++
			handler(w, request)
		})
	}
	if git != "" {
		target, err := url.Parse(git)
		if err != nil {
			t.Fatal(err)
		}
		mux.Handle("/"+Repository+".git/", http.StripPrefix("/"+Repository+".git", h.requireFetchAuth(httputil.NewSingleHostReverseProxy(target))))
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	h.URL, h.Repo = server.URL, server.URL+"/"+Repository+".git"
	return h
}

// SetFault routes all status requests to fault. Nil restores normal handling.
func (h *Host) SetFault(fault http.HandlerFunc) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.fault = fault
}

// RevokeTokens revokes the installation tokens, and sets how long later ones last.
func (h *Host) RevokeTokens(lifetime time.Duration) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.tokens, h.lifetime = map[string]map[string]string{}, lifetime
}

// Statuses returns the accepted statuses, oldest first.
func (h *Host) Statuses() []Status {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return slices.Clone(h.statuses)
}

// Requests counts the requests to the API.
func (h *Host) Requests() int {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.requests
}

// Fail answers with an error as both APIs do.
func Fail(w http.ResponseWriter, code int, message string) {
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(map[string]string{"message": message})
}

func (h *Host) withFault(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, request *http.Request) {
		if h.fault != nil {
			h.fault(w, request)
			return
		}
		next(w, request)
	}
}

func bearerOf(request *http.Request) string {
	return strings.TrimPrefix(request.Header.Get("Authorization"), "Bearer ")
}

func isApp(request *http.Request) bool {
	claims := &jwt.RegisteredClaims{}
	_, err := jwt.ParseWithClaims(bearerOf(request), claims, func(*jwt.Token) (any, error) { return &appKey().PublicKey, nil }, jwt.WithValidMethods([]string{"RS256"}))
	return err == nil && claims.Issuer == AppID && claims.IssuedAt != nil && claims.ExpiresAt != nil && time.Until(claims.ExpiresAt.Time) <= 10*time.Minute
}

func (h *Host) findInstallation(w http.ResponseWriter, request *http.Request) {
	if !isApp(request) {
		Fail(w, http.StatusUnauthorized, "A JSON web token could not be decoded")
		return
	}
	_, _ = fmt.Fprintf(w, `{"id": %s}`, installation)
}

func (h *Host) createToken(w http.ResponseWriter, request *http.Request) {
	var body struct {
		Repositories []string
		Permissions  map[string]string
	}
	switch err := json.NewDecoder(request.Body).Decode(&body); {
	case !isApp(request):
		Fail(w, http.StatusUnauthorized, "A JSON web token could not be decoded")
	case err != nil || !slices.Equal(body.Repositories, []string{"shop"}): // stricter than GitHub: the hub must limit its tokens
		Fail(w, http.StatusUnprocessableEntity, "There is at least one repository that does not exist or is not accessible")
	default:
		token := "ghs_" + rand.Text()
		h.tokens[token] = body.Permissions
		w.WriteHeader(http.StatusCreated)
		_, _ = fmt.Fprintf(w, `{"token": %q, "expires_at": %q}`, token, time.Now().Add(h.lifetime).UTC().Format(time.RFC3339))
	}
}

func (h *Host) allows(token, permission string) bool {
	permissions, isIssued := h.tokens[token]
	return token == Token || isIssued && (permissions == nil || permissions[permission] != "")
}

func (h *Host) requireFetchAuth(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		user, token, _ := request.BasicAuth()
		h.mutex.Lock()
		isAllowed := h.allows(token, "contents") && (token == Token || user == "x-access-token")
		h.mutex.Unlock()
		if !isAllowed {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		request.Header.Del("Authorization")
		next.ServeHTTP(w, request)
	})
}

func (h *Host) setGitHubStatus(w http.ResponseWriter, request *http.Request) {
	var body struct{ State, Context, Description string }
	switch err := json.NewDecoder(request.Body).Decode(&body); {
	case !h.allows(bearerOf(request), "statuses"):
		Fail(w, http.StatusUnauthorized, "Bad credentials")
	case request.PathValue("sha") == UnknownCommit:
		Fail(w, http.StatusUnprocessableEntity, "No commit found for SHA: "+UnknownCommit)
	case err != nil || !slices.Contains([]string{"error", "failure", "pending", "success"}, body.State) || utf8.RuneCountInString(body.Description) > 140:
		Fail(w, http.StatusUnprocessableEntity, "Validation Failed")
	default:
		h.accept(w, Status{Commit: request.PathValue("sha"), Name: body.Context, State: body.State, Description: body.Description})
	}
}

func (h *Host) setGitLabStatus(w http.ResponseWriter, request *http.Request) {
	var body struct{ State, Name, Ref, Description string }
	err := json.NewDecoder(request.Body).Decode(&body)
	next, before := Status{Commit: request.PathValue("sha"), Ref: body.Ref, Name: body.Name, State: body.State, Description: body.Description}, ""
	for _, status := range h.statuses {
		if status.Commit == next.Commit && status.Name == next.Name && status.Ref == next.Ref {
			before = status.State
		}
	}
	switch {
	case bearerOf(request) != Token:
		Fail(w, http.StatusUnauthorized, "401 Unauthorized")
	case request.PathValue("id") != Repository:
		Fail(w, http.StatusNotFound, "404 Project Not Found")
	case next.Commit == UnknownCommit:
		Fail(w, http.StatusNotFound, "404 Commit Not Found")
	case err != nil || !slices.Contains([]string{"pending", "running", "success", "failed", "canceled", "skipped"}, next.State):
		Fail(w, http.StatusBadRequest, "state does not have a valid value")
	case next.State == "pending" && (before == "pending" || before == "running"):
		Fail(w, http.StatusBadRequest, "Cannot transition status via :enqueue from :"+before)
	case next.State == "running" && before == "running":
		Fail(w, http.StatusBadRequest, "Cannot transition status via :run from :running")
	default:
		h.accept(w, next)
	}
}

func (h *Host) accept(w http.ResponseWriter, status Status) {
	h.statuses = append(h.statuses, status)
	w.WriteHeader(http.StatusCreated)
	_, _ = fmt.Fprintf(w, `{"id": %d}`, len(h.statuses))
}
