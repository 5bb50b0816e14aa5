package keys

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/shared/sign"
)

// Location of the keys in the hub's namespace.
const (
	SecretName = "wheelwright-signing-keys"
	entry      = "ring.json"
)

// Read returns the current keys. The client must read live.
func Read(ctx context.Context, hubClient client.Reader, namespace string) (*sign.Ring, error) {
	_, ring, err := read(ctx, hubClient, types.NamespacedName{Namespace: namespace, Name: SecretName})
	return ring, err
}

// Change updates the stored keys and returns the result. The change function is called again after a conflict, and
// returns nil if there is nothing to do.
func Change(ctx context.Context, hubClient client.Client, namespace string, change func(*sign.Ring) *sign.Ring) (*sign.Ring, error) {
	var changed *sign.Ring
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		name := types.NamespacedName{Namespace: namespace, Name: SecretName}
		secret, ring, err := read(ctx, hubClient, name)
		if err != nil {
			return err
		}
		if changed = change(ring); changed == nil {
			changed = ring
			return nil
		}
		secret.Data[entry] = changed.Encode()
		if err := hubClient.Update(ctx, secret); err != nil {
			return fmt.Errorf("writing the signing keys to Secret %s: %w", name, err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return changed, nil
}

func read(ctx context.Context, hubClient client.Reader, name types.NamespacedName) (*corev1.Secret, *sign.Ring, error) {
	secret := &corev1.Secret{}
	if err := hubClient.Get(ctx, name, secret); err != nil {
		return nil, nil, fmt.Errorf("reading the signing keys in Secret %s: %w", name, err)
	}
	ring, err := sign.ParseRing(secret.Data[entry])
	if err != nil {
		return nil, nil, fmt.Errorf("entry %s of Secret %s: %w; restore the Secret from a backup, or delete it to generate new keys, which you must "+
			"then make each cluster trust", entry, name, err)
	}
	return secret, ring, nil
}

func create(ctx context.Context, hubClient client.Writer, name types.NamespacedName, ring *sign.Ring) error {
	err := hubClient.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}, Data: map[string][]byte{entry: ring.Encode()},
	})
	if client.IgnoreAlreadyExists(err) != nil { // if another replica was first, its keys win
		return fmt.Errorf("storing the signing keys in Secret %s: %w", name, err)
	}
	return nil
}
