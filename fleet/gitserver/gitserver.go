package gitserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/cgi"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Server serves every repository in a folder.
type Server struct {
	// URL of the folder: a repository is at URL/name.git.
	URL    string
	dir    string
	server *http.Server
	done   chan error
}

// Start serves the repositories in dir. If user and password are set, it requires basic authentication.
func Start(ctx context.Context, dir, user, password string) (*Server, error) {
	programs, err := exec.CommandContext(ctx, "git", "--exec-path").Output()
	if err != nil {
		return nil, fmt.Errorf("finding git: %w", err)
	}
	backend := &cgi.Handler{
		Path: filepath.Join(strings.TrimSpace(string(programs)), "git-http-backend"),
		Env:  []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=git"},
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s := &Server{URL: "http://" + listener.Addr().String(), dir: dir, done: make(chan error, 1)}
	s.server = &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if name, secret, _ := request.BasicAuth(); name != user || secret != password {
			w.Header().Set("WWW-Authenticate", `Basic realm="git"`)
			http.Error(w, "authentication required", http.StatusUnauthorized)
			return
		}
		backend.ServeHTTP(w, request)
	})}
	go func() { s.done <- s.server.Serve(listener) }()
	return s, nil
}

// Create creates an empty repository, and returns its address.
func (s *Server) Create(ctx context.Context, name string) (string, error) {
	if _, err := s.Git(ctx, name, "init", "--quiet", "--bare", "--initial-branch=main", "."); err != nil {
		return "", err
	}
	return s.URL + "/" + name + ".git", nil
}

// Dir is the folder of a repository.
func (s *Server) Dir(name string) string { return filepath.Join(s.dir, name+".git") }

// Git runs the git program in a repository.
func (s *Server) Git(ctx context.Context, name string, args ...string) (string, error) {
	folder := s.Dir(name)
	if args[0] == "init" {
		args[len(args)-1], folder = folder, s.dir
	}
	command := exec.CommandContext(ctx, "git", args...)
	command.Dir = folder
	command.Env = append(command.Environ(), "GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com")
	output, err := command.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("git %s: %w\n%s", strings.Join(args, " "), err, output)
	}
	return strings.TrimSpace(string(output)), nil
}

// Stop shuts down the server.
func (s *Server) Stop() error {
	err := s.server.Close()
	if served := <-s.done; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}
