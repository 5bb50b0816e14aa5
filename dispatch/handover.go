package dispatch

import (
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/internal/protocol/handover"
	"wheelwright.dev/wheelwright/shared/sign"
)

// AsSuccessor names the content in a handover statement.
func (c *Content) AsSuccessor() handover.Successor {
	return handover.Successor{Namespace: c.Namespace(), Name: c.object.GetName(), Digest: c.digest[:digestPart]}
}

// addHandover signs the delivery's handover statement into its manifest.
func (d Delivery) addHandover(manifest map[string]any, ring *sign.Ring, revision string) error {
	if d.Handover == nil {
		return nil
	}
	signed, err := d.Handover.Sign(ring, d.Cluster, d.Content.Namespace(), d.Content.object.GetName(), revision)
	if err != nil {
		return err
	}
	manifest["metadata"] = runtime.DeepCopyJSONValue(manifest["metadata"]) // the content's metadata is shared by all clusters
	return unstructured.SetNestedField(manifest, signed, "metadata", "annotations", handover.Annotation)
}

// WorkState is the progress of a work on its cluster, regardless of its content. The zero value means no work.
type WorkState struct {
	Owner    types.UID
	Revision string
	// Handover is the work's statement, or the zero value.
	Handover handover.Statement
	Deleting bool
	// Stale is set if the cache does not show our last write yet.
	Stale bool
	// Tried, Applied and Healthy refer to the current generation. Tried is also set if the cluster rejected it.
	Tried, Applied, Healthy bool
}

// StateOf reads a work, which may be nil.
func StateOf(work *workv1.ManifestWork, stale bool) WorkState {
	if work == nil {
		return WorkState{}
	}
	state := WorkState{
		Owner: types.UID(work.Labels[OwnerUIDLabel]), Revision: Revision(work),
		Deleting: work.DeletionTimestamp != nil, Stale: stale,
	}
	if statement := handover.Of(work.Annotations); statement != nil {
		state.Handover = *statement
	}
	if applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied); !stale && observedAt(applied, work.Generation) {
		state.Tried, state.Applied, state.Healthy = true, applied.Status == metav1.ConditionTrue, IsHealthy(work)
	}
	return state
}

// Has reports whether the work carries the content of a successor, and keeps it.
func (s WorkState) Has(successor handover.Successor) bool {
	return !s.Deleting && !s.Handover.Release && strings.HasPrefix(s.Revision, successor.Digest)
}
