package helm_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// retries runs one attempt and requires a RetryError that contains text.
func (s *spoke) retries(action, changeID string, parameters map[string]any, text string) *workflow.RetryError {
	s.t.Helper()
	_, err := s.finish(action, changeID, parameters)
	var retry *workflow.RetryError
	if !errors.As(err, &retry) || !strings.Contains(err.Error(), text) {
		s.t.Fatalf("%s returned %v (%[2]T), want a RetryError with %q", action, err, text)
	}
	return retry
}

// recovers polls an action until it is done, and tolerates only RetryErrors.
func (s *spoke) recovers(action, changeID string, parameters map[string]any) {
	s.t.Helper()
	testkit.Until(s.t, time.Minute, action+" recovers", func() string {
		outcome, err := s.call(action, changeID, parameters)
		if err != nil && !errors.As(err, new(*workflow.RetryError)) {
			s.t.Fatalf("%s returned %v", action, err)
		}
		if err != nil || !outcome.Done {
			return fmt.Sprint(outcome.Message, err)
		}
		return ""
	})
}

// retryOnlyOnEvents makes the backoff so long that only watch events trigger a retry.
func (s *spoke) retryOnlyOnEvents() {
	s.helm.RetryEvery(time.Hour)
	s.helm.NewMonitor(identity.Actor{Client: spokeClient, Config: spokeConfig}, s.processes)
}

// allow makes the Component impersonate a restricted account, and grants it verbs on a core resource.
func (s *spoke) allow(resource string, verbs ...string) {
	s.t.Helper()
	s.config.Impersonate = rest.ImpersonationConfig{UserName: "limited", Groups: []string{"system:authenticated"}}
	name := metav1.ObjectMeta{Namespace: s.component.Namespace, Name: strings.ToLower(rand.Text())}
	testkit.Must(s.t, spokeClient.Create(s.t.Context(), &rbacv1.Role{
		ObjectMeta: name, Rules: []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{resource}, Verbs: verbs}},
	}))
	testkit.Must(s.t, spokeClient.Create(s.t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name.Name},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "limited"}},
	}))
}

func (s *spoke) cache() []corev1.Secret {
	s.t.Helper()
	secrets := &corev1.SecretList{}
	testkit.Must(s.t, spokeClient.List(s.t.Context(), secrets,
		client.InNamespace(s.component.Namespace), client.MatchingFields{"type": "wheelwright.dev/chart-cache"}))
	return secrets.Items
}

func template(name, text string) *chart.File {
	return &chart.File{Name: "templates/" + name + ".yaml", Data: []byte(text)}
}

// runCounter is a hook that counts its runs.
func runCounter(hookEvent string) *chart.File {
	return template("runs", `apiVersion: v1
kind: ConfigMap
metadata: {name: runs, annotations: {helm.sh/hook: "`+hookEvent+`", helm.sh/hook-weight: "-1"}}
data:
  count: "{{ dig "data" "count" "0" (lookup "v1" "ConfigMap" .Release.Namespace "runs") | add1 }}"
`)
}

func TestRetryDelays(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		waits  int
		header string
		want   time.Duration
	}{
		{0, "", time.Second}, {3, "soon", 8 * time.Second}, {1000, "-5", 5 * time.Minute}, {1000, "1", 5 * time.Minute},
		{0, "3600", time.Hour}, {0, "18446744073709551615", 6 * time.Hour},
		{0, now.Add(time.Hour).Format(http.TimeFormat), time.Hour}, {0, now.Add(-time.Hour).Format(http.TimeFormat), time.Second},
	} {
		if got := helm.RetryDelay(test.waits, helm.ParseRetryAfter(test.header, now)); got < test.want || got > test.want*5/4 {
			t.Errorf("after %d waits and Retry-After %q, the delay is %s, want %s and some jitter", test.waits, test.header, got, test.want)
		}
	}
}

func TestDownloadHonorsRetryAfter(t *testing.T) {
	t.Parallel()
	for _, isRegistry := range []bool{false, true} {
		s, server := newSpoke(t), newServer(t, false)
		server.handler = func(w http.ResponseWriter, _ *http.Request) bool {
			w.Header().Set("Retry-After", "7200")
			w.WriteHeader(http.StatusTooManyRequests)
			return true
		}
		s.withPlainHTTP(server.host())
		parameters := map[string]any{"chart": "shop", "repository": server.URL, "version": "1.0.0", "managed": true}
		if isRegistry {
			parameters["chart"], parameters["repository"] = "oci://"+server.host()+"/shop", ""
		}
		for range 3 {
			if retry := s.retries(helm.Upgrade, "install", parameters, "429"); retry.After < time.Hour {
				t.Errorf("the next try is in %s", retry.After)
			}
		}
		if requests := server.requests.Load(); requests != 1 {
			t.Errorf("the server got %d requests", requests)
		}
	}
}

