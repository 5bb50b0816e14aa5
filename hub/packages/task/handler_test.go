package task_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// draft counts how often it is written.
type draft struct {
	files  content.Files
	writes int
}

func (d *draft) GetResources() content.Files { return maps.Clone(d.files) }

func (d *draft) UpdateResources(files content.Files) error {
	d.files = files
	d.writes++
	return nil
}

// catalog maps revision names to packages.
type catalog map[string]*task.Package

func (c catalog) Revision(_ context.Context, _ string, reference v1alpha1.PackageRevisionRef) (*task.Package, error) {
	if found := c[reference.Name]; found != nil {
		return found, nil
	}
	return nil, fmt.Errorf("there is no PackageRevision %s", reference.Name)
}

func (c catalog) Git(_ context.Context, _ string, reference v1alpha1.GitPackage) (*task.Package, error) {
	return c.Revision(context.Background(), "", v1alpha1.PackageRevisionRef{Name: reference.Ref})
}

func kptfile(name string) string {
	return "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: " + name + "\n"
}

func settings(name, value string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\ndata:\n  key: " + value + "\n"
}

func lock(ref string) *v1alpha1.Locator {
	return &v1alpha1.Locator{Type: "git", Git: &v1alpha1.GitLock{Repo: "https://example.com/blueprints.git", Directory: "web", Ref: ref, Commit: "c-" + ref}}
}

func newCatalog() catalog {
	return catalog{
		"blueprints.web.v1":    {Files: content.Files{"Kptfile": kptfile("web"), "a.yaml": settings("a", "1")}, Repository: "blueprints", Name: "web", Published: true, Lock: lock("web/v1")},
		"blueprints.web.v2":    {Files: content.Files{"Kptfile": kptfile("web"), "a.yaml": settings("a", "2"), "b.yaml": settings("b", "1")}, Repository: "blueprints", Name: "web", Published: true, Lock: lock("web/v2")},
		"blueprints.web.draft": {Files: content.Files{"Kptfile": kptfile("web")}, Repository: "blueprints", Name: "web"},
	}
}

func cloneOf(name string) v1alpha1.Task {
	return v1alpha1.Task{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{
		Upstream: v1alpha1.UpstreamPackage{UpstreamRef: &v1alpha1.PackageRevisionRef{Name: name}}}}
}

func upgradeOf(from, to, local string, conflict v1alpha1.ConflictAction) v1alpha1.Task {
	return v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: &v1alpha1.PackageUpgradeTaskSpec{
		OldUpstream: v1alpha1.PackageRevisionRef{Name: from}, NewUpstream: v1alpha1.PackageRevisionRef{Name: to},
		LocalPackageRevisionRef: v1alpha1.PackageRevisionRef{Name: local}, Conflict: conflict}}
}

var shop = task.Config{Repository: "deployments", Name: "apps/shop"}

func TestDefaultTaskIsInit(t *testing.T) {
	d := &draft{}
	if _, err := (task.Handler{Runtime: function.Builtin{}}).ApplyTask(t.Context(), d, nil, shop); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"Kptfile", "README.md", "package-context.yaml"}, d.files.Paths()); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if !strings.Contains(d.files["Kptfile"], "name: shop") || !strings.Contains(d.files["Kptfile"], "apps/shop description") {
		t.Error(d.files["Kptfile"])
	}
}

