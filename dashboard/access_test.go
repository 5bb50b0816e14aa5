package dashboard_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/dashboard"
)

// Access requires the token and a loopback host name, and cross-origin writes are rejected.
func TestLocalAccess(t *testing.T) {
	local := dashboard.NewLocal("127.0.0.1:4711")
	pages, err := dashboard.Handler(func(*http.Request) (*dashboard.Viewer, error) { return nil, http.ErrNoCookie })
	if err != nil {
		t.Fatal(err)
	}
	guarded := local.Handler(pages)
	link, err := url.Parse(local.Link("/applications"))
	if err != nil {
		t.Fatal(err)
	}
	first := httptest.NewRecorder()
	guarded.ServeHTTP(first, httptest.NewRequest(http.MethodGet, link.String(), nil))
	cookies := first.Result().Cookies()
	if first.Code != http.StatusSeeOther || first.Header().Get("Location") != "/applications" || len(cookies) != 1 || !cookies[0].HttpOnly || cookies[0].SameSite != http.SameSiteStrictMode {
		t.Fatalf("the link returned %d to %s, with %v", first.Code, first.Header().Get("Location"), cookies)
	}
	once := local.LinkOnce("/")
	for _, want := range []int{http.StatusSeeOther, http.StatusUnauthorized} {
		response := httptest.NewRecorder()
		guarded.ServeHTTP(response, httptest.NewRequest(http.MethodGet, once, nil))
		if response.Code != want {
			t.Errorf("a link that works once returned %d, want %d", response.Code, want)
		}
	}
	for name, row := range map[string]struct {
		method, address string
		header          map[string]string
		cookie          *http.Cookie
		want            int
	}{
		"with the cookie":        {http.MethodGet, "http://127.0.0.1:4711/assets/style.css", nil, cookies[0], http.StatusOK},
		"without":                {http.MethodGet, "http://127.0.0.1:4711/assets/style.css", nil, nil, http.StatusUnauthorized},
		"with another token":     {http.MethodGet, "http://127.0.0.1:4711/?token=x", nil, nil, http.StatusUnauthorized},
		"with another cookie":    {http.MethodGet, "http://127.0.0.1:4711/", nil, &http.Cookie{Name: cookies[0].Name, Value: "x"}, http.StatusUnauthorized},
		"DNS rebinding":          {http.MethodGet, "http://evil.example:4711/assets/style.css", nil, cookies[0], http.StatusMisdirectedRequest},
		"cross-origin form":      {http.MethodPost, "http://127.0.0.1:4711/do/application/a/b/pause", map[string]string{"Origin": "http://evil.example"}, cookies[0], http.StatusForbidden},
		"form from another port": {http.MethodPost, "http://127.0.0.1:4711/do/application/a/b/pause", map[string]string{"Sec-Fetch-Site": "same-site"}, cookies[0], http.StatusForbidden},
		"same-origin form":       {http.MethodPost, "http://127.0.0.1:4711/do/application/a/b/pause", map[string]string{"Sec-Fetch-Site": "same-origin"}, cookies[0], http.StatusBadGateway},
		"GET of an action":       {http.MethodGet, "http://127.0.0.1:4711/do/application/a/b/pause", nil, cookies[0], http.StatusBadGateway},
		"hub error":              {http.MethodGet, "http://127.0.0.1:4711/", nil, cookies[0], http.StatusBadGateway},
	} {
		request := httptest.NewRequest(row.method, row.address, nil)
		for key, value := range row.header {
			request.Header.Set(key, value)
		}
		if row.cookie != nil {
			request.AddCookie(row.cookie)
		}
		response := httptest.NewRecorder()
		guarded.ServeHTTP(response, request)
		if response.Code != row.want {
			t.Errorf("%s: got %d, want %d", name, response.Code, row.want)
		}
		if row.want == http.StatusOK && !strings.Contains(response.Header().Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: missing Content-Security-Policy", name)
		}
	}
}
