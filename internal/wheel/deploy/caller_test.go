package deploy

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/repo"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestMain(m *testing.M) {
	workers.Serve()
	os.Exit(m.Run())
}

func TestDependenciesUseCallerCredentials(t *testing.T) {
	served, home := t.TempDir(), t.TempDir()
	for _, version := range []string{"1.0.0", "1.1.0", "2.0.0"} {
		_, err := chartutil.Save(&chart.Chart{Metadata: &chart.Metadata{APIVersion: "v2", Name: "db", Version: version}}, served)
		testkit.Must(t, err)
	}
	index, err := repo.IndexDirectory(served, "")
	testkit.Must(t, err)
	testkit.Must(t, index.WriteFile(filepath.Join(served, "index.yaml"), 0o600))
	charts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if _, password, _ := request.BasicAuth(); password != "s3cret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		http.FileServer(http.Dir(served)).ServeHTTP(w, request)
	}))
	defer charts.Close()
	bases, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, bases.Stop()) })
	url, err := bases.Create(t.Context(), "bases")
	testkit.Must(t, err)
	commit, err := bases.Commit(t.Context(), "bases", "Add a base", map[string]string{"kustomization.yaml": "configMapGenerator: [{name: a}]"})
	testkit.Must(t, err)

	for name, text := range map[string]string{
		"repositories.yaml":          fmt.Sprintf("repositories: [{name: stable, url: '%s', username: ann, password: s3cret}]", charts.URL),
		"web/Chart.yaml":             "{apiVersion: v2, name: web, version: 1.0.0, dependencies: [{name: db, version: 1.x, repository: '@stable'}]}",
		"overlay/kustomization.yaml": "resources: ['" + url + "?ref=main']",
		"package/kustomization.yaml": "resources: ['" + url + "?ref=main']",
		"package/Kptfile":            "{apiVersion: kpt.dev/v1, kind: Kptfile, metadata: {name: a}}",
	} {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(home, name)), 0o700), os.WriteFile(filepath.Join(home, name), []byte(text), 0o600))
	}
	t.Setenv("HELM_REPOSITORY_CONFIG", filepath.Join(home, "repositories.yaml"))
	t.Setenv("HELM_REPOSITORY_CACHE", home)
	testkit.Must(t, index.WriteFile(filepath.Join(home, "stable-index.yaml"), 0o600)) // as helm repo add does
	rangeOfChart, branch := "Resolved: chart db 1.x is 1.1.0, from "+charts.URL, fmt.Sprintf("Resolved: main of %s is commit %.7s", url, commit)
	for _, test := range []struct {
		source     Source
		line, file string
	}{
		{Source{Path: filepath.Join(home, "web")}, rangeOfChart, "chart/charts/db-1.1.0.tgz"},
		{Source{Chart: RemoteChart{Name: "db", Repository: charts.URL, Version: "1.x", Access: Access{Username: "ann", Password: "s3cret"}}}, rangeOfChart, chartFile},
		{Source{Path: filepath.Join(home, "overlay")}, branch, "kustomization.yaml"},
		{Source{Path: filepath.Join(home, "package")}, branch, "kustomization.yaml"},
	} {
		d := &Deployment{}
		notDelivered, _, err := d.Load(t.Context(), test.source, "web")
		testkit.Must(t, err)
		set, err := manifestset.Of(t.Context(), d.Files)
		testkit.Must(t, err)
		if got := strings.Join(Resolutions(d.Files), "\n"); got != test.line || d.Files[test.file] == "" || len(set.Objects) != 1 || len(notDelivered)+len(set.Notices) > 0 {
			t.Errorf("%+v: got %q, the files %v, %d objects and the notices %v %v", test.source, got, d.Files.Paths(), len(set.Objects), notDelivered, set.Notices)
		}
	}
	if _, err := os.Stat(filepath.Join(home, "web", "charts")); err == nil {
		t.Error("the user's chart was changed")
	}
}

func TestApplyDependencySecrets(t *testing.T) {
	const repository = "https://git.example.com/shop.git"
	source, err := (&Git{Repo: repository, DependencySecrets: []string{"oci://example.com/acme=registry"}}).applyTo(nil)
	testkit.Must(t, err)
	source, err = (&Git{Repo: repository}).applyTo(source)
	testkit.Must(t, err)
	if got := fmt.Sprint(source.Dependencies.Credentials); got != "[{oci://example.com/acme {registry}}]" {
		t.Errorf("the credentials are %s", got)
	}
	if source, err = (&Git{Repo: repository, DependencySecrets: []string{""}}).applyTo(source); err != nil || source.Dependencies != nil {
		t.Errorf("empty flag: got %+v, %v", source, err)
	}
	for _, pair := range []string{"registry", "https://example.com", "https://example.com="} {
		if _, err := (&Git{Repo: repository, DependencySecrets: []string{pair}}).applyTo(&v1alpha1.GitSource{}); !strings.Contains(fmt.Sprint(err), "URL=SECRET") {
			t.Errorf("%s: got %v", pair, err)
		}
	}
}

func TestRepoChangeClearsCommitStatusCredentials(t *testing.T) {
	const repository = "https://git.example.com/acme/shop.git"
	statuses := v1alpha1.CommitStatusSpec{Provider: v1alpha1.ProviderGitea, APIURL: "https://git.example.com/api/v1", SecretRef: &packagev1alpha1.SecretRef{Name: "git"}}
	for repo, keeps := range map[string]bool{repository: true, "https://other.example.com/acme/shop.git": false} {
		source, err := (&Git{Repo: repo}).applyTo(&v1alpha1.GitSource{Repo: repository, CommitStatus: &statuses})
		testkit.Must(t, err)
		if got := source.CommitStatus; got.Provider != statuses.Provider || (got.SecretRef != nil) != keeps || (got.APIURL != "") != keeps {
			t.Errorf("%s: got %+v", repo, got)
		}
	}
}
