package secrets

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

const kind = "EncryptedSecret"

var resource = corev1alpha1.GroupVersion.WithResource("encryptedsecrets")

// ownerOf derives the UID from the name, so that the works outlive a Secret that is deleted and created again.
func ownerOf(key types.NamespacedName) dispatch.Owner {
	sum := sha256.Sum256([]byte(key.String()))
	return dispatch.Owner{Kind: dispatch.SecretOwner, Namespace: key.Namespace, Name: key.Name, UID: types.UID(fmt.Sprintf("secret-%x", sum[:16]))}
}

func contentOf(secret *corev1.Secret) encryption.Content {
	return encryption.Content{Type: secret.Type, Data: secret.Data}
}

// check returns why a Secret cannot be delivered, or "".
func check(secret *corev1.Secret) string {
	if secret.Type == corev1.SecretTypeServiceAccountToken {
		return "Kubernetes manages Secrets of type " + string(secret.Type) + " on each cluster, so copy the token into an Opaque Secret"
	}
	if size := contentOf(secret).Size(); size > encryption.MaxBytes {
		return fmt.Sprintf("it has %d bytes, and the limit is %d, so split it", size, encryption.MaxBytes)
	}
	return ""
}

// specOf identifies the value by its version. A hash would let readers of works guess a weak password.
func specOf(source *corev1.Secret, p plan) corev1alpha1.EncryptedSecretSpec {
	return corev1alpha1.EncryptedSecretSpec{
		Source: string(source.UID) + "/" + source.ResourceVersion, Recipient: p.recipient, ServiceAccountNames: p.accounts, RestartWorkloads: p.restart,
		Copies: p.copies,
	}
}

func newObject(key types.NamespacedName, applications string, spec corev1alpha1.EncryptedSecretSpec) (*unstructured.Unstructured, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	if err != nil {
		return nil, fmt.Errorf("encoding %s %s: %w", kind, key, err)
	}
	delete(fields, "revision")
	object := &unstructured.Unstructured{Object: map[string]any{"spec": fields}}
	object.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind(kind))
	object.SetNamespace(key.Namespace)
	object.SetName(key.Name)
	object.SetAnnotations(map[string]string{applicationsAnnotation: applications})
	return object, nil
}

func newContent(key types.NamespacedName, applications string, spec corev1alpha1.EncryptedSecretSpec) (*dispatch.Content, error) {
	object, err := newObject(key, applications, spec)
	if err != nil {
		return nil, err
	}
	content, err := dispatch.NewEncryptedContent(object, resource, "ciphertext")
	if err != nil {
		return nil, err
	}
	if len(spec.Copies) > 0 {
		content = content.Requiring(capability.SecretCopies)
	}
	return content.Requiring(capability.Secrets), nil
}

// isCurrent reports, without encrypting anything, whether the carrier has what newDelivery would write.
func isCurrent(source *corev1.Secret, p plan, epoch string) bool {
	if p.carrier == nil || dispatch.SigningEpochOf(p.carrier) != epoch {
		return false
	}
	object, err := newObject(client.ObjectKeyFromObject(source), strings.Join(p.applications, ","), specOf(source, p))
	if err != nil {
		return false // newDelivery reports it
	}
	desired, err := dispatch.NewContent(object, resource)
	return err == nil && desired.Is(p.carrier.Annotations[dispatch.ContentHashAnnotation])
}

func newDelivery(source *corev1.Secret, p plan) (dispatch.Delivery, error) {
	key, spec, applications := client.ObjectKeyFromObject(source), specOf(source, p), strings.Join(p.applications, ",")
	var err error
	if spec.Ciphertext, err = encryption.Encrypt(contentOf(source), p.recipient, encryption.Target{Cluster: p.cluster, Secret: key}); err != nil {
		return dispatch.Delivery{}, err
	}
	content, err := newContent(key, applications, spec)
	return dispatch.Delivery{Cluster: p.cluster, Owner: ownerOf(key), Content: content, Annotations: map[string]string{applicationsAnnotation: applications}}, err
}

// verifiedContent recovers content from the manifest of a carrier, to sign it again without the plain text. It accepts only what a
// trusted key has signed for this Secret. The ciphertext is bound to its cluster, so the statement's cluster needs no check.
func verifiedContent(manifest *unstructured.Unstructured, key types.NamespacedName, ring *sign.Ring) (*dispatch.Content, error) {
	unverified := &corev1alpha1.EncryptedSecret{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(manifest.Object, unverified); err != nil || unverified.Spec.Signed == nil {
		return nil, errors.New("it does not carry a signed " + kind + ": delete it")
	}
	claimed, err := sign.Unverified(unverified.Spec.Signed)
	if err != nil {
		return nil, err
	}
	statement, err := trustedKeys(ring).Verify(unverified.Spec.Signed, sign.Subject{Cluster: claimed.Cluster, Kind: kind, Namespace: key.Namespace, Name: key.Name})
	if err != nil {
		return nil, fmt.Errorf("%w: create Secret %s on the hub again, or remove it from spec.secrets", err, key)
	}
	var spec corev1alpha1.EncryptedSecretSpec
	if err := statement.DecodeSpec(&spec); err != nil {
		return nil, err
	}
	return newContent(key, unverified.Annotations[applicationsAnnotation], spec)
}

func trustedKeys(ring *sign.Ring) *sign.KeySet {
	trusted := &sign.KeySet{}
	for _, private := range ring.Trusted() {
		trusted.Keys = append(trusted.Keys, private.Public())
	}
	return trusted
}
