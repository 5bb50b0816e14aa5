package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/dashboard/state"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Order is the page of a ChangeOrder, with its stages from left to right.
type Order struct {
	*changev1alpha1.ChangeOrder
	Health  Health
	Because string
	// Next is the suggested next command.
	Next    string
	Stages  []Stage
	Log     []changev1alpha1.ChangeRecordSpec
	Actions []Action
	// Diff shows the remaining changes. It may be nil.
	Diff *Diff
}

// Stage is a stage of an Order, with the gate before it.
type Stage struct {
	changev1alpha1.StageStatus
	Health Health
	// Gate describes the prerequisites, and Verdict whether they are met.
	Gate, Verdict string
	IsNext        bool
	// Proven is when the previous stage became healthy, or zero if it is not healthy.
	Proven   time.Time
	Clusters Bar
	Members  []Member
}

// Member is a Space of a stage.
type Member struct {
	Name, Path string
	// Health is the Space's health with this change, or empty if not applicable.
	Health   Health
	Revision int64
	Message  string
	Since    time.Time
}

func orderPath(order *changev1alpha1.ChangeOrder) string {
	return "/changes/" + order.Namespace + "/" + order.Name
}

func orderHealth(order *changev1alpha1.ChangeOrder) Health {
	switch status := order.Status; {
	case changes.IsComplete(order):
		return Good
	case status.Phase == changev1alpha1.PhaseRefused, status.Phase == changev1alpha1.PhaseAborted:
		return Failed
	case status.Phase == changev1alpha1.PhaseSuperseded:
		return Empty
	case slices.ContainsFunc(status.Stages, func(stage changev1alpha1.StageStatus) bool { return stage.Failed > 0 }):
		return Failed
	case status.Phase == changev1alpha1.PhasePromoting:
		return Progressing
	}
	return Waiting
}

// NewOrder builds the page of an order and its log.
func NewOrder(s *state.State, order *changev1alpha1.ChangeOrder, log []changev1alpha1.ChangeRecordSpec) Order {
	page := Order{ChangeOrder: order, Health: orderHealth(order), Because: changes.Message(order), Next: changes.Next(order), Log: slices.Clone(log)}
	slices.Reverse(page.Log)
	healthySince := time.Time{}
	for i, status := range order.Status.Stages {
		stage := Stage{StageStatus: status, IsNext: status.Name == order.Status.Next && !order.Status.Phase.HasEnded(), Proven: healthySince}
		if pinned := order.Status.Workflow; pinned != nil && i < len(pinned.Stages) {
			stage.Gate = describeGate(pinned.Stages[i])
		}
		stage.Verdict = verdict(order, status)
		healthySince = stage.addMembers(s, order)
		page.Stages = append(page.Stages, stage)
	}
	page.Actions = orderActions(order)
	return page
}

// addMembers adds the stage's Spaces. It returns when the last of them became healthy, or zero if the stage is not
// healthy.
func (stage *Stage) addMembers(s *state.State, order *changev1alpha1.ChangeOrder) time.Time {
	stage.Health = Waiting
	if stage.StageStatus.Clusters.Desired == 0 && stage.Taken == stage.StageStatus.Members { // such as the base, which has the change and no clusters
		stage.Health = ""
	}
	counts := stage.StageStatus.Clusters
	stage.Clusters = newBar(Count{Good, int(counts.Healthy)}, Count{Progressing, int(counts.Progressing)}, Count{Failed, int(counts.Failed)},
		Count{Waiting, int(counts.Waiting)}, Count{Offline, int(counts.Offline)})
	healthy := time.Time{}
	for _, name := range spacesOf(stage.StageStatus) {
		member := newMember(s, order, stage.StageStatus, name)
		stage.Members = append(stage.Members, member)
		if member.Health != Good {
			continue
		}
		if member.Since.After(healthy) {
			healthy = member.Since
		}
	}
	switch {
	case stage.Failed > 0:
		stage.Health = Failed
	case stage.Begun != nil && stage.StageStatus.Healthy == stage.StageStatus.Members && stage.StageStatus.Members > 0:
		stage.Health = Good
	case stage.Begun != nil:
		stage.Health = Progressing
	}
	if stage.Health != Good {
		return time.Time{}
	}
	return healthy
}

// spacesOf returns the names of the Spaces that are in a stage now.
func spacesOf(stage changev1alpha1.StageStatus) []string {
	names := slices.Sorted(slices.Values(slices.Concat(stage.Spaces, stage.Joined)))
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(stage.Left, name) })
}

func newMember(s *state.State, order *changev1alpha1.ChangeOrder, stage changev1alpha1.StageStatus, name string) Member {
	member := Member{Name: name}
	if i := slices.IndexFunc(order.Status.Held, func(held changev1alpha1.HeldSpace) bool { return held.Space == name }); i >= 0 {
		member.Message = order.Status.Held[i].Message
	}
	space, found := s.Spaces.Get(order.Namespace, name)
	if !found {
		return member
	}
	member.Path = spacePath(space.Namespace, space.Name)
	if version := space.ReleasedVersion(); version != nil && version.BaseRevision > 0 { // the number that the order and the matrix show
		member.Revision = version.BaseRevision
	} else if space.Status.Release != nil {
		member.Revision = space.Status.Release.Revision
	}
	healthy := meta.FindStatusCondition(space.Status.Conditions, condition.Healthy)
	switch {
	case order.Status.Phase.HasEnded() || space.Spec.Target == nil: // current health is unrelated to this change
		return member
	case stage.Begun == nil || healthy == nil:
		member.Health = Waiting
		return member
	}
	member.Since = healthy.LastTransitionTime.Time
	switch {
	case healthy.Status == metav1.ConditionTrue:
		member.Health = Good
	case healthy.Reason == condition.ReasonClustersOffline:
		member.Health = Offline
	case healthy.Reason == condition.ReasonUnhealthy, space.Status.CannotApply:
		member.Health = Failed
	default:
		member.Health = Progressing
	}
	if member.Health != Good {
		member.Message = cmp.Or(member.Message, healthy.Message)
	}
	return member
}

