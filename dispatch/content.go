package dispatch

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

// MaxManifestBytes is the limit on the total protobuf size of a ManifestWork's manifests. It is OCM's default, enforced
// by its admission webhook.
const MaxManifestBytes = 500 * 1024

// hashVersion identifies the canonical form used to hash content. Before changing it, teach Is the earlier forms, or an
// upgrade would rewrite every work.
const hashVersion = "v1"

// revisionFieldSize is an upper bound on the JSON that the revision adds, including a spec if the object has none.
const revisionFieldSize = len(`"spec":{"revision":"",},`) + revisionLength

// envelopeSize is an upper bound on an envelope's overhead before base64: names of up to 253 characters each, numbers,
// and one signature.
const envelopeSize = 2 << 10

// Content is one object to deliver, hashed once and shared between all clusters that it goes to. It is immutable.
type Content struct {
	// object is the manifest without the per-cluster fields that Pack adds.
	object   *unstructured.Unstructured
	resource schema.GroupVersionResource
	digest   string
	size     int
	// signed is the full spec as encoded in statements, or nil if the kind has no signature field.
	signed []byte
	// workName is derived from the object's identity on the cluster, usually its name.
	workName string
	// observation reports health on behalf of a third-party object. It is nil for Wheelwright's own kinds.
	observation *Content
	// question is set for a query.
	question corev1alpha1.Question
	// requires are the capabilities that the agent needs.
	requires []string
	// chunks are the digests of the chunks that travel in works of their own.
	chunks []string
	// definitions is nil unless the definitionSnapshot can be shared.
	definitions *definitions
}

// NewContent wraps an object without a signature field, such as a third-party kind, which the given resource serves.
// The object must not be modified afterwards. Its spec.revision is not hashed: Pack generates it.
func NewContent(object *unstructured.Unstructured, resource schema.GroupVersionResource) (*Content, error) {
	if object.GetName() == "" || object.GetKind() == "" {
		return nil, fmt.Errorf("an object to deliver needs a kind and a name, got kind %q and name %q", object.GetKind(), object.GetName())
	}
	raw, err := canonical(object)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(append([]byte("wheelwright content "+hashVersion+"\n"), raw...))
	return &Content{
		object:   object,
		resource: resource,
		digest:   hex.EncodeToString(sum[:]),
		workName: WorkName(object.GetKind(), object.GetNamespace(), object.GetName()),
		size:     (&runtime.RawExtension{Raw: raw}).Size() + revisionFieldSize,
	}, nil
}

// NewSignedContent is NewContent for a kind that has spec.signed. The bulky spec fields are sent only in the signed
// statement, which is compressed.
func NewSignedContent(object *unstructured.Unstructured, resource schema.GroupVersionResource, bulky ...string) (*Content, error) {
	full, err := NewContent(object, resource)
	if err != nil {
		return nil, err
	}
	spec, _, err := unstructured.NestedFieldNoCopy(object.Object, "spec")
	if err != nil {
		return nil, fmt.Errorf("reading the spec of %s: %w", describe(object), err)
	}
	raw, err := json.Marshal(spec)
	if err != nil {
		return nil, fmt.Errorf("encoding the spec of %s: %w", describe(object), err)
	}
	trimmed, err := NewContent(withoutSpecFields(object, bulky), resource)
	if err != nil {
		return nil, err
	}
	trimmed.digest, trimmed.signed = full.digest, gzipped.Encode(raw)
	if trimmed.definitions, err = newDefinitions(spec, trimmed.signed); err != nil {
		return nil, fmt.Errorf("encoding the definitions of %s: %w", describe(object), err)
	}
	// The signed spec is base64-encoded twice: in the statement, and in the envelope.
	trimmed.size += base64.StdEncoding.EncodedLen(base64.StdEncoding.EncodedLen(len(trimmed.signed)) + envelopeSize)
	return trimmed, nil
}

// withoutSpecFields returns a shallow copy of object without the given spec fields.
func withoutSpecFields(object *unstructured.Unstructured, fields []string) *unstructured.Unstructured {
	trimmed := &unstructured.Unstructured{Object: maps.Clone(object.Object)}
	spec, ok := trimmed.Object["spec"].(map[string]any)
	if !ok {
		return trimmed
	}
	spec = maps.Clone(spec)
	for _, field := range fields {
		delete(spec, field)
	}
	trimmed.Object["spec"] = spec
	return trimmed
}

// healthObject returns the object that carries the revision, the signature and the reported health.
func (c *Content) healthObject() *Content {
	if c.observation != nil {
		return c.observation
	}
	return c
}

// Hash returns the content's hash, prefixed with the version of its canonical form.
func (c *Content) Hash() string { return hashVersion + ":" + c.digest }

// Is reports whether a recorded hash matches this content.
func (c *Content) Is(recorded string) bool {
	digest, current := strings.CutPrefix(recorded, hashVersion+":")
	return current && digest == c.digest
}

// isIn reports whether a work carries this content, signed in the current epoch. An object without a signature has no epoch.
func (c *Content) isIn(work metav1.Object, epoch string) bool {
	if c.healthObject().signed == nil {
		epoch = ""
	}
	return c.Is(work.GetAnnotations()[ContentHashAnnotation]) && SigningEpochOf(work) == epoch
}

// Namespace returns the object's namespace, or "" if it is cluster-scoped.
func (c *Content) Namespace() string { return c.object.GetNamespace() }

// Describe returns the object's kind, namespace and name, for messages.
func (c *Content) Describe() string { return describe(c.object) }

// Size returns an upper bound on the content's size in a work, in bytes.
func (c *Content) Size() int { return c.size }

// CheckSize returns a *TooLargeError when the object does not fit into a ManifestWork.
func (c *Content) CheckSize() error {
	if c.size > MaxManifestBytes {
		return &TooLargeError{Object: c.Describe(), Size: c.size}
	}
	return nil
}

// TooLargeError indicates that an object does not fit into a ManifestWork.
type TooLargeError struct {
	// Object is a human-readable description of the object.
	Object string
	// Size is the size in bytes, as measured by OCM.
	Size int
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("%s needs %d bytes of a ManifestWork, which can have at most %d: move large values into a ConfigMap on the spoke, or split the component",
		e.Object, e.Size, MaxManifestBytes)
}

// canonical returns the object's JSON without its revision. encoding/json sorts map keys.
func canonical(object *unstructured.Unstructured) ([]byte, error) {
	revision, _, err := unstructured.NestedString(object.Object, "spec", "revision")
	if err != nil {
		return nil, fmt.Errorf("reading the revision of %s: %w", describe(object), err)
	}
	if revision != "" {
		object = withoutSpecFields(object, []string{"revision"})
	}
	raw, err := json.Marshal(object.Object)
	if err != nil {
		return nil, fmt.Errorf("encoding %s: %w", describe(object), err)
	}
	return raw, nil
}

func describe(object *unstructured.Unstructured) string {
	if object.GetNamespace() == "" {
		return object.GetKind() + " " + object.GetName()
	}
	return object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
}
