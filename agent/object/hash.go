package object

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// hashVersion prefixes every hash, so that a new algorithm shows up as changed content, never as a false match.
const hashVersion = "r1-"

// Hash returns a hash of the object's content.
func Hash(object *unstructured.Unstructured) (string, error) {
	sum := sha256.New()
	if err := write(sum, object); err != nil {
		return "", err
	}
	return finish(sum), nil
}

// HashAll returns an order-sensitive hash of objects.
func HashAll(objects []*unstructured.Unstructured) (string, error) {
	sum := sha256.New()
	for _, object := range objects {
		if err := write(sum, object); err != nil {
			return "", err
		}
	}
	return finish(sum), nil
}

func write(sum hash.Hash, object *unstructured.Unstructured) error {
	// The encoder sorts keys and terminates each object with a newline.
	if err := json.NewEncoder(sum).Encode(object.Object); err != nil {
		return fmt.Errorf("hashing %s: %w", KeyOf(object), err)
	}
	return nil
}

func finish(sum hash.Hash) string {
	return hashVersion + hex.EncodeToString(sum.Sum(nil)[:16])
}
