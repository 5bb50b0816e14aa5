package source

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestMain(m *testing.M) {
	workers.Serve()
	os.Exit(m.Run())
}

// serve returns the head of a repository with one commit. Content that starts with "->" becomes a symlink, and
// "submodule" becomes a submodule.
func serve(t *testing.T, files content.Files) (*Reconciler, head) {
	t.Helper()
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, server.Stop()) })
	url, err := server.Create(t.Context(), "shop")
	testkit.Must(t, err)
	const message = "Add \x1b[2Jthe shop\n\nDetails."
	stream := fmt.Sprintf("commit refs/heads/main\nauthor Ann <ann@example.com> 1700000000 +0000\ncommitter C <c@example.com> 1700000000 +0000\ndata %d\n%s\n", len(message), message)
	for name, data := range files {
		mode := "100644"
		if target, isLink := strings.CutPrefix(data, "->"); isLink {
			mode, data = "120000", target
		}
		if data == "submodule" {
			stream += fmt.Sprintf("M 160000 %s %s\n", strings.Repeat("1", 40), name)
		} else {
			stream += fmt.Sprintf("M %s inline %s\ndata %d\n%s\n", mode, name, len(data), data)
		}
	}
	command := exec.CommandContext(t.Context(), "git", "--git-dir", server.Dir("shop"), "fast-import", "--quiet")
	command.Stdin = strings.NewReader(stream)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(t, err)
	remote, err := remotes.Get(url, git.Credentials{})
	testkit.Must(t, err)
	listing := remote.ListSince(t.Context(), time.Now())
	testkit.Must(t, listing.Err)
	return &Reconciler{remotes: remotes}, head{remote: remote, ref: branches + "main", commit: listing.References[branches+"main"]}
}

func gitFacts(spec changev1alpha1.GitSource) *facts {
	return &facts{state: &spaceState{}, space: &changev1alpha1.Space{
		ObjectMeta: metav1.ObjectMeta{Name: "shop"},
		Spec:       changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: "default", Name: "shop"}, Git: &spec},
	}}
}

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n"

func TestSkippedFilesSummaryIsBounded(t *testing.T) {
	files := content.Files{"kustomization.yaml": "resources: [settings.yaml]", "settings.yaml": settings}
	for n := range 25 {
		files[fmt.Sprintf("%s-%d.txt", strings.Repeat("ü", 110), n)] = "unused"
	}
	r, tip := serve(t, files)
	f := gitFacts(changev1alpha1.GitSource{})
	_, err := r.read(t.Context(), f, tip)
	testkit.Must(t, errors.Join(err, f.state.build.invalid))
	got := strings.Join(f.state.build.skipped, "; ")
	if len(got) > 1024 || !strings.Contains(got, " … ") || !strings.HasSuffix(got, " and 5 more (not referenced by the kustomization)") {
		t.Errorf("the skipped files are %q", got)
	}
}

func TestReadDirectory(t *testing.T) {
	r, tip := serve(t, content.Files{
		"plain/settings.yaml": "->../shared/settings.yaml", "plain/README.md": "text", "shared/settings.yaml": settings, "current": "->plain",
		"base/kustomization.yaml": "resources: [settings.yaml]", "base/settings.yaml": settings, "base/notes.txt": "unused",
		"envs/prod/kustomization.yaml": "resources: [../../base]\nnamePrefix: prod-",
		"chart/Chart.yaml":             "{apiVersion: v2, name: shop, version: 1.0.0}", "chart/templates/settings.yaml": settings,
		"chart/.helmignore": "old.yaml", "chart/old.yaml": settings,
		"values/a.yaml": "{image: {name: shop, tag: a}, replicas: 1}", "values/b.yaml": "{image: {tag: b}, gone: null}",
		"elsewhere/module": "submodule", "elsewhere/link": "->/nowhere",
	})
	helm := &changev1alpha1.GitHelm{ValuesFiles: []string{"values/a.yaml", "/values/b.yaml"}, Values: &runtime.RawExtension{Raw: []byte(`{"replicas": 3}`)}}
	for _, tc := range []struct {
		spec          changev1alpha1.GitSource
		want, skipped string
	}{
		{changev1alpha1.GitSource{Directory: "/plain/"}, "Kptfile settings.yaml", "README.md (not a .yaml, .yml or .json file)"},
		{changev1alpha1.GitSource{Directory: "./current"}, "Kptfile settings.yaml", "README.md (not a .yaml, .yml or .json file)"},
		{changev1alpha1.GitSource{Directory: "base"}, "Kptfile kustomization.yaml settings.yaml", "notes.txt (not referenced by the kustomization)"},
		{changev1alpha1.GitSource{Directory: "envs/prod"}, "Kptfile base/kustomization.yaml base/settings.yaml envs/prod/kustomization.yaml", ""},
		{changev1alpha1.GitSource{Directory: "chart", Helm: helm}, "Kptfile application.yaml chart/Chart.yaml chart/templates/settings.yaml", "old.yaml (excluded by Helm's ignore rules)"},
	} {
		f := gitFacts(tc.spec)
		files, err := r.read(t.Context(), f, tip)
		testkit.Must(t, err)
		testkit.Must(t, f.state.build.invalid)
		if got := strings.Join(files.Paths(), " "); got != tc.want {
			t.Errorf("%s has the files %s, want %s", tc.spec.Directory, got, tc.want)
		}
		if got := strings.Join(f.state.build.skipped, "; "); got != tc.skipped {
			t.Errorf("%s skips %q, want %q", tc.spec.Directory, got, tc.skipped)
		}
		if commit := f.state.build.commit; commit.Author != "Ann <ann@example.com>" || commit.Subject != "Add  [2Jthe shop" || commit.ID != tip.commit {
			t.Errorf("the commit is recorded as %+v", commit)
		}
		const values = "values: gone: null image: name: shop tag: b replicas: 3"
		if got := strings.Join(strings.Fields(files["application.yaml"]), " "); tc.spec.Helm != nil && !strings.Contains(got, values) {
			t.Errorf("the Application is %s, want %s", got, values)
		}
	}
}

