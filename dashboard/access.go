package dashboard

import (
	"crypto/rand"
	"crypto/subtle"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
)

// policy allows only same-origin resources, and forbids framing.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// secure sets the security headers, and rejects cross-origin writes.
func secure(next http.Handler) http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "same-origin") // needed by keepNamespace
		header.Set("Cross-Origin-Resource-Policy", "same-origin")
		header.Set("Cross-Origin-Opener-Policy", "same-origin")
		next.ServeHTTP(w, r)
	}))
}

// Local authenticates requests with a link token, and accepts only loopback host names. This keeps out other local
// users and DNS rebinding attacks.
type Local struct {
	address string // listen address, as host:port
	token   string
	once    atomic.Pointer[string] // the single-use token
}

// NewLocal returns a Local with a random token.
func NewLocal(address string) *Local { return &Local{address: address, token: rand.Text()} }

// Link returns the URL of a page with the token, which the first request exchanges for a cookie.
func (l *Local) Link(path string) string { return l.link(path, l.token) }

// LinkOnce returns a single-use link. Use it on a browser's command line, which other local users can read.
func (l *Local) LinkOnce(path string) string {
	token := rand.Text()
	l.once.Store(&token)
	return l.link(path, token)
}

func (l *Local) link(path, token string) string {
	return "http://" + l.address + path + "?" + url.Values{"token": {token}}.Encode()
}

// Handler rejects unauthenticated requests.
func (l *Local) Handler(next http.Handler) http.Handler {
	_, port, _ := net.SplitHostPort(l.address)
	names := []string{"127.0.0.1:" + port, "localhost:" + port, "[::1]:" + port}
	cookie := "wheelwright-" + port // cookies are shared across ports
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains(names, r.Host) {
			http.Error(w, "this address is for "+l.address+" alone", http.StatusMisdirectedRequest)
			return
		}
		query := r.URL.Query()
		if token := query.Get("token"); r.Method == http.MethodGet && (l.isValid(token) || l.consumeOnce(token)) {
			http.SetCookie(w, &http.Cookie{Name: cookie, Value: l.token, Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode})
			query.Del("token")
			clean := url.URL{Path: r.URL.Path, RawQuery: query.Encode()}
			http.Redirect(w, r, clean.RequestURI(), http.StatusSeeOther)
			return
		}
		if session, err := r.Cookie(cookie); err != nil || !l.isValid(session.Value) {
			http.Error(w, "open the link that wheel dashboard has printed", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// consumeOnce reports whether token is the single-use token, and invalidates it.
func (l *Local) consumeOnce(token string) bool {
	once := l.once.Load()
	return once != nil && subtle.ConstantTimeCompare([]byte(token), []byte(*once)) == 1 && l.once.CompareAndSwap(once, nil)
}

func (l *Local) isValid(token string) bool {
	return subtle.ConstantTimeCompare([]byte(token), []byte(l.token)) == 1
}
