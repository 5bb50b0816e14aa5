package git_test

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/git"
)

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func runGit(t *testing.T, server *gitserver.Server, args ...string) string {
	t.Helper()
	return must(server.Git(t.Context(), repository, args...))(t)
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got %v, want an error with %q", err, part)
		}
	}
}

func setHook(t *testing.T, server *gitserver.Server, name, script string) {
	t.Helper()
	dir := filepath.Join(server.Dir(repository), "hooks")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
}

// remoteWith opens a repository with the data of a Secret.
func remoteWith(t *testing.T, address string, secret map[string]string) (*git.Remote, error) {
	t.Helper()
	data := map[string][]byte{}
	for key, value := range secret {
		data[key] = []byte(value)
	}
	return must(git.NewRemotes(t.TempDir(), true))(t).Get(address, git.FromSecret(data))
}

// newProxy returns a reverse proxy for the git server. filter sees each POST body, and returns the body to forward, or
// nil if it has responded itself.
func newProxy(t *testing.T, server *gitserver.Server, filter func(w http.ResponseWriter, service string, body []byte) []byte) *httptest.Server {
	t.Helper()
	proxy := httputil.NewSingleHostReverseProxy(must(url.Parse(server.URL))(t))
	host := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodPost && filter != nil {
			body, _ := io.ReadAll(request.Body)
			if body = filter(w, filepath.Base(request.URL.Path), body); body == nil {
				return
			}
			request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		}
		proxy.ServeHTTP(w, request)
	}))
	t.Cleanup(host.Close)
	return host
}

// publishAndRead publishes two revisions, and reads each into the same clone.
func publishAndRead(t *testing.T, open func() *git.Remote) {
	t.Helper()
	writer, reader := open(), open()
	for number := 1; number <= 2; number++ {
		value := strconv.Itoa(number)
		must(writer.Publish(t.Context(), publication("web", value, number)))(t)
		if found := must(reader.Read(t.Context(), "v"+value, "apps/web"))(t); found.Files["below.txt"] != long+value {
			t.Errorf("revision %d has other files", number)
		}
	}
}

func TestPrivateCA(t *testing.T) {
	server, _ := newServer(t)
	host := newProxy(t, server, nil)
	host.StartTLS()
	address := host.URL + "/" + repository + ".git"
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: host.Certificate().Raw}))
	publishAndRead(t, func() *git.Remote {
		return must(remoteWith(t, address, map[string]string{"username": "alice", "password": "secret", "ca.crt": ca}))(t)
	})
	_, err := newRemote(t, address, "secret").References(t.Context())
	wantError(t, err, "certificate", "ca.crt")
	_, err = remoteWith(t, address, map[string]string{"ca.crt": "no certificate"})
	wantError(t, err, "ca.crt")
}

// Azure DevOps refuses clients without multi_ack. Fetches into an existing copy are reported to fail there, in unspecified ways.
func TestServerThatRequiresMultiACK(t *testing.T) {
	for name, incremental := range map[string]func(body []byte) []byte{
		"incremental fetch works": func(body []byte) []byte { return body },
		"incremental fetch fails": func([]byte) []byte { return nil },
		"packs are thin": func(body []byte) []byte {
			first, rest, _ := bytes.Cut(body[4:], []byte("\n"))
			line := string(first) + " thin-pack\n"
			return fmt.Appendf(nil, "%04x%s%s", len(line)+4, line, rest)
		},
	} {
		t.Run(name, func(t *testing.T) {
			server, _ := newServer(t)
			var clones atomic.Int32
			host := newProxy(t, server, func(w http.ResponseWriter, service string, body []byte) []byte {
				switch {
				case service != "git-upload-pack":
					return body
				case !bytes.Contains(body, []byte("multi_ack")):
					http.Error(w, "clients must support multi-ack", http.StatusBadRequest)
					return nil
				case !bytes.Contains(body, []byte("have ")):
					clones.Add(1)
					return body
				}
				if body = incremental(body); body == nil {
					http.Error(w, "unexpected negotiation", http.StatusBadRequest)
				}
				return body
			})
			host.Start()
			publishAndRead(t, func() *git.Remote { return newRemote(t, host.URL+"/"+repository+".git", "secret") })
			if name == "incremental fetch works" && clones.Load() != 1 {
				t.Errorf("the repository was cloned %d times", clones.Load())
			}
		})
	}
}

