package fault

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/repo"
	"sigs.k8s.io/yaml"
)

const chartTemplate = `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-chart
data:
  size: {{ .Values.size | quote }}
`

// serveCharts runs a chart repository with one chart.
func serveCharts() (*httptest.Server, error) {
	dir, err := os.MkdirTemp(shared.dir, "charts-")
	if err != nil {
		return nil, err
	}
	shop := &chart.Chart{
		Metadata:  &chart.Metadata{APIVersion: "v2", Name: "shop", Version: "1.0.0"},
		Templates: []*chart.File{{Name: "templates/config.yaml", Data: []byte(chartTemplate)}},
	}
	packed, err := chartutil.Save(shop, dir)
	if err != nil {
		return nil, err
	}
	index := repo.NewIndexFile()
	if err := index.MustAdd(shop.Metadata, filepath.Base(packed), "", ""); err != nil {
		return nil, err
	}
	encoded, err := yaml.Marshal(index)
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "index.yaml"), encoded, 0o600); err != nil {
		return nil, err
	}
	return httptest.NewTLSServer(http.FileServer(http.Dir(dir))), nil
}

// notification is the payload of a notify step.
type notification struct {
	Component string `json:"component"`
	Event     string `json:"event"`
	Step      string `json:"step"`
	key       string
}

// receiver records notifications.
type receiver struct {
	server *httptest.Server

	mutex    sync.Mutex
	received []notification
	// hook, if set, controls whether and when to respond.
	hook func(respond func())
}

func newReceiver(t testing.TB) *receiver {
	t.Helper()
	r := &receiver{}
	r.server = httptest.NewServer(r)
	t.Cleanup(func() {
		r.server.CloseClientConnections()
		r.server.Close()
	})
	return r
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	received := notification{key: request.Header.Get("Idempotency-Key")}
	if err := json.NewDecoder(request.Body).Decode(&received); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.mutex.Lock()
	r.received = append(r.received, received)
	hook := r.hook
	r.mutex.Unlock()
	respond := func() { _, _ = w.Write([]byte("thanks")) }
	if hook == nil {
		respond()
		return
	}
	hook(respond)
}

// set installs a response hook, or removes it if nil.
func (r *receiver) set(hook func(respond func())) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hook = hook
}

// count returns the number of notifications for a Component's event, and checks that each step used a single
// idempotency key.
func (r *receiver) count(t testing.TB, component, event string) int {
	t.Helper()
	r.mutex.Lock()
	defer r.mutex.Unlock()
	count, keys := 0, map[string]string{}
	for _, n := range r.received {
		if n.Component != component || !strings.HasPrefix(n.Event, event) {
			continue
		}
		count++
		if known, ok := keys[n.Step]; ok && known != n.key {
			t.Errorf("step %s of %s's %s event was sent with the keys %s and %s", n.Step, component, event, known, n.key)
		}
		keys[n.Step] = n.key
	}
	return count
}
