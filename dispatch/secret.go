package dispatch

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// SecretOwner is the kind of owner of the works that carry EncryptedSecrets. Applications share these works.
const SecretOwner = "Secret"

// secretsAnnotation of a Component's work is REVISION:ACCOUNT:SECRET,SECRET. Works are updated by merge patches, so the annotation
// outlives content with Secrets.
const secretsAnnotation = "dispatch.wheelwright.dev/secrets"

// SecretUse describes the Secrets from the hub that the Component of a work lists.
type SecretUse struct {
	// ServiceAccountName is empty for the agent's permissions.
	ServiceAccountName string
	// Names is empty if only an earlier revision listed any.
	Names []string
}

// SecretUseOf returns false for a work that has never listed a Secret. A cluster can edit its own works, so the result authorizes
// nothing.
func SecretUseOf(work metav1.Object) (SecretUse, bool) {
	value, found := work.GetAnnotations()[secretsAnnotation]
	if !found {
		return SecretUse{}, false
	}
	current, isCurrent := strings.CutPrefix(value, Revision(work)+":")
	account, names, _ := strings.Cut(current, ":")
	if !isCurrent || names == "" {
		return SecretUse{}, true
	}
	return SecretUse{ServiceAccountName: account, Names: strings.Split(names, ",")}, true
}

func (c *Content) annotateSecrets(annotations map[string]string) {
	names, _, _ := unstructured.NestedStringSlice(c.object.Object, "spec", "secrets")
	if len(names) == 0 || c.object.GetKind() != "Component" {
		return
	}
	account, _, _ := unstructured.NestedString(c.object.Object, "spec", "serviceAccountName")
	annotations[secretsAnnotation] = annotations[RevisionAnnotation] + ":" + account + ":" + strings.Join(names, ",")
}

// NewEncryptedContent is NewSignedContent for an object with a ciphertext in the given field of its spec. Ciphertexts are random, so
// the hash is that of NewContent for the object without this field. The other fields must identify the plaintext.
func NewEncryptedContent(object *unstructured.Unstructured, resource schema.GroupVersionResource, field string) (*Content, error) {
	content, err := NewSignedContent(object, resource, field)
	if err != nil {
		return nil, err
	}
	trimmed, err := NewContent(content.object, resource)
	if err != nil {
		return nil, err
	}
	content.digest = trimmed.digest
	return content, nil
}
