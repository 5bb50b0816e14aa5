package preview

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Files predicts the effect of publishing files as the package of a Space, with the given spec. The Space need not exist.
func (d *Differ) Files(ctx context.Context, hubClient client.Client, space *changev1alpha1.Space, files content.Files) (*Report, error) {
	r := d.begin(hubClient)
	rendered, _, err := render.Render(ctx, files, r.runtime())
	if err != nil {
		r.failed(space, err)
		return r.finish(ctx, nil)
	}
	return r.finish(ctx, r.diffFamily(ctx, space, contentstore.Contents{Files: rendered}))
}

// Revision predicts the effect of releasing a package revision in all Spaces of its package.
func (d *Differ) Revision(ctx context.Context, hubClient client.Client, revision *packagev1alpha1.PackageRevision) (*Report, error) {
	switch status := revision.Status; {
	case len(status.Conflicts) > 0:
		return nil, fmt.Errorf("PackageRevision %s has merge conflicts: resolve them first", revision.Name)
	case status.Resources == "" || status.ObservedGeneration != revision.Generation:
		return nil, fmt.Errorf("the hub has not rendered PackageRevision %s: see its status", revision.Name)
	}
	r, spaces := d.begin(hubClient), &changev1alpha1.SpaceList{}
	if err := r.hub.List(ctx, spaces, client.InNamespace(revision.Namespace)); err != nil {
		return nil, fmt.Errorf("listing Spaces: %w", err)
	}
	pkg := changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}
	consumers := slices.DeleteFunc(spaces.Items, func(space changev1alpha1.Space) bool { return space.Spec.Package != pkg })
	if len(consumers) == 0 {
		r.report.notef("no Space has package %s", pkg.Name)
	}
	for i := range consumers {
		if err := r.diffContents(ctx, &consumers[i], revision.Status.Resources, ""); err != nil {
			return r.finish(ctx, err)
		}
	}
	return r.finish(ctx, nil)
}

// failed records why the package of a Space cannot be built.
func (r *run) failed(space *changev1alpha1.Space, err error) {
	if errors.Is(err, function.ErrNotFound) {
		r.report.Unknown = append(r.report.Unknown, fmt.Sprintf("Space %s: its package uses a function that only the hub's function runner can run", space.Name))
		return
	}
	r.report.Errors = append(r.report.Errors, fmt.Sprintf("Space %s: %v", space.Name, err))
}

func (r *run) diffContents(ctx context.Context, space *changev1alpha1.Space, name, stage string) error {
	stored, err := contentstore.Read(ctx, r.hub, client.ObjectKey{Namespace: space.Namespace, Name: name})
	if err != nil {
		return err
	}
	return r.diffSpace(ctx, space, stored, stage)
}

func (r *run) diffSpace(ctx context.Context, space *changev1alpha1.Space, stored contentstore.Contents, stage string) error {
	if space.Spec.Target == nil {
		r.report.notef("Space %s has no target: wheel diff changeorder shows the effect on its variants", space.Name)
		return nil
	}
	if space.TargetsHub() {
		r.report.Unknown = append(r.report.Unknown, fmt.Sprintf("Space %s applies its objects to the hub: wheel diff --git shows them", space.Name))
		return nil
	}
	hidden, err := r.hideTarget(ctx, space)
	if err != nil {
		return err
	}
	if hidden {
		if r.report.Unknown = append(r.report.Unknown, hiddenNote(space)); space.Spec.Target.PlacementRef != nil {
			return nil
		}
	}
	_, selected, err := rollout.Select(ctx, r.hub, release.Namespace(space), *space.Spec.Target)
	if err == nil && hidden {
		err = r.assumeReleased(ctx, space, selected.Clusters)
	}
	if err != nil {
		return err
	}
	if stored.Unordered, err = r.isUnordered(ctx, space, stored); err != nil {
		return err
	}
	built, err := release.Of(ctx, space, stored, selected.Clusters)
	if err == nil && len(built.Applications)+len(built.Valds) == 0 {
		err = errors.New("its package has nothing to deliver")
	}
	if err != nil {
		r.failed(space, err)
		return nil
	}
	edits, err := r.editsOf(ctx, space, built)
	if err != nil || edits == nil && len(built.Applications) > 0 {
		return err
	}
	origin := Group{Stage: stage, Spaces: []string{space.Name}}
	if err := r.diffValds(ctx, space, built.Valds, selected.Clusters, origin); err != nil {
		return err
	}
	return r.diffEdits(ctx, edits, origin)
}

