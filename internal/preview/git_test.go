package preview_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/preview/checkout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const followedURL = "https://git.example.com/acme/shop.git"

// repository is a checkout of followedURL, and a hub.
type repository struct {
	*hub
	dir     string
	options preview.GitOptions
}

// anonymous downloads without credentials.
type anonymous struct{ dependency.Access }

func (anonymous) Check(*url.URL) error { return nil }

func (anonymous) Credentials(context.Context, *url.URL) (dependency.Credentials, error) {
	return dependency.Credentials{}, nil
}

func newRepository(t *testing.T, files content.Files) *repository {
	r := &repository{hub: newHub(t), dir: t.TempDir(), options: preview.GitOptions{Repositories: []string{"git@git.example.com:acme/shop"}, Access: anonymous{}}}
	r.write(files)
	r.git("init", "--quiet")
	r.git("add", "--all")
	r.git("commit", "--quiet", "--no-gpg-sign", "--message", "Add the shop")
	return r
}

func (r *repository) git(args ...string) string {
	r.Helper()
	options := []string{"-C", r.dir, "-c", "user.name=Ann", "-c", "user.email=ann@example.com", "-c", "maintenance.auto=false"}
	output, err := exec.CommandContext(r.Context(), "git", append(options, args...)...).CombinedOutput()
	if err != nil {
		r.Fatalf("git %s: %v: %s", args, err, output)
	}
	return strings.TrimSpace(string(output))
}

// write writes files to the checkout. Empty content deletes the path.
func (r *repository) write(files content.Files) {
	for name, text := range files {
		if file := filepath.Join(r.dir, name); text == "" {
			testkit.Must(r, os.RemoveAll(file))
		} else {
			testkit.Must(r, os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600))
		}
	}
}

func spaceManifest(name, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: %[1]s}, spec: {package: {repository: default, name: %[1]s}, %s}}\n", name, spec)
}

// following returns a spec.git for a directory, with optional extra fields.
func following(directory string, extra ...string) string {
	return fmt.Sprintf("git: {%s}", strings.Join(append(extra, "repo: '"+followedURL+"'", "directory: "+directory), ", "))
}

func (r *repository) space(name, spec string) *changev1alpha1.Space {
	space := &changev1alpha1.Space{}
	testkit.Must(r, yaml.UnmarshalStrict([]byte(spaceManifest(name, spec)), space))
	space.Namespace, space.UID = namespace, types.UID(name)
	return space
}

// follow stores a Space that has released HEAD. It returns the package files, or nil if the commit is invalid.
func (r *repository) follow(name, spec string) content.Files {
	r.Helper()
	space := r.space(name, spec)
	opened, err := checkout.Open(r.Context(), r.dir)
	testkit.Must(r, err)
	defer opened.Close()
	source := gitsource.Of(space, nil)
	space.Status.Git = &changev1alpha1.GitSourceStatus{Ref: "refs/heads/main", Commit: r.git("rev-parse", "HEAD"), Parts: manifestset.HashParts(source.Parts)}
	read, err := opened.Files(r.Context(), git.Selection(source.Selection()))
	testkit.Must(r, err)
	fetcher := &dependency.Fetcher{Access: anonymous{}, Cache: dependency.NewCache()}
	folder, err := source.Build(r.Context(), r.TempDir(), fetcher, read, nil)
	if errors.As(err, new(gitsource.InvalidError)) {
		meta.SetStatusCondition(&space.Status.Conditions, metav1.Condition{Type: condition.SourceReady, Reason: condition.ReasonInvalidSource, Message: err.Error()})
		r.create(space)
		return nil
	}
	testkit.Must(r, err)
	space.Status.Git.Dependencies = fetcher.Records()
	meta.SetStatusCondition(&space.Status.Conditions, metav1.Condition{Type: condition.SourceReady, Reason: condition.ReasonPublished})
	r.publish(space, folder.Files)
	return folder.Files
}

// publish stores a Space with its first revision, and delivers it.
func (r *repository) publish(space *changev1alpha1.Space, files content.Files) {
	r.Helper()
	name := metav1.ObjectMeta{Namespace: namespace, Name: "default." + space.Name + ".v1"}
	revision := &packagev1alpha1.PackageRevision{
		ObjectMeta: name, Spec: packagev1alpha1.PackageRevisionSpec{Repository: "default", PackageName: space.Name},
		Status: packagev1alpha1.PackageRevisionStatus{Lifecycle: packagev1alpha1.Published, Revision: 1, Resources: name.Name, PublishTimestamp: ptr.To(metav1.Now())},
	}
	if space.Spec.Git != nil {
		revision.Spec.Commit = &packagev1alpha1.Commit{ContentHash: files.SourceHash()}
	} else if space.Spec.Upstream != "" {
		revision.Status.Upstream = "default." + space.Spec.Upstream + ".v1"
	}
	stored, err := contentstore.Split(&packagev1alpha1.PackageRevisionResources{ObjectMeta: name}, files)
	testkit.Must(r, err)
	space.Status.Release = &changev1alpha1.Release{Revision: 1, Contents: name.Name, Ordered: true}
	if r.create(stored[0], revision, space); space.Spec.Target != nil && !space.TargetsHub() {
		r.release(space, files)
	}
}

