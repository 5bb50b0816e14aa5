// Package spechash hashes the specs of objects that have no revision field, so that the hub and the agent can tell
// whether they refer to the same spec. Its entry point is Of.
package spechash

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
)

// version prefixes every hash, so that hashes from different algorithms never match.
const version = "s1-"

// Of hashes the JSON of spec. It ignores nulls and empty maps, which the API server can leave after a field is removed.
// 2 and 2.0 hash the same.
func Of(spec map[string]any) (string, error) {
	encoded, err := json.Marshal(omitEmpty(spec))
	if err != nil {
		return "", fmt.Errorf("hashing a spec: %w", err)
	}
	sum := sha256.Sum256(encoded)
	return version + hex.EncodeToString(sum[:16]), nil
}

// omitEmpty recursively drops nulls and empty maps.
func omitEmpty(fields map[string]any) map[string]any {
	kept := make(map[string]any, len(fields))
	for key, value := range fields {
		switch value := value.(type) {
		case nil:
		case map[string]any:
			if nested := omitEmpty(value); len(nested) > 0 {
				kept[key] = nested
			}
		default:
			kept[key] = value
		}
	}
	return kept
}
