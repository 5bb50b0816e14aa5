package upgrade

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func draft(t *testing.T, repository, name, folder string) string {
	t.Helper()
	revision := repository + "." + name + ".main"
	old.wheel(t, "pkg init", name, "--repository", repository)
	old.wheel(t, "pkg push", edit(t, folder, "Kptfile"), "--revision", revision) // a push writes into its folder
	return revision
}

func publish(t *testing.T, revision string) {
	t.Helper()
	old.wheel(t, "pkg propose", revision)
	old.wheel(t, "pkg approve", revision)
}

// edit returns a copy of a folder with text replaced in one file.
func edit(t *testing.T, folder, file string, replacements ...string) string {
	t.Helper()
	dir := t.TempDir()
	testkit.Must(t, os.CopyFS(dir, os.DirFS(folder)))
	testkit.Must(t, os.WriteFile(filepath.Join(dir, file), []byte(read(t, filepath.Join(dir, file), replacements...)), 0o600))
	return dir
}

func (v version) pull(t *testing.T, revision string) map[string]string {
	t.Helper()
	dir, files := filepath.Join(t.TempDir(), "package"), map[string]string{}
	v.wheel(t, "pkg pull", revision, dir)
	for _, name := range []string{"Kptfile", "deployment.yaml", "service.yaml"} {
		files[name] = read(t, filepath.Join(dir, name))
	}
	return files
}

func packages(t *testing.T) func(*testing.T) {
	server, err := gitserver.Start(context.WithoutCancel(t.Context()), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, server.Stop()) })
	address, err := server.Create(t.Context(), "packages")
	testkit.Must(t, err)
	hub.apply(t, old.path("examples/change/hub.yaml"))
	hub.apply(t, "testdata/git.yaml", "REPOSITORY", address)
	stored := map[string]map[string]string{}
	for _, repository := range []string{"shop", "git"} {
		published, unpublished := draft(t, repository, "web", old.path("examples/packages/web-v2")), draft(t, repository, "next", old.path("examples/packages/web-v2"))
		publish(t, published)
		stored[published], stored[unpublished] = old.pull(t, published), old.pull(t, unpublished)
	}
	refs := func(t *testing.T) string {
		out, err := server.Git(t.Context(), "packages", "show-ref")
		testkit.Must(t, err)
		return out
	}
	before := refs(t)
	return func(t *testing.T) {
		if after := refs(t); after != before {
			t.Errorf("the upgrade changed git from\n%s\nto\n%s", before, after)
		}
		for revision, want := range stored {
			for _, reader := range []version{old, current} {
				if diff := cmp.Diff(want, reader.pull(t, revision)); diff != "" {
					t.Errorf("%s, pulled by %s (-before +after):\n%s", revision, reader.image, diff)
				}
			}
		}
		publish(t, "shop.next.main")
		publish(t, "git.next.main")
		publish(t, draft(t, "git", "later", old.path("examples/packages/web-v1")))
		if after := refs(t); !strings.Contains(after, "next/v1") || !strings.Contains(after, "later/v1") {
			t.Errorf("git lacks the tags of what was published after the upgrade:\n%s", after)
		}
	}
}

func changeOrders(t *testing.T) func(*testing.T) {
	shop, workflow := old.path("examples/change/shop"), old.path("examples/change/workflow")
	gated := edit(t, workflow, "workflow.yaml", "- name: prod\n", "- name: prod\n      approvals: 1\n")
	for name, folder := range map[string]string{"open": workflow, "gated": gated} {
		publish(t, draft(t, "shop", name, folder))
		old.wheel(t, "variant create --repository shop", name, "--package", name)
	}
	publish(t, draft(t, "shop", "shop", shop))
	old.wheel(t, "variant create shop --package shop --repository shop --label Component=shop,Stage=Base")
	for _, variant := range [][]string{{"shop-dev", "Development", dev.Name}, {"shop-staging", "Staging", dev.Name}, {"shop-prod", "Production", prod.Name}} {
		old.wheel(t, "variant create --from shop --publish", variant[0], "--target-namespace", variant[0], "--label", "Stage="+variant[1], "--clusters", variant[2])
		hub.awaitReady(t, space, "team/"+variant[0])
	}
	revision := "shop.shop.main"
	order := func(name, workflow string, replacements ...string) {
		shop, revision = edit(t, shop, "application.yaml", replacements...), strings.Fields(old.wheel(t, "pkg edit", revision))[0]
		old.wheel(t, "pkg push", edit(t, shop, "Kptfile"), "--revision", revision)
		publish(t, revision)
		old.wheel(t, "changeorder create --space shop", name, "--workflow", workflow)
		old.wheel(t, "changeorder promote --to prod", name)
	}
	const containers = "spec.template.spec.containers"
	order("memory", "open", "64Mi", "128Mi")
	hub.await(t, changeOrder, "team/memory", "status.phase", "Complete")
	order("image", "gated", "nginx:1.27", "nginx:1.28")
	hub.await(t, changeOrder, "team/image", "status.conditions", "approv")
	for _, namespace := range []string{"shop-dev", "shop-staging"} {
		dev.await(t, deployment, namespace+"/shop-web", containers, "nginx:1.28")
		hub.awaitReady(t, application, namespace+"/shop")
	}
	return func(t *testing.T) {
		hub.await(t, changeOrder, "team/image", "status.phase", "Waiting")
		old.wheel(t, "changeorder approve image --context approver")
		old.wheel(t, "changeorder status image --watch")
		prod.await(t, deployment, "shop-prod/shop-web", containers, "nginx:1.28", "128Mi")
		old.wheel(t, "changeorder rollback memory")
		old.wheel(t, "changeorder status memory-back --watch")
		prod.await(t, deployment, "shop-prod/shop-web", containers, "nginx:1.28", "64Mi")
		dev.await(t, deployment, "shop-dev/shop-web", containers, "nginx:1.28", "64Mi")
	}
}
