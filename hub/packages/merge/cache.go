package merge

import (
	"crypto/sha256"
	"encoding/json"
	"strings"

	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

const (
	cachedMerges = 64
	// cachedSize is the size of the largest merge that is kept, in bytes, so that all of them have at most 32 MiB.
	cachedSize = 512 << 10
)

// Cache keeps what came of merges, for upgrades of many copies of a package that were changed in the same way. It is safe for concurrent use.
type Cache struct{ merges *lru.Cache }

// NewCache makes a Cache.
func NewCache() *Cache { return &Cache{merges: lru.New(cachedMerges)} }

// outcome is what came of the changed files of an upgrade, of which some can be gone.
type outcome struct {
	files     content.Files
	decisions *decisions
}

// merge merges the changed files, or takes what came of it before.
func (c *Cache) merge(changes changes, decisions *decisions) (*outcome, error) {
	if c == nil {
		return mergeChanges(changes, decisions)
	}
	key, err := keyOf(changes, decisions)
	if err != nil {
		return nil, err
	}
	if found, ok := c.merges.Get(key); ok {
		return found.(*outcome), nil
	}
	merged, err := mergeChanges(changes, decisions)
	if err != nil {
		return nil, err
	}
	size := merged.files.Size()
	for _, conflict := range decisions.open {
		size += len(conflict.Path) + len(conflict.Base) + len(conflict.Ours) + len(conflict.Theirs)
	}
	for _, warning := range decisions.warnings {
		size += len(warning.Message)
	}
	if size <= cachedSize {
		decisions.names = nil
		c.merges.Add(key, merged)
	}
	return merged, nil
}

// keyOf names all that the merge of the changed files depends on.
func keyOf(changes changes, decisions *decisions) ([sha256.Size]byte, error) {
	parts := []any{decisions.action, decisions.resolve, decisions.names, changes.names, changes.deleted}
	for _, side := range changes.all() {
		layout := side.Layout()
		parts = append(parts, changes.toParse(side, layout).Hash(), layout.Roles, layout.Explicit)
	}
	for _, name := range changes.Theirs.Paths() {
		if text := changes.Theirs[name]; strings.Contains(text, "CustomResourceDefinition") { // which say how lists are merged
			parts = append(parts, name, text)
		}
	}
	text, err := json.Marshal(parts)
	return sha256.Sum256(text), err
}
