package helm_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
	"helm.sh/helm/v3/pkg/storage"
	"helm.sh/helm/v3/pkg/storage/driver"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/background"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// waitTimeout only catches hangs. With the race detector on a busy machine, one step with a large chart can take over a
// minute.
const waitTimeout = 5 * time.Minute

// spoke is a test fixture with one Component, its namespace, and an agent.
type spoke struct {
	t         *testing.T
	component workflow.Component
	options   helm.Options
	pool      *background.Pool
	helm      *helm.Helm
	processes *evaluate.Evaluator
	config    *rest.Config
	// charts is a directory that the operator allows.
	charts string
	// archive is the chart that is delivered with the Component, if any.
	archive func(context.Context) ([]byte, error)
}

func newSpoke(t *testing.T) *spoke {
	t.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := spokeClient.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	s := &spoke{
		t: t, charts: t.TempDir(), config: rest.CopyConfig(spokeConfig), processes: processes,
		component: workflow.Component{Namespace: namespace.Name, Name: "db", UID: types.UID("uid-of-" + namespace.Name)},
	}
	s.options.ChartDirectories = []string{s.charts}
	s.restart()
	t.Cleanup(func() { s.pool.Close() })
	return s
}

// restart replaces the agent, dropping all in-memory state.
func (s *spoke) restart() {
	if s.pool != nil {
		s.pool.Close()
	}
	s.config = rest.CopyConfig(spokeConfig)
	s.pool = background.New(4)
	s.helm = helm.New(s.pool, s.processes, keyedhash.New([]byte("a key of tests")), s.options)
}

// withAccount makes the Component impersonate an unrestricted account.
func (s *spoke) withAccount() {
	s.config.Impersonate = rest.ImpersonationConfig{UserName: "deployer", Groups: []string{"system:masters"}}
}

func (s *spoke) identity(changeID, step string) workflow.Identity {
	return workflow.Identity{Component: s.component, ChangeID: changeID, Step: step}
}

// call invokes an action once, as a reconcile does.
func (s *spoke) call(action, changeID string, parameters map[string]any) (workflow.Outcome, error) {
	s.t.Helper()
	return s.helm.Actions()[action](s.t.Context(), workflow.Request{
		Identity: s.identity(changeID, action), Parameters: parameters, Client: spokeClient, Config: s.config, Chart: s.archive,
	})
}

// finish polls an action until it is done or has failed.
func (s *spoke) finish(action, changeID string, parameters map[string]any) (map[string]any, error) {
	s.t.Helper()
	var returns map[string]any
	var failure error
	testkit.Until(s.t, waitTimeout, action+" ends", func() string {
		outcome, err := s.call(action, changeID, parameters)
		returns, failure = outcome.Returns, err
		if err == nil && !outcome.Done {
			return outcome.Message
		}
		return ""
	})
	return returns, failure
}

// must runs an action and requires it to succeed.
func (s *spoke) must(action, changeID string, parameters map[string]any) map[string]any {
	s.t.Helper()
	returns, err := s.finish(action, changeID, parameters)
	if err != nil {
		s.t.Fatalf("%s: %v", action, err)
	}
	return returns
}

// refuses runs an action and requires a permanent error that contains all words.
func (s *spoke) refuses(action, changeID string, parameters map[string]any, words ...string) {
	s.t.Helper()
	_, err := s.finish(action, changeID, parameters)
	if final := (*workflow.FailureError)(nil); !errors.As(err, &final) {
		s.t.Fatalf("%s returned %v, want a permanent failure", action, err)
	}
	for _, word := range words {
		if !strings.Contains(err.Error(), word) {
			s.t.Errorf("the error is %q, want %q in it", err, word)
		}
	}
}

// records returns the revisions of a release in the form "1 deployed".
func (s *spoke) records(name string) []string {
	s.t.Helper()
	var list []string
	for _, record := range s.history(name) {
		list = append(list, fmt.Sprintf("%d %s", record.Version, record.Info.Status))
	}
	return list
}

