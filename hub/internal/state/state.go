package state

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/shared/condition"
)

// Names of states. Alert rules depend on them.
const (
	Pending     = "Pending"
	Progressing = "Progressing"
	Waiting     = "Waiting"
	Paused      = "Paused"
	Ready       = "Ready"
	Complete    = "Complete"
	Deleting    = "Deleting"
	// Blocked means that nothing is delivered until a user fixes the spec or what it refers to.
	Blocked = "Blocked"
	// Failed means that a change did not become healthy.
	Failed     = "Failed"
	RolledBack = "RolledBack"
	// Degraded means that a revision that was healthy no longer is.
	Degraded = "Degraded"
	// Unknown means that the health cannot be read, which is not a failure.
	Unknown = "Unknown"
)

// State is one aspect of an object. A state without a Reason is not announced.
type State struct {
	Name            string
	Reason, Message string
	// Subject distinguishes states of the same name that concern different generations, revisions or stages.
	Subject string
}

// IsWarning reports whether a user should look at the object.
func (s State) IsWarning() bool {
	return slices.Contains([]string{
		Blocked, Failed, RolledBack, Degraded, Unknown, condition.Removing, condition.ReasonInvalidSource, condition.ReasonGitFailed,
		condition.ReasonDependencyFailed,
	}, s.Name)
}

// Summary describes an object at one time.
type Summary struct {
	State
	// Removal is set while clusters are about to lose workloads. Leaving is their number.
	Removal State
	Leaving int32
	// Source is set for a Space that follows git or clones its upstream.
	Source State
	// Change identifies what is being delivered, and Delivered is set once that has been healthy.
	Change    string
	Delivered bool
	// Gate is what a ChangeOrder waits for before it enters Stage.
	Gate, Stage string
}

// Changes returns the states that an object has entered. Counts and messages can change within a state.
func Changes(before, after Summary) []State {
	if after.Leaving > before.Leaving {
		before.Removal = State{} // further clusters are announced too
	}
	var entered []State
	for _, pair := range [][2]State{{before.Source, after.Source}, {before.State, after.State}, {before.Removal, after.Removal}} {
		old, next := pair[0], pair[1]
		if next.Reason != "" && (next.Name != old.Name || next.Reason != old.Reason || next.Subject != old.Subject) {
			entered = append(entered, next)
		}
	}
	return entered
}

// find returns the zero value for a condition that is absent.
func find(conditions []metav1.Condition, typ string) metav1.Condition {
	if found := meta.FindStatusCondition(conditions, typ); found != nil {
		return *found
	}
	return metav1.Condition{}
}

func fromCondition(name string, cause metav1.Condition) State {
	return State{Name: name, Reason: cause.Reason, Message: cause.Message}
}

func deleting(kind string) State {
	return State{Name: Deleting, Reason: condition.ReasonDeleting, Message: "the " + kind + " is being deleted"}
}

func removal(conditions []metav1.Condition) State {
	removing := meta.FindStatusCondition(conditions, condition.Removing)
	if removing == nil {
		return State{}
	}
	return State{Name: condition.Removing, Reason: condition.Removing, Message: removing.Message, Subject: removing.Reason}
}
