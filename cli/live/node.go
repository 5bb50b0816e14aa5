package live

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Health is the state of an object.
type Health string

// Health values. The first four match kstatus.
const (
	Current     Health = "Current"
	InProgress  Health = "InProgress"
	Failed      Health = "Failed"
	Terminating Health = "Terminating"
	// Missing means that a tracked object does not exist.
	Missing Health = "Missing"
	// Foreign means that the object exists, but its labels do not name the Component.
	Foreign Health = "Foreign"
	// Ended means that an apply-once object or a completed Job was deleted, and will not be recreated.
	Ended Health = "Ended"
	// Unreadable means that the object cannot be read. The message has the cause.
	Unreadable Health = "Unreadable"
)

// Node is an object of the tree below a Component.
type Node struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	// Output is the name of the output that rendered the object.
	Output string `json:"output,omitempty"`
	// Step is the workflow step that created the object.
	Step string `json:"step,omitempty"`
	// Release is the Helm release that the object belongs to.
	Release string `json:"release,omitempty"`
	Health  Health `json:"health"`
	// Reason is a one-word cause, such as CrashLoopBackOff.
	Reason  string    `json:"reason,omitempty"`
	Message string    `json:"message,omitempty"`
	Created time.Time `json:"created,omitzero"`
	// Held lists the finalizers of a terminating object, except the agent's.
	Held []string `json:"held,omitempty"`
	// Unread describes descendants that could not be read.
	Unread []string `json:"unread,omitempty"`
	Below  []*Node  `json:"below,omitempty"`

	// Component is set if the object is a Component.
	Component *corev1alpha1.Component `json:"-"`
	// owner is the UID of the Component that tracks the object. once is set if it is an apply-once object that was
	// applied.
	owner types.UID
	once  bool
	// rules are the health rules of the owning Component, or nil.
	rules *assessment.Rules
	// result is the recorded result of a Job, used once the Job is gone.
	result corev1alpha1.JobResult
	// UID is empty if the object was not read.
	UID types.UID `json:"-"`
}

// Title returns the display name, such as "Deployment shop/web".
func (n *Node) Title() string { return n.key().String() }

func (n *Node) key() object.Key {
	bare := &unstructured.Unstructured{Object: map[string]any{}}
	bare.SetAPIVersion(n.APIVersion)
	bare.SetKind(n.Kind)
	bare.SetNamespace(n.Namespace)
	bare.SetName(n.Name)
	key := object.KeyOf(bare)
	if key.Group == corev1alpha1.GroupVersion.Group || key.Group == changev1alpha1.GroupVersion.Group || key.Group == clusterv1.GroupName {
		key.Group = "" // omit well-known groups
	}
	return key
}

// Present reports whether the object is known to exist.
func (n *Node) Present() bool { return n.UID != "" }

// Walk calls visit for the node and its descendants, in preorder.
func (n *Node) Walk(visit func(*Node)) {
	visit(n)
	for _, child := range n.Below {
		child.Walk(visit)
	}
}

// Healthy reports whether the node and all its descendants are Current.
func (n *Node) Healthy() bool {
	healthy := true
	n.Walk(func(node *Node) { healthy = healthy && node.Health == Current })
	return healthy
}

// severities ranks Health values by urgency.
var severities = map[Health]int{Failed: 6, Missing: 5, Foreign: 4, InProgress: 3, Terminating: 2, Unreadable: 1, Ended: 0, Current: 0}

// Severity returns the highest severity in the subtree, or 0 if it has no problem.
func (n *Node) Severity() int {
	worst := 0
	n.Walk(func(node *Node) { worst = max(worst, severities[node.Health]) })
	return worst
}

// Worst returns the likely root cause, or nil if there is no problem. This is the deepest unhealthy node, since its
// ancestors wait for it. It stops at a nested Component, whose status explains more than its objects.
func (n *Node) Worst() *Node {
	var worst *Node
	for _, child := range n.Below {
		severity := child.Severity()
		if severity > severities[Unreadable] && (worst == nil || severity > worst.Severity()) {
			worst = child
		}
	}
	switch {
	case worst == nil && severities[n.Health] == 0:
		return nil
	case worst == nil || n.Health == Missing || n.Health == Terminating:
		return n
	case worst.Component != nil:
		return worst
	}
	return worst.Worst()
}
