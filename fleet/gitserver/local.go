package gitserver

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/cgi"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// LocalURL returns where Serve serves the repository in a folder.
func LocalURL(dir string, port int) (string, error) {
	dir, err := filepath.Abs(dir)
	return fmt.Sprintf("http://127.0.0.1:%d%s", port, pathOf(dir)), err
}

func pathOf(dir string) string { return "/" + strings.TrimSuffix(filepath.Base(dir), ".git") + ".git" }

// Serve serves the commits of one existing repository on loopback, read-only and without credentials. The Server's URL is that of the
// repository, and its only usable method is Stop.
func Serve(ctx context.Context, dir string, port int) (*Server, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	command := exec.CommandContext(ctx, "git", "-C", dir, "rev-parse", "--absolute-git-dir")
	command.Env = append(command.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(dir)) // do not discover an enclosing repository
	data, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%s is not the root of a git repository: run git init and git commit there (%w)", dir, err)
	}
	programs, err := exec.CommandContext(ctx, "git", "--exec-path").Output()
	if err != nil {
		return nil, fmt.Errorf("finding git: %w", err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return nil, fmt.Errorf("serving %s: %w", dir, err)
	}
	backend := &cgi.Handler{
		Path: filepath.Join(strings.TrimSpace(string(programs)), "git-http-backend"), Root: pathOf(dir),
		Env: []string{"GIT_PROJECT_ROOT=" + strings.TrimSpace(string(data)), "GIT_HTTP_EXPORT_ALL=1"},
	}
	served := &Server{URL: "http://" + listener.Addr().String() + backend.Root, done: make(chan error, 1)}
	served.server = &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		isListing := request.URL.Path == backend.Root+"/info/refs" && request.URL.Query().Get("service") == "git-upload-pack"
		if !isListing && request.URL.Path != backend.Root+"/git-upload-pack" {
			http.Error(w, "this server only lets you fetch "+served.URL, http.StatusNotFound)
			return
		}
		backend.ServeHTTP(w, request)
	})}
	go func() { served.done <- served.server.Serve(listener) }()
	return served, nil
}
