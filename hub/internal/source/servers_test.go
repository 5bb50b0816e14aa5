package source

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/distribution/distribution/v3/configuration"
	"github.com/distribution/distribution/v3/registry/handlers"
	_ "github.com/distribution/distribution/v3/registry/storage/driver/inmemory"
	"github.com/sirupsen/logrus"
	"helm.sh/helm/v3/pkg/registry"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// chart renders one ConfigMap, whose name has the chart's name, its version and the value note.
func chart(name, version, more string) content.Files {
	return content.Files{
		"Chart.yaml":       fmt.Sprintf("apiVersion: v2\nname: %s\nversion: %s\n%s", name, version, more),
		"values.yaml":      "note: default",
		"templates/a.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Chart.Name }}-{{ .Chart.Version }}-{{ .Values.note }}"}}`,
	}
}

func inDir(dir string, files content.Files) content.Files {
	moved := content.Files{}
	for name, data := range files {
		moved[dir+"/"+name] = data
	}
	return moved
}

// site is a chart repository that also serves other files. A file that begins with "->" is a redirect.
type site struct {
	*httptest.Server

	mutex    sync.Mutex
	files    map[string]string
	entries  map[string][]string
	requests map[string]int
	// password is required unless it is empty. authorized counts the requests with credentials.
	password   string
	authorized int
}

func newSite(t *testing.T) *site {
	s := &site{files: map[string]string{}, entries: map[string][]string{}, requests: map[string]int{}}
	s.Server = httptest.NewServer(s)
	t.Cleanup(s.Close)
	return s
}

func (s *site) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	name := strings.TrimPrefix(request.URL.Path, "/")
	s.requests[name]++
	if request.Header.Get("Authorization") != "" {
		s.authorized++
	}
	data, found := s.files[name]
	target, isRedirect := strings.CutPrefix(data, "->")
	switch _, password, _ := request.BasicAuth(); {
	case s.password != "" && password != s.password:
		w.WriteHeader(http.StatusUnauthorized)
	case !found:
		w.WriteHeader(http.StatusNotFound)
	case isRedirect:
		http.Redirect(w, request, target, http.StatusFound)
	default:
		_, _ = w.Write([]byte(data))
	}
}

// locked calls do with the mutex held.
func (s *site) locked(do func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	do()
}

// put replaces a file and returns its old content.
func (s *site) put(name, data string) (before string) {
	s.locked(func() { before, s.files[name] = s.files[name], data })
	return before
}

func (s *site) count(name string) (count int) {
	s.locked(func() { count = s.requests[name] })
	return count
}

func (s *site) publish(t *testing.T, name, version string, files content.Files) {
	archive, err := helmchart.Pack(files)
	testkit.Must(t, err)
	s.locked(func() {
		file := name + "-" + version + ".tgz"
		s.files[file] = string(archive)
		s.entries[name] = append(s.entries[name], fmt.Sprintf("{name: %s, version: %s, urls: [%s], digest: '%x'}", name, version, file, sha256.Sum256(archive)))
		index := "apiVersion: v1\nentries:\n"
		for name, versions := range s.entries {
			index += fmt.Sprintf("  %s: [%s]\n", name, strings.Join(versions, ", "))
		}
		s.files["index.yaml"] = index
	})
}

// newRegistry returns the host of a real OCI registry, with some versions of the chart charts/cache.
func newRegistry(t *testing.T, versions ...string) string {
	logrus.SetOutput(io.Discard) // silence the registry
	config := &configuration.Configuration{Storage: configuration.Storage{"inmemory": configuration.Parameters{}}}
	config.Log.AccessLog.Disabled = true
	app := handlers.NewApp(t.Context(), config)
	server := httptest.NewServer(app)
	t.Cleanup(func() {
		server.Close()
		_ = app.Shutdown()
	})
	client, err := registry.NewClient(registry.ClientOptPlainHTTP(), registry.ClientOptCredentialsFile(t.TempDir()+"/config.json"))
	testkit.Must(t, err)
	host := server.Listener.Addr().String()
	for _, version := range versions {
		archive, err := helmchart.Pack(chart("cache", version, ""))
		testkit.Must(t, err)
		_, err = client.Push(archive, host+"/charts/cache:"+version)
		testkit.Must(t, err)
	}
	return host
}
