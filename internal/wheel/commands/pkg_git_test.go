package commands

import (
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// serveCatalog serves the example package with the tags web/v1.0.0 and web/v2.0.0, and runs the rest of the test in a copy of the examples.
func serveCatalog(t *testing.T) (server *gitserver.Server, address string) {
	t.Helper()
	inCopyOfExamples(t)
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Stop() })
	if address, err = server.Create(t.Context(), "catalog"); err != nil {
		t.Fatal(err)
	}
	const script = `set -e
mkdir work; cd work
export GIT_DIR="$1" GIT_WORK_TREE=.
for n in 1 2; do
  rm -rf web; cp -R ../examples/packages/web-v$n web
  git add --all; git -c user.name=carol -c user.email=c commit --quiet --message $n; git tag web/v$n.0.0
done`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", server.Dir("catalog")).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return server, address
}

func TestPkgVersionedCatalog(t *testing.T) {
	startPackages(t)
	f := newFixture(t)
	server, address := serveCatalog(t)
	for name, spec := range map[string]v1alpha1.RepositorySpec{
		"catalog":     {Type: v1alpha1.RepositoryTypeGit, Git: &v1alpha1.GitRepository{Repo: address}},
		"deployments": {},
	} {
		f.create(&v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: name}, Spec: spec})
	}
	run := func(args string) string { return runRoot(t, append(strings.Fields(args), "-n", f.namespace)...) }
	awaitOutput := func(args string, wants ...string) {
		t.Helper()
		testkit.Eventually(t, waitTimeout, func() string {
			got := strings.Join(strings.Fields(run(args)), " ")
			for _, want := range wants {
				if !strings.Contains(got, want) {
					return fmt.Sprintf("%s: got %s, want %q", args, got, want)
				}
			}
			return ""
		})
	}
	expect := func(args, want string) {
		t.Helper()
		if got := run("pkg " + args); !strings.Contains(got, want) || strings.Contains(got, "wheel: ") != strings.HasPrefix(want, "wheel: ") {
			t.Fatalf("%s: got %s, want %q", args, got, want)
		}
	}
	awaitOutput("get packagerevision", "catalog.web.v1-0-0 v1.0.0 Published True", "catalog.web.v2-0-0 v2.0.0 Published True")
	expect("diff catalog.web.v2-0-0", "+  replicas: 2")
	expect("log catalog.web.v2-0-0", "catalog.web.v1.0.0")

	expect("clone catalog.web.v1.0.0 shop -r deployments", "is a draft now")
	expect("propose deployments.shop.main", "is proposed")
	expect("approve deployments.shop.main", "is published")
	expect("clone catalog.web.v2.0.0 shop -r deployments", "wheel: package shop exists in repository deployments already")
	expect("upgrade deployments.shop.main --to catalog.web.v2-0-0", "deployments.shop.draft-2 is a draft now")
	expect("diff deployments.shop.draft-2", "ref: web/v2.0.0")
	expect("clone ftp://127.0.0.1/a.git/web@v1 bad -r deployments", "wheel: task clone: invalid address")
	expect("clone https://127.0.0.1/a/web bad -r deployments", `wheel: task clone: "https://127.0.0.1/a/web" cannot be the name`)

	// A new package cannot replace the folder in git, but a draft derived from it can.
	expect("init web -r catalog", "is a draft now")
	expect("diff catalog.web.main", "--- a/deployment.yaml")
	expect("propose catalog.web.main", "is proposed")
	draft := &v1alpha1.PackageRevision{}
	if err := f.client.Get(t.Context(), client.ObjectKey{Namespace: f.namespace, Name: "catalog.web.main"}, draft); err != nil {
		t.Fatal(err)
	}
	f.patch(draft, fmt.Sprintf(`{"spec": {"lifecycle": "Published", "approval": {"by": "bob", "resources": %q}}}`, draft.Status.Resources)) // the command would wait too
	awaitOutput("get packagerevision", "has changes that belong to no revision", "wheel pkg edit catalog.web.v2-0-0")
	f.patch(draft, `{"spec": {"lifecycle": "Proposed", "approval": null}}`)
	testkit.UntilTrue(t, waitTimeout, "the hub has released the revision number, which the next draft is named after", func() bool {
		testkit.Must(t, f.client.Get(t.Context(), client.ObjectKeyFromObject(draft), draft))
		return draft.Status.Revision == 0
	})
	expect("edit catalog.web.v2-0-0", "catalog.web.draft-1 is a draft now")
	expect("pull catalog.web.draft-1 next", "files changed")

	// The local folder stays in sync with a draft that cannot be proposed.
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join("next", name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n"
	write("Kptfile", kptfile+"info:\n  readinessGates:\n  - conditionType: reviewed\n")
	expect("push next", "must be True: reviewed")
	write("Kptfile", kptfile)
	write("more.yaml", "{apiVersion: v1, kind: Service, metadata: {name: more}, spec: {ports: [{port: http}]}}\n")
	expect("push next", "wheel: catalog.web.draft-1 has the files of next, but cannot be proposed")
	write("more.yaml", "{apiVersion: v1, kind: Service, metadata: {name: more}, spec: {ports: [{port: 80}]}}\n")
	expect("push next", "has the files of next")
	expect("propose catalog.web.draft-1", "is proposed")
	expect("approve catalog.web.draft-1", "is published")
	if files, err := server.Git(t.Context(), "catalog", "diff", "--name-status", "web/v2.0.0", "web/v1"); err != nil || files != "M\tweb/Kptfile\nA\tweb/more.yaml" {
		t.Errorf("the publication changes %q: %v", files, err)
	}

	expect("delete catalog.web.v1-0-0 --published", "wheel: catalog.web.v1-0-0 cannot be deleted, since it is the upstream of deployments.shop.main")
	awaitOutput("get packagerevision", "catalog.web.v1-0-0 v1.0.0 Published True")
}

func TestPkgCloneWithPrivateCA(t *testing.T) {
	server, _ := serveCatalog(t)
	backend, err := url.Parse(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	host := httptest.NewTLSServer(&httputil.ReverseProxy{Rewrite: func(request *httputil.ProxyRequest) {
		request.SetURL(backend)
		request.Out.URL.Path = strings.Replace(request.Out.URL.Path, "/project/_git/catalog/", "/catalog.git/", 1) // Azure DevOps URL layout
	}})
	defer host.Close()
	if err := os.WriteFile("ca.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: host.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{"GIT_SSL_CAINFO": "", "GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": "http." + host.URL + ".sslCAInfo", "GIT_CONFIG_VALUE_0": "ca.crt"} {
		t.Setenv(name, value)
	}
	source := host.URL + "/project/_git/catalog/web@"
	for _, args := range []string{"pkg clone " + source + "v1.0.0 shop", "pkg upgrade shop --to " + source + "v2.0.0"} {
		if got := runRoot(t, strings.Fields(args)...); !strings.Contains(got, "files changed in shop") {
			t.Fatalf("%s: got %s", args, got)
		}
	}
	if _, err := os.Stat("shop/service.yaml"); err != nil {
		t.Error(err)
	}
}
