// Package record writes ChangeRecords, the audit log of ChangeOrders and Spaces. Write is its only function.
package record

import (
	"context"
	"crypto/sha256"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Write adds an entry to the log of an order or a Space. The record's name is derived from the subject, the type and
// key, so the write is idempotent across restarts.
func Write(ctx context.Context, hubClient client.Writer, subject client.Object, key string, entry changev1alpha1.ChangeRecordSpec) error {
	entry.Message = condition.Message(entry.Message)
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%s", subject.GetUID(), entry.Type, key))
	err := hubClient.Create(ctx, &changev1alpha1.ChangeRecord{
		ObjectMeta: metav1.ObjectMeta{Namespace: subject.GetNamespace(), Name: fmt.Sprintf("%s-%x", subject.GetName(), sum[:8])}, Spec: entry,
	})
	if apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return nil
	}
	return client.IgnoreAlreadyExists(err)
}
