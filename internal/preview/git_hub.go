package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change"
	"wheelwright.dev/wheelwright/internal/component/retain"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// hubChange holds the current and proposed objects of a Space with target.hub. The last revision stands in for the live
// objects, because a viewer may lack access to them and the Space corrects drift.
type hubChange struct {
	space             *changev1alpha1.Space
	report            *Report
	applied, declared []*unstructured.Unstructured
	objects           []Object
}

// diffHub adds the objects that change on the hub, and makes these changes in memory. Removals come last, because another Space may
// declare the same object now.
func (g *gitRun) diffHub(ctx context.Context, followers sets.Set[client.ObjectKey]) error {
	var changes []*hubChange
	done, declaredBy := sets.New[client.ObjectKey](), map[changev1alpha1.HubObject]client.ObjectKey{}
	// A Space that is removed applies nothing more, so its directory may be deleted with it.
	applied := sets.New[changev1alpha1.HubObject]()
	isPending := func(key client.ObjectKey) bool {
		id := changev1alpha1.HubObject{Kind: hubset.KindSpace, Namespace: key.Namespace, Name: key.Name}
		_, isDeclared := declaredBy[id]
		return !done.Has(key) && (isDeclared || !applied.Has(id) || retain.Is(g.space(key)))
	}
	for space := g.nextForHub(followers, isPending); space != nil; space = g.nextForHub(followers, isPending) {
		key, next := client.ObjectKeyFromObject(space), &hubChange{space: space, report: &Report{}}
		g.report, changes = next.report, append(changes, next)
		done.Insert(key)
		if _, err := g.finish(ctx, g.applyToHub(ctx, next)); err != nil {
			return fmt.Errorf("previewing Space %s: %w", key, err)
		}
		for _, object := range next.declared {
			declaredBy[hubset.ID(object)] = key
		}
		for _, object := range next.applied {
			applied.Insert(hubset.ID(object))
		}
	}
	for _, next := range changes {
		err := g.reportFor(ctx, next.space, func() error {
			g.report = next.report
			err := g.removeFromHub(ctx, next, declaredBy)
			if len(next.objects) > 0 {
				slices.SortStableFunc(next.objects, func(a, b Object) int { return slices.Index(actions, a.Action) - slices.Index(actions, b.Action) })
				g.report.add(Group{Hub: true, Spaces: []string{next.space.Name}, Effect: Effect{Objects: next.objects}})
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// nextForHub returns a pending Space with target.hub, or nil. Parents come first, because they can edit the Spaces that
// they apply.
func (g *gitRun) nextForHub(followers sets.Set[client.ObjectKey], isPending func(client.ObjectKey) bool) *changev1alpha1.Space {
	pending := map[string]*changev1alpha1.Space{}
	for key := range followers.Union(g.edited) {
		if space := g.space(key); space.TargetsHub() && isPending(key) {
			pending[key.String()] = space
		}
	}
	var inCycle *changev1alpha1.Space
	for _, name := range slices.Sorted(maps.Keys(pending)) {
		if parent := pending[name].Annotations[changev1alpha1.AppliedByAnnotation]; parent == name || pending[parent] == nil {
			return pending[name]
		}
		inCycle = cmp.Or(inCycle, pending[name])
	}
	return inCycle
}

// applyToHub reads both sides, and applies the objects that are new or differ.
func (g *gitRun) applyToHub(ctx context.Context, c *hubChange) error {
	if c.space.Spec.Git == nil || c.space.Spec.ServiceAccountName == "" {
		g.failed(c.space, errors.New("target.hub needs spec.git and spec.serviceAccountName"))
		return nil
	}
	revision, _, err := g.revisionOfBase(ctx, c.space, g.isEdited(c.space))
	if err != nil || !revision.isNew || revision.PackageRevision == nil {
		return err
	}
	if c.declared, err = g.hubObjects(ctx, c.space, revision.Status.Resources); err != nil {
		return err
	}
	if released := c.space.Status.Release; released != nil {
		if c.applied, err = g.hubObjects(ctx, c.space, released.Contents); err != nil {
			return err
		}
	}
	applied := map[changev1alpha1.HubObject]*unstructured.Unstructured{}
	for _, object := range c.applied {
		applied[hubset.ID(object)] = object
	}
	for _, declared := range c.declared {
		if before := applied[hubset.ID(declared)]; before == nil || differs(before.Object, declared.Object) {
			if err := g.applyObject(ctx, c, before, declared); err != nil {
				return fmt.Errorf("applying %s: %w", hubset.ID(declared), err)
			}
		}
	}
	return nil
}

func (g *gitRun) hubObjects(ctx context.Context, space *changev1alpha1.Space, contents string) (objects []*unstructured.Unstructured, err error) {
	stored, err := contentstore.Read(ctx, g.hub, client.ObjectKey{Namespace: space.Namespace, Name: contents})
	if err != nil {
		return nil, err
	}
	set, err := hubset.Of(ctx, stored.Files, hubset.AccountOf(space))
	if err != nil {
		return nil, err
	}
	for _, object := range set.Objects {
		objects = append(objects, object.Unstructured)
	}
	return objects, nil
}

// applyObject records a new or changed object, and makes it visible to the rest of the diff. before may be nil.
func (g *gitRun) applyObject(ctx context.Context, c *hubChange, before, declared *unstructured.Unstructured) (err error) {
	note := ""
	switch id := hubset.ID(declared); {
	case id.Kind == hubset.KindSpace:
		live, isApplied, err := g.applySpace(ctx, c.space, declared)
		if !isApplied {
			return err
		}
		if before == nil && live != nil {
			before, note = declared.DeepCopy(), "it exists, and is adopted"
			before.Object["spec"] = live.Object["spec"]
		}
	case id.Kind == hubset.KindNamespace && before == nil:
		err = g.assumeNamespace(ctx, id.Name)
	case id.Kind != hubset.KindNamespace:
		err = errors.Join(g.reportSelectionChange(ctx, declared), g.hub.Create(ctx, declared))
	}
	if before == nil {
		c.objects = append(c.objects, describe(Create, note, nil, &object{Unstructured: declared}))
	} else if differs(before.Object, declared.Object) {
		c.objects = append(c.objects, describe(Change, note, &object{Unstructured: before}, &object{Unstructured: declared}))
	}
	return err
}

// assumeNamespace replaces a namespace that the checkout adds with an empty one in memory, if the user may not read it. Roles that are
// bound in single namespaces cannot cover one that does not exist yet.
func (g *gitRun) assumeNamespace(ctx context.Context, name string) error {
	ns, err := g.readNamespace(ctx, name)
	if err == nil && ns == nil {
		g.hub.hide(name)
		g.namespaces[name] = newNamespace()
		g.report.notef("you may not read namespace %s, so it is assumed to be new", name)
	}
	return err
}

// reportSelectionChange reports a binding or a Placement that can change the clusters of Spaces which are not edited themselves.
func (g *gitRun) reportSelectionChange(ctx context.Context, object *unstructured.Unstructured) error {
	if object.GroupVersionKind().Group != clusterv1.GroupName {
		return nil
	}
	ns, err := g.readNamespace(ctx, object.GetNamespace())
	if err == nil && (ns == nil || len(ns.stored) > 0 || object.GetKind() == "Placement") {
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf("%s may change which clusters the Spaces of its namespace select", hubset.ID(object)))
	}
	return err
}

// applySpace edits a Space in memory, and returns the stored version, if any. If the hub would not apply it, the reason
// is added to the report.
func (g *gitRun) applySpace(
	ctx context.Context, applier *changev1alpha1.Space, declared *unstructured.Unstructured,
) (live *unstructured.Unstructured, isApplied bool, err error) {
	ns, err := g.readNamespace(ctx, declared.GetNamespace())
	if err != nil {
		return nil, false, err
	} else if ns == nil {
		g.report.Unknown = append(g.report.Unknown, unreadable(declared))
		return nil, true, nil
	}
	stored := ns.stored[declared.GetName()]
	if stored != nil {
		live = &unstructured.Unstructured{}
		if live.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(stored); err != nil {
			return nil, false, err
		}
		live.SetGroupVersionKind(declared.GroupVersionKind())
	}
	merged, obstacle := change.PreviewApply(client.ObjectKeyFromObject(applier), live, declared)
	if obstacle != "" {
		g.failed(applier, errors.New(obstacle))
		return nil, false, nil
	}
	next := &changev1alpha1.Space{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(merged.Object, next); err != nil {
		return nil, false, err
	}
	if problem := checkEdit(stored, next); problem != "" {
		g.failed(applier, fmt.Errorf("%s: %s", hubset.ID(declared), problem))
		return live, true, nil
	}
	err = g.edit(ctx, next)
	if client.ObjectKeyFromObject(next) == client.ObjectKeyFromObject(applier) && g.hasAnotherSource(next) {
		g.report.Unknown = append(g.report.Unknown, fmt.Sprintf("Space %s changes its own source: what it applies from there is not shown", next.Name))
	}
	return live, true, err
}

// checkEdit repeats the API server validations that the diff depends on, because a viewer may not send a dry run. It
// returns "" for a valid edit.
func checkEdit(stored, next *changev1alpha1.Space) string {
	switch {
	case next.Spec.Package.Repository == "" || next.Spec.Package.Name == "":
		return "spec.package needs a repository and a name"
	case next.Spec.Git != nil && (next.Spec.Git.Repo == "" || next.Spec.Upstream != ""):
		return "spec.git needs a repo, and cannot be combined with spec.upstream"
	case stored != nil && stored.Spec.Package != next.Spec.Package:
		return "the package of a Space cannot change: create another Space"
	case stored != nil && stored.TargetsHub() != next.TargetsHub():
		return "target.hub cannot be added or removed: create another Space"
	}
	return ""
}

func unreadable(space *unstructured.Unstructured) string {
	return fmt.Sprintf("you may not read namespace %s, so the clusters of its Space %s are not shown: ask for the role wheelwright-viewer there", space.GetNamespace(), space.GetName())
}

// removeFromHub lists the objects that a Space no longer declares, and marks the Spaces among them as removed.
func (g *gitRun) removeFromHub(ctx context.Context, c *hubChange, declaredBy map[changev1alpha1.HubObject]client.ObjectKey) error {
	kept, unconfirmed, err := change.PreviewRemovals(ctx, g.hub, c.space, c.applied, c.declared)
	if err != nil {
		return err
	}
	declared := sets.New[changev1alpha1.HubObject]()
	for _, object := range c.declared {
		declared.Insert(hubset.ID(object))
	}
	for _, applied := range c.applied {
		id, action, note := hubset.ID(applied), Delete, ""
		switch other, isMoved := declaredBy[id]; {
		case declared.Has(id):
			continue
		case isMoved:
			action, note = Retain, "Space "+other.String()+" applies it now"
		case slices.Contains(kept, id.String()):
			action, note = Retain, "it is still needed, or annotated to be retained"
		case slices.Contains(unconfirmed, id.String()):
			if note = "after confirmation"; id.Kind == hubset.KindNamespace {
				note += ", with everything in it"
			}
		}
		if c.objects = append(c.objects, describe(action, note, &object{Unstructured: applied}, nil)); action == Delete {
			if err := errors.Join(g.reportSelectionChange(ctx, applied), g.removeSpace(ctx, applied)); err != nil {
				return err
			}
		}
	}
	return nil
}

// removeSpace marks a Space as removed. It ignores other kinds.
func (g *gitRun) removeSpace(ctx context.Context, object *unstructured.Unstructured) error {
	if object.GetKind() != hubset.KindSpace {
		return nil
	}
	ns, err := g.readNamespace(ctx, object.GetNamespace())
	if err == nil && ns == nil {
		g.report.Unknown = append(g.report.Unknown, unreadable(object))
	} else if err == nil && ns.stored[object.GetName()] != nil {
		g.removed.Insert(client.ObjectKeyFromObject(object))
	}
	return err
}