func TestDownloadRetriesAreUnlimited(t *testing.T) {
	t.Parallel()
	s, server := newSpoke(t), newServer(t, false, newChart("1.0.0"))
	var failures atomic.Int32
	server.handler = func(w http.ResponseWriter, _ *http.Request) bool {
		fails := failures.Add(1) <= 15
		if fails {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		return fails
	}
	s.withPlainHTTP(server.host())
	s.helm.RetryEvery(time.Millisecond)
	s.recovers(helm.Upgrade, "install", map[string]any{"chart": "shop", "repository": server.URL, "version": "1.0.0", "managed": true})
}

func TestNewCRDTriggersRetry(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	s.retryOnlyOnEvents()
	parameters := s.packaged(newChart("1.0.0", s.toy("v1", "")), nil)
	s.retries(helm.Upgrade, "install", parameters, "no matches for kind")
	s.serveToys("v1")
	s.recovers(helm.Upgrade, "install", parameters)
}

func TestGrantedPermissionTriggersRetry(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	s.retryOnlyOnEvents()
	s.allow("configmaps", "get", "create", "patch")
	parameters := s.packaged(newChart("1.0.0"), nil)
	s.retries(helm.Upgrade, "install", parameters, `cannot list resource "secrets"`)
	s.allow("secrets", "*")
	s.recovers(helm.Upgrade, "install", parameters)

	parameters = map[string]any{"managed": true}
	s.retries(helm.Uninstall, "delete", parameters, `cannot delete resource "configmaps"`)
	s.allow("configmaps", "*")
	s.recovers(helm.Uninstall, "delete", parameters)
	s.wantRecords("db")
}

func TestDisruptiveRetryWaitsForPermission(t *testing.T) {
	t.Parallel()
	for _, rollsBack := range []bool{false, true} {
		s := newSpoke(t)
		s.helm.RetryEvery(600 * time.Millisecond)
		s.allow("secrets", "*")
		s.allow("configmaps", "*")
		s.allow("serviceaccounts", "get")
		s.recovers(helm.Upgrade, "install", s.packaged(newChart("1.0.0"), nil))
		var dryRuns atomic.Int32
		s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return roundTripper(func(request *http.Request) (*http.Response, error) {
				if request.URL.Query().Has("dryRun") {
					dryRuns.Add(1)
				}
				return next.RoundTrip(request)
			})
		})
		account := template("account", "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: db}\n")
		parameters := s.packaged(newChart("2.0.0", runCounter("pre-upgrade"), account), map[string]any{"rollbackOnFailure": rollsBack})
		testkit.Until(t, waitTimeout, "the permission is checked again", func() string {
			if err := s.retries(helm.Upgrade, "upgrade", parameters, `cannot create resource "serviceaccounts"`); dryRuns.Load() < 3 {
				return err.Error()
			}
			return ""
		})
		s.allow("serviceaccounts", "*")
		s.recovers(helm.Upgrade, "upgrade", parameters)
		if runs := s.configMap("runs")["count"]; runs != "2" {
			t.Errorf("with rollbackOnFailure %v, the hook ran %s times, want once before the permission and once after", rollsBack, runs)
		}
	}
}

func TestFailureAfterHookCountsTowardRetries(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	_, err := s.finish(helm.Upgrade, "install", s.packaged(newChart("1.0.0", runCounter("pre-install"), invalidTemplate()), nil))
	if err == nil || errors.As(err, new(*workflow.RetryError)) || errors.As(err, new(*workflow.FailureError)) {
		t.Errorf("got %v (%[1]T), want an ordinary error", err)
	}
}

func TestChartCache(t *testing.T) {
	t.Parallel()
	noise := &chart.File{Name: "noise", Data: make([]byte, 1100<<10)} // for two Secrets
	_, _ = rand.Read(noise.Data)
	schemas, large := newServer(t, false), newChart("1.0.0", noise)
	schemas.files["any.json"], large.Schema = []byte(`{}`), fmt.Appendf(nil, `{"$ref":"%s/any.json"}`, schemas.URL)
	s, server := newSpoke(t), newServer(t, false, large, newChart("2.0.0"))
	s.options.PlainHTTPHosts = []string{server.host(), schemas.host()}
	deploy := func(version, size string, wantRequests int32, wantSecrets int) {
		t.Helper()
		s.restart()
		s.must(helm.Upgrade, size, map[string]any{
			"chart": "shop", "repository": server.URL, "version": version, "managed": true, "values": map[string]any{"size": size},
		})
		requests, got := server.requests.Swap(0)+schemas.requests.Swap(0), s.configMap("db-settings")
		if requests != wantRequests || len(s.cache()) != wantSecrets || got["size"] != size || got["version"] != version {
			t.Errorf("%s: %d requests and %d Secrets gave %v, want %d and %d", size, requests, len(s.cache()), got, wantRequests, wantSecrets)
		}
	}
	deploy("1.0.0", "first", 3, 2)
	deploy("1.0.0", "edited", 0, 2)
	deploy("2.0.0", "upgraded", 2, 1)
	damaged := s.cache()[0]
	damaged.Data["content"][len(damaged.Data["content"])/2]++
	testkit.Must(t, spokeClient.Update(t.Context(), &damaged))
	deploy("2.0.0", "damaged", 2, 1)
	if s.must(helm.Uninstall, "delete", map[string]any{"managed": true}); len(s.cache()) > 0 {
		t.Error("the cache outlives the release")
	}
}
