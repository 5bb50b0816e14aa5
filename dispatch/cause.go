package dispatch

import (
	"crypto/sha256"
	"fmt"

	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// NewCauseQuery asks an agent, in its own namespace, why a revision of a Component is not healthy. Its work returns a message and no
// boolean, so it never reads as Healthy.
func NewCauseQuery(namespace string, about corev1alpha1.ObservedComponent) (*Content, error) {
	sum := sha256.Sum256([]byte(about.Namespace + "/" + about.Name))
	return NewQuery(namespace, fmt.Sprintf("wheelwright-cause-%x", sum[:10]),
		corev1alpha1.ObservationSpec{Question: corev1alpha1.QuestionCause, Component: &about})
}

// feedback is the one value that the work of this content returns.
func (c *Content) feedback(revision string) map[string]any {
	if c.asksCause {
		return map[string]any{"name": causeName(revision), "path": `.status.causes[?(@.revision=="` + revision + `")].message`}
	}
	return map[string]any{"name": FeedbackName(revision), "path": FeedbackPath(revision)}
}

func causeName(revision string) string { return "cause-" + revision }

// ReadCause returns the answer to exactly this query, or "". The work may be nil.
func ReadCause(query *Content, work *workv1.ManifestWork) string {
	if work == nil || !query.Is(work.Annotations[ContentHashAnnotation]) {
		return ""
	}
	if manifest := findManifest(work, query); manifest != nil {
		for _, value := range manifest.StatusFeedbacks.Values {
			if value.Name == causeName(Revision(work)) && value.Value.String != nil {
				return diagnosis.Bound(*value.Value.String) // a longer one from a faulty cluster would block the owner's status
			}
		}
	}
	return ""
}
