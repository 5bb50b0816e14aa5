package dispatch

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	"wheelwright.dev/wheelwright/shared/condition"
)

// A chunk travels in a work of its own. That work has no owner UID: it belongs to the work of its object, its parent.
const (
	// KindChunk marks a work that carries a chunk.
	KindChunk = "chunk"
	// ParentAnnotation of a chunk's work is the name of its parent.
	ParentAnnotation = "dispatch.wheelwright.dev/parent"
	// chunksAnnotation has the IDs of the chunks that a parent needs, separated by commas, or of the one that a work carries.
	chunksAnnotation = "dispatch.wheelwright.dev/chunks"
)

// WithChunks returns a copy of the content that is delivered with its owner's chunks of these digests. The hash stays the same: the
// object must list the digests itself, so that they are signed.
func (c *Content) WithChunks(digests []string) *Content {
	clone := *c
	clone.chunks = slices.Compact(slices.Sorted(slices.Values(digests)))
	return &clone
}

// Chunks returns the digests of the content's chunks. Callers must not modify the slice.
func (c *Content) Chunks() []string { return c.chunks }

// ChunkWorkName is the name of the work that carries one of the content's chunks.
func (c *Content) ChunkWorkName(digest string) string {
	return WorkName("Secret", c.Namespace(), chunk.SecretName(c.object.GetName(), digest))
}

// annotateChunks binds the list to the revision. Works are updated by merge patches, so the annotation outlives content with chunks.
func (c *Content) annotateChunks(annotations map[string]string) {
	if len(c.chunks) == 0 {
		return
	}
	ids := make([]string, len(c.chunks))
	for i, digest := range c.chunks {
		ids[i] = chunk.ID(digest)
	}
	annotations[chunksAnnotation] = annotations[RevisionAnnotation] + ":" + strings.Join(ids, ",")
}

// PackChunk builds the work that carries one chunk of a delivery.
func PackChunk(d Delivery, digest string, compressed []byte) (*unstructured.Unstructured, error) {
	return packChunk(d.Cluster, types.NamespacedName{Namespace: d.Content.Namespace(), Name: d.Content.object.GetName()},
		chunk.Chunk{Digest: digest, Compressed: compressed}, map[string]string{ParentAnnotation: d.Content.WorkName(), chunksAnnotation: chunk.ID(digest)})
}

func packChunk(cluster string, owner types.NamespacedName, piece chunk.Chunk, extraAnnotations map[string]string) (*unstructured.Unstructured, error) {
	secret := piece.Secret(owner)
	content, err := NewContent(secret, corev1.SchemeGroupVersion.WithResource("secrets"))
	if err != nil {
		return nil, err
	}
	work := newWork(cluster, content, []any{secret.Object}, []any{content.manifestConfig()}, "Foreground")
	labels, annotations := work.GetLabels(), work.GetAnnotations()
	labels[KindLabel] = KindChunk
	maps.Copy(annotations, extraAnnotations)
	work.SetLabels(labels)
	work.SetAnnotations(annotations)
	return work, content.CheckSize()
}

// NeedsChunk reports whether a parent, which may be nil, still needs the work of a chunk. Chunks that reached the cluster stay until
// it has applied the parent's current content. Deleting an object needs no chunks.
func NeedsChunk(parent, chunkWork *workv1.ManifestWork) bool {
	if parent == nil || !parent.DeletionTimestamp.IsZero() {
		return false
	}
	if isApplied(chunkWork) && !isApplied(parent) {
		return true
	}
	ids, current := strings.CutPrefix(parent.Annotations[chunksAnnotation], Revision(parent)+":")
	return current && slices.Contains(strings.Split(ids, ","), chunkWork.Annotations[chunksAnnotation])
}

func isApplied(work *workv1.ManifestWork) bool {
	applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	return observedAt(applied, work.Generation) && applied.Status == metav1.ConditionTrue
}

// ReadChunks adjusts an object's feedback for the state of its chunk works. A nil entry is a missing work.
func ReadChunks(feedback Feedback, chunkWorks []*workv1.ManifestWork) Feedback {
	if feedback.State == Unknown && feedback.Reason != ReasonNotApplied && feedback.Reason != ReasonNotProcessed {
		return feedback
	}
	if slices.Contains(chunkWorks, nil) {
		return Feedback{State: Unknown, Reason: ReasonNotDispatched, Revision: feedback.Revision, Message: "a chunk of its content has no ManifestWork yet"}
	}
	for _, work := range chunkWorks {
		applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
		if feedback.State != Healthy && feedback.Reason != ReasonNotApplied && applied != nil && applied.Status == metav1.ConditionFalse {
			return Feedback{
				State: Unknown, Reason: condition.ReasonApplyFailed, Revision: feedback.Revision,
				Message: "the work agent could not apply a chunk of its content: " + applyError(work, applied),
			}
		}
	}
	return feedback
}