func (r *repository) try(edits content.Files) (*preview.Report, error) {
	r.Helper()
	r.git("reset", "--quiet", "--hard")
	r.git("clean", "--quiet", "--force", "-d")
	r.write(edits)
	opened, err := checkout.Open(r.Context(), r.dir)
	testkit.Must(r, err)
	defer opened.Close()
	r.options.Checkout = opened
	return differ.Git(r.Context(), r.readOnly, r.options)
}

// preview checks the result of each Space, and matches the report against parts with hub.want.
func (r *repository) preview(edits content.Files, results string, parts ...string) {
	r.Helper()
	report, err := r.try(edits)
	testkit.Must(r, err)
	var got []string
	for _, space := range report.Spaces {
		got = append(got, space.Name+" "+string(space.Result))
	}
	has := func(result string) bool { return strings.Contains(results, result) }
	if strings.Join(got, ", ") != results || report.Fails() != has("failed") || report.Differs() != (has("failed") || has("changed")) {
		r.Fatalf("got %q, want %q, after:\n%s", got, results, report.Text())
	}
	r.want(report, parts...)
}

const (
	everywhere = ", target: {clusterSelector: {}}"
	forHub     = ", target: {hub: true}, serviceAccountName: fleet"
)

func TestGitDiffsFollowingSpaces(t *testing.T) {
	r := newRepository(t, content.Files{"a/a.yaml": config("a", "one"), "b/b.yaml": config("b", "one"), "broken/c.yaml": "kind: ["})
	r.follow("a", following("a")+everywhere)
	r.follow("b", following("b")+everywhere)
	r.follow("broken", following("broken")+everywhere)
	r.create(r.space("other", "git: {repo: 'https://git.example.com/acme/shop2.git'}"+everywhere))

	r.preview(nil, "a unaffected, b unaffected, broken unaffected", "Space broken is invalid without this change too", "3 Spaces not affected", "!not committed")
	r.preview(content.Files{"a/a.yaml": "# a comment\n" + config("a", "one"), "b/notes.txt": "text"}, "a unaffected, b unaffected, broken unaffected",
		"Space b does not deliver notes.txt", "!cluster")
	r.preview(content.Files{"a/a.yaml": config("a", "two"), "broken/c.yaml": config("c", "one")}, "a changed, b unaffected, broken changed",
		"not committed", "=== Space simulation/a, 3 clusters (dev, prod-1, prod-2)", "-  value: one\n+  value: two", "# create ConfigMap simulation/c")
	r.preview(content.Files{"a": "", "b/b.yaml": config("b", "two")}, "a failed, b changed, broken unaffected",
		`"a" is not found in the repository; the hub would keep revision 1 and delete nothing`, "+  value: two", "!Deletions")
	for text, want := range map[string]string{
		"kind: [": "a.yaml",
		"{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: 'ENC[AES256_GCM,data:a,iv:b,tag:c,type:str]'}}": "SOPS",
		spaceManifest("nested", everywhere[2:]): "it is a kind of the hub",
	} {
		r.preview(content.Files{"a/a.yaml": text}, "a failed, b unaffected, broken unaffected", "Errors:\n  namespace simulation: Space a: ", want, "!wheel-diff-")
	}

	r.options.Repositories = []string{"https://ci:hunter2@git.example.com/fork/shop.git"}
	const want = "no Space of the hub follows git.example.com/fork/shop: they follow git.example.com/acme/shop, git.example.com/acme/shop2"
	if _, err := r.try(nil); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestGitBranchFilter(t *testing.T) {
	r := newRepository(t, content.Files{"a/a.yaml": config("a", "one")})
	r.follow("main", following("a")+", target: {clusters: [dev]}")
	r.follow("release", following("a", "branch: release")+", target: {clusters: [prod-1]}")
	r.follow("tags", following("a", "semver: 1.x")+", target: {clusters: [prod-2]}")
	edit := content.Files{"a/a.yaml": config("a", "two")}
	r.preview(edit, "main changed, release changed, tags changed", "only with such a tag", "the Spaces follow branch main, branch release, tags 1.x", "!lacks")
	r.options.Branch = "main"
	r.preview(edit, "main changed, release skipped, tags skipped", "2 Spaces not on this branch: simulation/release (branch release), simulation/tags (tags 1.x)")
	r.git("commit", "--quiet", "--no-gpg-sign", "--all", "--amend", "--message", "Start elsewhere")
	r.preview(nil, "main changed, release skipped, tags skipped", "which this checkout lacks")
}

func TestGitMergesIntoEditedVariants(t *testing.T) {
	settings := func(image, size string) string {
		return fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  image: %s\n  size: %s\n", image, size)
	}
	r := newRepository(t, content.Files{"a/a.yaml": settings("one", "small")})
	files := r.follow("shop", following("a")+`, workflow: {stages: [{name: test, whereSpace: "Slug = 'z'"}, {name: prod, whereSpace: "Slug = 'a'"}]}`)
	r.publish(r.space("z", "upstream: shop, target: {clusters: [dev]}"), files)
	files["a.yaml"] = settings("one", "large")
	r.publish(r.space("a", "upstream: z, target: {clusters: [prod-1, prod-2]}"), files)

	r.preview(content.Files{"a/a.yaml": settings("two", "small")}, "shop changed", "need a ChangeOrder",
		"stage test, 1 cluster (dev)", "+  image: two\n   size: small", "stage prod, 2 clusters (prod-1, prod-2)", "+  image: two\n   size: large")
	r.preview(content.Files{"a/a.yaml": settings("one", "medium")}, "shop changed", "Merge conflicts:\n  stage prod, Space simulation/a: a.yaml", "+  size: medium")
}

func TestGitSkipsDownloadsForUnaffectedSpaces(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		requests.Add(1)
		version, isChart := strings.CutSuffix(request.URL.Path[1:], ".tgz")
		if !isChart {
			fmt.Fprint(w, "{apiVersion: v1, entries: {db: [{apiVersion: v2, name: db, version: 1.0.0, urls: [1.0.0.tgz]}, {apiVersion: v2, name: db, version: 2.0.0, urls: [2.0.0.tgz]}]}}")
			return
		}
		archive, err := manifestset.Chart(content.Files{
			"chart/Chart.yaml": "{apiVersion: v2, name: db, version: " + version + "}", "chart/templates/db.yaml": config("db", "v"+version),
		}, "./chart")
		if err != nil {
			t.Error(err)
		}
		_, _ = w.Write(archive)
	}))
	defer server.Close()
	chart := func(repository, version string) content.Files {
		return content.Files{"chart/Chart.yaml": fmt.Sprintf("{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: db, repository: %q, version: %s}]}", repository, version)}
	}
	r := newRepository(t, chart(server.URL, "1.0.0"))
	r.follow("shop", following("chart", "dependencies: {repositories: {stable: '"+server.URL+"'}}")+everywhere)

	before := requests.Load()
	if r.preview(content.Files{"README.md": "text"}, "shop unaffected"); requests.Load() != before {
		t.Error("an unaffected Space was built")
	}
	r.preview(chart("@stable", "2.x"), "shop changed", "-  value: v1.0.0\n+  value: v2.0.0", "!dependencyHosts")
	r.preview(chart(strings.Replace(server.URL, "127.0.0.1", "localhost", 1), "2.0.0"), "shop changed", "begins to download from localhost")
	r.preview(chart("@other", "2.0.0"), "shop failed", "spec.git.dependencies.repositories")
	r.preview(chart(server.URL, "3.0.0"), "shop failed", "downloading chart db 3.0.0")
}

