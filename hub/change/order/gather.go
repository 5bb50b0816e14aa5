package order

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Gather reads the facts about an order from a cache or the API server. With a reader from Indexed it reads only the
// objects related to the order, and otherwise the whole namespace.
func Gather(ctx context.Context, hubReader client.Reader, order *changev1alpha1.ChangeOrder, now time.Time) (gate.Facts, error) {
	return GatherWith(ctx, hubReader, order, now)
}

// GatherWith is Gather for a decision that also concerns other Spaces.
func GatherWith(ctx context.Context, hubReader client.Reader, order *changev1alpha1.ChangeOrder, now time.Time, spaces ...string) (gate.Facts, error) {
	found, windows := &objects{}, &changev1alpha1.ChangeWindowList{}
	err := hubReader.List(ctx, windows, client.UnsafeDisableDeepCopy)
	if _, isIndexed := hubReader.(indexed); err == nil && isIndexed {
		err = found.readRelated(ctx, hubReader, order, spaces)
	} else if err == nil {
		err = found.readNamespace(ctx, hubReader, order.Namespace)
	}
	if err != nil {
		return gate.Facts{}, fmt.Errorf("reading the objects related to ChangeOrder %s: %w", order.Name, err)
	}
	facts := gate.NewFacts(order, found.spaces.Items, found.revisions.Items, found.orders.Items, windows.Items)
	facts.Now = now
	return facts, nil
}

// Indexed marks the client of a manager to which Setup adds its indexes.
func Indexed(cached client.Client) client.Client { return indexed{cached} }

type indexed struct{ client.Client }

// relationIndex indexes objects by the keys that they share with related objects.
const relationIndex = "changeorder/relations"

// rollbackKey indexes orders that are named like a rollback, so that the hub can choose an unused name.
const rollbackKey = "rollback"

var rollbackName = regexp.MustCompile(`-back-[0-9a-f]{6}`)

func spaceKey(name string) string               { return "space " + name }
func packageKey(repository, name string) string { return "package " + repository + " " + name }

func relations(object client.Object) (keys []string) {
	var spaces []string
	switch object := object.(type) {
	case *packagev1alpha1.PackageRevision:
		keys = []string{packageKey(object.Spec.Repository, object.Spec.PackageName)}
	case *changev1alpha1.Space:
		keys, spaces = []string{packageKey(object.Spec.Package.Repository, object.Spec.Package.Name)}, []string{object.Name, object.Spec.Upstream, object.Owner()}
		if component := object.Labels[changev1alpha1.ComponentLabel]; component != "" {
			keys = append(keys, "component "+component)
		}
	case *changev1alpha1.ChangeOrder:
		keys, spaces = []string{"order " + object.Name}, spacesOf(object)
		if rollbackName.MatchString(object.Name) {
			keys = append(keys, rollbackKey)
		}
	}
	for _, name := range spaces {
		if name != "" {
			keys = append(keys, spaceKey(name))
		}
	}
	return keys
}

func spacesOf(order *changev1alpha1.ChangeOrder) []string {
	names := append([]string{order.Spec.Space}, order.Spec.InScopeSpaces...)
	for _, stage := range order.Status.Stages {
		names = slices.Concat(names, stage.Spaces, stage.Joined)
	}
	return names
}

func addIndexes(indexer client.FieldIndexer) error {
	for _, kind := range []client.Object{&changev1alpha1.Space{}, &changev1alpha1.ChangeOrder{}, &packagev1alpha1.PackageRevision{}} {
		if err := indexer.IndexField(context.Background(), kind, relationIndex, relations); err != nil {
			return fmt.Errorf("indexing %T for ChangeOrders: %w", kind, err)
		}
	}
	return nil
}

// objects belong to the cache, and must not be changed.
type objects struct {
	spaces    changev1alpha1.SpaceList
	revisions packagev1alpha1.PackageRevisionList
	orders    changev1alpha1.ChangeOrderList
}

func (o *objects) readNamespace(ctx context.Context, reader client.Reader, namespace string) error {
	for _, list := range []client.ObjectList{&o.spaces, &o.revisions, &o.orders} {
		if err := reader.List(ctx, list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
			return err
		}
	}
	return nil
}

// readRelated reads the Spaces connected to the order's Spaces by upstream, package or component label, and their
// revisions and orders.
func (o *objects) readRelated(ctx context.Context, cache client.Reader, order *changev1alpha1.ChangeOrder, extraSpaces []string) error {
	list := func(into client.ObjectList, key string) error {
		return cache.List(ctx, into, client.InNamespace(order.Namespace), client.MatchingFields{relationIndex: key}, client.UnsafeDisableDeepCopy)
	}
	var pending []string
	for _, name := range append(spacesOf(order), extraSpaces...) {
		pending = append(pending, spaceKey(name))
	}
	keys, spaces := sets.New[string](), map[string]changev1alpha1.Space{}
	for ; len(pending) > 0; pending = pending[1:] {
		if keys.Has(pending[0]) {
			continue
		}
		keys.Insert(pending[0])
		found := &changev1alpha1.SpaceList{}
		if err := list(found, pending[0]); err != nil {
			return err
		}
		for i, space := range found.Items {
			if _, isKnown := spaces[space.Name]; !isKnown {
				spaces[space.Name], pending = space, append(pending, relations(&found.Items[i])...)
			}
		}
	}
	// Many components share the Space of a workflow, so its relations are not followed.
	if name := order.Spec.Workflow.Space; name != "" && !keys.Has(spaceKey(name)) {
		workflow := changev1alpha1.Space{}
		if err := cache.Get(ctx, client.ObjectKey{Namespace: order.Namespace, Name: name}, &workflow); err == nil {
			spaces[name] = workflow
			keys.Insert(packageKey(workflow.Spec.Package.Repository, workflow.Spec.Package.Name))
		} else if client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	orders := map[string]changev1alpha1.ChangeOrder{}
	for key := range keys.Insert(rollbackKey, "order "+order.Spec.Reverts) {
		var found objects
		if err := errors.Join(list(&found.revisions, key), list(&found.orders, key)); err != nil {
			return err
		}
		o.revisions.Items = append(o.revisions.Items, found.revisions.Items...)
		for _, other := range found.orders.Items {
			orders[other.Name] = other
		}
	}
	o.spaces.Items, o.orders.Items = slices.Collect(maps.Values(spaces)), slices.Collect(maps.Values(orders))
	return nil
}
