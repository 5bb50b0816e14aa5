package dependencies

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Indexes of the cache.
const (
	// byDependency finds Applications by the keys of their references.
	byDependency = "dependencies/spec.dependsOn"
	// bySpace finds Applications by the UID of their Space.
	bySpace = "dependencies/spaceUID"
	// byUpstream finds the direct variants of a Space.
	byUpstream = "dependencies/spec.upstream"
)

// Graph is the dependency graph of Applications.
type Graph struct {
	cache  client.Reader
	spaces spaceindex.Index
}

// New adds the indexes that a Graph needs. Dependencies on Spaces also need the package controller's indexes.
func New(ctx context.Context, indexer client.FieldIndexer, cache client.Reader) (*Graph, error) {
	indexes := []struct {
		kind   client.Object
		name   string
		values client.IndexerFunc
	}{
		{&corev1alpha1.Application{}, byDependency, func(object client.Object) (keys []string) {
			app := object.(*corev1alpha1.Application)
			for _, entry := range app.Spec.DependsOn {
				keys = append(keys, referenceOf(app, entry).String())
			}
			return keys
		}},
		{&corev1alpha1.Application{}, bySpace, func(app client.Object) []string { return nonEmpty(app.GetLabels()[changev1alpha1.SpaceUIDLabel]) }},
		{&changev1alpha1.Space{}, byUpstream, func(space client.Object) []string { return nonEmpty(space.(*changev1alpha1.Space).Spec.Upstream) }},
	}
	for _, index := range indexes {
		if err := indexer.IndexField(ctx, index.kind, index.name, index.values); err != nil {
			return nil, fmt.Errorf("adding the index %s: %w", index.name, err)
		}
	}
	spaces, err := spaceindex.New(indexer, cache, "dependencies")
	return &Graph{cache: cache, spaces: spaces}, err
}

func nonEmpty(value string) []string {
	if value == "" {
		return nil
	}
	return []string{value}
}

// reference is an entry of spec.dependsOn with its defaults.
type reference struct {
	kind corev1alpha1.DependencyKind
	key  types.NamespacedName
}

func referenceOf(app *corev1alpha1.Application, entry corev1alpha1.ApplicationDependency) reference {
	return reference{cmp.Or(entry.Kind, corev1alpha1.DependencyApplication), types.NamespacedName{Namespace: cmp.Or(entry.Namespace, app.Namespace), Name: entry.Name}}
}

func referenceTo(app *corev1alpha1.Application) reference {
	return reference{corev1alpha1.DependencyApplication, client.ObjectKeyFromObject(app)}
}

func (r reference) String() string { return string(r.kind) + " " + r.key.String() }

func isLeaving(app *corev1alpha1.Application) bool {
	return app.DeletionTimestamp != nil || app.Spec.Retirement != nil
}

func blocksRemoval(entry corev1alpha1.ApplicationDependency) bool {
	return ptr.Deref(entry.BlocksRemoval, true)
}

// releasedGeneration is the generation that a reference has in the release that wrote an Application, or 0. A Space writes its Applications one
// by one, so the cache may show an older one, or none.
func releasedGeneration(app *corev1alpha1.Application, to reference) int64 {
	if to.kind != corev1alpha1.DependencyApplication || to.key.Namespace != app.Namespace {
		return 0
	}
	return handover.ReleasedWith(app.Annotations)[to.key.Name]
}

// get returns nil if there is no such object.
func get[T any, P interface {
	*T
	client.Object
}](ctx context.Context, cache client.Reader, key types.NamespacedName) (P, error) {
	object := P(new(T))
	if err := cache.Get(ctx, key, object); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("reading %T %s: %w", object, key, err)
	} else if err != nil {
		return nil, nil
	}
	return object, nil
}