func TestHubTargetChangesSpaces(t *testing.T) {
	const window = "{apiVersion: change.wheelwright.dev/v1alpha1, kind: ChangeWindow, metadata: {name: freeze}, spec: {reason: audit}}"
	shop, fleet := following("shop")+", target: {clusters: [dev, prod-1]}", following("fleet")+forHub
	r := newRepository(t, content.Files{
		"fleet/fleet.yaml": spaceManifest("fleet", fleet), "fleet/shop.yaml": spaceManifest("shop", shop), "fleet/window.yaml": window,
		"shop/a.yaml": config("a", "one"), "other/b.yaml": config("b", "one"),
	})
	r.follow("fleet", fleet)
	r.follow("shop", shop)
	edit := func(spec string) content.Files { return content.Files{"fleet/shop.yaml": spaceManifest("shop", spec)} }

	r.preview(edit(following("shop")+", target: {clusters: [dev, prod-2]}"), "fleet changed, shop changed",
		"=== Space simulation/fleet, the hub\n# change Space simulation/shop", "-    - prod-1\n+    - prod-2",
		"(prod-1): no longer selected, 1 to delete", "(prod-2): 1 to create", "(dev): no changes")
	r.preview(edit(following("other")+", target: {clusters: [dev, prod-1]}"), "fleet changed, shop changed", "2 clusters (dev, prod-1): 1 to delete, 1 to create")
	r.preview(edit(following("shop")), "fleet changed, shop changed", "has no target any more", "2 clusters (dev, prod-1): no longer selected, 1 to delete")
	r.preview(edit("git: {repo: 'https://git.example.com/other.git'}"+everywhere), "fleet changed, shop changed", "gets files from git.example.com/other")
	r.preview(edit(shop+", unknownField: 1"), "fleet failed, shop unaffected", "shop.yaml", "unknownField")
	r.preview(edit(following("shop")+forHub), "fleet failed, shop unaffected", "target.hub cannot be added")
	r.preview(content.Files{"fleet/shop.yaml": "", "shop": "", "fleet/window.yaml": "", "fleet/fleet.yaml": spaceManifest("new", following("other")+
		", workflow: {stages: [{name: dev, target: {clusters: [dev]}}, {name: prod, target: {clusterSelector: {matchLabels: {env: prod}}}}]}")},
		"fleet changed, new changed, shop changed", "Deletions:\n  Space simulation/fleet, the hub: ChangeWindow freeze\n", "Space simulation/shop (after confirmation)",
		"2 clusters (dev, prod-1): ConfigMap simulation/a", "# retain Space simulation/fleet", "# create Space simulation/new",
		"simulation/new, stage dev, 1 cluster (dev): 1 to create", "simulation/new, stage prod, 2 clusters (prod-1, prod-2): 1 to create")
	r.preview(content.Files{"fleet/shop.yaml": spaceManifest("team", following("team")+forHub), "team/shop.yaml": spaceManifest("shop", shop)},
		"fleet changed, team changed, shop unaffected", "retain Space simulation/shop (Space simulation/team applies it now)", "!Deletions")

	report, err := r.try(edit(following("shop", "helm: {values: {password: hunter2}}") + everywhere))
	testkit.Must(t, err)
	if r.want(report, "password: '***'", "!hunter2"); !slices.ContainsFunc(report.Groups, func(g *preview.Group) bool { return g.Hub && g.Clusters != nil }) {
		t.Error("there is no group for the hub with an empty list of clusters")
	}
}

