package helm_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distribution/distribution/v3/configuration"
	_ "github.com/distribution/distribution/v3/registry/auth/htpasswd"
	"github.com/distribution/distribution/v3/registry/handlers"
	_ "github.com/distribution/distribution/v3/registry/storage/driver/inmemory"
	"golang.org/x/crypto/bcrypt"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/registry"
	"helm.sh/helm/v3/pkg/repo"
	"oras.land/oras-go/v2/registry/remote/auth"

	"wheelwright.dev/wheelwright/agent/helm"
)

// ociRegistry is a real OCI registry on loopback.
type ociRegistry struct {
	host, chart, user, password string
}

func newRegistry(t *testing.T, user, password string) *ociRegistry {
	t.Helper()
	config := &configuration.Configuration{}
	config.Storage = configuration.Storage{"inmemory": configuration.Parameters{}}
	config.Log.AccessLog.Disabled = true
	if user != "" {
		hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "htpasswd")
		if err := os.WriteFile(path, fmt.Appendf(nil, "%s:%s\n", user, hash), 0o600); err != nil {
			t.Fatal(err)
		}
		config.Auth = configuration.Auth{"htpasswd": configuration.Parameters{"realm": "test", "path": path}}
	}
	app := handlers.NewApp(t.Context(), config)
	server := httptest.NewServer(app)
	t.Cleanup(func() {
		server.Close()
		_ = app.Shutdown()
	})
	host := server.Listener.Addr().String()
	return &ociRegistry{host: host, chart: "oci://" + host + "/charts/shop", user: user, password: password}
}

// push uses Helm's own client.
func (r *ociRegistry) push(t *testing.T, chrt *chart.Chart) {
	t.Helper()
	authorizer := auth.Client{
		Client:     &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
		Credential: auth.StaticCredential(r.host, auth.Credential{Username: r.user, Password: r.password}),
	}
	client, err := registry.NewClient(registry.ClientOptPlainHTTP(), registry.ClientOptAuthorizer(authorizer))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.Push(pack(t, chrt), strings.TrimPrefix(r.chart, "oci://")+":"+chrt.Metadata.Version); err != nil {
		t.Fatal(err)
	}
}

func TestInstallFromRegistry(t *testing.T) {
	s, oci := newSpoke(t), newRegistry(t, "", "")
	oci.push(t, newChart("1.0.0+build"))
	s.withPlainHTTP(oci.host)
	returns := s.must(helm.Install, "create", map[string]any{"chart": oci.chart, "version": "1.0.0+build"})
	if returns["chartVersion"] != "1.0.0+build" {
		t.Errorf("got %v", returns)
	}
	s.refuses(helm.Install, "no version", map[string]any{"chart": oci.chart}, "needs a version")
	if _, err := s.finish(helm.Install, "none", map[string]any{"chart": oci.chart, "version": "3.0.0"}); err == nil {
		t.Error("installing a missing version succeeded")
	}
}

func TestRegistryCredentials(t *testing.T) {
	s, oci := newSpoke(t), newRegistry(t, "reader", "p4ssw0rd")
	oci.push(t, newChart("1.0.0"))
	s.withPlainHTTP(oci.host)
	parameters := map[string]any{"chart": oci.chart, "version": "1.0.0"}
	if _, err := s.finish(helm.Install, "create", parameters); err == nil {
		t.Error("the install succeeded without credentials")
	}
	s.secret("credentials", map[string]string{"username": "reader", "password": "p4ssw0rd"})
	parameters["credentialsSecretRef"] = map[string]any{"name": "credentials"}
	s.must(helm.Install, "create", parameters)
}

func TestIndexWithOCIReferences(t *testing.T) {
	t.Parallel()
	s, public, private := newSpoke(t), newRegistry(t, "", ""), newRegistry(t, "reader", "p4ssw0rd")
	chrt := newChart("1.0.0+build")
	public.push(t, chrt)
	private.push(t, chrt)
	s.secret("credentials", map[string]string{"username": "reader", "password": "p4ssw0rd"})
	repository := newServer(t, false)
	home := repository.Listener.Addr().String()
	repository.handler = func(w http.ResponseWriter, request *http.Request) bool { // the repository's host is a registry too
		if strings.HasPrefix(request.URL.Path, "/v2/") {
			httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: private.host}).ServeHTTP(w, request)
		}
		return strings.HasPrefix(request.URL.Path, "/v2/")
	}
	s.withPlainHTTP(home, public.host, private.host)
	for _, test := range []struct{ name, url, digest, failure string }{
		{name: "a tag", url: public.chart + ":1.0.0_build"},
		{name: "no tag", url: public.chart},
		{name: "the repository's host", url: "oci://" + home + "/charts/shop:1.0.0+build"},
		{name: "another host gets no credentials", url: private.chart, failure: "refers to " + private.chart},
		{name: "another digest", url: public.chart, digest: digest(nil), failure: "does not match"},
		{name: "no reference", url: "oci://" + public.host, failure: "invalid oci:// URL"},
	} {
		repository.index(t, &repo.IndexFile{APIVersion: "v1", Entries: map[string]repo.ChartVersions{
			"shop": {{Metadata: chrt.Metadata, URLs: []string{test.url}, Digest: test.digest}},
		}})
		_, err := s.finish(helm.Install, test.name, map[string]any{
			"chart": "shop", "repository": repository.URL, "credentialsSecretRef": map[string]any{"name": "credentials"},
		})
		if (err == nil) != (test.failure == "") || err != nil && !strings.Contains(err.Error(), test.failure) {
			t.Errorf("%s: got %v, want %q", test.name, err, test.failure)
		}
	}
}
