package source

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// downloadFixture is a hub that follows one repository, and may download from some servers.
type downloadFixture struct {
	*Reconciler
	t   *testing.T
	tip head
}

func newDownloadFixture(t *testing.T, files []content.Files, servers ...string) *downloadFixture {
	all := content.Files{}
	for _, group := range files {
		maps.Copy(all, group)
	}
	r, tip := serve(t, all)
	r.hosts, r.downloads = &dependency.Hosts{}, dependency.NewCache()
	for _, server := range servers {
		testkit.Must(t, r.hosts.Set(server))
	}
	scheme := runtime.NewScheme()
	testkit.Must(t, corev1.AddToScheme(scheme), packagev1alpha1.AddToScheme(scheme))
	r.hubClient = fake.NewClientBuilder().WithScheme(scheme).WithObjects(
		&packagev1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Name: "default"}},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "login"}, Data: map[string][]byte{"username": []byte("ann"), "password": []byte("s3cret")}},
	).Build()
	r.hubReader = r.hubClient
	return &downloadFixture{r, t, tip}
}

// build builds a directory as after a new poll. It also returns an invalid commit as an error.
func (d *downloadFixture) build(f *facts) (content.Files, error) {
	f.state.listed, f.state.build = time.Now(), nil
	files, err := d.read(d.t.Context(), f, d.tip)
	if err == nil {
		err = f.state.build.invalid
	}
	return files, err
}

func (d *downloadFixture) files(directory string) content.Files {
	d.t.Helper()
	files, err := d.build(gitFacts(changev1alpha1.GitSource{Directory: directory}))
	testkit.Must(d.t, err)
	return files
}

