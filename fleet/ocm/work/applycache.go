package work

import (
	"crypto/sha256"
	"encoding/json"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	workv1 "open-cluster-management.io/api/work/v1"
)

// applyCache stores each object's last applied manifest hash and the resulting resourceVersion. While both match, the
// update is skipped even if defaulting makes the object differ from its manifest.
type applyCache struct {
	mutex   sync.Mutex
	applied map[workv1.ResourceIdentifier]appliedVersion
}

type appliedVersion struct {
	manifest [sha256.Size]byte
	version  string
}

func newApplyCache() *applyCache {
	return &applyCache{applied: map[workv1.ResourceIdentifier]appliedVersion{}}
}

// upToDate reports whether the manifest and the object are unchanged since the last apply.
func (c *applyCache) upToDate(m manifest, want ownership, live *unstructured.Unstructured) bool {
	current, err := versionOf(m, want, live)
	if err != nil {
		return false
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.applied[identifierOf(m.meta)] == current
}

// record stores the result of an apply.
func (c *applyCache) record(m manifest, want ownership, live *unstructured.Unstructured) {
	current, err := versionOf(m, want, live)
	if err != nil {
		return
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.applied[identifierOf(m.meta)] = current
}

// forget removes the entry of a pruned object.
func (c *applyCache) forget(object workv1.ResourceIdentifier) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	delete(c.applied, object)
}

func versionOf(m manifest, want ownership, live *unstructured.Unstructured) (appliedVersion, error) {
	encoded, err := json.Marshal([]any{m.object.Object, want.reference, want.released})
	if err != nil {
		return appliedVersion{}, err
	}
	return appliedVersion{manifest: sha256.Sum256(encoded), version: live.GetResourceVersion()}, nil
}

func identifierOf(object workv1.ManifestResourceMeta) workv1.ResourceIdentifier {
	return workv1.ResourceIdentifier{
		Group:     object.Group,
		Resource:  object.Resource,
		Namespace: object.Namespace,
		Name:      object.Name,
	}
}
