package dashboard

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dashboard/view"
	"wheelwright.dev/wheelwright/internal/operations"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// operationTimeout limits how long a request waits for the hub to process an operation.
const operationTimeout = time.Minute

// operation is a pause, resume or undo of a Space or an Application. It shares its implementation with wheel rollout.
type operation struct {
	Question
	operator operations.Operator
	subject  operations.Subject
	run      func(context.Context) error
	// Report lists the completed steps, and Pending describes what is still outstanding.
	Report  []string
	Pending string
}

// planOperation prepares an operation without side effects. A released Application resolves to its Space, which would
// revert a direct edit.
func planOperation(ctx context.Context, viewer *Viewer, action view.Action, reason string) (*operation, error) {
	o := &operation{Question: Question{Action: action}, subject: operations.Subject{Kind: operations.KindSpace, Name: action.Name}}
	o.operator = operations.Operator{Client: viewer.Client, Namespace: action.Namespace, Report: func(line string) { o.Report = append(o.Report, line) }}
	_, found := viewer.State.Spaces.Get(action.Namespace, action.Name)
	if action.Kind == "application" {
		o.subject.Kind = operations.KindApplication
		_, found = viewer.State.Applications.Get(action.Namespace, action.Name)
	}
	if !found {
		return nil, errMissing
	}
	switch action.Verb {
	case "pause":
		o.run = func(ctx context.Context) error { return o.operator.Pause(ctx, o.subject) }
	case "resume":
		o.run = func(ctx context.Context) error { return o.operator.Resume(ctx, o.subject) }
	case "undo":
	default:
		return nil, errMissing
	}
	target, err := o.subject.FindOwner(ctx, viewer.Client, action.Namespace)
	switch {
	case err != nil:
		return nil, err
	case target.Space() == nil:
		return o, o.describeApplication(ctx, &target.Applications[0])
	}
	return o, o.describeSpace(ctx, target, reason)
}

func (o *operation) command(kind string, object client.Object) string {
	return fmt.Sprintf("%s rollout %s %s %s -n %s", terminal.Program, o.Verb, kind, object.GetName(), object.GetNamespace())
}

func (o *operation) describeApplication(ctx context.Context, app *corev1alpha1.Application) error {
	o.Back, o.Command = "/applications/"+app.Namespace+"/"+app.Name, o.command("application", app)
	clusters, waiting := condition.Count(int(app.Status.Counts.Clusters), "cluster"), 0
	if app.Status.Rollout != nil {
		waiting = int(app.Status.Rollout.Waiting)
	}
	switch o.Verb {
	case "pause":
		o.Effect = fmt.Sprintf("No further cluster gets changes of the Application until it is resumed. It is on %s, of which %d are waiting.", clusters, waiting)
	case "resume":
		o.Effect = fmt.Sprintf("The rollout and the repair of drift continue. %s are waiting for it.", condition.Count(waiting, "cluster"))
	case "undo":
		previous, err := rollouts.Previous(ctx, o.operator.Client, client.ObjectKeyFromObject(app))
		if err != nil {
			return err
		}
		o.About, o.Command = strconv.FormatInt(previous, 10), o.Command+fmt.Sprintf(" --to-revision %d", previous)
		o.Effect = fmt.Sprintf("The Application rolls back to revision %d, the one before the current one, on %s, in the waves of its rollout strategy.", previous, clusters)
		o.run = func(ctx context.Context) error {
			return o.operator.Undo(ctx, o.subject, operations.UndoOptions{ToRevision: previous})
		}
	}
	return nil
}

func (o *operation) describeSpace(ctx context.Context, target *operations.Target, reason string) error {
	space, clusters := target.Space(), 0
	o.Back, o.Command = "/spaces/"+space.Namespace+"/"+space.Name, o.command("space", space)
	for _, member := range target.Spaces {
		clusters += int(member.Status.Clusters.Desired)
	}
	scope := "Space " + space.Name
	if variants := len(target.Spaces) - 1; variants > 0 {
		scope += " and its " + condition.Count(variants, "variant")
	}
	scope += ", on " + condition.Count(clusters, "cluster")
	switch o.Verb {
	case "pause":
		o.Effect = fmt.Sprintf("This holds %s. No further cluster gets a change until you resume it.", scope)
	case "resume":
		o.Effect = fmt.Sprintf("This resumes %s. Changes that wait are delivered, and drift is repaired.", scope)
	case "undo":
		plan, err := o.operator.PlanUndo(ctx, o.subject, operations.UndoOptions{Reason: reason})
		if err != nil {
			return err
		}
		o.Effect, o.About, o.TakesReason, o.run = plan.Effect, plan.ID, true, plan.Run
	}
	return nil
}

// execute runs the operation. It continues if the user leaves the page, because an undo takes several writes.
func (o *operation) execute(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), operationTimeout)
	defer cancel()
	err := o.run(ctx)
	if errors.As(err, new(*operations.PendingError)) {
		o.Pending = err.Error()
		return nil
	}
	return err
}

// needsResultPage reports whether the user must read the result, such as the git revert that makes an undo permanent.
func (o *operation) needsResultPage() bool { return o.Pending != "" || o.TakesReason }
