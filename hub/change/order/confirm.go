package order

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// openGate is a gate that only awaits confirmation from clusters. It is kept in memory, so clusters are queried again
// after a restart.
type openGate struct {
	opening
	dispatch.Gate
}

// opening identifies one opening of a gate, even if no reconcile saw the gate closed since the previous one.
type opening struct {
	stage      string
	generation int64
	// healthy is when the last Space of the evidence became healthy, in Unix seconds.
	healthy int64
}

// trackGate records when the gate of an order opened. A wait ends when the hub first observes its end, so only the
// hub's clock matters.
func (r *Reconciler) trackGate(facts gate.Facts, decision *gate.Decision) {
	order := facts.Order
	if len(decision.Promote) == 0 && decision.Phase != changev1alpha1.PhaseComplete {
		r.gates.Forget(order.UID)
		return
	}
	current := opening{stage: decision.Next, generation: order.Generation}
	for _, recorded := range decision.Evidence {
		if recorded.Since != nil && facts.Spaces[recorded.Name].Spec.Target != nil {
			current.healthy = max(current.healthy, recorded.Since.Unix())
		}
	}
	if state := r.gates.Of(order.UID); state.opening != current {
		*state = openGate{opening: current}
		if followsWait(order, decision.Next) {
			state.WaitEnded = facts.Now
		}
	}
}

// followsWait reports whether a stage has waited for a soak or a user. Approving, promoting and resuming all change the
// order's spec.
func followsWait(order *changev1alpha1.ChangeOrder, next string) bool {
	return next == "" && order.Status.Workflow.Final.Soak != nil || slices.ContainsFunc(order.Status.Workflow.Stages, func(stage changev1alpha1.WorkflowStage) bool {
		return stage.Name == next && (stage.Soak != nil || stage.Approvals > 0 || order.Generation > 1)
	})
}

// unconfirmed returns a message naming an evidence Space whose clusters have not confirmed their health, or "" if all
// have. It tolerates as many silent clusters as were unreachable when the gate opened: their deliveries are pending.
func (r *Reconciler) unconfirmed(ctx context.Context, facts gate.Facts, decision *gate.Decision) (string, error) {
	if !decision.Confirm {
		return "", nil
	}
	var evidence []rollout.Evidence
	var spaces []string
	for _, recorded := range decision.Evidence {
		space := facts.Spaces[recorded.Name]
		if recorded.Health != string(dispatch.Healthy) || space.Spec.Target == nil { // a tolerated failure, or no clusters to query
			continue
		}
		namespace := release.Namespace(space)
		_, selected, err := rollout.Select(ctx, r.hubClient, namespace, *space.Spec.Target)
		if err != nil {
			return "", err
		}
		for _, object := range space.Status.Objects {
			owner := dispatch.Owner{Kind: object.Kind, Namespace: namespace, Name: object.Name, UID: object.UID}
			evidence = append(evidence, rollout.Evidence{Owner: owner, Selected: selected.Clusters, Owed: int(space.Status.Clusters.Offline)})
			spaces = append(spaces, space.Name)
		}
	}
	state := r.gates.Of(facts.Order.UID)
	state.Asking = cmp.Or(state.Asking, facts.Now)
	at, err := r.engine.Unconfirmed(ctx, client.ObjectKeyFromObject(facts.Order), state.Gate, evidence)
	if at >= 0 {
		return fmt.Sprintf("waiting for the clusters of Space %s to confirm that they are healthy", spaces[at]), err
	}
	state.Asking = time.Time{} // the next Spaces need fresh answers
	return "", err
}
