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

// copyOfLabel on a copy has the namespace of its EncryptedSecret. Secrets of one name from two namespaces of the hub would otherwise
// overwrite each other.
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

// syncCopies writes the copies of a spec, and deletes the others. It returns the first obstacle, which does not keep the other copies.
func (r *reconciler) syncCopies(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, spec delivered, content encryption.Content) (*outcome, error) {
	wanted := sets.New[string]()
	for _, to := range spec.Copies {
		wanted.Insert(to.Namespace)
	}
	if err := r.recordCopies(ctx, encrypted, wanted.Union(sets.New(encrypted.Status.Copies...))); err != nil {
		return nil, err
	}
	first, err := r.pruneCopies(ctx, encrypted, wanted)
	if err != nil {
		return nil, err
	}
	for _, to := range spec.Copies {
		obstacle, err := r.writeCopy(ctx, encrypted, to, content)
		if err != nil {
			return nil, err
		}
		if first == nil {
			first = obstacle
		}
	}
	return first, nil
}

func (r *reconciler) writeCopy(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, to corev1alpha1.SecretCopy, content encryption.Content) (*outcome, error) {
	key := types.NamespacedName{Namespace: to.Namespace, Name: encrypted.Name}
	if _, renderer, err := r.ownSecret(ctx, key, encrypted.Namespace); err != nil {
		return nil, err
	} else if renderer != "" {
		return rendered(key, renderer), nil
	}
	err := r.asAccount(encrypted.Namespace, to.ServiceAccountNames, func(accountClient client.Client) error {
		return writeFrom(ctx, accountClient, key, encrypted.Namespace, content, to.RestartWorkloads)
	})
	switch {
	case err == nil:
		return nil, nil
	case apierrors.IsNotFound(err): // the agent may not watch namespaces
		return &outcome{reason: condition.ReasonWaitingForSecret, retry: true, message: fmt.Sprintf("Secret %s waits for its namespace to be created", key)}, nil
	}
	return failed(key, content, err)
}

// pruneCopies deletes the recorded copies that are not wanted, and forgets those that are gone. The agent deletes them itself: the
// Application that asked for one may have left with its account, and the labels prove that the agent wrote it.
func (r *reconciler) pruneCopies(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, wanted sets.Set[string]) (first *outcome, err error) {
	left := wanted.Clone()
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
		if left.Insert(namespace); first == nil {
			if first, err = failed(key, encryption.Content{}, err); err != nil {
				return nil, err
			}
		}
	}
	return first, r.recordCopies(ctx, encrypted, left)
}

// recordCopies must precede a write, so that no crash leaves a copy behind that nothing would delete.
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
