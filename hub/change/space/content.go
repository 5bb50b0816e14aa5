package space

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func (r *Reconciler) chunks() chunk.Store {
	return chunk.Store{HubClient: r.hubClient, HubReader: r.hubReader}
}

func chunkLabels(space *changev1alpha1.Space) labels.Set {
	return labels.Set{changev1alpha1.SpaceUIDLabel: string(space.UID)}
}

// storeChunks stores the content that the Applications of a release refer to. The Application controller
// garbage-collects it.
func (r *Reconciler) storeChunks(ctx context.Context, space *changev1alpha1.Space, byApplication map[string][]chunk.Chunk) error {
	for name, chunks := range byApplication {
		if err := r.chunks().Put(ctx, client.ObjectKey{Namespace: release.Namespace(space), Name: name}, chunks, chunkLabels(space)); err != nil {
			return asRefusal(err)
		}
	}
	return nil
}

// dropChunks deletes the chunks that a failed release stored for Applications that were never created.
func (r *Reconciler) dropChunks(ctx context.Context, space *changev1alpha1.Space) error {
	names, err := r.chunks().Applications(ctx, release.Namespace(space), chunkLabels(space))
	if err != nil {
		return err
	}
	for name := range names {
		key := client.ObjectKey{Namespace: release.Namespace(space), Name: name}
		err := r.hubReader.Get(ctx, key, &corev1alpha1.Application{})
		if apierrors.IsNotFound(err) {
			err = r.chunks().Collect(ctx, key, func() ([]string, error) { return nil, nil })
		}
		if err != nil {
			return err
		}
	}
	return nil
}
