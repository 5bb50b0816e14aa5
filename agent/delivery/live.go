package delivery

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Live implements render.Live. It returns the cached state of a rendered object that is tracked or read-only, or nil.
// Watches start lazily, on the first call.
func (d *Delivery) Live(ctx context.Context, rendered *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if isReadOnly(rendered) {
		return d.observe(ctx, rendered)
	}
	if d.ledger == nil {
		return nil, nil
	}
	if !d.usesLedger {
		d.Watch(ctx) // kinds that cannot be watched have no live values
	}
	key := object.KeyOf(rendered)
	// A missing namespace is the Component's own, unless the kind has none.
	key.Namespace = cmp.Or(key.Namespace, d.component.Namespace)
	found := slices.IndexFunc(d.ledger.Resources, isTracked(key))
	if found < 0 {
		key.Namespace = ""
		found = slices.IndexFunc(d.ledger.Resources, isTracked(key))
	}
	if found < 0 {
		return nil, nil
	}
	kind := object.KindOfTracked(d.ledger.Resources[found])
	if !d.isServed(kind) {
		return nil, nil
	}
	live, err := d.Watcher.Get(ctx, kind, key)
	if err != nil {
		return nil, err
	}
	if live == nil {
		return d.finishedJob(ctx, key, rendered)
	}
	if !object.IsOwnedBy(live.GetLabels(), d.owner) && !slices.Contains(object.Sharers(live.GetAnnotations()), d.owner) {
		return nil, nil
	}
	return live, nil
}

// observe returns the live state of a read-only object. Resolution errors are reported later, by the apply.
func (d *Delivery) observe(ctx context.Context, rendered *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	objects, unknown := apply.Resolve(d.Mapper, []cue.Output{{Object: rendered.DeepCopy()}}, d.component.Namespace)
	if len(unknown) > 0 {
		return nil, nil
	}
	if err := d.checkReadable(ctx, objects[0].Output.Object); err != nil {
		return nil, err
	}
	return d.Watcher.Observe(ctx, d.name(), rendered.GroupVersionKind(), objects[0].Key)
}
