package gate_test

import (
	"context"
	"errors"
	"maps"
	"regexp"

	"wheelwright.dev/wheelwright/hub/internal/history"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/task"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// packages backs the revisions of a fleet with real files, which the hub's own tasks merge. Every edit adds one key to
// a ConfigMap.
type packages struct {
	*fleet
	files map[string]content.Files
}

const settings = "settings.yaml"

// workspace is the draft of a task.
type workspace struct{ files content.Files }

func (w *workspace) GetResources() content.Files { return maps.Clone(w.files) }

func (w *workspace) UpdateResources(files content.Files) error {
	w.files = files
	return nil
}

func newPackages(f *fleet) *packages {
	p := &packages{fleet: f, files: map[string]content.Files{}}
	base := f.Revisions[0].Name
	p.files[base] = content.Files{
		content.KptfileName: "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n",
		settings:            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  first: set\n",
	}
	for i := 1; i < len(f.Revisions); i++ {
		revision := &f.Revisions[i]
		upstream := packagev1alpha1.UpstreamPackage{UpstreamRef: &packagev1alpha1.PackageRevisionRef{Name: revision.Status.Upstream}}
		revision.Spec.Tasks = []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeClone, Clone: &packagev1alpha1.PackageCloneTaskSpec{Upstream: upstream}}}
		p.files[revision.Name], _ = p.apply(revision)
	}
	return p
}

func (p *packages) find(_ context.Context, _ string, reference packagev1alpha1.PackageRevisionRef) (*packagev1alpha1.PackageRevision, error) {
	for i := range p.Revisions {
		if p.Revisions[i].Name == reference.Name {
			return &p.Revisions[i], nil
		}
	}
	return nil, history.ErrNoRevision
}

// Revision implements task.Source.
func (p *packages) Revision(ctx context.Context, namespace string, reference packagev1alpha1.PackageRevisionRef) (*task.Package, error) {
	revision, err := p.find(ctx, namespace, reference)
	if err != nil {
		return nil, err
	}
	return &task.Package{
		Files: p.files[revision.Name], Revision: revision.Name, Repository: revision.Spec.Repository, Name: revision.Spec.PackageName, Published: true,
		Number: revision.Status.Revision, Upstream: revision.Status.Upstream,
		Taken: func(ctx context.Context) (task.Taken, error) { return history.Of(ctx, p.find, revision) },
	}, nil
}

// Git implements task.Source.
func (p *packages) Git(context.Context, string, packagev1alpha1.GitPackage) (*task.Package, error) {
	return nil, errors.New("the model has no git")
}

// apply runs the task of a draft, and returns its files and its upstream.
func (p *packages) apply(draft *packagev1alpha1.PackageRevision) (content.Files, string) {
	p.Helper()
	result := &workspace{}
	report, err := task.Handler{Source: p}.ApplyTask(p.Context(), result, draft.Spec.Tasks, task.Config{Repository: draft.Spec.Repository, Name: draft.Spec.PackageName})
	if err != nil {
		p.Fatalf("making a revision of %s: %v", draft.Spec.PackageName, err)
	}
	return result.files, report.Upstream
}

func (p *packages) publish(space *changev1alpha1.Space, tasks []packagev1alpha1.Task, files content.Files, upstream, order string) {
	published := p.Publish(space, upstream, order)
	published.Spec.Tasks, published.Status.PublishedBy = tasks, "bob"
	p.files[published.Name] = files
}

// edit publishes a revision of a Space with one more key.
func (p *packages) edit(name, key string) {
	space := p.Spaces[name]
	latest := p.Latest(space)
	files := maps.Clone(p.files[latest.Name])
	files[settings] += "  " + key + ": set\n"
	edit := &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: latest.Name}}
	p.publish(space, []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeEdit, Edit: edit}}, files, latest.Status.Upstream, "")
	p.Revisions[len(p.Revisions)-1].Status.Pushed = "push-" + key
}

// keySet has the keys of the ConfigMap.
type keySet map[string]bool

var keyLine = regexp.MustCompile(`(?m)^  (\S+): set$`)

func keysIn(files content.Files) keySet {
	keys := keySet{}
	for _, match := range keyLine.FindAllStringSubmatch(files[settings], -1) {
		keys[match[1]] = true
	}
	return keys
}

// keys returns the keys in the newest revision of a Space.
func (p *packages) keys(space string) keySet { return keysIn(p.files[p.Latest(p.Spaces[space]).Name]) }
