// Package objectcache caches a single object on every replica, regardless of leader election. See NewCache.
package objectcache

import (
	"fmt"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewCache adds a cache of one named object to mgr. It needs no permission for other objects of that kind.
func NewCache(mgr ctrl.Manager, kind client.Object, name types.NamespacedName) (cache.Cache, error) {
	objectCache, err := cache.New(mgr.GetConfig(), cache.Options{
		HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(),
		ByObject: map[client.Object]cache.ByObject{kind: {
			Namespaces: map[string]cache.Config{name.Namespace: {}}, Field: fields.OneTermEqualSelector("metadata.name", name.Name),
		}},
	})
	if err == nil {
		err = mgr.Add(managedCache{objectCache})
	}
	if err != nil {
		return nil, fmt.Errorf("watching %s: %w", name, err)
	}
	return objectCache, nil
}

// managedCache makes the manager start the cache on every replica, before the controllers. A bare cache would start
// only on the leader, so the controllers of other replicas would time out waiting for it, and the process would exit.
type managedCache struct{ cache.Cache }

// GetCache marks the runnable as a cache for the manager.
func (c managedCache) GetCache() cache.Cache { return c.Cache }
