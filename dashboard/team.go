package dashboard

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/packages"
)

const (
	// idleTimeout is how long a session lasts without requests.
	idleTimeout = 10 * time.Minute
	// maxSessions limits memory, since each session has its own cache. maxNamespaces limits the sessions per token.
	maxSessions, maxNamespaces = 50, 10
	// recheck is the interval for revalidating a token, because watches outlive its expiry.
	recheck = time.Minute
)

var errNoToken = errors.New("there is no bearer token: the proxy in front of the dashboard must set the header Authorization to that of the user")

// Team serves users behind an authenticating proxy, with the bearer token that the proxy sets. It has no permissions of
// its own.
type Team struct {
	baseCtx context.Context // parent of all session watches
	config  *rest.Config    // without credentials
	// connect and recheck are overridden in tests.
	connect func(*rest.Config) (client.WithWatch, error)
	recheck time.Duration

	mutex    sync.Mutex
	sessions map[sessionKey]*session
}

// sessionKey identifies a session by its token and scope: one namespace, or all.
type sessionKey struct {
	token         [sha256.Size]byte
	namespace     string
	allNamespaces bool
}

// session holds a viewer, or the error from creating it.
type session struct {
	ready     chan struct{}
	viewer    *Viewer
	err       error
	idleTimer *time.Timer
}

// NewTeam returns a Team that uses config without its credentials. Its watches run until ctx is done.
func NewTeam(ctx context.Context, config *rest.Config) *Team {
	return &Team{
		baseCtx: ctx, config: rest.AnonymousClientConfig(config), connect: live.Connect, recheck: recheck, sessions: map[sessionKey]*session{},
	}
}

// Viewer returns the viewer for a request. Users without access to all namespaces select one with ?namespace=.
func (t *Team) Viewer(r *http.Request) (*Viewer, error) {
	token, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !found || token == "" {
		return nil, errNoToken
	}
	s, err := t.session(token, r.URL.Query().Get("namespace"))
	if err != nil {
		return nil, err
	}
	select {
	case <-s.ready:
		return s.viewer, s.err
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// session returns the session for a token and namespace, and starts it if needed.
func (t *Team) session(token, namespace string) (*session, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	key := sessionKey{token: sha256.Sum256([]byte(token)), namespace: namespace}
	if s := cmp.Or(t.sessions[sessionKey{token: key.token, allNamespaces: true}], t.sessions[key]); s != nil {
		s.idleTimer.Reset(idleTimeout)
		return s, nil
	}
	if err := t.checkLimits(key); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(t.baseCtx)
	s := &session{ready: make(chan struct{})}
	closeSession := func() {
		defer cancel() // after the session is removed from the map
		t.mutex.Lock()
		defer t.mutex.Unlock()
		if t.sessions[key] == s {
			delete(t.sessions, key)
		}
	}
	s.idleTimer, t.sessions[key] = time.AfterFunc(idleTimeout, closeSession), s
	go func() {
		config := rest.CopyConfig(t.config)
		config.BearerToken = token
		hubClient, err := t.connect(config)
		if err == nil {
			s.viewer, err = NewViewer(ctx, hubClient, namespace)
		}
		if err == nil && s.viewer.State.Namespace == "" {
			t.mutex.Lock()
			if shared := (sessionKey{token: key.token, allNamespaces: true}); t.sessions[shared] == nil {
				delete(t.sessions, key)
				key, t.sessions[shared] = shared, s
			}
			t.mutex.Unlock()
		}
		if s.err = err; err == nil {
			close(s.ready)
			t.awaitExpiry(ctx, hubClient)
		} else {
			defer close(s.ready)
		}
		closeSession() // the next request tries again
	}()
	return s, nil
}

// checkLimits returns an error if another session would exceed a limit.
func (t *Team) checkLimits(key sessionKey) error {
	count := 0
	for other := range t.sessions {
		if other.token == key.token {
			count++
		}
	}
	switch {
	case count >= maxNamespaces:
		return fmt.Errorf("you already have %d namespaces open: close some, and try again in a few minutes", count)
	case len(t.sessions) >= maxSessions:
		return errors.New("the dashboard has too many users: try again in a few minutes, or run wheel dashboard on your own machine")
	}
	return nil
}

// awaitExpiry blocks until the hub rejects the token or ctx is done.
func (t *Team) awaitExpiry(ctx context.Context, hubClient client.WithWatch) {
	for sleep(ctx, t.recheck) {
		if _, err := (packages.Hub{Client: hubClient}).User(ctx); apierrors.IsUnauthorized(err) {
			return
		}
	}
}

// keepNamespace carries the namespace parameter over from the referring page, so that links, forms and redirects can
// omit it.
func keepNamespace(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		referer, err := url.Parse(r.Referer())
		if err != nil || query.Has("namespace") || !referer.Query().Has("namespace") {
			next(w, r)
			return
		}
		query.Set("namespace", referer.Query().Get("namespace"))
		target := url.URL{Path: r.URL.Path, RawQuery: query.Encode()}
		http.Redirect(w, r, target.String(), http.StatusTemporaryRedirect)
	}
}
