package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/cli/live"
)

// permissions apply to all users of the fake hub. By default, they are limited to single namespaces.
type permissions struct{ revoked, allNamespaces atomic.Bool }

func newTeam(t *testing.T, perms *permissions) *Team {
	t.Helper()
	realClient, err := live.Connect(&rest.Config{Host: "http://127.0.0.1:1"}) // for its scheme
	if err != nil {
		t.Fatal(err)
	}
	hubClient := fake.NewClientBuilder().WithScheme(realClient.Scheme()).WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, object client.Object, _ ...client.CreateOption) error {
			if _, ok := object.(*authenticationv1.SelfSubjectReview); ok && perms.revoked.Load() {
				return apierrors.NewUnauthorized("the token has expired")
			}
			if review, ok := object.(*authorizationv1.SelfSubjectAccessReview); ok {
				review.Status.Allowed = perms.allNamespaces.Load()
			}
			return nil
		},
	}).Build()
	team := NewTeam(t.Context(), &rest.Config{})
	team.connect, team.recheck = func(*rest.Config) (client.WithWatch, error) { return hubClient, nil }, time.Millisecond
	return team
}

func newRequest(path string) *http.Request {
	request := httptest.NewRequest(http.MethodGet, path, nil)
	request.Header.Set("Authorization", "Bearer token")
	return request
}

// One user has two tabs with different namespaces, and both stay live.
func TestSessionPerNamespace(t *testing.T) {
	team := newTeam(t, &permissions{})
	viewers := map[string]*Viewer{}
	for _, path := range []string{"/?namespace=a", "/?namespace=b", "/?namespace=a", "/?namespace=b"} {
		viewer, err := team.Viewer(newRequest(path))
		if err != nil {
			t.Fatal(err)
		}
		if before := viewers[viewer.State.Namespace]; before != nil && before != viewer {
			t.Errorf("%s: the session for namespace %s was replaced", path, viewer.State.Namespace)
		}
		viewers[viewer.State.Namespace] = viewer
	}
	if len(viewers) != 2 {
		t.Errorf("got viewers %v", viewers)
	}
}

// Links, forms and redirects keep the referring page's namespace, even if the token has changed.
func TestNamespaceIsKeptAcrossPages(t *testing.T) {
	pages, err := Handler(newTeam(t, &permissions{}).Viewer)
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{"/": "/?namespace=a", "/applications?q=x": "/applications?namespace=a&q=x", "/changes?namespace=b": ""} {
		request, response := newRequest(path), httptest.NewRecorder()
		request.Header.Set("Referer", "https://dashboard.example.com/applications?namespace=a")
		pages.ServeHTTP(response, request)
		if got := response.Header().Get("Location"); got != want {
			t.Errorf("%s leads to %q, want %q", path, got, want)
		}
	}
	response := httptest.NewRecorder()
	pages.ServeHTTP(response, newRequest("/"))
	if response.Code != http.StatusForbidden || response.Header().Get("Referrer-Policy") != "same-origin" || !strings.Contains(response.Body.String(), "?namespace=NAME") {
		t.Errorf("without a namespace, got %d: %s", response.Code, response.Body)
	}
}

// One user must not be able to use up all sessions.
func TestSessionLimitPerUser(t *testing.T) {
	perms := &permissions{}
	for _, allNamespaces := range []bool{true, false} {
		team, viewers := newTeam(t, perms), map[*Viewer]bool{}
		perms.allNamespaces.Store(allNamespaces)
		for n := range maxSessions {
			viewer, err := team.Viewer(newRequest(fmt.Sprint("/?namespace=", n)))
			if refused := n >= maxNamespaces && !allNamespaces; refused != (err != nil) {
				t.Fatalf("namespace %d: %v", n, err)
			}
			viewers[viewer] = true
		}
		if allNamespaces && len(viewers) != 1 {
			t.Errorf("got %d viewers, want 1", len(viewers))
		}
		other := newRequest("/?namespace=a")
		other.Header.Set("Authorization", "Bearer other")
		if _, err := team.Viewer(other); err != nil {
			t.Error(err)
		}
	}
}

// An expired token closes the event stream, and nothing is served from the cache.
func TestExpiredTokenEndsSession(t *testing.T) {
	perms := &permissions{}
	team := newTeam(t, perms)
	pages, err := Handler(team.Viewer)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := team.Viewer(newRequest("/?namespace=a")); err != nil {
		t.Fatal(err)
	}
	perms.revoked.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	pages.ServeHTTP(httptest.NewRecorder(), newRequest("/events?namespace=a").WithContext(ctx))
	if ctx.Err() != nil {
		t.Error("the event stream outlived its token")
	}
	response := httptest.NewRecorder()
	if pages.ServeHTTP(response, newRequest("/?namespace=a")); response.Code != http.StatusUnauthorized {
		t.Errorf("an expired token got %d", response.Code)
	}
}
