package application

import (
	"context"
	"errors"
	"fmt"
	"time"

	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// missingRecheck is how soon missing chunks are looked for again. They are too large to be watched.
const missingRecheck = 5 * time.Second

func (r *Reconciler) chunks() chunk.Store {
	return chunk.Store{HubClient: r.hubClient, HubReader: r.hubReader}
}

// FitsInline reports whether each component fits into the limits of properties and of a ManifestWork. The Application must have all of
// its definitions itself.
func FitsInline(app *corev1alpha1.Application) (bool, error) {
	found := map[string]definitions{}
	for _, component := range app.Spec.Components {
		if len(rawProperties(component.Properties)) > cue.MaxPropertiesBytes {
			return false, nil
		}
		found[component.Name] = own(app)
	}
	built, err := contents(app, found)
	return err == nil && len(checkSizes(app, built)) == 0, err
}

// inlineProperties checks how a component uses stored content, and returns the properties that its definition gets.
func inlineProperties(component corev1alpha1.ApplicationComponent, def definition.Definition) ([]byte, error) {
	properties := rawProperties(component.Properties)
	isStored, hasObjects := false, component.Content != nil && component.Content.Format == corev1alpha1.ContentObjects
	if def.Files["template.cue"] == rawmanifests.Template {
		properties, isStored = rawmanifests.Inline(properties)
	}
	switch {
	case isStored && !hasObjects:
		return nil, errors.New("its objects are stored in chunks, but the field content is missing: update the hub's CRDs, and the client that wrote the Application")
	case hasObjects && (!isStored || len(component.Traits) > 0):
		return nil, errors.New("stored objects are applied unchanged, so the type, properties and traits cannot be edited: change the package instead")
	case component.Content != nil:
		return properties, chunk.CheckSize(component.Content.Size)
	}
	return properties, nil
}

// checkStored refuses references to chunks that are not stored for this Application.
func (r *Reconciler) checkStored(ctx context.Context, app *corev1alpha1.Application) ([]problem, error) {
	digests := digestsOf(app.Spec.Components...)
	if len(digests) == 0 {
		return nil, nil
	}
	missing, err := r.chunks().Missing(ctx, client.ObjectKeyFromObject(app), digests)
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	return []problem{{condition.ReasonContentMissing, fmt.Sprintf(
		"%d of %s, such as %s, are not stored for this Application: content cannot be copied from another one, so release its package with a Space",
		len(missing), condition.Count(len(digests), "chunk"), chunk.ID(missing[0]))}}, nil
}

// collectChunks deletes the chunks that neither the live spec nor a stored revision refers to.
func (r *Reconciler) collectChunks(ctx context.Context, key client.ObjectKey) error {
	return r.chunks().Collect(ctx, key, func() ([]string, error) {
		app := &corev1alpha1.Application{}
		if err := r.hubReader.Get(ctx, key, app); err != nil || !app.DeletionTimestamp.IsZero() {
			return nil, client.IgnoreNotFound(err)
		}
		kept, err := History(ctx, r.hubReader, app)
		if err != nil {
			return nil, err
		}
		digests := digestsOf(app.Spec.Components...)
		for i := range kept {
			revision, err := ReadRevision(&kept[i])
			if err != nil {
				return nil, err
			}
			digests = append(digests, digestsOf(revision.Components...)...)
		}
		return digests, nil
	})
}

func digestsOf(components ...corev1alpha1.ApplicationComponent) []string {
	var digests []string
	for _, component := range components {
		if component.Content != nil {
			digests = append(digests, component.Content.Chunks...)
		}
	}
	return digests
}

// parentOf returns the work that the work of a chunk belongs to, and any other work as it is.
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