func TestCloneEditUpgrade(t *testing.T) {
	source := newCatalog()
	handler := task.Handler{Source: source, Runtime: function.Builtin{}}
	d := &draft{}
	report, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{cloneOf("blueprints.web.v1")}, shop)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(lock("web/v1"), report.Lock); diff != "" {
		t.Error(diff)
	}
	for _, want := range []string{"name: shop", "repo: https://example.com/blueprints.git", "commit: c-web/v1"} {
		if !strings.Contains(d.files["Kptfile"], want) {
			t.Errorf("the Kptfile lacks %q:\n%s", want, d.files["Kptfile"])
		}
	}
	renamed := strings.Replace(d.files["a.yaml"], "name: a", "name: mine", 1)
	if !strings.Contains(renamed, "# kpt-merge: /a") {
		t.Errorf("missing origin comment:\n%s", renamed)
	}
	d.files["a.yaml"] = renamed
	source["deployments.shop.v1"] = &task.Package{Files: d.files, Repository: shop.Repository, Name: shop.Name, Published: true}

	upgraded := &draft{}
	if _, err := handler.ApplyTask(t.Context(), upgraded, []v1alpha1.Task{upgradeOf("blueprints.web.v1", "blueprints.web.v2", "deployments.shop.v1", "")}, shop); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Replace(renamed, "key: 1", "key: 2", 1), upgraded.files["a.yaml"]); diff != "" {
		t.Errorf("the renamed object (-want +got):\n%s", diff)
	}
	if !strings.Contains(upgraded.files["Kptfile"], "ref: web/v2") || !strings.Contains(upgraded.files["Kptfile"], "name: shop") || upgraded.files["b.yaml"] == "" {
		t.Errorf("upgraded files = %v", upgraded.files)
	}

	edited := &draft{}
	editTask := v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: "deployments.shop.v1"}}}
	if _, err := handler.ApplyTask(t.Context(), edited, []v1alpha1.Task{editTask}, shop); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(d.files, edited.files); diff != "" {
		t.Errorf("edit changed the content:\n%s", diff)
	}
}

// An unedited clone takes all upstream changes and keeps its comments.
func TestUneditedCloneFollowsUpstream(t *testing.T) {
	const licence = "# Copyright the authors\n\n"
	source := newCatalog()
	source["blueprints.web.v1"].Files = content.Files{"Kptfile": kptfile("web"), "a.yaml": licence + settings("a", "1"), "gone.yaml": settings("gone", "1")}
	source["blueprints.web.v2"].Files = content.Files{"Kptfile": kptfile("web"), "a.yaml": licence + settings("a", "2")}
	handler := task.Handler{Source: source, Runtime: function.Builtin{}}
	for _, strategy := range []v1alpha1.MergeStrategy{v1alpha1.ResourceMerge, v1alpha1.FastForward} {
		d := &draft{}
		if _, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{cloneOf("blueprints.web.v1")}, shop); err != nil {
			t.Fatal(err)
		}
		source["deployments.shop.v1"] = &task.Package{Files: d.files, Repository: shop.Repository, Name: shop.Name, Published: true}
		upgrade := upgradeOf("blueprints.web.v1", "blueprints.web.v2", "deployments.shop.v1", "")
		upgrade.Upgrade.Strategy = strategy
		upgraded := &draft{}
		if _, err := handler.ApplyTask(t.Context(), upgraded, []v1alpha1.Task{upgrade}, shop); err != nil {
			t.Fatalf("%s: %v", strategy, err)
		}
		if _, kept := upgraded.files["gone.yaml"]; kept || !strings.HasPrefix(upgraded.files["a.yaml"], licence) || !strings.Contains(upgraded.files["a.yaml"], "key: 2") {
			t.Errorf("%s: files = %v", strategy, upgraded.files)
		}
	}
	// A local copy of an object is independent of the original.
	changed := source["deployments.shop.v1"].Files
	changed["a.yaml"] = strings.Replace(changed["a.yaml"], "key: 1", "key: 1\n  mine: 1", 1)
	changed["b.yaml"] = strings.Replace(changed["a.yaml"], "name: a", "name: b", 1)
	upgraded := &draft{}
	if _, err := handler.ApplyTask(t.Context(), upgraded, []v1alpha1.Task{upgradeOf("blueprints.web.v1", "blueprints.web.v2", "deployments.shop.v1", "")}, shop); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(upgraded.files["a.yaml"], licence) || !strings.Contains(upgraded.files["a.yaml"], "key: 2\n  mine: 1") || !strings.Contains(upgraded.files["b.yaml"], "key: 1\n  mine: 1") {
		t.Errorf("with a copy: files = %v", upgraded.files)
	}
}

