package demo

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const team = "team"

// packagesDemo holds the state of the package demo.
type packagesDemo struct {
	steps *terminal.Steps
	hub   packages.Hub
	git   *gitserver.Server
}

// RunPackages publishes a blueprint in a git repository on this machine, clones it, changes the copy, and upgrades it with a conflict. The hub must
// allow git repositories without TLS.
func RunPackages(ctx context.Context, f fleet.Fleet, steps *terminal.Steps) (err error) {
	hubClient, err := live.Connect(f.Hub().Config)
	if err != nil {
		return fmt.Errorf("cannot reach the hub: %w", err)
	}
	dir, err := os.MkdirTemp("", "wheelwright-git-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	d := &packagesDemo{steps: steps, hub: packages.Hub{Client: hubClient, Namespace: team}}
	if d.git, err = gitserver.Start(ctx, dir, "", ""); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.git.Stop()) }()
	for _, step := range []func(context.Context) error{d.prepare, d.publishBlueprint, d.cloneAndChange, d.upgrade, d.show} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (d *packagesDemo) prepare(ctx context.Context) error {
	url, err := d.git.Create(ctx, "blueprints")
	if err != nil {
		return err
	}
	return d.steps.Run("a Repository in git, "+url+", and one on the hub", func() error {
		for _, object := range []client.Object{
			&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: team}},
			&v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: team, Name: "blueprints"}, Spec: v1alpha1.RepositorySpec{
				Type: v1alpha1.RepositoryTypeGit, Git: &v1alpha1.GitRepository{Repo: url},
			}},
			&v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: team, Name: "deployments"}, Spec: v1alpha1.RepositorySpec{Deployment: true}},
		} {
			if err := d.hub.Client.Create(ctx, object); err != nil {
				return fmt.Errorf("creating %s: %w", object.GetName(), err)
			}
		}
		return nil
	})
}

// newRevision creates a draft with one task, edits its files if change is set, and publishes it.
func (d *packagesDemo) newRevision(ctx context.Context, repository, name, workspace string, first v1alpha1.Task, change func(content.Files)) (*v1alpha1.PackageRevision, error) {
	draft, err := d.hub.Create(ctx, v1alpha1.PackageRevisionSpec{Repository: repository, PackageName: name, WorkspaceName: workspace, Tasks: []v1alpha1.Task{first}})
	if err != nil {
		return nil, err
	}
	if change != nil {
		files, err := d.hub.Files(ctx, draft.Status.Resources)
		if err != nil {
			return nil, err
		}
		change(files)
		if draft, err = d.hub.Push(ctx, draft, files); err != nil {
			return nil, err
		}
	}
	return d.hub.Publish(ctx, draft)
}

func (d *packagesDemo) publishBlueprint(ctx context.Context) error {
	d.steps.Printf("\nA blueprint is written, proposed, approved and published.\n")
	return d.steps.Run("blueprints/web, revision 1", func() error {
		first := v1alpha1.Task{Type: v1alpha1.TaskTypeInit, Init: &v1alpha1.PackageInitTaskSpec{}}
		_, err := d.newRevision(ctx, "blueprints", "web", "first", first, filesIn(examples.Packages, "packages/web-v1"))
		return err
	})
}

// filesIn returns an edit that replaces all files with an example folder.
func filesIn(from embed.FS, folder string) func(content.Files) {
	return func(files content.Files) {
		clear(files)
		entries, err := from.ReadDir(folder)
		if err != nil { // the files are embedded
			panic(err)
		}
		for _, entry := range entries {
			text, err := from.ReadFile(path.Join(folder, entry.Name()))
			if err != nil {
				panic(err)
			}
			files[entry.Name()] = string(text)
		}
	}
}

func (d *packagesDemo) cloneAndChange(ctx context.Context) error {
	return d.steps.Run("a copy of it, deployments/shop, with 3 replicas instead of 1", func() error {
		clone := v1alpha1.Task{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{
			Upstream: v1alpha1.UpstreamPackage{UpstreamRef: &v1alpha1.PackageRevisionRef{Name: "blueprints.web.first"}},
		}}
		_, err := d.newRevision(ctx, "deployments", "shop", "first", clone, func(files content.Files) {
			files["deployment.yaml"] = strings.Replace(files["deployment.yaml"], "replicas: 1", "replicas: 3", 1)
		})
		return err
	})
}

func (d *packagesDemo) upgrade(ctx context.Context) error {
	d.steps.Printf("\nThe blueprint changes too: another image, a Service, and 2 replicas.\n")
	err := d.steps.Run("blueprints/web, revision 2", func() error {
		edit := v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: "blueprints.web.first"}}}
		_, err := d.newRevision(ctx, "blueprints", "web", "second", edit, filesIn(examples.Packages, "packages/web-v2"))
		return err
	})
	if err != nil {
		return err
	}
	upgrade := &v1alpha1.PackageUpgradeTaskSpec{
		OldUpstream: v1alpha1.PackageRevisionRef{Name: "blueprints.web.first"}, NewUpstream: v1alpha1.PackageRevisionRef{Name: "blueprints.web.second"},
		LocalPackageRevisionRef: v1alpha1.PackageRevisionRef{Name: "deployments.shop.first"},
	}
	_, err = d.newRevision(ctx, "deployments", "shop", "second", v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: upgrade}, nil)
	var conflicts *task.ConflictError
	if !errors.As(err, &conflicts) {
		return fmt.Errorf("the upgrade of deployments/shop has no conflict: %w", err)
	}
	d.steps.Printf("\nThe upgrade of deployments/shop changes nothing yet, for both sides changed the same value:\n")
	for _, conflict := range conflicts.Conflicts {
		d.steps.Printf("  %s of %s was %s, is %s here and %s in the blueprint\n", conflict.Path, conflict.Resource, conflict.Base, conflict.Ours, conflict.Theirs)
		upgrade.Resolve = append(upgrade.Resolve, v1alpha1.ConflictResolution{File: conflict.File, Path: conflict.Path, Take: v1alpha1.ConflictOurs})
	}
	return d.steps.Run("deployments/shop, revision 2, which keeps its own value", func() error {
		published, err := d.newRevision(ctx, "deployments", "shop", "second", v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: upgrade}, nil)
		if err != nil {
			return err
		}
		files, err := d.hub.Files(ctx, published.Status.Resources)
		if err == nil && (!strings.Contains(files["deployment.yaml"], "replicas: 3") || !strings.Contains(files["deployment.yaml"], "nginx:1.28") || files["service.yaml"] == "") {
			err = fmt.Errorf("unexpected upgrade result:\n%s", files["deployment.yaml"])
		}
		return err
	})
}

// show prints the git log.
func (d *packagesDemo) show(ctx context.Context) error {
	log, err := d.git.Git(ctx, "blueprints", "log", "--format=%h %D: %s")
	if err != nil {
		return err
	}
	d.steps.Printf("\nThe git repository has the blueprint's revisions as commits with tags:\n")
	for line := range strings.Lines(log) {
		d.steps.Printf("  %s\n", strings.TrimSpace(line))
	}
	return nil
}
