package apply

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/drift"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
)

// dispute tracks a conflict with a writer that keeps reverting an object. The zero value means no conflict.
type dispute struct {
	drift.Backoff
	// summary names the other writers and their fields.
	summary string
}

// hold returns the state of an object whose repair is backing off, or false if it is not. The object is not settled
// even while it matches the rendering, because it is about to be reverted.
func (a applied) hold(desired Object, live *unstructured.Unstructured) (State, bool) {
	remaining := a.dispute.Remaining(time.Now())
	return State{Output: desired.Output, Live: live, Disputed: a.dispute.summary, RecheckAfter: remaining}, a.matches(desired) && remaining > 0
}

// correct applies an object that differs from the last apply, and backs off if it keeps drifting.
func (a *Applier) correct(ctx context.Context, owner object.Owner, desired Object, live *unstructured.Unstructured, last applied) (State, error) {
	if !last.matches(desired) {
		return a.write(ctx, owner, desired, live)
	}
	disputed := dispute{Backoff: last.dispute.Next(time.Now())}
	if disputed.Pause() > 0 {
		disputed.summary = a.describeConflicts(ctx, desired)
	}
	state, err := a.write(ctx, owner, desired, live)
	if err != nil || !isCorrected(desired, live, desired.Ignored.Preserve(state.Live, live)) {
		return state, err
	}
	metrics.DriftCorrections.Inc()
	a.memory.setDispute(owner.UID, desired.Key, disputed)
	if pause := disputed.Pause(); pause > 0 {
		state.Settled, state.Disputed, state.RecheckAfter = false, disputed.summary, pause
	}
	return state, nil
}

// isCorrected reports whether an apply restored rendered fields, as opposed to other writers having changed only their
// own. It compares with the response, since the API server may normalize values.
func isCorrected(desired Object, live, response *unstructured.Unstructured) bool {
	return live == nil || live.GetUID() != response.GetUID() ||
		appliedHash(live) != desired.Hash ||
		!contains(live.Object, project(desired.Output.Object.Object, response.Object), false) ||
		object.SpecHashOf(live) != object.SpecHashOf(response)
}

// project returns the part of response that corresponds to the fields of desired.
func project(desired, response any) any {
	fields, isMap := desired.(map[string]any)
	actual, ok := response.(map[string]any)
	if !isMap || !ok {
		return response
	}
	projected := make(map[string]any, len(fields))
	for key, value := range fields {
		if got, ok := actual[key]; ok {
			projected[key] = project(value, got)
		}
	}
	return projected
}

// describeConflicts names the managers that changed rendered fields, as reported by a dry-run apply without force.
func (a *Applier) describeConflicts(ctx context.Context, desired Object) string {
	_, err := a.patch(ctx, desired, client.DryRunAll)
	statusErr, conflicts := apierrors.APIStatus(nil), []string(nil)
	if errors.As(err, &statusErr) && statusErr.Status().Details != nil {
		for _, cause := range statusErr.Status().Details.Causes {
			// The message is: conflict with "manager" using v1 at ...
			if parts := strings.Split(cause.Message, `"`); cause.Type == metav1.CauseTypeFieldManagerConflict && len(parts) > 1 {
				conflicts = append(conflicts, fmt.Sprintf("%s changes %s", parts[1], cause.Field))
			}
		}
	}
	if len(conflicts) == 0 {
		return "another writer keeps changing or deleting it"
	}
	return strings.Join(conflicts[:min(len(conflicts), maxNamed)], ", ")
}
