package helmrecord

import (
	"context"
	"crypto/hmac"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// SignatureAnnotation is on the records that the agent trusts with its own permissions.
	SignatureAnnotation = "workflow.wheelwright.dev/signature"
	// CleanLabel is on the record of a revision once the objects that only earlier revisions had are deleted.
	CleanLabel = "workflow.wheelwright.dev/clean-revision"
	// CorrectDriftLabel is "true" on the records of a release whose objects the agent repairs.
	CorrectDriftLabel = "workflow.wheelwright.dev/correct-drift"
	// TestTimeoutLabel is the time limit for the tests of a revision. It is empty if they are not to run.
	TestTimeoutLabel = "workflow.wheelwright.dev/test-timeout"
	// TestResultLabel is the result of a revision's tests.
	TestResultLabel = "workflow.wheelwright.dev/test-result"

	// StorageAnnotation is on the objects of a release whose records are not in its target namespace, and names the namespace that has them.
	StorageAnnotation = "workflow.wheelwright.dev/release-storage-namespace"

	// KeySecret in the agent's namespace holds the signing key, in KeyEntry.
	KeySecret = "wheelwright-agent-hash-key"
	KeyEntry  = "key"
)

// Hasher computes keyed hashes, as the agent's keyedhash.Hasher does.
type Hasher interface {
	Hash(parts ...[]byte) string
}

// signedLabels are the labels of a record that Helm and the agent act on.
var signedLabels = []string{"name", "status", corev1alpha1.ComponentUIDLabel, corev1alpha1.StepLabel, CleanLabel}

// Signature returns the keyed hash of a record. It covers the name, so that records cannot be swapped, and starts with
// a domain separator.
func Signature(hasher Hasher, namespace string, record *corev1.Secret) string {
	parts := [][]byte{[]byte("record of a Helm release"), []byte(namespace), []byte(record.Name), record.Data["release"]}
	for _, label := range signedLabels {
		parts = append(parts, []byte(record.Labels[label]))
	}
	if record.Labels[CorrectDriftLabel] == "true" { // only if set, so that records without the label keep their signature
		parts = append(parts, []byte(CorrectDriftLabel))
	}
	if timeout := record.Labels[TestTimeoutLabel]; timeout != "" {
		parts = append(parts, []byte(TestTimeoutLabel), []byte(timeout), []byte(record.Labels[TestResultLabel]))
	}
	return hasher.Hash(parts...)
}

// IsSigned reports whether a stored record has a valid signature.
func IsSigned(hasher Hasher, record *corev1.Secret) bool {
	return hmac.Equal([]byte(record.Annotations[SignatureAnnotation]), []byte(Signature(hasher, record.Namespace, record)))
}

// Sign sets the signature of a stored record.
func Sign(hasher Hasher, record *corev1.Secret) {
	metav1.SetMetaDataAnnotation(&record.ObjectMeta, SignatureAnnotation, Signature(hasher, record.Namespace, record))
}

// Adopt transfers to component the records of earlier Components with the same name. If sign is set, it renews valid
// signatures. It never signs an unsigned record.
func Adopt(ctx context.Context, spokeClient client.Client, hasher Hasher, component *corev1alpha1.Component, sign bool) error {
	records := &corev1.SecretList{}
	selector := client.MatchingLabels{"owner": "helm", corev1alpha1.ComponentNameLabel: component.Name}
	if err := spokeClient.List(ctx, records, client.InNamespace(component.Namespace), selector); err != nil {
		return fmt.Errorf("listing the records of Helm releases: %w", err)
	}
	for _, record := range records.Items {
		if record.Labels[corev1alpha1.ComponentUIDLabel] == string(component.UID) {
			continue
		}
		wasSigned := IsSigned(hasher, &record)
		record.Labels[corev1alpha1.ComponentUIDLabel] = string(component.UID)
		if wasSigned && sign {
			Sign(hasher, &record)
		}
		if err := spokeClient.Update(ctx, &record); err != nil {
			return fmt.Errorf("adopting Helm record %s: %w", record.Name, err)
		}
	}
	return nil
}
