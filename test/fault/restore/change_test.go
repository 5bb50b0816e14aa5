package restore

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const examples = "../../../examples/change/"

// The numbered steps are those of "Changes since the backup" in docs/ocm.md.
func TestChangeAfterSnapshotSurvivesRestore(t *testing.T) {
	r, ctx := newRestored(t), t.Context()
	r.createSpaces()
	r.await("the first revision runs", r.hasMemory("64Mi"))
	r.order("more", "main", "128Mi")
	restore := r.snapshot()
	r.runCommands("changeorder promote more --to dev")
	r.await("the change runs", r.hasMemory("128Mi"), r.isReady("shop", true))
	before, err := r.deployment()
	testkit.Must(r.t, err)

	restore()
	window := &changev1alpha1.ChangeWindow{ObjectMeta: metav1.ObjectMeta{Name: "restored"}}
	window.Spec.Reason = "the hub was restored from a backup"
	testkit.Must(r.t, r.hubClient.Create(ctx, window))
	// 1. Delete the order, which has ended since.
	testkit.Must(r.t, r.hubClient.Delete(ctx, &changev1alpha1.ChangeOrder{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "more"}}))
	// 2. List what it has published.
	r.await("the hub finds the revision in git", func() string {
		revisions := &packagev1alpha1.PackageRevisionList{}
		err := r.hubClient.List(ctx, revisions, client.HasLabels{changev1alpha1.StoppedLabel})
		if err != nil || len(revisions.Items) != 1 || revisions.Items[0].Name != "shop.shop-dev.v2" || revisions.Items[0].Status.Revision != 2 {
			return fmt.Sprintf("%+v (%v)", revisions.Items, err)
		}
		return ""
	})
	// 3. Publish a copy.
	r.runCommands("pkg upgrade shop.shop-dev.v2 --from shop.shop.v2 --to shop.shop.v2 --workspace copy", "pkg propose shop.shop-dev.copy", "pkg approve shop.shop-dev.copy")
	// 4. Delete the window, and sign again after the release.
	testkit.Must(r.t, r.hubClient.Delete(ctx, window))
	r.await("the Space releases the copy", func() string {
		space := &changev1alpha1.Space{}
		err := r.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "shop-dev"}, space)
		if err != nil || space.Status.Release == nil || space.Status.Release.Revision != 3 {
			return fmt.Sprintf("%+v (%v)", space.Status, err)
		}
		return ""
	})
	r.wheel("hub", "re-sign")
	r.await("the change is healthy again", r.isReady("shop", true))
	if after, err := r.deployment(); err != nil || after.UID != before.UID || after.Generation != before.Generation {
		t.Errorf("the restore changed the Deployment from %s/%d to %s/%d (%v)", before.UID, before.Generation, after.UID, after.Generation, err)
	}

	r.order("next", "more", "256Mi")
	r.runCommands("changeorder promote next --to dev")
	r.await("the next change runs", r.hasMemory("256Mi"), r.isReady("shop", true))
}

// runCommands runs wheel commands in the test's namespace.
func (r *restored) runCommands(commands ...string) {
	r.t.Helper()
	for _, command := range commands {
		r.wheel(append(strings.Fields(command), "-n", namespace)...)
	}
}

// createSpaces publishes a base, a variant for dev and a workflow in git.
func (r *restored) createSpaces() {
	server, err := gitserver.Start(r.t.Context(), r.t.TempDir(), "", "")
	testkit.Must(r.t, err)
	r.t.Cleanup(func() { testkit.Must(r.t, server.Stop()) })
	url, err := server.Create(r.t.Context(), "shop")
	testkit.Must(r.t, err)
	testkit.Must(r.t, r.hubClient.Create(r.t.Context(), &packagev1alpha1.Repository{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop"},
		Spec:       packagev1alpha1.RepositorySpec{Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: url}},
	}))
	r.runCommands("pkg init shop --repository shop", "pkg init workflow --repository shop")
	r.publish("shop.shop.main", r.edited("shop", "application.yaml", bytes.Clone)) // a push writes into the folder
	r.publish("shop.workflow.main", r.edited("workflow", "workflow.yaml", func(text []byte) []byte {
		upToDev, _, _ := bytes.Cut(text, []byte("    - name: staging"))
		return upToDev
	}))
	r.runCommands("variant create shop --package shop --repository shop --label Component=shop,Stage=Base",
		"variant create workflow --package workflow --repository shop",
		"variant create shop-dev --from shop --label Stage=Development --publish --clusters "+cluster)
}

// order publishes a revision of the base with another memory limit, and creates a ChangeOrder for it.
func (r *restored) order(name, previous, memory string) {
	r.runCommands(fmt.Sprintf("pkg edit shop.shop.%s --workspace %s", previous, name))
	r.publish("shop.shop."+name, r.edited("shop", "application.yaml", func(text []byte) []byte {
		return bytes.ReplaceAll(text, []byte("64Mi"), []byte(memory))
	}))
	r.runCommands("changeorder create " + name + " --space shop --workflow workflow")
}

func (r *restored) publish(draft, dir string) {
	r.wheel("pkg", "push", dir, "--revision", draft, "-n", namespace)
	r.runCommands("pkg propose "+draft, "pkg approve "+draft)
}

// edited returns a copy of an example package with one file changed.
func (r *restored) edited(example, file string, edit func([]byte) []byte) (dir string) {
	dir = r.t.TempDir()
	testkit.Must(r.t, os.CopyFS(dir, os.DirFS(examples+example)))
	text, err := os.ReadFile(filepath.Join(dir, file))
	testkit.Must(r.t, err)
	testkit.Must(r.t, os.WriteFile(filepath.Join(dir, file), edit(text), 0o644))
	return dir
}

func (r *restored) deployment() (*appsv1.Deployment, error) {
	live := &appsv1.Deployment{}
	return live, r.spokeClient.Get(r.t.Context(), client.ObjectKey{Namespace: namespace, Name: "shop-web"}, live)
}

func (r *restored) hasMemory(want string) func() string {
	return func() string {
		live, err := r.deployment()
		if err != nil {
			return err.Error()
		}
		if got := live.Spec.Template.Spec.Containers[0].Resources.Limits.Memory().String(); got != want {
			return "the memory limit is " + got
		}
		return ""
	}
}