func TestConflictsChangeNothing(t *testing.T) {
	source := newCatalog()
	source["deployments.shop.v1"] = &task.Package{Files: content.Files{"Kptfile": kptfile("shop"), "a.yaml": settings("a", "ours")}, Repository: shop.Repository, Name: shop.Name, Published: true}
	handler := task.Handler{Source: source, Runtime: function.Builtin{}}
	d := &draft{}
	_, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{upgradeOf("blueprints.web.v1", "blueprints.web.v2", "deployments.shop.v1", "")}, shop)
	var conflict *task.ConflictError
	want := []v1alpha1.Conflict{{File: "a.yaml", Resource: "ConfigMap a", Path: "data.key", Base: "1", Ours: "ours", Theirs: "2"}}
	if !errors.As(err, &conflict) || d.writes != 0 || !cmp.Equal(want, conflict.Conflicts) {
		t.Errorf("error %v after %d writes", err, d.writes)
	}
	if _, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{upgradeOf("blueprints.web.v1", "blueprints.web.v2", "deployments.shop.v1", "theirs")}, shop); err != nil {
		t.Error(err)
	}
}

// The reverted change is not always the latest upgrade.
func TestUpstreamAfterRevert(t *testing.T) {
	source := catalog{}
	for i, upstream := range []string{"web.v1", "web.v2", "web.v3"} {
		number, files := int64(i+1), content.Files{"Kptfile": kptfile("shop")}
		source[upstream] = &task.Package{Files: files, Revision: upstream, Repository: "blueprints", Name: "web", Published: true, Number: number}
		own := fmt.Sprint("shop.v", number)
		source[own] = &task.Package{Files: files, Revision: own, Repository: shop.Repository, Name: shop.Name, Published: true, Number: number, Upstream: upstream}
	}
	for _, test := range []struct{ from, to, local, want string }{
		{"shop.v3", "shop.v2", "shop.v3", "web.v2"}, {"shop.v2", "shop.v1", "shop.v3", "web.v3"},
		{"web.v3", "web.v2", "shop.v3", "web.v2"}, {"web.v2", "web.v1", "shop.v3", "web.v3"}, {"web.v2", "web.v3", "shop.v1", "web.v3"},
	} {
		handler := task.Handler{Source: source, Runtime: function.Builtin{}}
		report, err := handler.ApplyTask(t.Context(), &draft{}, []v1alpha1.Task{upgradeOf(test.from, test.to, test.local, "")}, shop)
		if err != nil || report.Upstream != test.want {
			t.Errorf("from %s to %s, on %s: upstream = %s, want %s: %v", test.from, test.to, test.local, report.Upstream, test.want, err)
		}
	}
}

func TestNewTasksStopAtFirstError(t *testing.T) {
	handler := task.Handler{Source: newCatalog(), Runtime: function.Builtin{}}
	d := &draft{}
	initial := []v1alpha1.Task{{Type: v1alpha1.TaskTypeInit, Init: &v1alpha1.PackageInitTaskSpec{}}}
	if _, err := handler.ApplyTask(t.Context(), d, initial, shop); err != nil {
		t.Fatal(err)
	}
	d.files["b.yaml"] = settings("b", "mine")
	all := append(initial, cloneOf("blueprints.web.v2"), v1alpha1.Task{Type: v1alpha1.TaskTypeRender})
	report, err := handler.DoPRMutations(t.Context(), d, initial, all, shop)
	if err != nil || !cmp.Equal(report.Collisions, []string{"b.yaml"}) || !strings.Contains(d.files["b.yaml"], "key: mine") || d.files["a.yaml"] == "" {
		t.Errorf("clone into an existing package: %v, collisions %v, files %v", err, report.Collisions, d.files)
	}
	writes := d.writes
	if _, err := handler.DoPRMutations(t.Context(), d, all, append(all, cloneOf("missing"), cloneOf("blueprints.web.v1")), shop); err == nil || !strings.Contains(err.Error(), "task clone: there is no PackageRevision missing") {
		t.Error(err)
	}
	if _, err := handler.DoPRMutations(t.Context(), d, all, initial, shop); err == nil || !strings.Contains(err.Error(), "2 of 3 tasks are missing") {
		t.Error(err)
	}
	if _, err := handler.DoPRMutations(t.Context(), d, all, all, shop); err != nil || d.writes != writes {
		t.Errorf("error %v; failed tasks, or none, wrote %d times", err, d.writes-writes)
	}
}

