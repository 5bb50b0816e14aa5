package space

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/internal/apierror"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// fieldManager is the name under which the hub writes releases.
const fieldManager = "wheelwright-space"

// refusal is an error that only a change to the package, the Space or the hub can fix.
type refusal struct{ error }

// Unwrap returns the underlying error.
func (r *refusal) Unwrap() error { return r.error }

// release writes and returns the objects of a revision. It writes none if the API server rejects any of them in a dry
// run.
func (r *Reconciler) release(ctx context.Context, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) ([]*unstructured.Unstructured, error) {
	built, hash, err := r.build(ctx, space, revision)
	if err != nil {
		return nil, err
	}
	if len(built.Valds) > 0 {
		if err := r.admitVald(ctx, space); err != nil {
			return nil, err
		}
	}
	objects, err := built.Encode()
	if err != nil {
		return nil, err
	}
	if len(objects) == 0 {
		return nil, &refusal{fmt.Errorf("package %s has nothing to deliver: to remove everything from the clusters, remove spec.target of Space %s", space.Spec.Package.Name, space.Name)}
	}
	for _, object := range objects {
		if err := r.claim(ctx, space, object); err != nil {
			return nil, err
		}
		annotations := withGatedStages(space, object.GetAnnotations())
		delete(annotations, changev1alpha1.ChangedByAnnotation) // the edit is already recorded
		delete(annotations, changev1alpha1.ChangedAtAnnotation)
		object.SetAnnotations(annotations)
	}
	if err := r.writeAll(ctx, space, objects, built.Chunks); err != nil {
		return nil, err
	}
	before := space.Status.Release
	recordRelease(space, revision, objects, metav1.NewTime(r.now()))
	recordHash(space.Status.Release, before, hash)
	return objects, nil
}

// build returns the objects of a revision and their hash.
func (r *Reconciler) build(ctx context.Context, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) (*release.Objects, string, error) {
	stored, err := contentstore.Read(ctx, r.hubReader, client.ObjectKey{Namespace: space.Namespace, Name: revision.Status.Resources})
	if errors.As(err, new(contentstore.CorruptError)) {
		return nil, "", &refusal{err}
	}
	if err != nil {
		return nil, "", err
	}
	fleet, selected, err := rollout.Select(ctx, r.hubClient, release.Namespace(space), *space.Spec.Target)
	if err != nil {
		return nil, "", err
	}
	stored.Unordered = isUnordered(space, revision)
	built, err := release.Of(ctx, space, stored, selected.Clusters)
	if err != nil && !function.IsTemporary(err) && ctx.Err() == nil {
		return nil, "", &refusal{err}
	}
	if err != nil {
		return nil, "", err
	}
	hash, err := hashOf(built, fleet, selected.Clusters)
	if revision.Labels[changev1alpha1.RollbackLabel] != "" {
		for _, app := range built.Applications {
			app.Spec.OnFailure = "" // its stable revision can be the one that is being rolled back
		}
	}
	return built, hash, err
}

// claim rejects an object that exists but was not released by this Space. Otherwise it copies the live labels,
// annotations and resource version into object.
func (r *Reconciler) claim(ctx context.Context, space *changev1alpha1.Space, object *unstructured.Unstructured) error {
	existing := &metav1.PartialObjectMetadata{}
	existing.SetGroupVersionKind(object.GroupVersionKind())
	err := r.hubReader.Get(ctx, client.ObjectKeyFromObject(object), existing)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading %s %s: %w", object.GetKind(), client.ObjectKeyFromObject(object), err)
	}
	releasedBy := existing.Annotations[changev1alpha1.SpaceAnnotation]
	isOurs := releasedBy == space.Namespace+"/"+space.Name || existing.Labels[changev1alpha1.SpaceUIDLabel] == string(space.UID) || isReleased(space, existing.UID)
	name := object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
	switch {
	case !isOurs && releasedBy != "":
		return &refusal{fmt.Errorf("%s is released by Space %s: rename it, or set spec.targetNamespace of one of the Spaces", name, releasedBy)}
	case !isOurs:
		return &refusal{fmt.Errorf("%s exists, and no Space has released it: rename it, or delete the other one", name)}
	}
	object.SetResourceVersion(existing.ResourceVersion)
	object.SetLabels(labels.Merge(existing.Labels, object.GetLabels()))
	delete(existing.Annotations, valdv1.PausedAnnotation) // undo pause, unless the package sets the annotation
	object.SetAnnotations(labels.Merge(existing.Annotations, object.GetAnnotations()))
	return nil
}

