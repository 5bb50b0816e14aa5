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
	// cachedSize is the maximum size of a cached merge in bytes. It bounds the cache to 32 MiB.
	cachedSize = 512 << 10
)

// Cache memoizes merges, which speeds up upgrading many clones with identical local edits. It is safe for concurrent
// use.
type Cache struct{ merges *lru.Cache }

// NewCache returns an empty Cache.
func NewCache() *Cache { return &Cache{merges: lru.New(cachedMerges)} }

// mergeResult is the result of merging the changed files. Deleted files are absent.
type mergeResult struct {
	files     content.Files
	decisions *decisions
}

// merge merges the changed files, or returns the cached result.
func (c *Cache) merge(changes changes, decisions *decisions) (*mergeResult, error) {
	if c == nil {
		return mergeChanges(changes, decisions)
	}
	key, err := cacheKey(changes, decisions)
	if err != nil {
		return nil, err
	}
	if found, ok := c.merges.Get(key); ok {
		return found.(*mergeResult), nil
	}
	merged, err := mergeChanges(changes, decisions)
	if err != nil {
		return nil, err
	}
	size := merged.files.Size()
	for _, conflict := range decisions.unresolved {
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

// cacheKey hashes all inputs of the merge.
func cacheKey(changes changes, decisions *decisions) ([sha256.Size]byte, error) {
	parts := []any{decisions.action, decisions.resolve, decisions.names, changes.names, changes.deleted}
	for _, side := range changes.all() {
		layout := side.Layout()
		parts = append(parts, changes.toParse(side, layout).Hash(), layout.Roles, layout.Explicit)
	}
	for _, name := range changes.Theirs.Paths() {
		if text := changes.Theirs[name]; strings.Contains(text, "CustomResourceDefinition") { // CRDs define list merge keys
			parts = append(parts, name, text)
		}
	}
	text, err := json.Marshal(parts)
	return sha256.Sum256(text), err
}
