package application

import (
	"context"
	"fmt"
	"time"

	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// missingRecheck is the polling interval for missing chunks, which are too large to watch.
const missingRecheck = 5 * time.Second

func (r *Reconciler) chunks() chunk.Store {
	return chunk.Store{HubClient: r.hubClient, HubReader: r.hubReader}
}

// FitsInline reports whether each component fits into the limits of properties and of a ManifestWork. The Application must have all of
// its definitions itself.
func FitsInline(app *corev1alpha1.Application) (bool, error) {
	found := map[string]variants.Definitions{}
	for _, component := range app.Spec.Components {
		if len(variants.RawProperties(component.Properties)) > cue.MaxPropertiesBytes {
			return false, nil
		}
		found[component.Name] = ownDefinitions(app)
	}
	built, err := variants.Contents(app, found)
	return err == nil && len(variants.CheckSizes(app, built)) == 0, err
}

// checkStored refuses references to chunks that are not stored for this Application.
func (r *Reconciler) checkStored(ctx context.Context, app *corev1alpha1.Application) ([]problem, error) {
	digests := variants.DigestsOf(app.Spec.Components...)
	if len(digests) == 0 {
		return nil, nil
	}
	missing, err := r.chunks().Missing(ctx, client.ObjectKeyFromObject(app), digests)
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	return []problem{{Reason: condition.ReasonContentMissing, Message: fmt.Sprintf(
			"%d of %s, such as %s, are not stored for this Application: content cannot be copied from another one, so release its package with a Space",
			len(missing), condition.Count(len(digests), "chunk"), chunk.ID(missing[0]))}},

		nil
}

// collectChunks deletes the chunks that neither the live spec nor a stored revision refers to.
func (r *Reconciler) collectChunks(ctx context.Context, key client.ObjectKey) error {
	return r.chunks().Collect(ctx, key, func() ([]string, error) {
		app := &corev1alpha1.Application{}
		if err := r.hubReader.Get(ctx, key, app); err != nil || !app.DeletionTimestamp.IsZero() {
			return nil, client.IgnoreNotFound(err)
		}
		history, err := History(ctx, r.hubReader, app)
		if err != nil {
			return nil, err
		}
		digests := variants.DigestsOf(app.Spec.Components...)
		for i := range history {
			revision, err := ReadRevision(&history[i])
			if err != nil {
				return nil, err
			}
			digests = append(digests, variants.DigestsOf(revision.Components...)...)
		}
		return digests, nil
	})
}

// parentOf returns the parent of a chunk work. Other works are returned unchanged.
func (r *Reconciler) parentOf(ctx context.Context, work client.Object) client.Object {
	key, parent := client.ObjectKey{Namespace: work.GetNamespace(), Name: work.GetAnnotations()[dispatch.ParentAnnotation]}, &workv1.ManifestWork{}
	if key.Name == "" || r.hubClient.Get(ctx, key, parent) != nil {
		return work
	}
	return parent
}

// usersOfSharedDefinitions maps a work with shared definitions to the Applications whose works refer to it.
func (r *Reconciler) usersOfSharedDefinitions(ctx context.Context, definitions client.Object) []reconcile.Request {
	users, err := ocm.UsersOfDefinitions(ctx, r.hubClient, definitions)
	if err != nil {
		return r.list(ctx, nil, client.InNamespace(definitions.GetLabels()[dispatch.NamespaceLabel]))
	}
	var requests []reconcile.Request
	for i := range users {
		requests = append(requests, r.ownerOfWork(ctx, &users[i])...)
	}
	return requests
}
