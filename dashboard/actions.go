package dashboard

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dashboard/view"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Question is what a person confirms.
type Question struct {
	view.Action
	// Effect says what will happen, and on how many clusters.
	Effect string
	// Command does the same.
	Command string
	// Back is the page that it is about.
	Back string
	// About is what a person agrees to that can change before they do: the revision that an undo goes back to, the contents that are approved, or the
	// stage that a change may enter already.
	About string
	// NeedsReason asks for one.
	NeedsReason bool
	// Diff is what an approval lets happen, or nil.
	Diff *view.Diff
}

func actionOf(r *http.Request) view.Action {
	return view.Action{Kind: r.PathValue("kind"), Namespace: r.PathValue("namespace"), Name: r.PathValue("name"), Verb: r.PathValue("verb"), Stage: r.FormValue("stage")}
}

// confirm asks whether an action is meant.
func confirm(viewer *Viewer, r *http.Request) (page, error) {
	asked, err := ask(r.Context(), viewer, actionOf(r))
	return page{Template: "confirm", Title: asked.Label() + " " + asked.Name, Value: asked}, err
}

func ask(ctx context.Context, viewer *Viewer, action view.Action) (Question, error) {
	asked := Question{Action: action}
	command := func(kind string, rest string) string {
		return fmt.Sprintf("%s %s %s -n %s%s", terminal.Program, kind, action.Name, action.Namespace, rest)
	}
	if action.Kind == "application" {
		app, found := viewer.State.Applications.Get(action.Namespace, action.Name)
		if !found {
			return asked, errMissing
		}
		asked.Back, asked.Command = "/applications/"+action.Namespace+"/"+action.Name, command("rollout "+action.Verb+" application", "")
		clusters := condition.Count(int(app.Status.Counts.Clusters), "cluster")
		waiting := 0
		if app.Status.Rollout != nil {
			waiting = int(app.Status.Rollout.Waiting)
		}
		switch action.Verb {
		case "pause":
			asked.Effect = fmt.Sprintf("No further cluster gets changes of the Application until it is resumed. It is on %s, of which %d are waiting.", clusters, waiting)
		case "resume":
			asked.Effect = fmt.Sprintf("The rollout continues. %s are waiting for it.", condition.Count(waiting, "cluster"))
		case "undo":
			previous, err := rollouts.Previous(ctx, viewer.Client, client.ObjectKeyFromObject(app))
			if err != nil {
				return asked, err
			}
			asked.About, asked.Command = strconv.FormatInt(previous, 10), asked.Command+fmt.Sprintf(" --to-revision %d", previous)
			asked.Effect = fmt.Sprintf("The Application rolls back to revision %d, the one before the current one, on %s, in the waves of its rollout strategy.", previous, clusters)
		default:
			return asked, errMissing
		}
		return asked, nil
	}
	order, found := viewer.State.Orders.Get(action.Namespace, action.Name)
	if !found || action.Kind != "changeorder" {
		return asked, errMissing
	}
	return askOrder(asked, order, command)
}

func askOrder(asked Question, order *changev1alpha1.ChangeOrder, command func(kind, rest string) string) (Question, error) {
	asked.Back, asked.Command = "/changes/"+asked.Namespace+"/"+asked.Name, command("changeorder "+asked.Verb, "")
	reached, stage := int32(0), changev1alpha1.StageStatus{}
	for _, one := range order.Status.Stages {
		if one.Begun != nil {
			reached += one.Clusters.Desired
		}
		if one.Name == asked.Stage {
			stage = one
		}
	}
	there := fmt.Sprintf("%s in %s", condition.Count(int(stage.Clusters.Desired), "cluster"), condition.Count(int(stage.Members), "Space"))
	switch asked.Verb {
	case "promote":
		asked.Effect = fmt.Sprintf("The change enters stage %s as soon as its gate is open, and reaches %s.", stage.Name, there)
		asked.Command, asked.About = command("changeorder promote", " --to "+stage.Name), order.Spec.PromoteTo
	case "approve":
		asked.Effect = fmt.Sprintf("You approve that the change enters stage %s, with %s.", stage.Name, there)
		asked.Command, asked.About = command("changeorder approve", " --stage "+stage.Name), order.Status.Contents
	case "pause":
		asked.Effect = fmt.Sprintf("The change is paused until it is resumed. It has begun to reach %s.", condition.Count(int(reached), "cluster"))
	case "resume":
		asked.Effect = "The change continues."
	case "abort":
		asked.Effect = fmt.Sprintf("The order ends. Of the %s that it has begun to reach, those that have the change keep it, and no others get it.", condition.Count(int(reached), "cluster"))
		asked.Command, asked.NeedsReason = command("changeorder abort", " --reason WHY"), true
	default:
		return asked, errMissing
	}
	if (asked.Verb == "promote" || asked.Verb == "approve") && stage.Name == "" {
		return asked, errMissing
	}
	return asked, nil
}

var errChanged = errors.New("it changed after you opened this page, so nothing was done: review it again")

// act does what was confirmed, with the rights of the viewer.
func (s *server) act(w http.ResponseWriter, r *http.Request) {
	viewer, err := s.viewer(r)
	if err != nil {
		s.fail(w, r, nil, err)
		return
	}
	action := actionOf(r)
	asked, err := ask(r.Context(), viewer, action)
	switch {
	case err != nil:
	case asked.About != r.FormValue("about"):
		err = errChanged
	case action.Kind == "application":
		err = changeApplication(r.Context(), viewer, asked)
	default:
		err = changeOrder(r.Context(), viewer, asked, r.FormValue("reason"))
	}
	if err != nil {
		s.fail(w, r, viewer, err)
		return
	}
	http.Redirect(w, r, asked.Back, http.StatusSeeOther)
}

func changeApplication(ctx context.Context, viewer *Viewer, asked Question) error {
	key := client.ObjectKey{Namespace: asked.Namespace, Name: asked.Name}
	if asked.Verb == "undo" {
		to, err := strconv.ParseInt(asked.About, 10, 64)
		if err == nil {
			_, err = rollouts.Undo(ctx, viewer.Client, key, to)
		}
		return err
	}
	return rollouts.Pause(ctx, viewer.Client, key, asked.Verb == "pause")
}

func changeOrder(ctx context.Context, viewer *Viewer, asked Question, reason string) error {
	_, err := viewer.changes(asked.Namespace).Steer(ctx, asked.Name, func(order *changev1alpha1.ChangeOrder) error {
		switch asked.Verb {
		case "promote":
			if order.Spec.PromoteTo != asked.About {
				return errChanged
			}
			return changes.Promote(order, viewer.User, asked.Stage)
		case "approve":
			changes.Decide(order, viewer.User, changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: asked.Stage, Contents: asked.About})
		case "abort":
			changes.Decide(order, viewer.User, changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, Reason: reason})
		default:
			order.Spec.Paused = asked.Verb == "pause"
		}
		return nil
	})
	return err
}
