package dashboard

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dashboard/view"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Question is the content of a confirmation page.
type Question struct {
	view.Action
	// Effect describes what will happen, and on how many clusters.
	Effect string
	// Command is the equivalent command line.
	Command string
	// Back is the page of the affected object.
	Back string
	// About is the precondition that must still hold on submit: the target revision of an undo, the approved contents,
	// or the stage that the order is already promoted to.
	About string
	// NeedsReason requires a reason, and TakesReason accepts an optional one.
	NeedsReason, TakesReason bool
	// Diff previews the effect of an approval. It may be nil.
	Diff *view.Diff
}

func actionOf(r *http.Request) view.Action {
	return view.Action{Kind: r.PathValue("kind"), Namespace: r.PathValue("namespace"), Name: r.PathValue("name"), Verb: r.PathValue("verb"), Stage: r.FormValue("stage")}
}

func isOperation(action view.Action) bool {
	return action.Kind == "space" || action.Kind == "application"
}

// confirm returns the confirmation page of an action.
func confirm(viewer *Viewer, r *http.Request) (page, error) {
	action := actionOf(r)
	result := page{Template: "confirm", Title: action.Label() + " " + action.Name}
	if isOperation(action) {
		planned, err := planOperation(r.Context(), viewer, action, "")
		if err == nil {
			result.Value = planned.Question
		}
		return result, err
	}
	prompt, err := orderPrompt(viewer, action)
	result.Value = prompt
	return result, err
}

func orderPrompt(viewer *Viewer, action view.Action) (Question, error) {
	prompt := Question{Action: action}
	order, found := viewer.State.Orders.Get(action.Namespace, action.Name)
	if !found || action.Kind != "changeorder" {
		return prompt, errMissing
	}
	command := func(kind string, rest string) string {
		return fmt.Sprintf("%s %s %s -n %s%s", terminal.Program, kind, action.Name, action.Namespace, rest)
	}
	prompt.Back, prompt.Command = "/changes/"+prompt.Namespace+"/"+prompt.Name, command("changeorder "+prompt.Verb, "")
	reached, stage := int32(0), changev1alpha1.StageStatus{}
	for _, candidate := range order.Status.Stages {
		if candidate.Begun != nil {
			reached += candidate.Clusters.Desired
		}
		if candidate.Name == prompt.Stage {
			stage = candidate
		}
	}
	scope := fmt.Sprintf("%s in %s", condition.Count(int(stage.Clusters.Desired), "cluster"), condition.Count(int(stage.Members), "Space"))
	switch prompt.Verb {
	case "promote":
		prompt.Effect = fmt.Sprintf("The change enters stage %s as soon as its gate is open, and reaches %s.", stage.Name, scope)
		prompt.Command, prompt.About = command("changeorder promote", " --to "+stage.Name), order.Spec.PromoteTo
	case "approve":
		prompt.Effect = fmt.Sprintf("You approve that the change enters stage %s, with %s.", stage.Name, scope)
		prompt.Command, prompt.About = command("changeorder approve", " --stage "+stage.Name), order.Status.Contents
	case "reject":
		prompt.Effect = fmt.Sprintf("The change does not enter stage %s, with %s, until you approve it. Earlier stages keep it.", stage.Name, scope)
		prompt.Command, prompt.NeedsReason = command("changeorder approve", " --stage "+stage.Name+" --reject --reason WHY"), true
	case "pause":
		prompt.Effect = fmt.Sprintf("The change is paused until it is resumed. It has begun to reach %s.", condition.Count(int(reached), "cluster"))
	case "resume":
		prompt.Effect = "The change continues."
	case "abort":
		prompt.Effect = fmt.Sprintf("The order ends. Of the %s that it has begun to reach, those that have the change keep it, and no others get it.", condition.Count(int(reached), "cluster"))
		prompt.Command, prompt.NeedsReason = command("changeorder abort", " --reason WHY"), true
	default:
		return prompt, errMissing
	}
	if (prompt.Verb == "promote" || prompt.Verb == "approve" || prompt.Verb == "reject") && stage.Name == "" {
		return prompt, errMissing
	}
	return prompt, nil
}

var (
	errChanged  = errors.New("it changed after you opened this page, so nothing was done: review it again")
	errTooLate  = errors.New("the whole stage has the change or the order has ended, so a rejection has no effect: pause, abort or roll back the order")
	errNoReason = errors.New("a reason is required, so nothing was done: go back and enter one")
)

// handleAction executes a confirmed action with the viewer's permissions.
func (s *server) handleAction(w http.ResponseWriter, r *http.Request) {
	viewer, err := s.viewer(r)
	if err != nil {
		s.fail(w, r, nil, err)
		return
	}
	action, reason := actionOf(r), strings.TrimSpace(r.FormValue("reason"))
	if isOperation(action) {
		s.operate(w, r, viewer, action, reason)
		return
	}
	prompt, err := orderPrompt(viewer, action)
	switch {
	case err != nil:
	case prompt.NeedsReason && reason == "":
		err = errNoReason
	case prompt.About != r.FormValue("about"):
		err = errChanged
	default:
		err = changeOrder(r.Context(), viewer, prompt, reason)
	}
	if err != nil {
		s.fail(w, r, viewer, err)
		return
	}
	http.Redirect(w, r, prompt.Back, http.StatusSeeOther)
}

func (s *server) operate(w http.ResponseWriter, r *http.Request, viewer *Viewer, action view.Action, reason string) {
	planned, err := planOperation(r.Context(), viewer, action, reason)
	switch {
	case err != nil:
	case planned.About != r.FormValue("about"):
		err = errChanged
	default:
		if err = planned.execute(r.Context()); err != nil && len(planned.Report) > 0 {
			err = fmt.Errorf("%s. Then it failed: %w", strings.Join(planned.Report, ". "), err)
		}
	}
	switch {
	case err != nil:
		s.fail(w, r, viewer, err)
	case planned.needsResultPage():
		s.write(w, r, viewer, page{Template: "result", Title: action.Label() + " " + action.Name, Value: planned}, http.StatusAccepted)
	default:
		http.Redirect(w, r, planned.Back, http.StatusSeeOther)
	}
}

func changeOrder(ctx context.Context, viewer *Viewer, prompt Question, reason string) error {
	_, err := viewer.changes(prompt.Namespace).Steer(ctx, prompt.Name, func(order *changev1alpha1.ChangeOrder) error {
		switch prompt.Verb {
		case "promote":
			if order.Spec.PromoteTo != prompt.About {
				return errChanged
			}
			return changes.Promote(order, viewer.User, prompt.Stage)
		case "approve":
			changes.Decide(order, viewer.User, changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: prompt.Stage, Contents: prompt.About})
		case "reject":
			if !view.CanReject(order, prompt.Stage) {
				return errTooLate
			}
			changes.Decide(order, viewer.User, changev1alpha1.Decision{Type: changev1alpha1.DecisionReject, Stage: prompt.Stage, Reason: reason})
		case "abort":
			changes.Decide(order, viewer.User, changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, Reason: reason})
		default:
			order.Spec.Paused = prompt.Verb == "pause"
		}
		return nil
	})
	return err
}
