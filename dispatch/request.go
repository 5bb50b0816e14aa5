package dispatch

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxStateBytes bounds what a faulty cluster can add to the status of a request.
const maxStateBytes = 256

// NewRequestQuery carries a WorkflowRequest to an agent, in its own namespace. It travels in a work of its own, because the work of a
// Component that is being deleted is not applied any more, and because a write of it would make the Component's health unknown.
func NewRequestQuery(namespace string, about corev1alpha1.ObservedComponent, request corev1alpha1.ObservedRequest) (*Content, error) {
	sum := sha256.Sum256([]byte(request.ID + "/" + about.Name))
	return NewQuery(namespace, fmt.Sprintf("wheelwright-request-%x", sum[:10]),
		corev1alpha1.ObservationSpec{Question: corev1alpha1.QuestionRequest, Component: &about, Request: &request})
}

func resultName(revision string) string  { return "result-" + revision }
func stateName(revision string) string   { return "state-" + revision }
func messageName(revision string) string { return "message-" + revision }
func awaitsName(revision string) string  { return "awaits-" + revision }

func requestFeedback(revision string) []any {
	answer := `.status.requests[?(@.revision=="` + revision + `")]`
	return []any{
		map[string]any{"name": resultName(revision), "path": answer + ".result"},
		map[string]any{"name": stateName(revision), "path": answer + ".state"},
		map[string]any{"name": messageName(revision), "path": answer + ".message"},
	}
}

// agentResults are the results that an agent can report.
var agentResults = []corev1alpha1.RequestResult{
	corev1alpha1.RequestPending, corev1alpha1.RequestRunning, corev1alpha1.RequestSucceeded, corev1alpha1.RequestFailed,
	corev1alpha1.RequestNotApplicable, corev1alpha1.RequestRefused,
}

// ReadRequestAnswer returns the answer to exactly this query, or the zero value. The work may be nil.
func ReadRequestAnswer(query *Content, work *workv1.ManifestWork) corev1alpha1.RequestAnswer {
	read := func(name func(string) string) string { return ptr.Deref(readAnswer(query, work, name).String, "") }
	answer := corev1alpha1.RequestAnswer{Result: corev1alpha1.RequestResult(read(resultName)), State: read(stateName), Message: diagnosis.Bound(read(messageName))}
	if !slices.Contains(agentResults, answer.Result) || len(answer.State) > maxStateBytes {
		return corev1alpha1.RequestAnswer{}
	}
	return answer
}

// AwaitedAction returns why the Component of a work waits for a user's action, as the cluster last reported it, or "". The value is not
// validated. A work that an earlier hub wrote reports none.
func AwaitedAction(work *workv1.ManifestWork) string {
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		for _, value := range manifest.StatusFeedbacks.Values {
			if value.Value.String != nil && value.Name == awaitsName(Revision(work)) {
				return *value.Value.String
			}
		}
	}
	return ""
}

// Unreachable returns why a cluster cannot answer now, or "". It uses only source.Cluster and source.Addon.
func Unreachable(cluster string, source Source) string {
	feedback, _ := unreachableFeedback(cluster, source)
	switch feedback.Reason {
	case ReasonClusterUnavailable:
		return "the cluster is not available"
	case ReasonAddonUnavailable:
		return "its agent is not available"
	}
	return feedback.Message
}
