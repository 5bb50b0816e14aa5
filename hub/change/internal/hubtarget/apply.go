package hubtarget

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/apierror"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// progress lists the objects that do not match their files, each with the reason.
type progress struct {
	// refused objects were rejected by the API server.
	refused []string
	// foreign objects have another manager.
	foreign []string
	// waiting objects are being deleted, and are created again when they are gone.
	waiting []string
}

// applier makes one pass over the objects of a revision.
type applier struct {
	*spaceState
	hubReader client.Reader
	key       client.ObjectKey
	dryRun    bool
	// newNamespaces are the namespaces that were only created in a dry run.
	newNamespaces sets.Set[string]
	progress
}

// apply creates or updates the objects of a revision, optionally as a dry run. A rejected object does not stop the
// others.
func (r *reconciler) apply(ctx context.Context, f *facts, build *hubset.Set, dryRun bool) (progress, error) {
	a := &applier{spaceState: f.state, hubReader: r.hubReader, key: client.ObjectKeyFromObject(f.space), dryRun: dryRun, newNamespaces: sets.New[string]()}
	isRace := func(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }
	for _, object := range build.Objects {
		if a.isCurrent(object.Unstructured, f.marked[hubset.ID(object)]) {
			continue
		}
		switch err := retry.OnError(retry.DefaultRetry, isRace, func() error { return a.put(ctx, object.Unstructured) }); {
		case apierror.IsRefusal(err):
			a.refused = append(a.refused, fmt.Sprintf("%s in %s: %v", hubset.ID(object), object.File, err))
		case err != nil:
			return a.progress, fmt.Errorf("applying %s: %w", hubset.ID(object), err)
		}
	}
	return a.progress, nil
}

// put creates or updates one object, if it differs and nothing else manages it.
func (a *applier) put(ctx context.Context, desired *unstructured.Unstructured) error {
	live, err := a.actor.get(ctx, desired)
	if err != nil {
		return err
	}
	next, differs := merge(live, desired, a.key), true
	if live != nil {
		if isOurs, err := a.claim(ctx, live); !isOurs {
			return err
		}
		if differs, err = a.actor.tryUpdate(ctx, live, next); err != nil {
			return err
		}
	}
	switch {
	case !differs:
		a.recordSynced(desired, live, false, a.actor.now())
		return nil
	case a.isContested(desired, a.actor.now()):
		a.foreign = append(a.foreign, fmt.Sprintf("%s keeps being changed back, so its repairs are slowed down: find the other writer in its metadata.managedFields", hubset.ID(desired)))
		return nil
	case a.dryRun && live == nil:
		if desired.GetKind() == hubset.KindNamespace {
			a.newNamespaces.Insert(desired.GetName())
		}
		return a.actor.tryCreate(ctx, next, a.newNamespaces.Has(desired.GetNamespace()))
	case a.dryRun:
		return nil
	case live == nil:
		err = a.actor.accountClient.Create(ctx, next)
	default:
		err = a.actor.accountClient.Update(ctx, next)
	}
	if err == nil {
		a.recordSynced(desired, next, true, a.actor.now())
	}
	return err
}

// claim reports whether the Space may write an existing object, and records the reason if not. Unmanaged objects are
// adopted.
func (a *applier) claim(ctx context.Context, live *unstructured.Unstructured) (bool, error) {
	id := hubset.ID(live)
	if live.GetDeletionTimestamp() != nil {
		a.waiting = append(a.waiting, fmt.Sprintf("%s is being deleted, and is created again when it is gone", id))
		return false, nil
	}
	if manager := foreignManager(live); manager != "" {
		a.foreign = append(a.foreign, manager)
		return false, nil
	}
	key, isMarked := appliedBy(live)
	if !isMarked || key == a.key {
		return true, nil
	}
	other := &changev1alpha1.Space{}
	if err := a.hubReader.Get(ctx, key, other); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("reading Space %s: %v", key, err) // not wrapped, so that it is not mistaken for a denial of the account
	}
	isDropped := slices.ContainsFunc(other.Status.PendingRemovals, func(removal corev1alpha1.ClusterRemoval) bool { return removal.Object == id.String() })
	if other.TargetsHub() && !isDropped {
		a.foreign = append(a.foreign, fmt.Sprintf("%s is applied by Space %s: remove it from one of the two directories", id, key))
		return false, nil
	}
	return true, nil
}

// listMarked returns the objects that a Space has applied. The hub reads them with its own permissions, which it needs to watch them anyway.
func listMarked(ctx context.Context, hubReader client.Reader, space client.ObjectKey) (map[changev1alpha1.HubObject]*metav1.PartialObjectMetadata, error) {
	marked := map[changev1alpha1.HubObject]*metav1.PartialObjectMetadata{}
	for _, kind := range hubset.Kinds {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := hubReader.List(ctx, list, client.MatchingLabels{changev1alpha1.AppliedLabel: "true"}); err != nil {
			return nil, fmt.Errorf("listing the applied objects of kind %s: %w", kind.Kind, err)
		}
		for i := range list.Items {
			object := &list.Items[i]
			object.SetGroupVersionKind(kind.GroupVersionKind)
			if key, isMarked := appliedBy(object); isMarked && key == space {
				marked[hubset.ID(object)] = object
			}
		}
	}
	return marked, nil
}
