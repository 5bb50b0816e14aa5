package merge

import (
	"crypto/sha256"
	"encoding/json"
	"maps"
	"path"
	"slices"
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

// outcome is what came of the contested files of an upgrade, of which some can be gone.
type outcome struct {
	contested map[string]bool
	files     content.Files
	decisions *decisions
}

// contested merges the contested files, or takes what came of it before.
func (c *Cache) contested(sides Sides, names map[string]bool, options Options) (*outcome, error) {
	if c == nil {
		return mergeContested(sides, names, options)
	}
	key, err := keyOf(sides, names, options)
	if err != nil {
		return nil, err
	}
	if found, ok := c.merges.Get(key); ok {
		return found.(*outcome), nil
	}
	merged, err := mergeContested(sides, names, options)
	if err != nil {
		return nil, err
	}
	size := 0
	for _, text := range merged.files {
		size += len(text)
	}
	if size <= cachedSize {
		c.merges.Add(key, merged)
	}
	return merged, nil
}

// keyOf names all that the merge of the contested files depends on.
func keyOf(sides Sides, names map[string]bool, options Options) ([sha256.Size]byte, error) {
	parts := []any{options, slices.Sorted(maps.Keys(names))}
	for _, side := range []content.Files{sides.Base, sides.Ours, sides.Theirs} {
		layout, irrelevant := side.Layout(), sides.Base
		if mayRepeat(layout) { // sharedNames reads unchanged files too
			irrelevant = nil
		}
		parts = append(parts, changedFiles(side, irrelevant, names).Hash(), layout.Roles)
		for _, name := range side.Paths() {
			if path.Base(name) == content.KptfileName { // which say where packages below this one begin
				parts = append(parts, name)
			}
		}
	}
	for _, name := range sides.Theirs.Paths() {
		if text := sides.Theirs[name]; strings.Contains(text, "CustomResourceDefinition") { // which say how lists are merged
			parts = append(parts, name, text)
		}
	}
	text, err := json.Marshal(parts)
	return sha256.Sum256(text), err
}
