package build

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const testVersion = "v1.33.4"

// versionScript stands for a program of Kubernetes.
func versionScript(version string) string { return "#!/bin/sh\necho Kubernetes " + version + "\n" }

// folderWith returns a folder in which each program has the same content.
func folderWith(t *testing.T, content string, programs ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, program := range programs {
		if err := writeProgram(filepath.Join(dir, program), strings.NewReader(content)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// expectFetch checks the output, and that the folder has all programs if one source succeeded, and nothing otherwise.
func expectFetch(t *testing.T, sources []source, wantFound bool, wantOutput ...string) {
	t.Helper()
	var out strings.Builder
	dir := t.TempDir()
	found, err := fetchKubernetes(t.Context(), &out, sources, testVersion, dir)
	if err != nil || found != wantFound {
		t.Fatalf("got %v, %v, want %v:\n%s", found, err, wantFound, &out)
	}
	for _, want := range wantOutput {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
	if got := entriesOf(t, dir); found && !slices.Equal(got, kubernetesPrograms) || !found && len(got) > 0 {
		t.Errorf("the folder has %v", got)
	}
}

func TestSourcesAreInOrder(t *testing.T) {
	t.Setenv("KUBEBUILDER_ASSETS", t.TempDir())
	t.Setenv("PATH", folderWith(t, "", "conda", "micromamba", "kube-apiserver"))
	for platform, want := range map[string]string{
		"linux/amd64":   "KUBEBUILDER_ASSETS, PATH, micromamba, conda, its release",
		"linux/s390x":   "KUBEBUILDER_ASSETS, PATH, its release",
		"freebsd/amd64": "KUBEBUILDER_ASSETS, PATH",
	} {
		var names []string
		for _, source := range sources("v"+condaPackages["linux/amd64"].version, platform) {
			names = append(names, source.name)
		}
		if got := strings.Join(names, ", "); got != want {
			t.Errorf("%s: got %s, want %s", platform, got, want)
		}
	}
}

func TestInstalledSources(t *testing.T) {
	for name, c := range map[string]struct {
		content  string
		programs []string
		want     string
	}{
		"another patch release": {versionScript("v1.33.0"), kubernetesPrograms, "Got Kubernetes from KUBEBUILDER_ASSETS"},
		"another minor release": {versionScript("v1.3.3"), kubernetesPrograms, `kube-apiserver is "Kubernetes v1.3.3", not Kubernetes v1.33.x`},
		"envtest's":             {versionScript(testVersion), []string{"etcd", "kube-apiserver"}, "kube-controller-manager"},
		"another system's":      {"#!/missing\n", kubernetesPrograms, "kube-apiserver does not run here"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("KUBEBUILDER_ASSETS", folderWith(t, c.content, c.programs...))
			t.Setenv("PATH", t.TempDir())
			usable := strings.HasPrefix(c.want, "Got")
			expectFetch(t, installedSources(), usable, c.want)
			if !usable {
				t.Setenv("PATH", folderWith(t, versionScript(testVersion), kubernetesPrograms...))
				expectFetch(t, installedSources(), true, c.want, "Got Kubernetes from PATH")
			}
		})
	}
}

func TestCondaInstallsPinnedPackage(t *testing.T) {
	pinned := condaPackage{version: "1.33.4", build: "h1_0", sha256: "aa"}
	client := func(sum string) string {
		return fmt.Sprintf(`#!/bin/sh
case "$*" in *"--override-channels --channel conda-forge kubernetes-server=1.33.4=h1_0") ;; *) echo "wrong arguments: $*"; exit 2 ;; esac
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/conda-meta" && cp -R %q "$2/bin"
echo '{"sha256": "%s"}' >"$2/conda-meta/kubernetes-server-1.33.4-h1_0.json"
`, folderWith(t, versionScript(testVersion), kubernetesPrograms...), sum)
	}
	for name, c := range map[string]struct{ script, want string }{
		"the package":     {client("aa"), "Got Kubernetes from mamba"},
		"another package": {client("bb"), `has the SHA-256 "bb", not "aa"`},
		"no checksum":     {client(""), `has the SHA-256 "", not "aa"`},
		"no channel":      {"#!/bin/sh\necho cannot connect >&2; exit 1", "cannot connect"},
		"no installation": {"#!/bin/sh\n", "conda-meta"},
	} {
		t.Run(name, func(t *testing.T) {
			mamba := pinned.source(filepath.Join(folderWith(t, c.script, "mamba"), "mamba"), time.Minute)
			expectFetch(t, []source{mamba}, strings.HasPrefix(c.want, "Got"), c.want)
		})
	}
}

func TestCondaStallTimeout(t *testing.T) {
	client := filepath.Join(folderWith(t, "#!/bin/sh\nsleep 3600", "conda"), "conda")
	expectFetch(t, []source{condaPackage{}.source(client, 50*time.Millisecond)}, false, "no data for 50ms")
	if hasDownloads(folderWith(t, "{}", "state")) || !hasDownloads(folderWith(t, strings.Repeat("x", 2<<10), "index", "z")) {
		t.Error("downloads are not distinguished from notes")
	}
}

func TestReleaseDownloadIsAtomic(t *testing.T) {
	script := versionScript(testVersion)
	hang := func(w http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	send := func(text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) }
	}
	for name, c := range map[string]struct {
		file    string
		handler http.HandlerFunc
		stall   time.Duration
		want    string
	}{
		"the release":     {want: "Got Kubernetes from its release"},
		"a changed file":  {file: "kube-scheduler", handler: send(script + "\n"), want: "its SHA-256 is "},
		"a missing file":  {file: "kube-scheduler", handler: http.NotFound, want: "404 Not Found"},
		"no checksum":     {file: "kube-scheduler.sha256", handler: http.NotFound, want: "kube-scheduler.sha256: 404 Not Found"},
		"a login page":    {file: "kube-apiserver.sha256", handler: send("<html>"), want: "is not a SHA-256"},
		"a silent server": {file: "kube-apiserver.sha256", handler: hang, stall: 50 * time.Millisecond, want: "no data for 50ms"},
		"a stalled file": {file: "kube-apiserver", stall: 50 * time.Millisecond, want: "no data for 50ms", handler: func(w http.ResponseWriter, r *http.Request) {
			send("#!")(w, r)
			w.(http.Flusher).Flush()
			hang(w, r)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch file := path.Base(r.URL.Path); {
				case file == c.file:
					c.handler(w, r)
				case path.Ext(file) == ".sha256":
					fmt.Fprintf(w, "%x\n", sha256.Sum256([]byte(script)))
				default:
					send(script)(w, r)
				}
			}))
			defer server.Close()
			expectFetch(t, []source{release{url: server.URL, stall: cmp.Or(c.stall, time.Minute)}.source()}, c.handler == nil, c.want)
		})
	}
}

