package ui

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dashboard"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// Behind a proxy, each request uses the bearer token that the proxy sets. Requests without one are rejected.
func TestTeamAuthorization(t *testing.T) {
	objectMeta := metav1.ObjectMeta{Namespace: "team", Name: "guest"}
	account, tokens := &corev1.ServiceAccount{ObjectMeta: objectMeta}, &authenticationv1.TokenRequest{}
	testkit.Must(t, shared.hubClient.Create(t.Context(), account))
	testkit.Must(t, shared.hubClient.SubResource("token").Create(t.Context(), account, tokens))
	testkit.Must(t, shared.hubClient.Create(t.Context(), &rbacv1.Role{ObjectMeta: objectMeta, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{"core.wheelwright.dev", "change.wheelwright.dev", "package.wheelwright.dev", "vald.vdaas.org"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"}},
	}}))
	testkit.Must(t, shared.hubClient.Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: objectMeta, RoleRef: rbacv1.RoleRef{APIGroup: "rbac.authorization.k8s.io", Kind: "Role", Name: "guest"},
		Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: "team", Name: "guest"}},
	}))
	pages, err := dashboard.Handler(dashboard.NewTeam(t.Context(), shared.hubConfig).Viewer)
	testkit.Must(t, err)
	server := httptest.NewServer(pages)
	defer server.Close()
	for name, tc := range map[string]struct {
		token, method, path string
		status              int
		shows               string
	}{
		"no token":            {"", http.MethodGet, "/", http.StatusUnauthorized, "there is no bearer token"},
		"a forged token":      {"x", http.MethodGet, "/", http.StatusUnauthorized, "provide credentials"},
		"changes of the team": {tokens.Status.Token, http.MethodGet, "/changes?namespace=team", http.StatusOK, "less-memory-again"},
		"clusters":            {tokens.Status.Token, http.MethodGet, "/?namespace=team", http.StatusOK, "You cannot see the whole fleet: managedclusters"},
		"another namespace":   {tokens.Status.Token, http.MethodGet, "/applications/fleet/service-01?namespace=team", http.StatusNotFound, "you may not see it"},
		"forbidden action":    {tokens.Status.Token, http.MethodPost, "/do/changeorder/team/less-memory-again/pause?namespace=team", http.StatusForbidden, "cannot patch resource"},
	} {
		request, err := http.NewRequestWithContext(t.Context(), tc.method, server.URL+tc.path, nil)
		testkit.Must(t, err)
		if tc.token != "" {
			request.Header.Set("Authorization", "Bearer "+tc.token)
		}
		response, err := server.Client().Do(request)
		testkit.Must(t, err)
		text, err := io.ReadAll(response.Body)
		testkit.Must(t, err)
		testkit.Must(t, response.Body.Close())
		if response.StatusCode != tc.status || !strings.Contains(string(text), tc.shows) {
			t.Errorf("%s: got %d without %q: %s", name, response.StatusCode, tc.shows, text)
		}
	}
	// Simulate the authenticating proxy.
	signedIn := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Authorization", "Bearer "+tokens.Status.Token)
		pages.ServeHTTP(w, r)
	}))
	t.Cleanup(signedIn.Close) // after the tab
	ctx := tab(t, 1400, 900, "light")
	for _, path := range []string{"/applications", "/changes"} {
		link := `nav a[href="` + path + `"]`
		do(t, ctx, chromedp.Navigate(signedIn.URL+"/?namespace=team"), chromedp.Click(chromedp.CSS(link)), chromedp.WaitVisible(chromedp.CSS(link+"[aria-current]")))
		if got := read[string](t, ctx, "location.pathname + location.search"); got != path+"?namespace=team" {
			t.Errorf("the link leads to %s", got)
		}
	}
}
