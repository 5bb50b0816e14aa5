package trust

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// AppliedWork is the kind that OCM's work agent sets as the owner of delivered objects.
const AppliedWork = "AppliedManifestWork"

// ownerGracePeriod is how long OCM may take to set the owner reference. It does so in a second call, milliseconds
// later, or seconds under load.
const ownerGracePeriod = 30 * time.Second

// ErrUnowned indicates that OCM has not set the owner reference of a new object yet. A watch event follows when it
// does.
var ErrUnowned = errors.New("OCM has not recorded yet which ManifestWork delivered it")

// checkWork rejects an object whose ManifestWork does not exist. Anyone can set owner references, but only OCM creates
// AppliedManifestWorks, and each object's work has a unique name. The work may be terminating if the object is.
func (t *Trust) checkWork(ctx context.Context, kind string, object metav1.Object) error {
	deleting := !object.GetDeletionTimestamp().IsZero()
	name := dispatch.WorkName(kind, object.GetNamespace(), object.GetName())
	for _, owner := range object.GetOwnerReferences() {
		if owner.Kind != AppliedWork || !strings.HasSuffix(owner.Name, "-"+name) {
			continue
		}
		work := &metav1.PartialObjectMetadata{}
		work.SetGroupVersionKind(workv1.GroupVersion.WithKind(AppliedWork))
		err := t.options.SpokeClient.Get(ctx, types.NamespacedName{Name: owner.Name}, work)
		if err != nil && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
			return fmt.Errorf("reading %s %s: %w", AppliedWork, owner.Name, err)
		}
		if err == nil && work.UID == owner.UID && (deleting || work.DeletionTimestamp.IsZero()) {
			return nil
		}
	}
	if !deleting && t.options.Now().Sub(object.GetCreationTimestamp().Time) < ownerGracePeriod {
		return ErrUnowned
	}
	return refuse(condition.ReasonReplayed, "the hub signed it, but no ManifestWork delivers it here: it is a copy, or the hub has withdrawn it")
}