func TestInvalidTasksAreRejected(t *testing.T) {
	handler := task.Handler{Source: newCatalog(), Runtime: function.Builtin{}}
	edit := func(name string) v1alpha1.Task {
		return v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: name}}}
	}
	for name, test := range map[string]struct {
		task   v1alpha1.Task
		config task.Config
		want   string
	}{
		"unknown type":            {v1alpha1.Task{Type: "patch"}, shop, "task patch: the task is not supported"},
		"without its field":       {v1alpha1.Task{Type: v1alpha1.TaskTypeClone}, shop, "task clone: the task is not supported"},
		"nothing to render":       {v1alpha1.Task{Type: v1alpha1.TaskTypeRender}, shop, "first task must be"},
		"clone of itself":         {cloneOf("blueprints.web.v1"), task.Config{Repository: "blueprints", Name: "web"}, "web is in repository blueprints already"},
		"clone of a draft":        {cloneOf("blueprints.web.draft"), shop, "must be published first"},
		"edit of another package": {edit("blueprints.web.v1"), shop, "use a clone task"},
		"edit of a draft":         {edit("blueprints.web.draft"), shop, "must be published first"},
		"upgrade to a draft":      {upgradeOf("blueprints.web.v1", "blueprints.web.draft", "blueprints.web.v1", ""), shop, "blueprints.web.draft must be published first"},
	} {
		t.Run(name, func(t *testing.T) {
			d := &draft{}
			if _, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{test.task}, test.config); err == nil || !strings.Contains(err.Error(), test.want) || d.writes != 0 {
				t.Errorf("error %v after %d writes, want %q", err, d.writes, test.want)
			}
		})
	}
}

func TestDeploymentGetsContext(t *testing.T) {
	handler := task.Handler{Source: newCatalog(), Runtime: function.Builtin{}}
	for _, deployment := range []bool{false, true} {
		config := shop
		config.Deployment = deployment
		d := &draft{}
		if _, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{cloneOf("blueprints.web.v1")}, config); err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(d.files[content.ContextFile], "name: shop"); got != deployment {
			t.Errorf("deployment %v: the context is %q", deployment, d.files[content.ContextFile])
		}
	}
}

func TestResourceMutationsAreRendered(t *testing.T) {
	handler := task.Handler{Runtime: function.Builtin{}}
	d := &draft{}
	pipeline := func(image string) string {
		return kptfile("shop") + "pipeline:\n  mutators:\n  - image: " + image + "\n    configMap: {namespace: shop}\n"
	}
	status, err := handler.DoPRResourceMutations(t.Context(), d, content.Files{"Kptfile": pipeline("set-namespace"), "a.yaml": settings("a", "1")})
	if err != nil || status.Result.ExitCode != 0 || !strings.Contains(d.files["a.yaml"], "namespace: shop") {
		t.Errorf("status %+v, files %v: %v", status, d.files, err)
	}
	status, err = handler.DoPRResourceMutations(t.Context(), d, content.Files{"Kptfile": pipeline("missing"), "a.yaml": settings("a", "2")})
	if err == nil || status.Result.ExitCode != 1 || d.writes != 1 {
		t.Errorf("status %+v after %d writes: %v", status, d.writes, err)
	}
}
