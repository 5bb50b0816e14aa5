package main

import (
	"context"
	"crypto/rand"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/helmrecord"
)

// hashKeySecret holds the key for the hashes of resolved properties in Component statuses. It also signs the Helm
// releases that the agent installs with its own permissions.
const hashKeySecret = helmrecord.KeySecret

const hashKeyEntry = helmrecord.KeyEntry

// hashKey returns the cluster's hash key, and creates it on first use. Without a namespace it returns nil, which
// selects an ephemeral key.
func hashKey(ctx context.Context, spokeClient client.Client, namespace string, owner []metav1.OwnerReference) ([]byte, error) {
	if namespace == "" {
		return nil, nil
	}
	name := client.ObjectKey{Namespace: namespace, Name: hashKeySecret}
	key, err := storedKey(ctx, spokeClient, name, owner)
	if err != nil {
		return nil, err
	}
	if len(key) == 0 {
		return nil, fmt.Errorf("the hash key is missing: Secret %s has no entry %q: restore it, or delete the Secret, and the agent makes "+
			"a new key; Helm steps with the agent's permissions then need takeOver: true for the releases that they made before", name, hashKeyEntry)
	}
	return key, nil
}

const keyBytes = 32

// storedKey reads the key in a Secret, which it creates with a random one if there is none.
func storedKey(ctx context.Context, spokeClient client.Client, name client.ObjectKey, owner []metav1.OwnerReference) ([]byte, error) {
	secret := &corev1.Secret{}
	err := spokeClient.Get(ctx, name, secret)
	if apierrors.IsNotFound(err) {
		key := make([]byte, keyBytes)
		_, _ = rand.Read(key) // never fails
		secret = &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name, OwnerReferences: owner}, Data: map[string][]byte{hashKeyEntry: key},
		}
		if err = spokeClient.Create(ctx, secret); apierrors.IsAlreadyExists(err) { // another replica was faster
			err = spokeClient.Get(ctx, name, secret)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("storing a key in Secret %s: %w", name, err)
	}
	return secret.Data[hashKeyEntry], nil
}
