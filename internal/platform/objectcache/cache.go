// Package objectcache watches one object by its name, whoever is the leader.
package objectcache

import (
	"fmt"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewCache adds a cache to mgr that holds the object of that name and nothing else, so that no right to others is needed.
func NewCache(mgr ctrl.Manager, kind client.Object, name types.NamespacedName) (cache.Cache, error) {
	made, err := cache.New(mgr.GetConfig(), cache.Options{
		HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(),
		ByObject: map[client.Object]cache.ByObject{kind: {
			Namespaces: map[string]cache.Config{name.Namespace: {}}, Field: fields.OneTermEqualSelector("metadata.name", name.Name),
		}},
	})
	if err == nil {
		err = mgr.Add(holder{made})
	}
	if err != nil {
		return nil, fmt.Errorf("watching %s: %w", name, err)
	}
	return made, nil
}

// holder makes a manager start the cache before all controllers, and on every replica. A cache by itself would be started on the leader
// alone, and controllers of other replicas would wait for it until they give up, which ends the program.
type holder struct{ cache.Cache }

// GetCache is what tells the manager so.
func (h holder) GetCache() cache.Cache { return h.Cache }