// isUnordered reports whether next equals the contents that an older hub released. These need no new revision, so they
// stay unordered.
func (r *run) isUnordered(ctx context.Context, space *changev1alpha1.Space, next contentstore.Contents) (bool, error) {
	if space.Status.Release == nil || space.Status.Release.Ordered {
		return false, nil
	}
	released, err := contentstore.Read(ctx, r.hub, client.ObjectKey{Namespace: space.Namespace, Name: space.Status.Release.Contents})
	return err == nil && maps.Equal(released.Files, next.Files), client.IgnoreNotFound(err)
}

// editsOf pairs the Applications of a release with those that the Space has. It returns none if the hub would refuse the release.
func (r *run) editsOf(ctx context.Context, space *changev1alpha1.Space, built *release.Objects) (edits []edit, err error) {
	for _, app := range built.Applications {
		key, e := client.ObjectKeyFromObject(app), edit{current: &corev1alpha1.Application{}}
		switch err := r.hub.Get(ctx, key, e.current); {
		case apierrors.IsNotFound(err):
			e.current, e.next = nil, app
		case err != nil:
			return nil, fmt.Errorf("reading Application %s: %w", key, err)
		case spaceOf(e.current) != space.Namespace+"/"+space.Name && e.current.Labels[changev1alpha1.SpaceUIDLabel] != string(space.UID), space.UID == "":
			r.failed(space, fmt.Errorf("it has not released the existing Application %s: rename one of the two", key))
			return nil, nil
		default:
			e.next = e.current.DeepCopy()
		}
		if e.next.Spec, err = asStored(app.Spec); err != nil {
			return nil, err
		}
		if chunks := built.Chunks[app.Name]; len(chunks) > 0 {
			if err := (chunk.Store{HubClient: r.hub, HubReader: r.hub}).Put(ctx, key, chunks, nil); err != nil {
				return nil, err
			}
		}
		edits = append(edits, e)
	}
	released := &corev1alpha1.ApplicationList{}
	if space.UID != "" {
		err = r.hub.List(ctx, released, client.InNamespace(release.Namespace(space)), client.MatchingLabels{changev1alpha1.SpaceUIDLabel: string(space.UID)})
	}
	for i := range released.Items {
		if old := &released.Items[i]; !slices.ContainsFunc(built.Applications, func(app *corev1alpha1.Application) bool { return app.Name == old.Name }) {
			edits = append(edits, edit{current: old})
		}
	}
	return edits, err
}

// asStored encodes properties as the API server returns them. Definitions stay locked only while these bytes do not change.
func asStored(spec corev1alpha1.ApplicationSpec) (stored corev1alpha1.ApplicationSpec, err error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &stored)
	}
	return stored, err
}

func spaceOf(app *corev1alpha1.Application) string {
	return app.Annotations[changev1alpha1.SpaceAnnotation]
}

// diffValds compares ValdOperatorReleases with the current release. The resulting ValdReleases depend on the hub's
// configuration.
func (r *run) diffValds(ctx context.Context, space *changev1alpha1.Space, next []*valdv1.ValdOperatorRelease, selected []string, origin Group) error {
	var current []*valdv1.ValdOperatorRelease
	if slices.ContainsFunc(space.Status.Objects, func(released changev1alpha1.ReleasedObject) bool { return released.Kind == "ValdOperatorRelease" }) && space.Status.Release != nil {
		stored, err := contentstore.Read(ctx, r.hub, client.ObjectKey{Namespace: space.Namespace, Name: space.Status.Release.Contents})
		if err != nil {
			return err
		}
		stored.Unordered = !space.Status.Release.Ordered
		if built, err := release.Of(ctx, space, stored, selected); err == nil { // otherwise they all show as new
			current = built.Valds
		}
	}
	sides := [2]map[string]*object{{}, {}}
	for i, valds := range [][]*valdv1.ValdOperatorRelease{current, next} {
		for _, vald := range valds {
			fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&vald.Spec)
			if err != nil {
				return err
			}
			sides[i][vald.Name] = reference(vald.APIVersion, vald.Kind, vald.Namespace, vald.Name)
			sides[i][vald.Name].Object["spec"], sides[i][vald.Name].note = fields, "on the hub"
		}
	}
	if origin.Objects = compareObjects(ctx, sides[0], sides[1]); len(origin.Objects) > 0 {
		origin.Clusters, origin.Unknown = selected, []string{"the ValdReleases depend on the hub's configuration: see wheel vald diff"}
		r.report.add(origin)
	}
	return nil
}