func TestCommitCannotEscapeRepository(t *testing.T) {
	private := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(private, "kustomization.yaml"), []byte("resources: [settings.yaml]"), 0o600))
	testkit.Must(t, os.WriteFile(filepath.Join(private, "settings.yaml"), []byte(settings), 0o600))
	var requests atomic.Int32
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer other.Close()
	upwards := strings.Repeat("../", 20) + private[1:]
	cases := map[string]struct{ file, data, want string }{
		"absolute-link": {"a.yaml", "->" + private + "/settings.yaml", "outside the repository"},
		"relative-link": {"a.yaml", "->" + upwards + "/settings.yaml", "outside the repository"},
		"dangling-link": {"a.yaml", "->b.yaml", "not found"},
		"link-cycle":    {"a.yaml", "->a.yaml", "too many levels"},
		"endless":       {"again", "->.", "too many levels"},
		"module":        {"lib", "submodule", "submodule"},
		"relative-base": {"kustomization.yaml", "resources: [" + upwards + "]", "outside the repository"},
		"absolute-file": {"kustomization.yaml", "configMapGenerator: [{name: a, files: [" + private + "/settings.yaml]}]", "outside the repository"},
		"remote-base":   {"kustomization.yaml", "resources: ['" + other.URL + "/a.yaml']", "may not contact"},
		"empty":         {"README.md", "moved", "nothing to deliver"},
		"broken":        {"a.yaml", "kind: [", "a.yaml"},
		"dependency":    {"Chart.yaml", "{apiVersion: v2, name: a, version: 1.0.0, dependencies: [{name: b, repository: '" + other.URL + "'}]}", "may not contact"},
		"missing":       {"", "", "not found"},
		upwards:         {"", "", "outside the repository"},
	}
	files := content.Files{}
	for directory, tc := range cases {
		if tc.file != "" {
			files[directory+"/"+tc.file] = tc.data
		}
	}
	r, tip := serve(t, files)
	for _, directory := range slices.Sorted(maps.Keys(cases)) {
		f := gitFacts(changev1alpha1.GitSource{Directory: directory})
		_, err := r.read(t.Context(), f, tip)
		if !errors.As(err, new(*dependency.Error)) {
			testkit.Must(t, err)
			err = f.state.build.invalid
		}
		if got := fmt.Sprint(err); !strings.Contains(got, cases[directory].want) || strings.Contains(got, "checkout-") {
			t.Errorf("%s: got %s, want %q and no temporary path", directory, got, cases[directory].want)
		}
	}
	if requests.Load() > 0 {
		t.Error("an address in the repository was requested")
	}
}

func TestSymlinkExpansionIsBounded(t *testing.T) {
	files := content.Files{"big/data": strings.Repeat("x", 1<<20)}
	for i := range 70 {
		files[fmt.Sprint("many/", i)] = "->../big/data"
	}
	r, tip := serve(t, files)
	f := gitFacts(changev1alpha1.GitSource{Directory: "many"})
	_, err := r.read(t.Context(), f, tip)
	testkit.Must(t, err)
	if got := fmt.Sprint(f.state.build.invalid); !strings.Contains(got, "more than 64 MiB") {
		t.Errorf("got %s", got)
	}
}

func TestFailedListingIsShared(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer server.Close()
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(t, err)
	since := time.Now()
	list := func(since time.Time, credentials git.Credentials, want int32) {
		t.Helper()
		remote, err := remotes.Get(server.URL+"/shop.git", credentials)
		testkit.Must(t, err)
		if listing := remote.ListSince(t.Context(), since); !errors.Is(listing.Err, git.ErrCredentials) || requests.Load() != want {
			t.Fatalf("got %v after %d requests, want a refusal after %d", listing.Err, requests.Load(), want)
		}
	}
	for range 100 {
		list(since, git.Credentials{}, 1)
	}
	list(since, git.Credentials{BearerToken: "other"}, 2)
	list(time.Now(), git.Credentials{}, 3)
}

func TestLongCommitTextIsTruncatedVisibly(t *testing.T) {
	fits := strings.Repeat("a", maxLine)
	for text, want := range map[string]string{
		fits:                         fits,
		fits + "b":                   fits[3:] + "…",
		strings.Repeat("é", maxLine): strings.Repeat("é", 126) + "…",
	} {
		if got := oneLine(text); got != want {
			t.Errorf("oneLine(%q) = %q, want %q", text, got, want)
		}
	}
}
