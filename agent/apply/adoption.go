package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// appliedHashLabel takes the place of the annotation on a Deployment that was adopted and has not changed since. Another annotation
	// would raise its generation.
	appliedHashLabel   = corev1alpha1.AppliedHashAnnotation
	revisionAnnotation = "deployment.kubernetes.io/revision"
	// noVersion is a resource version that no object has. An apply with it creates a missing object, and conflicts with an existing one.
	noVersion = "1"
)

var (
	fieldOwner = takeover.Owner{Manager: FieldManager, Operation: metav1.ManagedFieldsOperationApply}
	errExists  = errors.New("object already exists")
)

// appliedHash returns the hash of the rendering that was last applied to a live object, or "".
func appliedHash(live *unstructured.Unstructured) string {
	return cmp.Or(live.GetAnnotations()[corev1alpha1.AppliedHashAnnotation], live.GetLabels()[appliedHashLabel])
}

// create applies an object only if it does not exist, and returns errExists otherwise. The watch shows only the objects of Components, and
// reading each new object first would double the requests of an install.
func (a *Applier) create(ctx context.Context, desired Object, cached *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if cached != nil {
		return nil, errExists
	}
	desired.mustBeNew = true
	response, err := a.patchFreeingPorts(ctx, desired)
	if apierrors.IsConflict(err) || apierrors.IsBadRequest(err) { // an aggregated API may reject the version
		return nil, errExists
	}
	return response, err
}

// takeFromTools prepares the apply of an existing object. The error is a *takeover.ActiveError while another tool reconciles it. cached is
// what the watch shows, or nil.
func (a *Applier) takeFromTools(ctx context.Context, owner object.Owner, desired Object, cached *unstructured.Unstructured) (Object, error) {
	if isOwned(cached, owner) && !takeover.IsMarked(cached) && (appliedHash(cached) != desired.Hash || !takeover.MayBeMarked(cached)) {
		desired.keepsAnnotations = keepsAnnotations(owner, desired, cached)
		return desired, nil
	}
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		live, err := a.readLive(ctx, desired)
		if live == nil || err != nil {
			return err
		}
		desired.keepsAnnotations = keepsAnnotations(owner, desired, live)
		entries, err := a.nextManagers(ctx, owner, desired, live)
		if err != nil || equality.Semantic.DeepEqual(entries, live.GetManagedFields()) {
			return err
		}
		patch, err := managersPatch(live, entries)
		if err == nil {
			err = client.IgnoreNotFound(a.writer.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch)))
		}
		if err != nil {
			return fmt.Errorf("taking over fields of other managers: %w", err)
		}
		return nil
	})
	return desired, err
}

// nextManagers returns the managed fields that a live object must have, so that applying it removes what is not rendered.
func (a *Applier) nextManagers(ctx context.Context, owner object.Owner, desired Object, live *unstructured.Unstructured) ([]metav1.ManagedFieldsEntry, error) {
	last, _ := a.memory.get(owner.UID, desired.Key)
	isRepair := appliedHash(live) == desired.Hash || last.matches(desired) && last.uid == live.GetUID()
	rendered, isContested, err := desired.Against(live), false, error(nil)
	if isRepair {
		if isContested, err = a.reverts.CheckRepair(ctx, a.sources, live, rendered); err != nil {
			return nil, err
		}
	}
	switch {
	case !isOwned(live, owner):
		if err := a.sources.CheckReleased(ctx, live); err != nil {
			return nil, err
		}
		return takeover.Transfer(live, takeover.ByToolOrCommand, fieldOwner)
	case isContested:
		return takeover.Transfer(live, takeover.ByTool, fieldOwner)
	case isRepair:
		return live.GetManagedFields(), nil
	}
	// A tool may have fields of its own on an object that a Component owns. They stay.
	contender, err := takeover.Contender(live, rendered)
	if contender != nil {
		err = a.sources.CheckReleased(ctx, live)
	}
	if err != nil {
		return nil, err
	}
	return takeover.Unshare(live, takeover.ByTool, fieldOwner)
}

// keepsAnnotations reports whether an apply must leave the bookkeeping in the annotations as it is, so that the generation stays.
func keepsAnnotations(owner object.Owner, desired Object, live *unstructured.Unstructured) bool {
	return takeover.CountsAnnotations(live) && live.GetAnnotations()[corev1alpha1.AppliedHashAnnotation] == "" &&
		(!isOwned(live, owner) || appliedHash(live) == desired.Hash)
}

// withMarksOf returns a copy of rendered with the bookkeeping annotations of live.
func withMarksOf(live, rendered *unstructured.Unstructured) *unstructured.Unstructured {
	marks := takeover.Marks(live)
	if revision, found := live.GetAnnotations()[revisionAnnotation]; found {
		marks[revisionAnnotation] = revision
	}
	marked := rendered.DeepCopy()
	if len(marks) > 0 {
		marked.SetAnnotations(labels.Merge(marks, rendered.GetAnnotations()))
	}
	return marked
}
