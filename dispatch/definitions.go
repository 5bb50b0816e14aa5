package dispatch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

// Components of a namespace can share their definitionSnapshot. It then travels once per cluster, as a chunk without a parent. Their signed
// statements have its digest, and their specs only its name. The content hash is the same in both formats.
const (
	// definitionsAnnotation is the revision of a work and the ID of the chunk that it refers to, separated by a colon. Works are updated by
	// merge patches, so it outlives that revision.
	definitionsAnnotation = "dispatch.wheelwright.dev/definitions"
	// minSharedBytes is how much JSON sharing must save to make up for the chunk's own work.
	minSharedBytes = 8 << 10
)

// definitions is a definitionSnapshot that can be shared.
type definitions struct {
	digest string
	size   int
	// split returns the compressed snapshot, and the compressed spec without it.
	split func() (snapshot, rest []byte)
}

// newDefinitions returns nil if the spec has no snapshot that can be shared. A definition that may have a workflow stays in its Component:
// deleting the Component needs it, and the chunk may be deleted first.
func newDefinitions(spec any, signed []byte) (*definitions, error) {
	fields, _ := spec.(map[string]any)
	snapshot, ok := fields["definitionSnapshot"].(map[string]any)
	if !ok {
		return nil, nil
	}
	raw, err := json.Marshal(snapshot)
	if err != nil || len(raw) > chunk.MaxSharedBytes || bytes.Contains(raw, []byte("workflow")) {
		return nil, err
	}
	rest := maps.Clone(fields)
	rest["definitionSnapshot"] = map[string]any{"name": snapshot["name"]}
	stub, err := json.Marshal(rest)
	if err != nil {
		return nil, err
	}
	size := len(raw)
	// Compression is left until a work is written. The snapshot is kept as part of the signed spec only, since clusters with their own
	// values have a content each.
	return &definitions{digest: chunk.Digest(raw), size: size, split: sync.OnceValues(func() ([]byte, []byte) {
		var whole struct{ DefinitionSnapshot json.RawMessage }
		decoded, _ := gzipped.Decode(signed, len(stub)+size) // neither can fail: both were encoded here
		_ = json.Unmarshal(decoded, &whole)
		return gzipped.Encode(whole.DefinitionSnapshot), gzipped.Encode(stub)
	})}, nil
}

// DefinitionCount counts how many contents have each definition.
type DefinitionCount map[string]int

// Add counts a content.
func (n DefinitionCount) Add(content *Content) {
	if content.definitions != nil {
		n[content.definitions.digest]++
	}
}

// WorthSharing reports whether the counted contents need fewer bytes if they share the definitions of this one.
func (n DefinitionCount) WorthSharing(content *Content) bool {
	return content.definitions != nil && (n[content.definitions.digest]-1)*content.definitions.size >= minSharedBytes
}

func (d Delivery) sharesDefinitions() bool { return d.ShareDefinitions && d.Content.definitions != nil }

func (d Delivery) annotateDefinitions(annotations map[string]string) {
	if d.sharesDefinitions() {
		annotations[definitionsAnnotation] = annotations[RevisionAnnotation] + ":" + chunk.ID(d.Content.definitions.digest)
	}
}

// DefinitionsWorkName returns the name of the work that has the shared definitions of a delivery, or "" if it has its own.
func (d Delivery) DefinitionsWorkName() string {
	if !d.sharesDefinitions() {
		return ""
	}
	return definitionsWorkName(d.Content.Namespace(), d.Content.definitions.digest)
}

// DefinitionsOf returns the name of the work that has the shared definitions of a work, or "" if it has its own. HasShared is also true
// if only an earlier revision did.
func DefinitionsOf(work metav1.Object) (name string, hasShared bool) {
	value, hasShared := work.GetAnnotations()[definitionsAnnotation]
	if revision, id, _ := strings.Cut(value, ":"); hasShared && revision == Revision(work) {
		name = definitionsWorkName(work.GetLabels()[NamespaceLabel], id)
	}
	return name, hasShared
}

func definitionsWorkName(namespace, digest string) string {
	return WorkName("Secret", namespace, chunk.SecretName(chunk.Shared, digest))
}

// IsDefinitions reports whether a work carries shared definitions.
func IsDefinitions(work metav1.Object) bool {
	return work.GetLabels()[KindLabel] == KindChunk && work.GetAnnotations()[ParentAnnotation] == ""
}

// PackDefinitions builds the work that carries the shared definitions of a delivery.
func PackDefinitions(d Delivery) (*unstructured.Unstructured, error) {
	if !d.sharesDefinitions() {
		return nil, fmt.Errorf("%s has no shared definitions", d.Content.Describe())
	}
	compressed, _ := d.Content.definitions.split()
	owner := types.NamespacedName{Namespace: d.Content.Namespace(), Name: chunk.Shared}
	return packChunk(d.Cluster, owner, chunk.Chunk{Digest: d.Content.definitions.digest, Compressed: compressed}, nil)
}

// OpenDefinitions returns the snapshot in a work with shared definitions, which must match the digest of a statement.
func OpenDefinitions(work *workv1.ManifestWork, digest string) (*corev1alpha1.DefinitionSnapshot, error) {
	secret, snapshot := &corev1.Secret{}, &corev1alpha1.DefinitionSnapshot{}
	if manifests := work.Spec.Workload.Manifests; len(manifests) != 1 || json.Unmarshal(manifests[0].Raw, secret) != nil {
		return nil, fmt.Errorf("the ManifestWork %s/%s does not have exactly one Secret", work.Namespace, work.Name)
	}
	encoded, err := chunk.Chunk{Digest: digest, Compressed: secret.Data[chunk.SecretKey]}.Open()
	if err == nil {
		err = json.Unmarshal(encoded, snapshot)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the definitions in ManifestWork %s/%s: %w", work.Namespace, work.Name, err)
	}
	return snapshot, nil
}
