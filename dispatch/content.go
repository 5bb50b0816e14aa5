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

// MaxManifestBytes is the most that the manifests of one ManifestWork may hold, by OCM's own count: the protobuf size of
// its manifests (OCM's default, enforced by its admission webhook).
const MaxManifestBytes = 500 * 1024

// hashVersion names the canonical form that new content is hashed by. A work keeps the version that it was written with
// until its content changes, so that a new version rewrites nothing by itself.
const hashVersion = "v1"

// revisionFieldSize is at least what the revision adds to the JSON of an object: its field, and a spec around it if need be.
const revisionFieldSize = len(`"spec":{"revision":"",},`) + revisionLength

// envelopeSize is at least what an envelope adds beside the signed spec, in bytes before base64: names, of which Kubernetes allows
// 253 characters each, numbers, and one signature.
const envelopeSize = 2 << 10

// Content is one object to deliver, hashed once and shared between all clusters that it goes to. It is immutable.
type Content struct {
	// object is as it stands on a cluster, but for what Pack adds to each.
	object   *unstructured.Unstructured
	resource schema.GroupVersionResource
	digest   string
	size     int
	// signed is the whole spec as statements hold it, nil for an object that has no place for a signature.
	signed []byte
	// workName follows from the place that the object takes on its cluster, which is usually its name.
	workName string
	// observation speaks for an object that cannot speak for itself, and is nil for all others.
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

// NewContent takes an object that has no place for a signature, as those of other kinds than ours, and the resource that serves its
// kind. The object must not be changed afterwards. Its spec.revision is not content: dispatch mints it when the object is packed.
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

// NewSignedContent is NewContent for a kind that has spec.signed. Fields of the spec that are named as bulky travel in what is
// signed alone, where they are compressed.
func NewSignedContent(object *unstructured.Unstructured, resource schema.GroupVersionResource, bulky ...string) (*Content, error) {
	whole, err := NewContent(object, resource)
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
	shown, err := NewContent(without(object, bulky), resource)
	if err != nil {
		return nil, err
	}
	shown.digest, shown.signed = whole.digest, gzipped.Encode(raw)
	if shown.definitions, err = newDefinitions(spec, shown.signed); err != nil {
		return nil, fmt.Errorf("encoding the definitions of %s: %w", describe(object), err)
	}
	// What is signed is encoded as base64 twice: in the statement, and in the envelope.
	shown.size += base64.StdEncoding.EncodedLen(base64.StdEncoding.EncodedLen(len(shown.signed)) + envelopeSize)
	return shown, nil
}

// without is a copy of object that lacks fields of its spec.
func without(object *unstructured.Unstructured, fields []string) *unstructured.Unstructured {
	shown := &unstructured.Unstructured{Object: maps.Clone(object.Object)}
	spec, ok := shown.Object["spec"].(map[string]any)
	if !ok {
		return shown
	}
	spec = maps.Clone(spec)
	for _, field := range fields {
		delete(spec, field)
	}
	shown.Object["spec"] = spec
	return shown
}

// healthObject is what carries the revision, the signature and the agent's answer.
func (c *Content) healthObject() *Content {
	if c.observation != nil {
		return c.observation
	}
	return c
}

// Hash is the content's hash, with the version of its canonical form.
func (c *Content) Hash() string { return hashVersion + ":" + c.digest }

// Is reports whether a hash that was recorded earlier, by this or an older canonical form, is this content's.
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

// Namespace that the object lives in, empty for a cluster-scoped one.
func (c *Content) Namespace() string { return c.object.GetNamespace() }

// Describe names the object for people: its kind, namespace and name.
func (c *Content) Describe() string { return describe(c.object) }

// Size is at least the number of bytes that the content needs in a work.
func (c *Content) Size() int { return c.size }

// CheckSize returns a *TooLargeError when the object does not fit into a ManifestWork.
func (c *Content) CheckSize() error {
	if c.size > MaxManifestBytes {
		return &TooLargeError{Object: c.Describe(), Size: c.size}
	}
	return nil
}

// TooLargeError says that an object does not fit into a ManifestWork.
type TooLargeError struct {
	// Object for people.
	Object string
	// Size in bytes, as OCM counts.
	Size int
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("%s needs %d bytes of a ManifestWork, which can have at most %d: move large values into a ConfigMap on the spoke, or split the component",
		e.Object, e.Size, MaxManifestBytes)
}

// canonical is the JSON of the object without a revision. Map keys are sorted by encoding/json.
func canonical(object *unstructured.Unstructured) ([]byte, error) {
	carried, _, err := unstructured.NestedString(object.Object, "spec", "revision")
	if err != nil {
		return nil, fmt.Errorf("reading the revision of %s: %w", describe(object), err)
	}
	if carried != "" {
		object = without(object, []string{"revision"})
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
