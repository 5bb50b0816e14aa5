package apply

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// applied is what the API server answered to the last apply of an object.
type applied struct {
	hash            string
	ignored         ignore.Paths
	uid             types.UID
	generation      int64
	resourceVersion string
	// dispute is about that hash.
	dispute dispute
}

// isOf reports whether the apply was of the same rendering, with the same ignored fields.
func (l applied) isOf(wanted Object) bool {
	return l.hash == wanted.Hash && slices.Equal(l.ignored, wanted.Ignored)
}

// memory remembers the last apply of each object, by this process or, where the live object agrees with that, by one before. It
// holds nothing that is not on the cluster, but for disputes, which begin anew with each process. It is as large as the number of objects
// that Components render, and let go of with them.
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

func (m *memory) put(owner types.UID, wanted Object, answer *unstructured.Unstructured) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.owners[owner] == nil {
		m.owners[owner] = map[object.Key]applied{}
	}
	next := applied{
		hash:            wanted.Hash,
		ignored:         wanted.Ignored,
		uid:             answer.GetUID(),
		generation:      answer.GetGeneration(),
		resourceVersion: answer.GetResourceVersion(),
	}
	if last := m.owners[owner][wanted.Key]; last.isOf(wanted) {
		next.dispute = last.dispute
	}
	m.owners[owner][wanted.Key] = next
}

// noteDispute adds to what is remembered of an object.
func (m *memory) noteDispute(owner types.UID, key object.Key, disputed dispute) {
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
