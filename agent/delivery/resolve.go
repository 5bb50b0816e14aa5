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

// prepare completes outputs by what the cluster and the tracker know of them, and makes sure that they can be seen once they are applied.
// Those of a kind that cannot be watched are failures: they are neither recorded nor applied, so that nothing of them is ever left.
func (d *Delivery) prepare(ctx context.Context, outputs []cue.Output) ([]apply.Object, apply.Failures) {
	resolved, failures := apply.Resolve(d.Mapper, outputs, d.component.Namespace)
	unwatched := d.watch(ctx, resolved)
	if len(unwatched) > 0 {
		d.recheckIn(deniedRecheck)
	}
	ignored := d.Ignored()
	for _, one := range resolved {
		ignored = ignored.With(one.Output.Object)
	}
	objects := make([]apply.Object, 0, len(resolved))
	for _, one := range resolved {
		var err error
		if one.Policy.ReadOnly() {
			d.observed = append(d.observed, one.Output.Object)
			err = d.checkReadable(ctx, one.Output.Object)
		} else if err = unwatched[one.Output.Object.GroupVersionKind()]; err == nil {
			one.Ignored, err = ignored.Of(ctx, one.Output.Object)
		}
		if err != nil {
			failures = append(failures, apply.Failure{Key: one.Key, Err: err})
			continue
		}
		one.Applied = one.Policy.Once && d.wasApplied(one.Key)
		one.KeepsDrift, one.WasDelivered = d.KeepsDrift, d.KeepsDrift && d.WasDelivered && d.ledger != nil && slices.ContainsFunc(d.ledger.Resources, isTracked(one.Key))
		objects = append(objects, one)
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
	there := &metav1.PartialObjectMetadata{}
	there.SetGroupVersionKind(rendered.GroupVersionKind())
	err := d.identity.Actor.Client.Get(ctx, client.ObjectKeyFromObject(rendered), there)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading it: %w", err)
	}
	d.readable.add(account, key, time.Now())
	return nil
}

// maxReadable bounds what is remembered of what accounts may read.
const maxReadable = 4096

// readableTTL bounds how long a revoked permission goes unnoticed.
const readableTTL = 5 * time.Minute

// readable are objects that accounts may read. The zero value is ready for use.
type readable struct {
	once  sync.Once
	cache *lru.Cache
}

type permission struct {
	account types.NamespacedName
	key     object.Key
}

func (r *readable) known() *lru.Cache {
	r.once.Do(func() { r.cache = lru.New(maxReadable) })
	return r.cache
}

func (r *readable) has(account types.NamespacedName, key object.Key, now time.Time) bool {
	checked, ok := r.known().Get(permission{account, key})
	return ok && now.Sub(checked.(time.Time)) < readableTTL
}

func (r *readable) add(account types.NamespacedName, key object.Key, now time.Time) {
	r.known().Add(permission{account, key}, now)
}