// writeAll dry-runs the objects and then writes them. A write can still fail, for example if a quota has room for only
// some of them.
func (r *Reconciler) writeAll(ctx context.Context, space *changev1alpha1.Space, objects []*unstructured.Unstructured, chunks map[string][]chunk.Chunk) error {
	var dryRuns []*unstructured.Unstructured
	if len(objects) > 1 || len(chunks) > 0 { // a single write is atomic without a dry run
		for _, object := range objects {
			dryRun := object.DeepCopy()
			if err := r.write(ctx, dryRun, []string{metav1.DryRunAll}); err != nil {
				return err
			}
			dryRuns = append(dryRuns, dryRun)
		}
	}
	annotateSiblings(objects, dryRuns)
	if len(chunks) > 0 {
		defer chunk.Lock(release.Namespace(space))()
	}
	if err := r.storeChunks(ctx, space, chunks); err != nil {
		return err
	}
	for i, object := range objects {
		if err := r.write(ctx, object, nil); err != nil && i > 0 {
			return fmt.Errorf("%d of its %d objects were written before this error: %w", i, len(objects), err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// write creates an object or replaces its whole spec. Server-side apply would keep the fields that other managers
// added.
func (r *Reconciler) write(ctx context.Context, object *unstructured.Unstructured, dryRun []string) error {
	var err error
	if version := object.GetResourceVersion(); version == "" {
		err = r.hubClient.Create(ctx, object, &client.CreateOptions{DryRun: dryRun, FieldManager: fieldManager})
	} else {
		patch, encodeErr := json.Marshal([]map[string]any{
			{"op": "add", "path": "/metadata/resourceVersion", "value": version},
			{"op": "add", "path": "/metadata/labels", "value": object.GetLabels()},
			{"op": "add", "path": "/metadata/annotations", "value": object.GetAnnotations()},
			{"op": "add", "path": "/spec", "value": object.Object["spec"]},
		})
		if encodeErr != nil {
			return encodeErr
		}
		err = r.hubClient.Patch(ctx, object, client.RawPatch(types.JSONPatchType, patch), &client.PatchOptions{DryRun: dryRun, FieldManager: fieldManager})
	}
	if err == nil {
		return nil
	}
	if apierror.IsTooLarge(err) {
		encoded, _ := object.MarshalJSON() // it was just sent as JSON
		err = fmt.Errorf("it has %d bytes, and etcd's default limit is 1.5 MiB: split it, or move large objects into manifests of the package (%w)", len(encoded), err)
	}
	return asRefusal(fmt.Errorf("writing %s %s/%s: %w", object.GetKind(), object.GetNamespace(), object.GetName(), err))
}

// asRefusal marks the errors of a write that an immediate retry does not fix.
func asRefusal(err error) error {
	if apierror.IsRefusal(err) {
		return &refusal{err}
	}
	return err
}

// recordRelease records a new release in the Space's status.
func recordRelease(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision, objects []*unstructured.Unstructured, now metav1.Time) {
	before := space.Status.Release
	space.Status.Release = &changev1alpha1.Release{
		Revision: revision.Status.Revision, PackageRevision: revision.Name, UID: revision.UID, Contents: revision.Status.Resources, Time: now,
		Generation: space.Generation, Restores: packagerevision.Restores(revision), RolledBack: revision.Labels[changev1alpha1.RollbackLabel] != "",
	}
	if before == nil || before.UID != revision.UID {
		meta.RemoveStatusCondition(&space.Status.Conditions, condition.Succeeded)
	} else if before.Generation == space.Generation {
		space.Status.Release.Time = before.Time
	}
	space.Status.Objects = nil
	for _, object := range objects {
		space.Status.Objects = append(space.Status.Objects, changev1alpha1.ReleasedObject{
			Kind: object.GetKind(), Name: object.GetName(), UID: object.GetUID(), Generation: object.GetGeneration(), Paused: isPaused(object),
		})
	}
}

// isPaused reports whether an object has the annotation that pauses a ValdOperatorRelease.
func isPaused(object client.Object) bool {
	return object.GetAnnotations()[valdv1.PausedAnnotation] == "true"
}

// pause withholds the current release from clusters that do not have it yet, including clusters that join later. A
// release that was healthy on all clusters is left alone, since a paused Application would deliver it anyway.
func (r *Reconciler) pause(ctx context.Context, space *changev1alpha1.Space, objects []released) error {
	current := space.Status.Release
	_, synced, _ := aggregate(objects)
	isDone := synced && meta.IsStatusConditionTrue(space.Status.Conditions, condition.Succeeded)
	if current == nil || isDone && !current.Paused {
		return nil
	}
	for _, object := range objects {
		paused := object.DeepCopyObject().(client.Object)
		switch typed := paused.(type) {
		case *corev1alpha1.Application:
			typed.Spec.Paused = true
		case *valdv1.ValdOperatorRelease:
			metav1.SetMetaDataAnnotation(&typed.ObjectMeta, valdv1.PausedAnnotation, "true")
		}
		if equality.Semantic.DeepEqual(paused, object.Object) {
			continue
		}
		if err := r.hubClient.Patch(ctx, paused, client.MergeFrom(object.Object), client.FieldOwner(fieldManager)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("pausing %s %s: %w", object.kind, client.ObjectKeyFromObject(object), err)
		}
	}
	current.Paused = true
	return nil
}

// removeAll deletes all objects that a Space has released, and returns how many are still in the cache.
func (r *Reconciler) removeAll(ctx context.Context, space *changev1alpha1.Space) (remaining int, err error) {
	existing, err := listOwned(ctx, r.hubClient, space)
	if err != nil {
		return 0, err
	}
	return len(existing), r.remove(ctx, append(currentObjects(space, existing), outdated(space, existing)...))
}

// remove deletes objects, unless they have been recreated with another UID.
func (r *Reconciler) remove(ctx context.Context, objects []released) error {
	var errs error
	for _, object := range objects {
		if !object.GetDeletionTimestamp().IsZero() {
			continue
		}
		uid := object.GetUID()
		if err := r.hubClient.Delete(ctx, object.Object, client.Preconditions{UID: &uid}); client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			errs = errors.Join(errs, fmt.Errorf("deleting %s %s/%s: %w", object.kind, object.GetNamespace(), object.GetName(), err))
		}
	}
	return errs
}