func (s *spoke) wantRecords(name string, want ...string) {
	s.t.Helper()
	if got := s.records(name); strings.Join(got, ", ") != strings.Join(want, ", ") {
		s.t.Errorf("revisions of %s are %q, want %q", name, got, want)
	}
}

func (s *spoke) history(name string) []*release.Release {
	s.t.Helper()
	history, err := s.storage().History(name)
	if errors.Is(err, driver.ErrReleaseNotFound) {
		return nil
	}
	if err != nil {
		s.t.Fatal(err)
	}
	releaseutil.SortByRevision(history)
	return history
}

// storage returns Helm's plain release storage.
func (s *spoke) storage() *storage.Storage {
	s.t.Helper()
	clients, err := kubernetes.NewForConfig(spokeConfig)
	if err != nil {
		s.t.Fatal(err)
	}
	secrets := driver.NewSecrets(clients.CoreV1().Secrets(s.component.Namespace))
	secrets.Log = func(string, ...any) {}
	return storage.Init(secrets)
}

// configMap returns the data of a ConfigMap, or nil if it does not exist.
func (s *spoke) configMap(name string) map[string]string {
	s.t.Helper()
	config := &corev1.ConfigMap{}
	err := spokeClient.Get(context.Background(), client.ObjectKey{Namespace: s.component.Namespace, Name: name}, config)
	if client.IgnoreNotFound(err) != nil {
		s.t.Fatal(err)
	}
	if err != nil {
		return nil
	}
	if config.Data == nil {
		return map[string]string{}
	}
	return config.Data
}

func (s *spoke) createConfigMap(name string, data map[string]string) {
	s.t.Helper()
	config := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: name}, Data: data}
	if err := spokeClient.Create(s.t.Context(), config); err != nil {
		s.t.Fatal(err)
	}
}

func (s *spoke) secret(name string, data map[string]string) {
	s.t.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: name}, StringData: data}
	if err := spokeClient.Create(s.t.Context(), secret); err != nil {
		s.t.Fatal(err)
	}
}

const settings = `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  size: {{ .Values.size | quote }}
  version: {{ .Chart.Version }}
  kind: {{ if .Release.IsUpgrade }}upgrade{{ else }}install{{ end }}
`

const extra = `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-extra
`

// newChart returns a chart with two ConfigMaps and notes.
func newChart(version string, more ...*chart.File) *chart.Chart {
	chrt := &chart.Chart{
		Metadata: &chart.Metadata{APIVersion: "v2", Name: "shop", Version: version, AppVersion: "app-" + version},
		Values:   map[string]any{"size": "small"},
		Templates: []*chart.File{
			{Name: "templates/settings.yaml", Data: []byte(settings)},
			{Name: "templates/extra.yaml", Data: []byte(extra)},
			{Name: "templates/NOTES.txt", Data: []byte("thanks for {{ .Chart.Version }}")},
		},
	}
	chrt.Raw = []*chart.File{{Name: "values.yaml", Data: []byte("size: small\n")}}
	for _, file := range more {
		if strings.HasPrefix(file.Name, "templates/") {
			chrt.Templates = append(chrt.Templates, file)
		} else {
			chrt.Files = append(chrt.Files, file)
		}
	}
	return chrt
}

// withoutExtra is like newChart, but omits the second ConfigMap.
func withoutExtra(version string, more ...*chart.File) *chart.Chart {
	chrt := newChart(version, more...)
	chrt.Templates = append(chrt.Templates[:1], chrt.Templates[2:]...)
	return chrt
}

// save writes a chart to the allowed directory, and returns its relative path.
func (s *spoke) save(chrt *chart.Chart) string {
	s.t.Helper()
	folder := filepath.Join(s.charts, chrt.Metadata.Version)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		s.t.Fatal(err)
	}
	if err := chartutil.SaveDir(chrt, folder); err != nil {
		s.t.Fatal(err)
	}
	return filepath.Join(chrt.Metadata.Version, chrt.Name())
}

// pack returns a chart as an archive.
func pack(t *testing.T, chrt *chart.Chart) []byte {
	t.Helper()
	path, err := chartutil.Save(chrt, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }

func digest(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }
