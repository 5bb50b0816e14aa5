// Package keyedhash computes HMACs that are safe to publish. An unkeyed hash of a short Secret could be brute-forced.
// Start at New and Hasher.Hash.
package keyedhash

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strings"
)

// Hasher computes hashes with one key. Use New to create it.
type Hasher struct {
	key []byte
	// id identifies the key and prefixes every hash.
	id string
}

// New returns a Hasher for key. If key is empty, it generates an ephemeral one.
func New(key []byte) Hasher {
	if len(key) == 0 {
		key = make([]byte, sha256.Size)
		_, _ = rand.Read(key) // never fails
	}
	sum := sha256.Sum256(append([]byte("id of "), key...))
	return Hasher{key: key, id: hex.EncodeToString(sum[:4]) + "-"}
}

// Hash returns the keyed hash of parts. The encoding preserves the boundaries between parts.
func (h Hasher) Hash(parts ...[]byte) string {
	sum := hmac.New(sha256.New, h.key)
	encoder := json.NewEncoder(sum)
	_ = encoder.Encode(parts) // encoding bytes into a hash cannot fail
	return h.id + hex.EncodeToString(sum.Sum(nil)[:16])
}

// Rehash returns the keyed hash of a hash that must not be published, or "" if hash is empty.
func (h Hasher) Rehash(hash string) string {
	if hash == "" {
		return ""
	}
	return h.Hash([]byte(hash))
}

// SameKey reports whether two hashes were computed with the same key, and so are comparable.
func SameKey(a, b string) bool {
	first, _, _ := strings.Cut(a, "-")
	second, _, _ := strings.Cut(b, "-")
	return first == second
}
