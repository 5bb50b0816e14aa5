package delivery

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// prepare resolves outputs against the cluster and the tracker, and watches their kinds. An output whose kind cannot be
// watched is a failure: it is neither recorded nor applied, so it cannot leak.
func (d *Delivery) prepare(ctx context.Context, outputs []cue.Output) ([]apply.Object, apply.Failures) {
	resolved, failures := apply.Resolve(d.Mapper, outputs, d.component.Namespace)
	unwatched := d.watch(ctx, resolved)
	if len(unwatched) > 0 {
		d.recheckIn(deniedRecheck)
	}
	ignored := d.Ignored()
	for _, obj := range resolved {
		ignored = ignored.With(obj.Output.Object)
	}
	objects := make([]apply.Object, 0, len(resolved))
	for _, obj := range resolved {
		var err error
		if obj.Policy.ReadOnly() {
			d.observed = append(d.observed, obj.Output.Object)
			err = d.checkReadable(ctx, obj.Output.Object)
		} else if err = unwatched[obj.Output.Object.GroupVersionKind()]; err == nil {
			obj.Ignored, err = ignored.Of(ctx, obj.Output.Object)
		}
		if err != nil {
			failures = append(failures, apply.Failure{Key: obj.Key, Err: err})
			continue
		}
		obj.Applied = obj.Policy.Once && d.wasApplied(obj.Key)
		obj.KeepsDrift, obj.WasDelivered = d.KeepsDrift, d.KeepsDrift && d.WasDelivered && d.ledger != nil && slices.ContainsFunc(d.ledger.Resources, isTracked(obj.Key))
		objects = append(objects, obj)
	}
	return objects, failures
}

func (d *Delivery) wasApplied(key object.Key) bool {
	return d.ledger != nil && slices.ContainsFunc(d.ledger.Resources, func(resource corev1alpha1.TrackedResource) bool {
		return resource.Applied && object.KeyOfTracked(resource) == key
	})
}

// checkReadable rejects an object that the Component's account may not read, because the agent watches it with its own permissions.
func (d *Delivery) checkReadable(ctx context.Context, rendered *unstructured.Unstructured) error {
	account, key := d.identity.Account, object.KeyOf(rendered)
	if account.Name == "" || d.readable.has(account, key, time.Now()) {
		return nil
	}
	probe := &metav1.PartialObjectMetadata{}
	probe.SetGroupVersionKind(rendered.GroupVersionKind())
	err := d.identity.Actor.Client.Get(ctx, client.ObjectKeyFromObject(rendered), probe)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading it: %w", err)
	}
	d.readable.add(account, key, time.Now())
	return nil
}

// maxReadable bounds the size of a permissionCache.
const maxReadable = 4096

// readableTTL bounds how long a revoked permission goes unnoticed.
const readableTTL = 5 * time.Minute

// permissionCache remembers which objects accounts may read. The zero value is ready for use.
type permissionCache struct {
	once  sync.Once
	cache *lru.Cache
}

type permission struct {
	account types.NamespacedName
	key     object.Key
}

func (c *permissionCache) entries() *lru.Cache {
	c.once.Do(func() { c.cache = lru.New(maxReadable) })
	return c.cache
}

func (c *permissionCache) has(account types.NamespacedName, key object.Key, now time.Time) bool {
	checked, ok := c.entries().Get(permission{account, key})
	return ok && now.Sub(checked.(time.Time)) < readableTTL
}

func (c *permissionCache) add(account types.NamespacedName, key object.Key, now time.Time) {
	c.entries().Add(permission{account, key}, now)
}
