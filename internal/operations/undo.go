package operations

import (
	"context"
	"errors"
	"fmt"
	"unicode/utf8"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// MaxReasonLength is the maximum length of a reason, in characters.
const MaxReasonLength = 500

// UndoOptions are all optional.
type UndoOptions struct {
	// ToRevision is the revision to return to. 0 is the previous one, or for a Space with stages, the state before the last ChangeOrder.
	ToRevision int64
	// Reason is shown in the history of a Space.
	Reason string
	// Fast skips the soaks of a rollback through stages.
	Fast bool
}

// UndoPlan describes an undo that has not run yet.
type UndoPlan struct {
	// Effect describes it in a sentence or two.
	Effect string
	// ID is the same for two plans with the same effect. Compare it to run only what a user has confirmed.
	ID string

	run func(context.Context) error
}

// Run executes the plan. It returns a *PendingError if the undo cannot take effect yet.
func (p *UndoPlan) Run(ctx context.Context) error { return p.run(ctx) }

// Undo is PlanUndo and Run.
func (o Operator) Undo(ctx context.Context, subject Subject, options UndoOptions) error {
	plan, err := o.PlanUndo(ctx, subject, options)
	if err != nil {
		return err
	}
	return plan.Run(ctx)
}

// PlanUndo decides how a deployment returns to an earlier state, and changes nothing. A Space that gets its changes through ChangeOrders
// gets a rollback order, and any other a copy of an earlier revision.
func (o Operator) PlanUndo(ctx context.Context, subject Subject, options UndoOptions) (*UndoPlan, error) {
	switch {
	case options.ToRevision < 0:
		return nil, errors.New("the revision to roll back to must not be negative")
	case utf8.RuneCountInString(options.Reason) > MaxReasonLength:
		return nil, fmt.Errorf("the reason must have at most %d characters", MaxReasonLength)
	}
	target, err := subject.FindOwner(ctx, o.Client, o.Namespace)
	if err != nil {
		return nil, err
	}
	space := target.Space()
	if space == nil {
		return o.planApplicationUndo(ctx, &target.Applications[0], options)
	}
	if err := checkDelivers(space); err != nil {
		return nil, err
	}
	if options.ToRevision != 0 && (subject.Kind == KindApplication || subject.Kind == KindComponent) {
		return nil, fmt.Errorf("Space %s releases %s %s, and has its own revision numbers: choose one with %s, and run %s --to-revision NUMBER",
			space.Name, subject.Kind, subject.Name, command("rollout history", space), command("rollout undo", space))
	}
	revisions, err := Revisions(ctx, o.Client, space)
	if err != nil {
		return nil, err
	}
	if len(revisions) == 0 {
		return nil, fmt.Errorf("Space %s has no published revision", space.Name)
	}
	isBase := space.Spec.Upstream == ""
	isOrdered := space.IsGated() || isBase && space.Spec.Target == nil && len(target.Spaces) > 1 ||
		!isBase && revisions[len(revisions)-1].Labels[changev1alpha1.OrderLabel] != ""
	switch {
	case isOrdered && options.ToRevision == 0:
		return o.planRollback(ctx, target, options)
	case isOrdered && (!isBase || space.IsGated()):
		return nil, fmt.Errorf("Space %s gets its changes through ChangeOrders, so it cannot go to a revision directly: omit --to-revision to roll back the last order", space.Name)
	case options.Fast:
		return nil, errors.New("--fast is only for the rollback of a ChangeOrder")
	}
	return o.planRestore(ctx, target, revisions, options)
}

func (o Operator) planApplicationUndo(ctx context.Context, app *corev1alpha1.Application, options UndoOptions) (*UndoPlan, error) {
	if options.Reason != "" || options.Fast {
		return nil, fmt.Errorf("--reason and --fast are for Spaces, and none has released Application %s", app.Name)
	}
	key, to := client.ObjectKeyFromObject(app), options.ToRevision
	if to == 0 && !app.Spec.Paused { // if it is paused, Undo returns an error below
		var err error
		if to, err = rollouts.Previous(ctx, o.Client, key); err != nil {
			return nil, err
		}
	}
	run := func(ctx context.Context) error {
		number, err := rollouts.Undo(ctx, o.Client, key, to)
		if err == nil {
			o.reportf("Application %s rolls back to revision %d", key, number)
		}
		return err
	}
	if _, err := rollouts.Undo(ctx, noPatchClient{o.Client}, key, to); err != nil {
		return nil, err
	}
	return &UndoPlan{
		Effect: fmt.Sprintf("Application %s rolls back to revision %d, under its rollout strategy.", app.Name, to), ID: fmt.Sprintf("%s/%d", app.UID, to), run: run,
	}, nil
}

// noPatchClient drops patches, so that a plan needs no permission to write.
type noPatchClient struct{ client.Client }

// Patch implements client.Writer.
func (noPatchClient) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	return nil
}
