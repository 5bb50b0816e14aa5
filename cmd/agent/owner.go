package main

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// account is the agent's ServiceAccount. Every installer creates it, and deletes it last.
const account = "wheelwright-agent"

// ownerOf returns the owner reference for the agent's state, so that it is deleted on uninstall and a reinstalled agent
// does not remember its former hub. It returns nil if the ServiceAccount does not exist.
func ownerOf(ctx context.Context, spokeClient client.Client, namespace string) ([]metav1.OwnerReference, error) {
	if namespace == "" {
		return nil, nil
	}
	found := &corev1.ServiceAccount{}
	err := spokeClient.Get(ctx, types.NamespacedName{Namespace: namespace, Name: account}, found)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading ServiceAccount %s/%s: %w", namespace, account, err)
	}
	return []metav1.OwnerReference{{APIVersion: "v1", Kind: "ServiceAccount", Name: found.Name, UID: found.UID}}, nil
}
