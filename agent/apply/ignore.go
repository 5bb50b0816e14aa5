package apply

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/drift"
)

// dependsOnLive reports whether parts of the object belong to others.
func (o Object) dependsOnLive() bool {
	return len(o.Ignored) > 0 || o.keepsAnnotations || drift.HasForeignEntries(o.Output.Object)
}

// preserving returns the object with the live values of its ignored fields and foreign entries. Its hash stays that of the rendering.
func (o Object) preserving(live *unstructured.Unstructured) Object {
	o.Output.Object = o.Ignored.Preserve(keepingForeign(o.Output.Object, live), live)
	if o.keepsAnnotations && live != nil {
		o.Output.Object = withMarksOf(live, o.Output.Object)
	}
	return o
}

// Against returns the manifest to apply to a live object, which may be nil: it has the live values of the fields that others own. The result
// must not be modified.
func (o Object) Against(live *unstructured.Unstructured) *unstructured.Unstructured {
	return o.preserving(live).Output.Object
}

// patch applies the object without changing its ignored fields. It reads them from the API server, because the watch does not show an
// object that is being adopted, and the resource version keeps the apply from undoing a change made after that read.
func (a *Applier) patch(ctx context.Context, desired Object, option client.PatchOption) (response *unstructured.Unstructured, err error) {
	if desired.mustBeNew {
		return a.send(ctx, desired.preserving(nil), option)
	}
	if !desired.dependsOnLive() {
		return a.send(ctx, desired, option)
	}
	err = retry.OnError(retry.DefaultRetry, isOutdated, func() error {
		live, err := a.readLive(ctx, desired)
		if err != nil {
			return err
		}
		current := desired.preserving(live)
		if live != nil {
			current.Output.Object.SetResourceVersion(live.GetResourceVersion())
		}
		response, err = a.send(ctx, current, option)
		return err
	})
	return response, err
}

func isOutdated(err error) bool {
	return apierrors.IsConflict(err) && !apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
}
