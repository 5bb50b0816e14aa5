package gitea

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const user, password = "acme", "only-for-this-test"

// nobodyUID is the user that runs Gitea if the test runs as root, which Gitea does not support.
const nobodyUID = 65534

// config keeps Gitea on this machine: it listens and sends webhooks only on loopback, and fetches nothing.
const config = `WORK_PATH = %[1]s
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = %[2]d
ROOT_URL = http://127.0.0.1:%[2]d/
LOCAL_ROOT_URL = http://127.0.0.1:%[2]d/
OFFLINE_MODE = true
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
PATH = %[1]s/gitea.db
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 30000
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
[picture]
DISABLE_GRAVATAR = true
ENABLE_FEDERATED_AVATAR = false
[webhook]
ALLOWED_HOST_LIST = loopback
DELIVER_TIMEOUT = 60
[actions]
ENABLED = false
`

// server is a Gitea with the private repository acme/shop, and a clone of it.
type server struct {
	*testing.T
	url, repo, clone string
}

func freeAddress(t *testing.T) (address string, port int) {
	ports, err := loopback.FreePorts(1)
	testkit.Must(t, err)
	return fmt.Sprint("127.0.0.1:", ports[0]), ports[0]
}

// start runs a program until the test ends.
func start(t *testing.T, spec process.Spec) *process.Process {
	spec.LogFile = filepath.Join(shared.dir, spec.Name+".log")
	started, err := process.Start(context.Background(), spec)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, started.Kill()) })
	return started
}

func startGitea(t *testing.T) *server {
	address, port := freeAddress(t)
	dir, s := shared.giteaDir, &server{T: t, url: "http://" + address, repo: "http://" + address + "/acme/shop.git", clone: t.TempDir()}
	file := filepath.Join(dir, "app.ini")
	testkit.Must(t, os.WriteFile(file, fmt.Appendf(nil, config, dir, port), 0o600))
	command := []string{shared.gitea, "--config", file, "--work-path", dir}
	if os.Geteuid() == 0 {
		testkit.Must(t, os.Chown(dir, nobodyUID, nobodyUID), os.Chown(file, nobodyUID, nobodyUID))
		command = append([]string{"setpriv", fmt.Sprint("--reuid=", nobodyUID), fmt.Sprint("--regid=", nobodyUID), "--clear-groups", "--pdeathsig=keep"}, command...)
	}
	gitea := func(name string, args ...string) *process.Process {
		env := []string{"HOME=" + dir, "PATH=" + filepath.Dir(shared.gitea) + ":" + os.Getenv("PATH")}
		return start(t, process.Spec{Name: name, Path: command[0], Args: append(command[1:len(command):len(command)], args...), Env: env, Dir: dir})
	}
	gitea("gitea", "web")
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return get(ctx, s.url+"/api/healthz") })
	<-gitea("gitea-admin", "admin", "user", "create", "--username", user, "--password", password, "--email", "acme@example.com", "--must-change-password=false").Done()
	call[struct{}](s, http.MethodPost, "/user/repos", `{"name": "shop", "private": true, "default_branch": "main"}`)
	s.git("init", "--quiet", "--initial-branch=main")
	return s
}

func get(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	_, err = send(request)
	return err
}

func send(request *http.Request) ([]byte, error) {
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode/100 != 2 {
		err = fmt.Errorf("%s %s: %s: %s", request.Method, request.URL, response.Status, body)
	}
	return body, err
}

func call[Response any](s *server, method, path, body string) (decoded Response) {
	s.Helper()
	request, err := http.NewRequestWithContext(s.Context(), method, s.url+"/api/v1"+path, strings.NewReader(body))
	testkit.Must(s, err)
	request.SetBasicAuth(user, password)
	request.Header.Set("Content-Type", "application/json")
	response, err := send(request)
	testkit.Must(s, err)
	testkit.Must(s, json.Unmarshal(response, &decoded))
	return decoded
}

// token creates an access token with one scope.
func (s *server) token(scope string) string {
	return call[struct{ SHA1 string }](s, http.MethodPost, "/users/acme/tokens", fmt.Sprintf(`{"name": %[1]q, "scopes": [%[1]q]}`, scope)).SHA1
}

func (s *server) git(args ...string) string {
	s.Helper()
	command := exec.CommandContext(s.Context(), "git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "credential.helper="}, args...)...)
	command.Dir = s.clone
	output, err := command.CombinedOutput()
	if err != nil {
		s.Fatalf("git %s: %v\n%s", args[0], err, output)
	}
	return strings.TrimSpace(string(output))
}

// push commits one file, and returns the commit.
func (s *server) push(subject, name, text string) string {
	s.Helper()
	file := filepath.Join(s.clone, name)
	testkit.Must(s, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644))
	s.git("add", "--all")
	s.git("commit", "--quiet", "--no-verify", "--no-gpg-sign", "--message", subject)
	s.git("push", "--quiet", strings.Replace(s.repo, "://", "://"+user+":"+password+"@", 1), "main")
	return s.git("rev-parse", "HEAD")
}

type status struct {
	ID                           int
	Context, Status, Description string
}

// statuses returns the status history of a commit.
func (s *server) statuses(commit string) []status {
	return call[[]status](s, http.MethodGet, "/repos/acme/shop/statuses/"+commit+"?limit=50", "")
}

// await waits until the last status of a stage begins with a state and a description.
func (s *server) await(commit, stage, want string) {
	s.Helper()
	testkit.Eventually(s, waitTimeout, func() string {
		var last status
		for _, entry := range s.statuses(commit) {
			if entry.Context == "wheelwright/shop/shop/"+stage && entry.ID > last.ID {
				last = entry
			}
		}
		if !strings.HasPrefix(last.Status+" "+last.Description, want) {
			return fmt.Sprintf("the status of %.7s is %+v, want %q", commit, last, want)
		}
		return ""
	})
}