func (g *Graph) applications(ctx context.Context, options ...client.ListOption) ([]*corev1alpha1.Application, error) {
	list := &corev1alpha1.ApplicationList{}
	if err := g.cache.List(ctx, list, append(options, client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, fmt.Errorf("listing Applications: %w", err)
	}
	apps := make([]*corev1alpha1.Application, len(list.Items))
	for i := range list.Items {
		apps[i] = &list.Items[i]
	}
	slices.SortFunc(apps, func(a, b *corev1alpha1.Application) int { // messages must not change from one reconcile to the next
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return apps, nil
}

// family returns a Space, if it exists, and its transitive variants.
func (g *Graph) family(ctx context.Context, key types.NamespacedName) ([]*changev1alpha1.Space, error) {
	base, err := get[changev1alpha1.Space](ctx, g.cache, key)
	if err != nil {
		return nil, err
	}
	var family []*changev1alpha1.Space
	if base != nil {
		family = append(family, base)
	}
	for names := []string{key.Name}; len(names) > 0; names = names[1:] {
		variants := &changev1alpha1.SpaceList{}
		if err := g.cache.List(ctx, variants, client.InNamespace(key.Namespace), client.MatchingFields{byUpstream: names[0]}, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("listing the variants of Space %s: %w", names[0], err)
		}
		for i := range variants.Items {
			if variant := &variants.Items[i]; variant.Name != key.Name { // upstreams can form a cycle
				family, names = append(family, variant), append(names, variant.Name)
			}
		}
	}
	slices.SortFunc(family, func(a, b *changev1alpha1.Space) int { return cmp.Compare(a.Name, b.Name) })
	return family, nil
}

// releasedBy returns the Applications of a Space, including those that it has dropped.
func (g *Graph) releasedBy(ctx context.Context, space *changev1alpha1.Space) ([]*corev1alpha1.Application, error) {
	return g.applications(ctx, client.MatchingFields{bySpace: string(space.UID)})
}

// resolve returns the Applications that a reference stands for, on any cluster.
func (g *Graph) resolve(ctx context.Context, to reference) ([]*corev1alpha1.Application, error) {
	if to.kind == corev1alpha1.DependencyApplication {
		app, err := get[corev1alpha1.Application](ctx, g.cache, to.key)
		if app == nil {
			return nil, err
		}
		return []*corev1alpha1.Application{app}, nil
	}
	family, err := g.family(ctx, to.key)
	if err != nil {
		return nil, err
	}
	var all []*corev1alpha1.Application
	for _, space := range family {
		apps, err := g.releasedBy(ctx, space)
		if err != nil {
			return nil, err
		}
		all = append(all, apps...)
	}
	return all, nil
}

// spaceOf returns the Space that has released an Application, or nil. Anyone can write the annotation, but only readers of the Space know its UID.
func (g *Graph) spaceOf(ctx context.Context, app *corev1alpha1.Application) (*changev1alpha1.Space, error) {
	namespace, name, found := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/")
	if !found {
		return nil, nil
	}
	space, err := get[changev1alpha1.Space](ctx, g.cache, types.NamespacedName{Namespace: namespace, Name: name})
	if space == nil || string(space.UID) != app.Labels[changev1alpha1.SpaceUIDLabel] {
		return nil, err
	}
	return space, nil
}

// lineage returns references to a Space and to its upstreams, of which the last may be gone. The Space may be nil.
func (g *Graph) lineage(ctx context.Context, space *changev1alpha1.Space) (references []reference, err error) {
	if space == nil {
		return nil, nil
	}
	next := reference{corev1alpha1.DependencySpace, client.ObjectKeyFromObject(space)}
	for references = append(references, next); space != nil && space.Spec.Upstream != ""; references = append(references, next) {
		if next.key.Name = space.Spec.Upstream; slices.Contains(references, next) {
			break
		}
		if space, err = get[changev1alpha1.Space](ctx, g.cache, next.key); err != nil {
			return nil, err
		}
	}
	return references, nil
}

// referencesTo returns all references that stand for an Application.
func (g *Graph) referencesTo(ctx context.Context, app *corev1alpha1.Application) ([]reference, error) {
	space, err := g.spaceOf(ctx, app)
	if err != nil {
		return nil, err
	}
	references, err := g.lineage(ctx, space)
	return append(references, referenceTo(app)), err
}

func (g *Graph) dependentsOf(ctx context.Context, to reference) ([]*corev1alpha1.Application, error) {
	return g.applications(ctx, client.MatchingFields{byDependency: to.String()})
}
