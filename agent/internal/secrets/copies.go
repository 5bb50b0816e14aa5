package secrets

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// copyOfLabel records the namespace of a copy's EncryptedSecret. Without it, Secrets with the same name from two hub
// namespaces would overwrite each other.
const copyOfLabel = "core.wheelwright.dev/copy-of"

// byCopy finds EncryptedSecrets by the keys of their copies.
const byCopy = "secrets.copy"

func copyKeys(object client.Object) (keys []string) {
	for _, namespace := range object.(*corev1alpha1.EncryptedSecret).Status.Copies {
		keys = append(keys, namespace+"/"+object.GetName())
	}
	return keys
}

func (r *reconciler) originsOf(ctx context.Context, secret client.Object) []reconcile.Request {
	return requests.ForList[*corev1alpha1.EncryptedSecret](ctx, r.spokeClient, &corev1alpha1.EncryptedSecretList{}, nil,
		client.MatchingFields{byCopy: client.ObjectKeyFromObject(secret).String()})
}

// syncCopies writes the copies in spec and prunes the others. It continues past blocked copies, and returns the result
// of the first.
func (r *reconciler) syncCopies(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, spec verifiedSpec, content encryption.Content) (*syncResult, error) {
	wanted := sets.New[string]()
	for _, target := range spec.Copies {
		wanted.Insert(target.Namespace)
	}
	if err := r.recordCopies(ctx, encrypted, wanted.Union(sets.New(encrypted.Status.Copies...))); err != nil {
		return nil, err
	}
	first, err := r.pruneCopies(ctx, encrypted, wanted)
	if err != nil {
		return nil, err
	}
	for _, target := range spec.Copies {
		blocked, err := r.writeCopy(ctx, encrypted, target, content)
		if err != nil {
			return nil, err
		}
		if first == nil {
			first = blocked
		}
	}
	return first, nil
}

func (r *reconciler) writeCopy(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, target corev1alpha1.SecretCopy, content encryption.Content) (*syncResult, error) {
	key := types.NamespacedName{Namespace: target.Namespace, Name: encrypted.Name}
	if _, renderer, err := r.ownSecret(ctx, key, encrypted.Namespace); err != nil {
		return nil, err
	} else if renderer != "" {
		return renderConflict(key, renderer), nil
	}
	err := r.asAccount(encrypted.Namespace, target.ServiceAccountNames, func(accountClient client.Client) error {
		return writeFrom(ctx, accountClient, key, encrypted.Namespace, content, target.RestartWorkloads)
	})
	switch {
	case err == nil:
		return nil, nil
	case apierrors.IsNotFound(err): // the agent may not watch namespaces
		return &syncResult{reason: condition.ReasonWaitingForSecret, retry: true, message: fmt.Sprintf("Secret %s waits for its namespace to be created", key)}, nil
	}
	return failureResult(key, content, err)
}

// pruneCopies deletes the recorded copies that are no longer wanted, and removes them from the status. It uses the
// agent's own identity: the Application and its account may be gone, and the labels prove that the agent wrote the
// copy.
func (r *reconciler) pruneCopies(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, wanted sets.Set[string]) (first *syncResult, err error) {
	remaining := wanted.Clone()
	for _, namespace := range encrypted.Status.Copies {
		if wanted.Has(namespace) {
			continue
		}
		key := types.NamespacedName{Namespace: namespace, Name: encrypted.Name}
		secret, _, err := r.ownSecret(ctx, key, encrypted.Namespace)
		if err != nil {
			return nil, err
		}
		if secret == nil {
			continue
		}
		err = r.accounts.Agent().Client.Delete(ctx, secret, client.Preconditions{UID: &secret.UID, ResourceVersion: &secret.ResourceVersion})
		if client.IgnoreNotFound(err) == nil {
			continue
		}
		if remaining.Insert(namespace); first == nil {
			if first, err = failureResult(key, encryption.Content{}, err); err != nil {
				return nil, err
			}
		}
	}
	return first, r.recordCopies(ctx, encrypted, remaining)
}

// recordCopies must precede a write, so that a crash cannot leak an untracked copy.
func (r *reconciler) recordCopies(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, namespaces sets.Set[string]) error {
	before := encrypted.DeepCopy()
	if slices.Equal(before.Status.Copies, sets.List(namespaces)) {
		return nil
	}
	encrypted.Status.Copies = sets.List(namespaces)
	if err := r.spokeClient.Status().Patch(ctx, encrypted, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("recording the copies of %s %s: %w", kind, client.ObjectKeyFromObject(encrypted), err)
	}
	return nil
}
