package revisions

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// KeepSnapshot stores the locked content, unless an existing lock already has it, and sets its name in lock. The name
// is derived from the owner and the content, so the call is idempotent.
func (s Store) KeepSnapshot(
	ctx context.Context, app *corev1alpha1.Application, existing []corev1alpha1.DefinitionLock, lock *corev1alpha1.DefinitionLock, snapshot any,
) error {
	raw, err := json.Marshal(snapshot)
	if err != nil {
		return fmt.Errorf("encoding definition %s: %w", lock.Type, err)
	}
	sum := sha256.Sum256(append([]byte(app.UID), raw...))
	lock.RevisionName = app.Name + "-" + hex.EncodeToString(sum[:10])
	held := func(before corev1alpha1.DefinitionLock) bool { return before.RevisionName == lock.RevisionName }
	if slices.ContainsFunc(existing, held) {
		return nil
	}
	revision := &appsv1.ControllerRevision{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: app.Namespace, Name: lock.RevisionName,
			Labels: map[string]string{UIDLabel: string(app.UID)},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(
				app, corev1alpha1.GroupVersion.WithKind("Application"))},
		},
		Data: runtime.RawExtension{Raw: raw}, Revision: app.Generation,
	}
	if err := s.HubClient.Create(ctx, revision); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("storing the content of definition %s: %w", lock.Type, err)
	}
	return nil
}

// ReadSnapshot decodes the content that a lock keeps into snapshot.
func ReadSnapshot(ctx context.Context, get Getter, namespace string, lock *corev1alpha1.DefinitionLock, snapshot any) (*variants.Problem, error) {
	revision := &appsv1.ControllerRevision{}
	key := types.NamespacedName{Namespace: namespace, Name: lock.RevisionName}
	err := get(ctx, key, revision)
	if apierrors.IsNotFound(err) {
		return &variants.Problem{Reason: condition.ReasonDefinitionNotFound, Message: fmt.Sprintf(
				"the locked content of %s is missing (ControllerRevision %s): change spec.refreshTime to use the current definition",
				lock.Type, lock.RevisionName)},

			nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading ControllerRevision %s: %w", key, err)
	}
	if err := json.Unmarshal(revision.Data.Raw, snapshot); err != nil {
		return nil, fmt.Errorf("decoding ControllerRevision %s: %w", key, err)
	}
	return nil, nil
}