func TestInterruptionTriesNoFurtherSource(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	calls := 0
	interrupted := source{name: "a test", fetch: func(context.Context, *progress, string) error {
		calls++
		cancel()
		return ctx.Err()
	}}
	_, err := fetchKubernetes(ctx, io.Discard, []source{interrupted, interrupted}, testVersion, t.TempDir())
	if !errors.Is(err, context.Canceled) || calls != 1 {
		t.Errorf("got %v after %d sources", err, calls)
	}
}

// The downloaded release must be the one that would be compiled.
func TestCondaPackagesMatchGoMod(t *testing.T) {
	root, err := Root()
	if err != nil {
		t.Fatal(err)
	}
	module, err := moduleInfo(t.Context(), root, "k8s.io/kubernetes")
	if err != nil {
		t.Fatal(err)
	}
	for platform, pinned := range condaPackages {
		if "v"+pinned.version != module.Version {
			t.Errorf("for %s it is %s, and go.mod requires %s", platform, pinned.version, module.Version)
		}
	}
	programs, err := (goTool{dir: root}).run(t.Context(), append([]string{"list", "-f", "{{.Name}}"}, kubernetesPackages()...)...)
	if err != nil || programs != strings.Repeat("main\n", len(kubernetesPrograms)) {
		t.Errorf("the packages are %q: %v", programs, err)
	}
}

func TestStampVersion(t *testing.T) {
	got := stampVersion("v1.36.1")
	for _, want := range []string{"gitVersion=v1.36.1", "gitMajor=1", "gitMinor=36"} {
		if !strings.Contains(got, "-X k8s.io/component-base/version."+want) {
			t.Errorf("flags lack %s: %s", want, got)
		}
	}
}
