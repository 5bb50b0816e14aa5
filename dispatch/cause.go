package dispatch

import (
	"crypto/sha256"
	"fmt"

	"k8s.io/utils/ptr"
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

// feedback returns the JSONPaths of the work's feedback rule: one boolean, or the answer to a query. A Component's work
// also reports a reason while the Component waits for a user action.
func (c *Content) feedback(revision string) []any {
	switch c.question {
	case corev1alpha1.QuestionRequest:
		return requestFeedback(revision)
	case corev1alpha1.QuestionCause:
		answer := `.status.causes[?(@.revision=="` + revision + `")]`
		return []any{
			map[string]any{"name": causeName(revision), "path": answer + ".message"},
			map[string]any{"name": cannotApplyName(revision), "path": answer + ".cannotApply"},
			map[string]any{"name": awaitsName(revision), "path": answer + ".awaitedAction"},
		}
	}
	values := []any{map[string]any{"name": FeedbackName(revision), "path": FeedbackPath(revision)}}
	if c.object.GetKind() == "Component" {
		values = append(values, map[string]any{"name": awaitsName(revision), "path": `.status.awaitedActions[?(@.revision=="` + revision + `")].reason`})
	}
	return values
}

func causeName(revision string) string       { return "cause-" + revision }
func cannotApplyName(revision string) string { return "cannot-apply-" + revision }

// ReadCause returns the answer to exactly this query, or "". The work may be nil.
func ReadCause(query *Content, work *workv1.ManifestWork) string {
	return diagnosis.Bound(ptr.Deref(readAnswer(query, work, causeName).String, "")) // a longer one from a faulty cluster would block the owner's status
}

// ReadCannotApply reports whether the answer to exactly this query is that the agent cannot apply the revision. Older agents never say so.
func ReadCannotApply(query *Content, work *workv1.ManifestWork) bool {
	return ptr.Deref(readAnswer(query, work, cannotApplyName).Boolean, false)
}

func readAnswer(query *Content, work *workv1.ManifestWork, name func(revision string) string) workv1.FieldValue {
	if work == nil || !query.Is(work.Annotations[ContentHashAnnotation]) {
		return workv1.FieldValue{}
	}
	if manifest := findManifest(work, query); manifest != nil {
		for _, value := range manifest.StatusFeedbacks.Values {
			if value.Name == name(Revision(work)) {
				return value.Value
			}
		}
	}
	return workv1.FieldValue{}
}
