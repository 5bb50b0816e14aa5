package chunk

import (
	"encoding/base64"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// On a cluster, a chunk is a Secret next to its Component: manifests can contain Secrets themselves.
const (
	// SecretType is the type of chunk Secrets.
	SecretType = "core.wheelwright.dev/chunk"
	// SecretKey holds the compressed chunk.
	SecretKey    = "chunk"
	secretPrefix = "wheelwright.chunk."
	// Shared replaces the Component name for a chunk of definitions that several Components in a namespace share.
	Shared = "definitions.wheelwright.dev"
	// MaxSharedBytes limits shared definitions, so that they fit into one chunk even if they do not compress.
	MaxSharedBytes = 350 << 10
)

// SecretName is the name of the Secret that holds a chunk of a Component.
func SecretName(component, digest string) string { return secretPrefix + ID(digest) + "." + component }

// ComponentOf is the inverse of SecretName. It returns false for other Secrets.
func ComponentOf(secret string) (string, bool) {
	rest, isChunk := strings.CutPrefix(secret, secretPrefix)
	_, component, found := strings.Cut(rest, ".")
	return component, isChunk && found
}

// Secret returns the manifest that delivers the chunk to a Component. It is mutable, so that OCM's work agent can repair it.
func (c Chunk) Secret(component types.NamespacedName) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": SecretType,
		"metadata": map[string]any{"namespace": component.Namespace, "name": SecretName(component.Name, c.Digest)},
		"data":     map[string]any{SecretKey: base64.StdEncoding.EncodeToString(c.Compressed)},
	}}
}
