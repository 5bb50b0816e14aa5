// Package gate provides a fault-injecting proxy between a program and an API server. It records requests, and can
// delay, drop or answer them. Start with New and Gate.Set.
package gate

import (
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// Fault handles a request: it can forward it, respond itself, or drop it. A nil Fault forwards.
type Fault func(w http.ResponseWriter, r *http.Request, forward http.Handler)

// Gate is a proxy that forwards all requests with the credentials of a client config.
type Gate struct {
	server  *httptest.Server
	forward http.Handler
	rewrite func(*http.Request)

	mutex    sync.Mutex
	fault    Fault
	requests int
	writes   []string
	// inFlight holds the unfinished requests.
	inFlight map[*http.Request]string
}

// New starts a proxy for the API server of config. If rewrite is not nil, it can modify each request first.
func New(config *rest.Config, rewrite func(*http.Request)) (*Gate, error) {
	transport, err := rest.TransportFor(config)
	if err != nil {
		return nil, err
	}
	target, err := url.Parse(config.Host)
	if err != nil {
		return nil, err
	}
	if rewrite == nil {
		rewrite = func(*http.Request) {}
	}
	g := &Gate{rewrite: rewrite, inFlight: map[*http.Request]string{}}
	g.forward = &httputil.ReverseProxy{
		Rewrite:       func(r *httputil.ProxyRequest) { r.SetURL(target) },
		Transport:     transport,
		FlushInterval: -1, // watches
		ErrorLog:      log.New(io.Discard, "", 0),
		ErrorHandler:  func(http.ResponseWriter, *http.Request, error) { Drop() },
	}
	g.server = httptest.NewUnstartedServer(g)
	g.server.Config.ErrorLog = log.New(io.Discard, "", 0)
	g.server.Start()
	return g, nil
}

// Close stops the proxy. Its clients must have exited.
func (g *Gate) Close() {
	g.Cut()
	g.server.Close()
}

// Cut closes all open connections.
func (g *Gate) Cut() { g.server.CloseClientConnections() }

// WriteKubeconfig writes a kubeconfig that points to the proxy.
func (g *Gate) WriteKubeconfig(path string) error {
	config := clientcmdapi.NewConfig()
	config.Clusters["gate"] = &clientcmdapi.Cluster{Server: g.server.URL}
	config.Contexts["gate"] = &clientcmdapi.Context{Cluster: "gate"}
	config.CurrentContext = "gate"
	return clientcmd.WriteToFile(*config, path)
}

func (g *Gate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	g.rewrite(r)
	g.mutex.Lock()
	g.requests++
	if IsWrite(r) {
		g.writes = append(g.writes, r.Method+" "+r.URL.Path)
	}
	fault := g.fault
	g.inFlight[r] = r.Method + " " + r.URL.String()
	g.mutex.Unlock()
	defer func() {
		g.mutex.Lock()
		defer g.mutex.Unlock()
		delete(g.inFlight, r)
	}()
	if fault == nil {
		g.forward.ServeHTTP(w, r)
		return
	}
	fault(w, r, g.forward)
}

// Set installs a fault, or removes it if next is nil.
func (g *Gate) Set(next Fault) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.fault = next
}

// Counts returns the total number of requests, and the method and path of each write.
func (g *Gate) Counts() (requests int, writes []string) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.requests, append([]string(nil), g.writes...)
}

// Pending returns the in-flight requests, excluding watches.
func (g *Gate) Pending() []string {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	var pending []string
	for r, description := range g.inFlight {
		if !IsWatch(r) {
			pending = append(pending, description)
		}
	}
	return pending
}

// Drop aborts the current request's connection without a response.
func Drop() { panic(http.ErrAbortHandler) }

// ForwardUnseen forwards a request and discards the response.
func ForwardUnseen(r *http.Request, forward http.Handler) {
	defer func() { _ = recover() }() // the API server may be gone
	forward.ServeHTTP(httptest.NewRecorder(), r.WithContext(context.WithoutCancel(r.Context())))
}

// IsWatch reports whether r is a watch request.
func IsWatch(r *http.Request) bool { return r.URL.Query().Has("watch") }

// IsWrite reports whether r is a write. It ignores leases, and events, which are sent asynchronously.
func IsWrite(r *http.Request) bool {
	return r.Method != http.MethodGet && !strings.Contains(r.URL.Path, "/events") && !strings.Contains(r.URL.Path, "/leases")
}
