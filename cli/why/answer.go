package why

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/permission"
	"wheelwright.dev/wheelwright/internal/platform/legacy"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Answer explains the state of a Component, and suggests a next step.
type Answer struct {
	Namespace string `json:"namespace"`
	Component string `json:"component"`
	Healthy   bool   `json:"healthy"`
	// Reason is one word, for scripts.
	Reason string `json:"reason"`
	// Because is one sentence.
	Because string `json:"because"`
	// Next is the suggested command or action.
	Next string `json:"next"`
	// Through is the chain of Components that leads to the cause, as namespace/name. The last one needs the fix.
	Through []string `json:"through,omitempty"`
}

// Print writes the explanation and the next step.
func (a *Answer) Print(out io.Writer) error { return printAnswer(out, a.Because, a.Next) }

func printAnswer(out io.Writer, because, next string) error {
	_, err := fmt.Fprintln(out, because)
	if err == nil && next != "" {
		_, err = fmt.Fprintln(out, "Next:", next)
	}
	return err
}

// finding is an answer that does not name its Component yet.
type finding struct {
	healthy bool
	reason  string
	// because continues a sentence that starts with the Component's name.
	because string
	next    string
	through []string
}

// maxDetail limits the length of quoted messages.
const maxDetail = 600

// detail sanitizes and truncates a message for use within a sentence.
func detail(text string) string {
	if strings.Contains(text, permission.ClusterAdminValue) { // do not truncate the fix at its end
		return strings.TrimRight(diagnosis.Bound(terminal.Clean(text)), ". ")
	}
	return strings.TrimRight(terminal.Cut(terminal.Clean(text), maxDetail), ". ")
}

// subject is the Component being explained.
type subject struct {
	*live.Node
	// path is the chain of Components that led to it.
	path []client.ObjectKey
	*Facts
}

func (s *subject) key() client.ObjectKey { return client.ObjectKeyFromObject(s.Component) }

// condition returns a condition by type. It is Unknown if it is absent or only refers to another condition.
func (s *subject) condition(typ string) metav1.Condition {
	skipped := s.Component.Status.SkippedConditions
	for _, cond := range s.Component.Status.Conditions {
		if cond.Type == typ && !slices.Contains(skipped, typ) && (len(skipped) > 0 || !legacy.IsReferral(cond.Message)) {
			return cond
		}
	}
	return metav1.Condition{Type: typ, Status: metav1.ConditionUnknown}
}

// Explain finds the answer. It is pure.
func Explain(facts Facts) Answer {
	root := &subject{Node: facts.Tree, Facts: &facts}
	found := root.explain()
	return Answer{
		Namespace: root.Namespace, Component: root.Name,
		Healthy: found.healthy, Reason: terminal.Clean(found.reason),
		Because: fmt.Sprintf("Component %s %s.", root.key(), found.because),
		Next:    found.next, Through: found.through,
	}
}

// explain runs the checks in order, and returns the first finding.
func (s *subject) explain() *finding {
	for _, check := range []func() *finding{
		s.notObserved, s.deleting, s.healthy, s.refused, s.waiting, s.notRendered, s.workflowStopped, s.notApplied, s.unhealthy,
	} {
		if found := check(); found != nil {
			return found
		}
	}
	return s.unready()
}

// through explains another Component that this one waits for.
func (s *subject) through(node *live.Node, relation string) *finding {
	key := client.ObjectKeyFromObject(node.Component)
	path := append(slices.Clone(s.path), s.key())
	if index := slices.Index(path, key); index >= 0 {
		return s.cycle(path[index:])
	}
	found := (&subject{Node: node, path: path, Facts: s.Facts}).explain()
	return &finding{
		reason:  found.reason,
		because: fmt.Sprintf("%s Component %s, which %s", relation, key, found.because),
		next:    found.next,
		through: append([]string{key.String()}, found.through...),
	}
}

// cycle returns the finding for a dependency cycle.
func (s *subject) cycle(path []client.ObjectKey) *finding {
	names := make([]string, 0, len(path)+1)
	for _, key := range append(slices.Clone(path), path[0]) {
		names = append(names, key.String())
	}
	return &finding{
		reason:  "DependencyCycle",
		because: "has a dependency cycle: " + strings.Join(names, " → "),
		next:    "remove one of them from the dependsOn, or the properties, of another: " + s.edit(),
	}
}

// lastWrite returns the time of the last write to a Component's spec or metadata, according to its managed fields.
func lastWrite(component *corev1alpha1.Component) time.Time {
	last := component.CreationTimestamp.Time
	for _, entry := range component.ManagedFields {
		if entry.Subresource == "" && entry.Time != nil && entry.Time.After(last) {
			last = entry.Time.Time
		}
	}
	if deleted := component.DeletionTimestamp; deleted != nil && deleted.After(last) {
		last = deleted.Time
	}
	return last
}
