// Package gitsecret reads the git credentials that Repositories and Spaces reference. Read is its only function.
package gitsecret

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/git"
)

// Read returns the credentials in a Secret. The reader must not be a cache, since the hub may get only single Secrets.
func Read(ctx context.Context, hubReader client.Reader, namespace, name string) (git.Credentials, error) {
	secret := &corev1.Secret{}
	err := hubReader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret)
	if apierrors.IsForbidden(err) {
		err = fmt.Errorf("the hub may not read it: give its ServiceAccount the permission to get this Secret (%w)", err)
	}
	if err != nil {
		return git.Credentials{}, fmt.Errorf("reading the Secret %s: %w", name, err)
	}
	return git.FromSecret(secret.Data), nil
}
