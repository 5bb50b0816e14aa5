package main

import (
	"context"
	"crypto/rand"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const encryptionKeySecret = "wheelwright-agent-encryption-key"

// encryptionKey returns the seed of the key for which the hub encrypts Secrets. The hub re-encrypts for whichever key
// the agent claims, so an ephemeral key is a safe fallback.
func encryptionKey(ctx context.Context, spokeClient client.Client, namespace string, owner []metav1.OwnerReference) ([]byte, error) {
	if namespace == "" {
		return []byte(rand.Text()), nil
	}
	seed, err := storedKey(ctx, spokeClient, client.ObjectKey{Namespace: namespace, Name: encryptionKeySecret}, owner)
	if err == nil && len(seed) < keyBytes {
		ctrl.Log.Info("The encryption key is damaged, so each start uses a new one: delete the Secret", "secret", encryptionKeySecret)
		return []byte(rand.Text()), nil
	}
	return seed, err
}
