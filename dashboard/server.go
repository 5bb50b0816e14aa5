package dashboard

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/dashboard/view"
	"wheelwright.dev/wheelwright/shared/condition"
)

//go:embed assets pages
var embedded embed.FS

// server serves all pages.
type server struct {
	viewer func(*http.Request) (*Viewer, error)
	pages  map[string]*template.Template
}

// Handler returns the dashboard's handler. viewer authenticates each request.
func Handler(viewer func(*http.Request) (*Viewer, error)) (http.Handler, error) {
	return newHandler(viewer, nil)
}

func newHandler(viewer func(*http.Request) (*Viewer, error), diffs *diffs) (http.Handler, error) {
	pages, err := parsePages()
	if err != nil {
		return nil, err
	}
	assets, err := fs.Sub(embedded, "assets")
	if err != nil {
		return nil, err
	}
	s, mux := &server{viewer: viewer, pages: pages}, http.NewServeMux()
	for pattern, read := range map[string]reader{
		"/{$}":                             fleet,
		"/clusters/{name}":                 cluster,
		"/deployments":                     matrix,
		"/spaces/{namespace}/{name}":       space,
		"/applications":                    list(view.NewApplications),
		"/applications/{namespace}/{name}": application,
		"/applications/{namespace}/{name}/objects": diffs.objects,
		"/changes":                             list(view.NewOrders),
		"/changes/{namespace}/{name}":          diffs.order,
		"/vald":                                list(view.NewValds),
		"/vald/{namespace}/{name}":             vald,
		"/packages":                            list(view.NewPackages),
		"/packages/{namespace}/{name}":         revision,
		"/do/{kind}/{namespace}/{name}/{verb}": diffs.confirm,
	} {
		mux.HandleFunc("GET "+pattern, keepNamespace(s.show(read)))
	}
	mux.HandleFunc("POST /do/{kind}/{namespace}/{name}/{verb}", keepNamespace(s.handleAction))
	mux.HandleFunc("GET /events", s.events)
	mux.Handle("GET /assets/", http.StripPrefix("/assets/", http.FileServerFS(assets)))
	return secure(mux), nil
}

// link is a navigation entry.
type link struct{ Name, Path string }

// Is reports whether path belongs to the link's section.
func (l link) Is(path string) bool {
	return path == l.Path || strings.HasPrefix(path, l.Path+"/") || l.Path == "/" && strings.HasPrefix(path, "/clusters/") ||
		l.Path == "/deployments" && strings.HasPrefix(path, "/spaces/")
}

var navigation = []link{{"Fleet", "/"}, {"Deployments", "/deployments"}, {"Applications", "/applications"}, {"Changes", "/changes"}, {"Vald", "/vald"}, {"Packages", "/packages"}}

func parsePages() (map[string]*template.Template, error) {
	layout, err := template.New("layout.html").Funcs(template.FuncMap{
		"nav":   func() []link { return navigation },
		"count": condition.Count,
		"time": func(at time.Time) template.HTML {
			if at.IsZero() {
				return ""
			}
			text := at.UTC().Format(time.RFC3339)
			return template.HTML(`<time datetime="` + text + `">` + text + `</time>`) // contains no untrusted data
		},
	}).ParseFS(embedded, "pages/layout.html", "pages/parts.html")
	if err != nil {
		return nil, err
	}
	names, err := fs.Glob(embedded, "pages/*.html")
	if err != nil {
		return nil, err
	}
	pages := map[string]*template.Template{}
	for _, name := range names {
		clone, err := layout.Clone()
		if err != nil {
			return nil, err
		}
		if pages[strings.TrimSuffix(strings.TrimPrefix(name, "pages/"), ".html")], err = clone.ParseFS(embedded, name); err != nil {
			return nil, err
		}
	}
	return pages, nil
}

// page is the input of a template.
type page struct {
	// Template is the template's name, and Title the window title.
	Template, Title string
	Value           any

	// Set by the server.
	User, Path, Namespace string
	Lost                  time.Time
}

// reader loads a page. It returns errMissing if the object does not exist.
type reader func(viewer *Viewer, r *http.Request) (page, error)

var errMissing = errors.New("it does not exist, or you may not see it")

func (s *server) show(read reader) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		viewer, err := s.viewer(r)
		if err != nil {
			s.fail(w, r, nil, err)
			return
		}
		p, err := read(viewer, r)
		if err != nil {
			s.fail(w, r, viewer, err)
			return
		}
		s.write(w, r, viewer, p, http.StatusOK)
	}
}

// write renders a page, or responds with 304 if its ETag matches.
func (s *server) write(w http.ResponseWriter, r *http.Request, viewer *Viewer, p page, status int) {
	p.Path = r.URL.Path
	if viewer != nil {
		p.User, p.Namespace, p.Lost = viewer.User, viewer.State.Namespace, viewer.State.Lost()
	}
	var text bytes.Buffer
	if err := s.pages[p.Template].ExecuteTemplate(&text, "layout.html", p); err != nil {
		http.Error(w, "rendering the page: "+err.Error(), http.StatusInternalServerError)
		return
	}
	tag := fmt.Sprintf(`"%x"`, sha256.Sum256(text.Bytes()))
	header := w.Header()
	header.Set("Content-Type", "text/html; charset=utf-8")
	header.Set("Cache-Control", "no-store")
	header.Set("ETag", tag)
	if status == http.StatusOK && r.Header.Get("If-None-Match") == tag {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	w.WriteHeader(status)
	_, _ = w.Write(text.Bytes()) // the client has disconnected
}

// fail shows an error as a page.
func (s *server) fail(w http.ResponseWriter, r *http.Request, viewer *Viewer, err error) {
	status := http.StatusBadGateway
	var apiStatus apierrors.APIStatus
	switch {
	case errors.Is(err, errMissing):
		status = http.StatusNotFound
	case errors.Is(err, errNoReason), errors.Is(err, errFilter):
		status = http.StatusBadRequest
	case errors.Is(err, errChanged), errors.Is(err, errTooLate):
		status = http.StatusConflict
	case errors.Is(err, errNoToken):
		status = http.StatusUnauthorized
	case errors.Is(err, state.ErrNoNamespace):
		status = http.StatusForbidden
	case errors.As(err, &apiStatus):
		status = cmp.Or(int(apiStatus.Status().Code), status)
	}
	s.write(w, r, viewer, page{Template: "error", Title: "Error", Value: err.Error()}, status)
}

const (
	// debounce coalesces bursts of changes, and minRefreshInterval limits the refresh rate.
	debounce           = 50 * time.Millisecond
	minRefreshInterval = 200 * time.Millisecond
	// keepAlive is the heartbeat interval, which lets both sides detect a dead connection.
	keepAlive = 15 * time.Second
)

// events streams change notifications. It ends when the request's viewer is replaced or gone, so that the browser
// reconnects with its current token.
func (s *server) events(w http.ResponseWriter, r *http.Request) {
	viewer, err := s.viewer(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusUnauthorized)
		return
	}
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no")
	out := http.NewResponseController(w)
	for event := "data: new\n\n"; ; { // the page may be older than the connection
		changed := viewer.State.Changed()
		if _, err := fmt.Fprint(w, event); err != nil || out.Flush() != nil {
			return
		}
		if !sleep(r.Context(), minRefreshInterval-debounce) {
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-viewer.done:
			return
		case <-changed:
			event = "data: new\n\n"
		case <-time.After(keepAlive):
			event = ": nothing new\n\n"
		}
		if current, err := s.viewer(r); err != nil || current != viewer || !sleep(r.Context(), debounce) { // also resets the idle timer
			return
		}
	}
}

func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}