// delivered returns the sorted names of the objects of a part. It needs no server.
func delivered(t *testing.T, files content.Files, part manifestset.Part) string {
	t.Helper()
	selected, err := manifestset.Select(t.Context(), files, part)
	testkit.Must(t, err)
	objects := selected.Objects
	if selected.Chart != "" {
		chart, err := helmchart.FromPackage(selected.Files, selected.Chart)
		testkit.Must(t, err)
		text, err := helmchart.Template{}.Render(chart)
		testkit.Must(t, err)
		objects, err = content.Parse("chart.yaml", text)
		testkit.Must(t, err)
	}
	var names []string
	for _, object := range objects {
		names = append(names, object.GetName())
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func resolved(files content.Files) string {
	var all []string
	for _, record := range dependency.Locked(files) {
		all = append(all, fmt.Sprintf("%s %s=%s %t", record.Name, record.Requested, record.Resolved, record.Followed))
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func configMap(name string) string {
	return "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}}"
}

func TestRecursiveChartDependencies(t *testing.T) {
	charts, registry := newSite(t), newRegistry(t, "1.0.0", "1.4.0", "2.0.0")
	dependsOn := func(name, version, more string) string {
		return fmt.Sprintf("- {name: %s, version: '%s', repository: '%s', %s}\n", name, version, charts.URL, more)
	}
	charts.publish(t, "db", "1.0.0", chart("db", "1.0.0", ""))
	charts.publish(t, "db", "1.1.0", chart("db", "1.1.0", ""))
	charts.publish(t, "queue", "3.0.0", chart("queue", "3.0.0", "dependencies:\n"+dependsOn("db", "1.0.0", "alias: nested"))) // packed without it
	d := newDownloadFixture(t, []content.Files{
		inDir("lib", chart("lib", "0.1.0", "dependencies:\n"+dependsOn("queue", "3.0.0", ""))),
		inDir("web", chart("web", "1.0.0", "dependencies:\n"+dependsOn("db", "1.x", "alias: one")+dependsOn("db", "1.x", "alias: two")+
			"- {name: lib, version: 0.1.0, repository: 'file://../lib'}\n- {name: cache, version: ^1, repository: 'oci://"+registry+"/charts'}")),
		inDir("locked", chart("locked", "1.0.0", "dependencies: [{name: db, version: 1.x, repository: '@stable'}]")),
		{"locked/Chart.lock": "dependencies:\n" + dependsOn("db", "1.0.0", "")},
		inDir("vendored", chart("vendored", "1.0.0", "dependencies: [{name: lib, version: 0.1.0}]")),
		inDir("vendored/charts/lib", chart("lib", "0.1.0", "dependencies:\n"+dependsOn("db", "1.0.0", ""))),
	}, charts.URL, "http://"+registry)

	const want = "cache-1.4.0-default lib-0.1.0-default nested-1.0.0-default one-1.1.0-default queue-3.0.0-default two-1.1.0-default web-1.0.0-default"
	web := d.files("web")
	if got := delivered(t, web, manifestset.Part{}); got != want {
		t.Errorf("web delivers %s", got)
	}
	if got := resolved(web); got != "cache ^1=1.4.0 true, db 1.0.0=1.0.0 false, db 1.x=1.1.0 true, queue 3.0.0=3.0.0 false" {
		t.Errorf("web records %s", got)
	}
	if d.files("web").Hash() != web.Hash() {
		t.Error("a second build differs")
	}
	staged := gitFacts(changev1alpha1.GitSource{})
	staged.space.Spec.Path = "web"
	files, err := d.build(staged)
	testkit.Must(t, err)
	if got := delivered(t, files, manifestset.Part{Path: "web"}); got != want {
		t.Errorf("as a part, web delivers %s", got)
	}
	files, err = d.build(gitFacts(changev1alpha1.GitSource{
		Directory: "locked", Dependencies: &changev1alpha1.DependencyAccess{Repositories: map[string]string{"stable": charts.URL}},
	}))
	testkit.Must(t, err)
	if got := resolved(files); got != "db 1.0.0=1.0.0 false" {
		t.Errorf("with a lock, it records %s", got)
	}
	if got := delivered(t, d.files("vendored"), manifestset.Part{}); got != "db-1.0.0-default lib-0.1.0-default vendored-1.0.0-default" {
		t.Errorf("vendored delivers %s", got)
	}
	for _, archive := range []string{"db-1.0.0.tgz", "db-1.1.0.tgz", "queue-3.0.0.tgz"} {
		if count := charts.count(archive); count != 1 {
			t.Errorf("%s was downloaded %d times", archive, count)
		}
	}
}

// newBases returns a git server with the repository bases, its address, and its first commit, which has the annotated tag v1.
func newBases(t *testing.T, files content.Files) (server *gitserver.Server, url, commit string) {
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, server.Stop()) })
	url, err = server.Create(t.Context(), "bases")
	testkit.Must(t, err)
	commit, err = server.Commit(t.Context(), "bases", "Add bases", files)
	testkit.Must(t, err)
	_, err = server.Git(t.Context(), "bases", "-c", "user.name=a", "-c", "user.email=a@example.com", "tag", "-a", "-m", "v1", "v1", commit)
	testkit.Must(t, err)
	return server, url, commit
}

func hostOf(url string) string { return url[:strings.LastIndex(url, "/")] }

func TestKustomizeRemoteBasesAndFiles(t *testing.T) {
	web := newSite(t)
	web.put("a.yaml", configMap("file"))
	web.put("download/latest/all", configMap("bare"))
	web.put("patch.yaml", "- {op: replace, path: /metadata/name, value: patched}")
	web.put("data.txt", "<html>")
	server, url, first := newBases(t, content.Files{
		"base/kustomization.yaml": "resources: [../common]", "common/kustomization.yaml": "resources: [a.yaml]", "common/a.yaml": configMap("old"),
		"common/unused.txt": "", "nested/kustomization.yaml": "resources: ['" + web.URL + "/download/latest/all']",
		"component/kustomization.yaml": "kind: Component\napiVersion: kustomize.config.k8s.io/v1alpha1\nnameSuffix: -c",
		"escape/kustomization.yaml":    "resources: [../../../../app/dev]",
	})
	second, err := server.Commit(t.Context(), "bases", "Rename", content.Files{
		"base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": configMap("new"),
	})
	testkit.Must(t, err)
	d := newDownloadFixture(t, []content.Files{{
		"app/dev/kustomization.yaml": "resources: ['" + url + "/base']",
		"app/prod/kustomization.yaml": fmt.Sprintf(`
resources: ['%[1]s//base?ref=v1', '%[1]s/nested?ref=%[2]s', '%[3]s/a.yaml']
components: ['%[1]s/component?ref=v1']
patches: [{path: '%[3]s/patch.yaml', target: {name: file}}]
configMapGenerator: [{name: data, files: ['a=%[3]s/data.txt'], options: {disableNameSuffixHash: true}}]`, url, first, web.URL),
		"escape/kustomization.yaml": "resources: ['" + url + "/escape?ref=v1']",
	}}, web.URL, hostOf(url))

	prod := d.files("app/prod")
	const want = "bare-c data-c old-c patched"
	if got := delivered(t, prod, manifestset.Part{}); got != want {
		t.Errorf("prod delivers %s", got)
	}
	if got := resolved(prod); !strings.Contains(got, " v1="+first+" false") || strings.Contains(got, "true") {
		t.Errorf("prod records %s", got)
	}
	if slices.ContainsFunc(prod.Paths(), func(name string) bool { return strings.HasSuffix(name, "unused.txt") }) {
		t.Errorf("the package has a file that no build reads: %v", prod.Paths())
	}
	staged := gitFacts(changev1alpha1.GitSource{Directory: "app"})
	staged.space.Spec.Workflow = &changev1alpha1.SpaceWorkflow{Stages: []changev1alpha1.WorkflowStage{
		{Name: "dev", Path: "dev", Target: &changev1alpha1.StageTarget{}}, {Name: "prod", Path: "prod", Target: &changev1alpha1.StageTarget{}},
	}}
	both, err := d.build(staged)
	testkit.Must(t, err)
	if got := delivered(t, both, manifestset.Part{Path: "dev"}) + ", " + delivered(t, both, manifestset.Part{Path: "prod"}); got != "new, "+want {
		t.Errorf("the stages deliver %s", got)
	}
	if got := resolved(both); !strings.Contains(got, " ="+second+" true") || web.count("a.yaml") != 1 {
		t.Errorf("the stages record %s, after %d downloads of a file", got, web.count("a.yaml"))
	}
	if _, err := d.build(gitFacts(changev1alpha1.GitSource{Directory: "escape"})); !strings.Contains(fmt.Sprint(err), "outside the repository") {
		t.Errorf("a remote base that leaves its repository returns %v", err)
	}

	// A branch is followed. A commit that changes nothing of the base changes no content.
	for _, name := range []string{"unrelated", "newer"} {
		before := staged.state.build
		files := content.Files{"base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": configMap("new"), "README.md": name}
		if name == "newer" {
			files["base/a.yaml"] = configMap(name)
		}
		_, err = server.Commit(t.Context(), "bases", name, files)
		testkit.Must(t, err)
		staged.state.listed = time.Now()
		hasMoved, err := d.fetcher(staged).HasMoved(t.Context(), before.dependencies)
		testkit.Must(t, err)
		_, err = d.build(staged)
		testkit.Must(t, err)
		if isChanged := staged.state.build.commit.ContentHash != before.commit.ContentHash; !hasMoved || isChanged != (name == "newer") {
			t.Errorf("after the commit %s, the branch has moved: %t, and the content has changed: %t", name, hasMoved, isChanged)
		}
	}
}

func TestKustomizeRendersChartsOnce(t *testing.T) {
	charts := newSite(t)
	db := chart("db", "1.0.0", "")
	maps.Copy(db, content.Files{
		"values-large.yaml":   "note: large",
		"crds/a.yaml":         configMap("crd"),
		"templates/test.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-test", annotations: {helm.sh/hook: test}}}`,
		"templates/b.yaml": `{apiVersion: v1, kind: Secret, stringData: {password: "{{ randAlphaNum 20 }}"},
  metadata: {name: "{{ .Release.Name }}-{{ .Release.Namespace }}-{{ .Capabilities.KubeVersion.Minor }}"}}`,
	})
	charts.publish(t, "db", "1.0.0", db)
	remote := "name: db, version: 1.0.0, skipTests: true, repo: '" + charts.URL + "', "
	generator := "{apiVersion: builtin, kind: HelmChartInflationGenerator, metadata: {name: a}, " + remote + "releaseName: gen, valuesFile: values.yaml}"
	d := newDownloadFixture(t, []content.Files{
		inDir("charts/lib", chart("lib", "0.1.0", "")),
		inDir("charts/own", chart("own", "1.0.0", "dependencies: [{name: lib, version: 0.1.0, repository: 'file://../lib'}]")),
		{
			"fields/kustomization.yaml": "namePrefix: p-\nhelmCharts:\n" +
				"- {" + remote + "releaseName: a, namespace: shop, includeCRDs: true, kubeVersion: '1.29', valuesInline: {note: inline}}\n" +
				"- {" + remote + "nameTemplate: b, valuesFile: charts/db-1.0.0/db/values-large.yaml, valuesMerge: merge, valuesInline: {note: lost}}\n" +
				"- {" + remote + "valuesInline: {note: lost}, additionalValuesFiles: [more.yaml]}",
			"env/kustomization.yaml":   "helmCharts: [{" + remote + `nameTemplate: '{{ env "HOME" }}'}]`,
			"fields/more.yaml":         "note: more",
			"local/kustomization.yaml": "helmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: own, valuesFile: values.yaml}]", "local/values.yaml": "note: mine",
			"file/kustomization.yaml": "generators: [all.yaml]", "file/values.yaml": "note: file",
			"file/all.yaml":          generator + "\n---\n{apiVersion: builtin, kind: ConfigMapGenerator, metadata: {name: other}, options: {disableNameSuffixHash: true}}",
			"dir/kustomization.yaml": "generators: [config]", "dir/values.yaml": "note: dir",
			"dir/config/kustomization.yaml": "resources: [a.yaml]", "dir/config/a.yaml": generator,
		},
	}, charts.URL)
	for directory, want := range map[string]string{
		"fields": "p-a-shop-29 p-b-default-33 p-crd p-db-1.0.0-inline p-db-1.0.0-large p-db-1.0.0-more p-release-name-default-33",
		"local":  "lib-0.1.0-default own-1.0.0-mine", "file": "db-1.0.0-file gen-default-33 other", "dir": "db-1.0.0-dir gen-default-33",
	} {
		if got := delivered(t, d.files(directory), manifestset.Part{}); got != want {
			t.Errorf("%s delivers %s, want %s", directory, got, want)
		}
	}

	if _, err := d.build(gitFacts(changev1alpha1.GitSource{Directory: "env"})); !strings.Contains(fmt.Sprint(err), `"env" not defined`) {
		t.Errorf("a nameTemplate that reads the hub's environment returns %v", err)
	}

	first, second := d.files("file"), d.files("file")
	if first.Hash() == second.Hash() || first.SourceHash() != second.SourceHash() {
		t.Error("a random password must change the files, and not what decides on a new revision")
	}
	if second.KeepRendered(first); first.Hash() != second.Hash() {
		t.Error("a chart with the same inputs does not keep its password")
	}
	for _, name := range d.files("local").Paths() {
		if path.Base(name) == "objects.yaml" && name != ".wheel-dependencies/charts/own-6f911e56623cf6af/objects.yaml" {
			t.Errorf("the objects are stored as %s, where builds of earlier revisions would not find them", name)
		}
	}
	first["values.yaml"] = "note: edited"
	if _, err := manifestset.Of(t.Context(), first); !strings.Contains(fmt.Sprint(err), "not complete") {
		t.Errorf("after an edit of the values, the build returns %v", err)
	}
}

func TestDownloadsAreGuarded(t *testing.T) {
	private, mirror, unlisted := newSite(t), newSite(t), newSite(t)
	private.publish(t, "db", "1.0.0", chart("db", "1.0.0", ""))
	mirror.put("db.tgz", private.put("db-1.0.0.tgz", "->"+mirror.URL+"/db.tgz"))
	private.locked(func() { private.password = "s3cret" })
	mirror.put("moved.yaml", "->"+unlisted.URL+"/a.yaml")
	mirror.put("moved.git/info/refs", "->"+unlisted.URL+"/moved.git/info/refs")
	mirror.put("limited.yaml", "<html>kind: rate limit</html>")
	needs := func(dir, dependency string) content.Files {
		return inDir(dir, chart(dir, "1.0.0", "dependencies: [{"+dependency+"}]"))
	}
	d := newDownloadFixture(t, []content.Files{
		needs("private", "name: db, version: 1.0.0, repository: '"+private.URL+"'"),
		needs("unlisted", "name: db, version: 1.0.0, repository: '"+unlisted.URL+"'"),
		needs("alias", "name: db, version: 1.0.0, repository: '@stable'"),
		needs("password", "name: db, version: 1.0.0, repository: '"+strings.Replace(private.URL, "//", "//ann:s3cret@", 1)+"'"),
		needs("stale", "name: db, version: 2.x, repository: '"+private.URL+"'"),
		needs("cycle", "name: cycle, version: 1.0.0, repository: 'file://.'"),
		needs("outside", "name: db, version: 1.0.0, repository: 'file://../../db'"),
		needs("mismatch", "name: lib, version: 2.0.0, repository: 'file://../lib'"), inDir("lib", chart("lib", "1.0.0", "")),
		{
			"stale/Chart.lock":           "dependencies: [{name: db, version: 1.0.0, repository: '" + private.URL + "'}]",
			"file/kustomization.yaml":    "resources: ['" + mirror.URL + "/moved.yaml']",
			"git/kustomization.yaml":     "resources: ['" + mirror.URL + "/moved.git//base']",
			"limited/kustomization.yaml": "resources: ['" + mirror.URL + "/limited.yaml']",
		},
	}, private.URL, mirror.URL)

	_, err := d.build(gitFacts(changev1alpha1.GitSource{Directory: "private", Dependencies: &changev1alpha1.DependencyAccess{
		Credentials: []changev1alpha1.DependencyCredentials{{URL: private.URL, SecretRef: packagev1alpha1.SecretRef{Name: "login"}}},
	}}))
	testkit.Must(t, err)
	notListed := "may not contact " + unlisted.URL
	for directory, want := range map[string]struct {
		message   string
		isRetried bool
	}{
		"private":  {"401", true}, // although the cache has it
		"unlisted": {notListed, true}, "file": {notListed, true}, "git": {notListed, true}, "limited": {"no Kubernetes objects", true},
		"alias": {"spec.git.dependencies.repositories", true}, "password": {"contains a password", true},
		"stale": {"helm dependency update", false}, "cycle": {"depend on each other", false},
		"outside": {"outside the repository", false}, "mismatch": {"does not match 2.0.0", false},
	} {
		_, err := d.build(gitFacts(changev1alpha1.GitSource{Directory: directory}))
		if got := fmt.Sprint(err); !strings.Contains(got, want.message) || errors.As(err, new(*dependency.Error)) != want.isRetried ||
			strings.Contains(got, "s3cret") || strings.Contains(got, "checkout-") {
			t.Errorf("%s: got %v, want %+v", directory, err, want)
		}
	}
	unlisted.locked(func() {
		mirror.locked(func() {
			if len(unlisted.requests) > 0 || mirror.authorized > 0 {
				t.Errorf("the unlisted host got %v, and another host got credentials %d times", unlisted.requests, mirror.authorized)
			}
		})
	})
	mirror.put("limited.yaml", configMap("a"))
	if got := delivered(t, d.files("limited"), manifestset.Part{}); got != "a" {
		t.Errorf("after the rate limit, it delivers %s", got)
	}
}

func TestRemoteChartReadsOnlyValuesFiles(t *testing.T) {
	_, url, _ := newBases(t, content.Files{"env/prod.yaml": "note: a", "other/values.yaml": "note: b"})
	d := newDownloadFixture(t, []content.Files{{"a": ""}})
	for _, names := range [][]string{nil, {"env/prod.yaml"}} {
		f := gitFacts(changev1alpha1.GitSource{Repo: url, Helm: &changev1alpha1.GitHelm{Chart: "db", Repository: "https://charts.example.com", Version: "1.0.0", ValuesFiles: names}})
		var err error
		d.tip, err = d.findHead(t.Context(), f, nil)
		testkit.Must(t, err)
		files, err := d.build(f)
		testkit.Must(t, err)
		if settings := files[".wheel-helm/application.yaml"]; len(files) != 2 || !strings.Contains(settings, "chart: db") || strings.Contains(settings, "note: a") != (names != nil) {
			t.Errorf("with %v, the package has %v and\n%s", names, files.Paths(), settings)
		}
	}
}

func TestVersionRangeIsFollowed(t *testing.T) {
	charts := newSite(t)
	charts.publish(t, "db", "1.0.0", chart("db", "1.0.0", ""))
	_, url, _ := newBases(t, content.Files{"values/values.yaml": "note: a", "app/app.yaml": `{apiVersion: core.wheelwright.dev/v1alpha1, kind: Application,
  metadata: {name: db}, spec: {components: [{name: db, type: helm, properties: {chart: db, version: '>=1.0.0 <2.0.0', repository: '` + charts.URL + `'}}],
  overrides: [{components: [{name: db, properties: {version: 1.0.x}}]}]}}`})
	d := newDownloadFixture(t, []content.Files{{"a": ""}}, charts.URL)
	f := gitFacts(changev1alpha1.GitSource{Repo: url, Directory: "values", Helm: &changev1alpha1.GitHelm{Chart: "db", Repository: charts.URL, Version: "1.x"}})
	poll := func(reason, version string) {
		t.Helper()
		f.space.Annotations = map[string]string{changev1alpha1.FetchAnnotation: f.state.handled + "+"}
		result, err := d.follow(t.Context(), f)
		testkit.Must(t, err)
		setCondition(f.space, result)
		if got := f.space.Status.Git.Dependencies; result.reason != reason || len(got) != 1 || got[0].Resolved != version {
			t.Fatalf("got %+v with %+v, want %s with version %s", result, got, reason, version)
		}
		if reason == condition.ReasonProgressing { // publish it as the package controller would
			revision := revisionFor(f.space, f.state.build.commit, newest(f.revisions, nil))
			revision.Spec.Lifecycle, revision.Status.Revision, revision.Status.PublishTimestamp = packagev1alpha1.Published, int64(len(f.revisions)+1), ptr.To(metav1.Now())
			f.revisions = append(f.revisions, *revision)
		}
	}
	poll(condition.ReasonProgressing, "1.0.0")
	charts.publish(t, "db", "2.0.0", chart("db", "2.0.0", ""))
	poll(condition.ReasonPublished, "1.0.0")
	older := charts.put("index.yaml", "Too many requests")
	poll(condition.ReasonDependencyFailed, "1.0.0")
	charts.put("index.yaml", older)
	poll(condition.ReasonPublished, "1.0.0")

	f.state = &spaceState{handled: f.state.handled} // the hub restarts
	charts.publish(t, "db", "1.1.0", chart("db", "1.1.0", ""))
	poll(condition.ReasonProgressing, "1.1.0")
	poll(condition.ReasonPublished, "1.1.0")
	newer := charts.put("index.yaml", older)
	poll(condition.ReasonDependencyFailed, "1.1.0")
	charts.put("index.yaml", newer)

	for space, want := range map[*facts][]string{f: {`"version":"1.1.0"`}, gitFacts(changev1alpha1.GitSource{Repo: url, Directory: "app"}): {`"version":"1.1.0"`, `"version":"1.0.0"`}} {
		var err error
		d.tip, err = d.findHead(t.Context(), space, nil)
		testkit.Must(t, err)
		files, err := d.build(space)
		testkit.Must(t, err)
		selected, err := manifestset.Select(t.Context(), files, manifestset.Part{})
		testkit.Must(t, err)
		app, err := selected.Objects[0].MarshalJSON()
		testkit.Must(t, err)
		if slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(string(app), text) }) {
			t.Errorf("the Application is %s, want %v", app, want)
		}
	}
}