// A publication whose tag is refused continues with the same commit.
func TestServerWithoutAtomicPush(t *testing.T) {
	server, address := newServer(t)
	runGit(t, server, "config", "receive.advertiseAtomic", "false")
	publishAndRead(t, func() *git.Remote { return newRemote(t, address, "secret") })

	setHook(t, server, "update", `case $1 in refs/tags/*) echo "tags are protected"; exit 1;; esac`)
	unchanged := publication("web", "2", 3)
	unchanged.ID = "third"
	_, err := newRemote(t, address, "secret").Publish(t.Context(), unchanged)
	wantError(t, err, "tags are protected")
	pushed := runGit(t, server, "rev-parse", "main")
	setHook(t, server, "update", "")
	must(newRemote(t, address, "secret").Publish(t.Context(), publication("db", "1", 1)))(t)
	commit := must(newRemote(t, address, "secret").Publish(t.Context(), unchanged))(t)
	if tagged := runGit(t, server, "rev-parse", "apps/web/v3"); commit != pushed || tagged != pushed {
		t.Errorf("published %s and tagged %s, want the commit of the first attempt, %s", commit, tagged, pushed)
	}
	if count := runGit(t, server, "rev-list", "--count", "main"); count != "4" {
		t.Errorf("the branch has %s commits, want 4", count)
	}

	setHook(t, server, "update", `[ $1 != refs/heads/main ]`)
	_, err = newRemote(t, address, "secret").Publish(t.Context(), publication("web", "4", 4))
	if tags := runGit(t, server, "tag", "--list", "apps/web/v4"); !git.IsRefused(err) || tags != "" {
		t.Errorf("a refused branch returns %v, and leaves the tags %q", err, tags)
	}
}

func TestRefusalIncludesServerMessage(t *testing.T) {
	server, address := newServer(t)
	setHook(t, server, "pre-receive", `echo >> pushes; printf '\033[31mmain is protected\033[0m:\nopen a pull request\n' >&2; printf "%04000d" 0; exit 1`)
	_, err := newRemote(t, address, "secret").Publish(t.Context(), publication("web", "1", 1))
	wantError(t, err, "pre-receive hook declined", "main is protected", "open a pull request")
	if !git.IsRefused(err) || len(err.Error()) > 3<<10 || strings.ContainsAny(err.Error(), "\033\n") {
		t.Errorf("want a refusal in one short line, got %q", err)
	}
	if pushes := len(must(os.ReadFile(filepath.Join(server.Dir(repository), "pushes")))(t)); pushes != 1 {
		t.Errorf("it was pushed %d times", pushes)
	}

	for want, status := range map[string]int{"the push is too large": http.StatusRequestEntityTooLarge, "does not report": http.StatusOK} {
		host := newProxy(t, server, func(w http.ResponseWriter, _ string, _ []byte) []byte {
			if status != http.StatusOK {
				http.Error(w, want, status)
			}
			return nil
		})
		host.Start()
		_, err = newRemote(t, host.URL+"/"+repository+".git", "secret").Publish(t.Context(), publication("web", "1", 1))
		wantError(t, err, want)
	}
}

func TestDefaultBranchOtherThanMain(t *testing.T) {
	server, address := newServer(t)
	runGit(t, server, "symbolic-ref", "HEAD", "refs/heads/master")
	remote, first := newRemote(t, address, "secret"), publication("web", "1", 1)
	first.Branch = "master"
	must(remote.Publish(t.Context(), first))(t)
	_, err := remote.Publish(t.Context(), publication("db", "1", 1))
	wantError(t, err, "has no branch main", "default branch is master")
	if branches := runGit(t, server, "branch", "--format=%(refname:short)"); branches != "master" {
		t.Errorf("the branches are %q", branches)
	}
	_, err = newRemote(t, address, "secret").Read(t.Context(), "main", "apps/web")
	wantError(t, err, "default branch is master")
}

func TestInvalidAddresses(t *testing.T) {
	remotes := must(git.NewRemotes(t.TempDir(), true))(t)
	for _, address := range []string{
		"", "ftp://example.com/a.git", "htps://example.com/a.git", "https:///a.git", "https://example.com:99999/a.git", "https://example.com/a.git?ref=v1",
		"https://example.com/a.git#v1", " https://example.com/a.git", "ssh://git@example.com", "ssh://git@example.com:team/a.git",
		"http://me:hunter2@example.com/a.git", "https://me:hunter2@example.com:port/a.git",
	} {
		if _, err := remotes.Get(address, git.Credentials{}); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q returns %v", address, err)
		}
	}
	for _, address := range []string{"https://org@example.com/org/My%20Project/_git/a", "https://example.com", "https://[::1]:8443/a.git", "/srv/my packages.git"} {
		if _, err := remotes.Get(address, git.Credentials{}); err != nil {
			t.Errorf("%q returns %v", address, err)
		}
	}
}
