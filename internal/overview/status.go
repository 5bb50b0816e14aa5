package overview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// State summarizes a row in one word. Scripts depend on the values.
type State string

// The states.
const (
	Deleting State = "Deleting"
	// Failed means that clusters are unhealthy with the delivered content, or cannot apply it.
	Failed State = "Failed"
	// Blocked means that the newest change needs user action before it can be delivered. The running version may be
	// healthy.
	Blocked State = "Blocked"
	Paused  State = "Paused"
	// Offline means that some clusters are unreachable, and all others are healthy.
	Offline     State = "Offline"
	Progressing State = "Progressing"
	// Waiting means that the newest change waits for an approval, a gate or a window.
	Waiting State = "Waiting"
	// NoTarget means that the Space delivers nothing.
	NoTarget State = "NoTarget"
	Healthy  State = "Healthy"
)

// precedence lists the states from most to least important.
var precedence = []State{Deleting, Failed, Blocked, Paused, Offline, Progressing, Waiting, NoTarget, Healthy}

// Compare is negative if a state takes precedence over another.
func (s State) Compare(other State) int {
	return slices.Index(precedence, s) - slices.Index(precedence, other)
}

// Status is a state with its cause.
type Status struct {
	State State `json:"state"`
	// Reason comes from the condition that determines the state.
	Reason string `json:"reason,omitempty"`
	// Message joins all causes, most important first. A healthy row can have one too, for example if it lacks a
	// revision.
	Message string `json:"message,omitempty"`
}

// combine returns the status that takes precedence, with the messages of all. It ignores empty ones.
func combine(all ...Status) Status {
	all = slices.DeleteFunc(all, func(status Status) bool { return status.State == "" })
	if len(all) == 0 {
		return Status{}
	}
	slices.SortStableFunc(all, func(a, b Status) int { return a.State.Compare(b.State) })
	var messages []string
	for _, status := range all {
		if status.Message != "" && !slices.Contains(messages, status.Message) {
			messages = append(messages, status.Message)
		}
	}
	return Status{all[0].State, all[0].Reason, strings.Join(messages, "; ")}
}

func fromCondition(state State, cause metav1.Condition) Status {
	return Status{state, cause.Reason, cause.Message}
}

// infof returns a Healthy status with an informational message.
func infof(format string, args ...any) Status {
	return Status{State: Healthy, Message: fmt.Sprintf(format, args...)}
}

// find returns the zero value for a condition that is absent.
func find(conditions []metav1.Condition, typ string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(conditions, typ), metav1.Condition{})
}

var unprocessed = Status{Progressing, condition.ReasonProgressing, "the hub has not processed the newest spec yet"}

// deletion returns the Deleting status. It uses Ready's message only if that concerns the deletion.
func deletion(ready metav1.Condition) Status {
	if ready.Status == metav1.ConditionFalse && (ready.Reason == condition.ReasonDeleting || ready.Reason == condition.ReasonWaitingForDependents) {
		return fromCondition(Deleting, ready)
	}
	return Status{State: Deleting, Reason: condition.ReasonDeleting}
}

// removal announces that clusters are about to lose workloads.
func removal(conditions []metav1.Condition) Status {
	switch removing := find(conditions, condition.Removing); {
	case removing.Status != metav1.ConditionTrue:
		return Status{}
	case removing.Reason == condition.ReasonConfirmationRequired:
		return fromCondition(Blocked, removing)
	default:
		return infof("%s", removing.Message)
	}
}

func driftPause(pause *corev1alpha1.DriftPause) Status {
	if pause == nil {
		return Status{}
	}
	return infof("%s paused drift repair on %s until %s", pause.By, condition.Count(int(pause.Count), "cluster"), pause.Until.UTC().Format(time.RFC3339))
}