// describeGate describes the prerequisites of a stage.
func describeGate(stage changev1alpha1.WorkflowStage) string {
	var parts []string
	for _, prerequisite := range stage.Prerequisites {
		parts = append(parts, string(prerequisite))
	}
	if stage.Soak != nil {
		parts = append(parts, "healthy for "+stage.Soak.Duration.String())
	}
	if stage.Approvals > 0 {
		parts = append(parts, condition.Count(int(stage.Approvals), "approval"))
	}
	if len(parts) == 0 {
		return "no prerequisites"
	}
	return strings.Join(parts, ", ")
}

func verdict(order *changev1alpha1.ChangeOrder, stage changev1alpha1.StageStatus) string {
	switch {
	case slices.ContainsFunc(order.Spec.Decisions, func(decision changev1alpha1.Decision) bool {
		return decision.Type == changev1alpha1.DecisionForce && decision.Stage == stage.Name
	}):
		return "forced"
	case stage.Message != "" && !order.Status.Phase.HasEnded():
		return "closed"
	case stage.Begun != nil, stage.Members > 0 && stage.Taken == stage.Members:
		return "passed"
	}
	return "not reached"
}

func orderActions(order *changev1alpha1.ChangeOrder) []Action {
	base := Action{Kind: "changeorder", Namespace: order.Namespace, Name: order.Name}
	if order.Status.Phase.HasEnded() {
		return nil
	}
	var actions []Action
	if next := changes.NextStage(order); next != "" {
		actions = append(actions, base.with("promote", next))
	}
	actions = append(actions, verdictActions(order)...)
	if order.Spec.Paused {
		return append(actions, base.with("resume", ""), base.with("abort", ""))
	}
	return append(actions, base.with("pause", ""), base.with("abort", ""))
}

// verdictActions returns the actions that approve or reject the next stage. An approval also withdraws a rejection,
// even if the stage requires no approvals.
func verdictActions(order *changev1alpha1.ChangeOrder) []Action {
	base, next := Action{Kind: "changeorder", Namespace: order.Namespace, Name: order.Name}, order.Status.Next
	if !CanReject(order, next) {
		return nil
	}
	needsApproval := order.Status.Workflow != nil && slices.ContainsFunc(order.Status.Workflow.Stages, func(stage changev1alpha1.WorkflowStage) bool {
		return stage.Name == next && stage.Approvals > 0
	})
	wasRejected := slices.ContainsFunc(order.Spec.Decisions, func(decision changev1alpha1.Decision) bool {
		return decision.Type == changev1alpha1.DecisionReject && decision.Stage == next
	})
	if needsApproval || wasRejected {
		return []Action{base.with("approve", next), base.with("reject", next)}
	}
	return []Action{base.with("reject", next)}
}

// CanReject reports whether a rejection would still keep the change out of any Space of a stage.
func CanReject(order *changev1alpha1.ChangeOrder, stage string) bool {
	return !order.Status.Phase.HasEnded() && slices.ContainsFunc(order.Status.Stages, func(status changev1alpha1.StageStatus) bool {
		return status.Name == stage && (status.Members == 0 || status.Taken < status.Members)
	})
}

// decisionOfOrder names the decision that an order waits for, or is empty.
func decisionOfOrder(order *changev1alpha1.ChangeOrder) string {
	switch {
	case order.Status.Phase != changev1alpha1.PhaseWaiting:
		return ""
	case order.Status.WaitingFor == changev1alpha1.WaitingForApproval:
		return "needs approval"
	case order.Status.WaitingFor == changev1alpha1.WaitingForPromotion:
		return "needs promotion"
	}
	return ""
}

// NewOrders lists all ChangeOrders: those that wait for a decision, other open ones, and then those that have ended, the latest first.
func NewOrders(s *state.State) List {
	return newList("Changes", "wheel changeorder create NAME --space SPACE --workflow SPACE", orderColumns, s.Orders.All(), s.Orders.Problem(), orderItem)
}

var orderColumns = []string{"Change", "Phase", "Next stage", "Details"}

func orderItem(order *changev1alpha1.ChangeOrder) Item {
	item, next := Item{Name: order.Namespace + "/" + order.Name, Path: orderPath(order), Health: orderHealth(order), Decision: decisionOfOrder(order)}, order.Status.Next
	if order.Status.Phase.HasEnded() {
		next, item.HasEnded, item.ended = "", true, cmp.Or(order.Status.EndTime, &order.CreationTimestamp).Time
	}
	item.Cells = []string{fmt.Sprintf("revision %d of %s", order.Status.RevisionNumber, order.Spec.Space), string(order.Status.Phase), next, changes.Message(order)}
	return item
}
