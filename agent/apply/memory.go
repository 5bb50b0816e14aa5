package apply

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// applied records the result of the last apply of an object.
type applied struct {
	hash            string
	ignored         ignore.Paths
	uid             types.UID
	generation      int64
	resourceVersion string
	// dispute is reset when the rendering changes.
	dispute dispute
}

// matches reports whether the apply was of the same rendering, with the same ignored fields.
func (a applied) matches(desired Object) bool {
	return a.hash == desired.Hash && slices.Equal(a.ignored, desired.Ignored)
}

// memory caches the last apply of each rendered object. After a restart it is rebuilt from live objects that are up to
// date, so only disputes are lost. Entries are dropped with their objects.
type memory struct {
	mutex  sync.Mutex
	owners map[types.UID]map[object.Key]applied
}

func newMemory() *memory {
	return &memory{owners: map[types.UID]map[object.Key]applied{}}
}

func (m *memory) get(owner types.UID, key object.Key) (applied, bool) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	entry, ok := m.owners[owner][key]
	return entry, ok
}

func (m *memory) put(owner types.UID, desired Object, response *unstructured.Unstructured) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.owners[owner] == nil {
		m.owners[owner] = map[object.Key]applied{}
	}
	next := applied{
		hash:            desired.Hash,
		ignored:         desired.Ignored,
		uid:             response.GetUID(),
		generation:      response.GetGeneration(),
		resourceVersion: response.GetResourceVersion(),
	}
	if last := m.owners[owner][desired.Key]; last.matches(desired) {
		next.dispute = last.dispute
	}
	m.owners[owner][desired.Key] = next
}

func (m *memory) setDispute(owner types.UID, key object.Key, disputed dispute) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if entry, ok := m.owners[owner][key]; ok {
		entry.dispute = disputed
		m.owners[owner][key] = entry
	}
}

func (m *memory) drop(owner types.UID, key object.Key) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	delete(m.owners[owner], key)
}

func (m *memory) forget(owner types.UID) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	delete(m.owners, owner)
}