func TestHubTargetRemovalKeepsAppliedObjects(t *testing.T) {
	fleet, team := following("fleet")+forHub, following("team")+forHub
	r := newRepository(t, content.Files{
		"fleet/fleet.yaml": spaceManifest("fleet", fleet), "fleet/team.yaml": spaceManifest("team", team), "team/shop.yaml": spaceManifest("shop", everywhere[2:]),
	})
	r.follow("fleet", fleet)
	r.follow("team", team)
	r.preview(content.Files{"fleet/team.yaml": "", "team": ""}, "fleet changed", "Space simulation/team (after confirmation)", "!simulation/shop")
}

func TestGitNewNamespaceWithNamespacedViewer(t *testing.T) {
	r := newRepository(t, content.Files{"fleet/fleet.yaml": spaceManifest("fleet", following("fleet")+forHub), "shop/a.yaml": config("a", "one")})
	r.follow("fleet", following("fleet")+forHub)
	r.readOnly = interceptor.NewClient(r.readOnly, interceptor.Funcs{
		List: func(ctx context.Context, next client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			_, isSpaces := list.(*changev1alpha1.SpaceList)
			if ns := (&client.ListOptions{}).ApplyOptions(options).Namespace; ns == "new" || ns == "" && isSpaces {
				return apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no role allows it"))
			}
			return next.List(ctx, list, options...)
		},
	})
	if _, err := r.try(nil); err == nil || !strings.Contains(err.Error(), "name yours with --namespace") {
		t.Errorf("got %v, want the advice to name namespaces", err)
	}
	r.options.Fallback = namespace
	shop := strings.Replace(spaceManifest("shop", following("shop")+everywhere), "metadata: {", "metadata: {namespace: new, ", 1)
	r.preview(content.Files{"fleet/shop.yaml": shop}, "fleet changed", "you may not read namespace new, so the clusters of its Space shop are not shown",
		"only namespace simulation is searched", "# create Space new/shop")
	r.preview(content.Files{"fleet/shop.yaml": shop, "fleet/namespace.yaml": `{apiVersion: v1, kind: Namespace, metadata: {name: new}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta2, kind: ManagedClusterSetBinding, metadata: {name: default, namespace: new}, spec: {clusterSet: default}}`,
	}, "fleet changed, shop changed", "assumed to be new", "Space new/shop, 3 clusters (dev, prod-1, prod-2): 1 to create", "!Unknown")
}
