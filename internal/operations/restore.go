package operations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// planRestore plans to publish a copy of an earlier revision as the next one.
func (o Operator) planRestore(ctx context.Context, target *Target, revisions []packagev1alpha1.PackageRevision, options UndoOptions) (*UndoPlan, error) {
	space, newest := target.Space(), &revisions[len(revisions)-1]
	original, err := chooseRevision(space, revisions, options.ToRevision)
	if err != nil {
		return nil, err
	}
	for _, other := range target.neighbors {
		if other != space && other.Spec.Package == space.Spec.Package {
			return nil, fmt.Errorf("Space %s has the same package as Space %s, and would change too: to roll back both, publish the draft of %s",
				other.Name, space.Name, command("pkg edit", original))
		}
	}
	var order *changev1alpha1.ChangeOrder
	if space.Spec.Target == nil && len(target.Spaces) > 1 && space.Spec.Upstream == "" && space.Spec.AutomaticOrders == nil {
		if order, err = o.planPromotion(ctx, space, newest.Status.Revision+1); err != nil {
			return nil, err
		}
	}
	effect := fmt.Sprintf("Space %s returns to the files of revision %d, which become revision %d.", space.Name, original.Status.Revision, newest.Status.Revision+1)
	advice := gitAdvice(space, revisions, original.Status.Revision)
	run := func(ctx context.Context) error {
		restored, err := o.restore(ctx, original, newest, options.Reason)
		if err != nil {
			return err
		}
		o.reportf("Space %s rolls back to revision %d, which is published as revision %d", space.Name, original.Status.Revision, restored.Status.Revision)
		for _, line := range advice {
			o.reportf("%s", line)
		}
		if order != nil {
			order.Spec.PackageRevision, order.Spec.Description = restored.Name, describeUndo(original.Status.Revision, options.Reason)
			return o.submit(ctx, space, order)
		}
		return o.awaitRelease(ctx, target, restored)
	}
	return &UndoPlan{Effect: strings.Join(append([]string{effect}, advice...), " "), ID: fmt.Sprintf("%s/%s", newest.UID, original.UID), run: run}, nil
}

// chooseRevision returns the revision with the given number, or the previous one for 0. If the newest revision is
// unreleased, "previous" means the released one, since the revisions in between never ran.
func chooseRevision(space *changev1alpha1.Space, revisions []packagev1alpha1.PackageRevision, number int64) (*packagev1alpha1.PackageRevision, error) {
	newest := len(revisions) - 1
	at := slices.IndexFunc(revisions, func(revision packagev1alpha1.PackageRevision) bool { return revision.Status.Revision == number })
	switch {
	case number == 0 && newest == 0:
		return nil, fmt.Errorf("there is no revision of Space %s before revision %d: to remove it, run %s", space.Name, revisions[0].Status.Revision, command("uninstall", space))
	case number == 0:
		released := slices.IndexFunc(revisions[:newest], func(revision packagev1alpha1.PackageRevision) bool {
			return space.Status.Release != nil && revision.UID == space.Status.Release.UID
		})
		if at = newest - 1; released >= 0 {
			at = released
		}
	case at < 0:
		return nil, fmt.Errorf("Space %s has no revision %d: %s lists the retained revisions", space.Name, number, command("rollout history", space))
	case at == newest:
		return nil, fmt.Errorf("revision %d is the newest one of Space %s already", number, space.Name)
	}
	return &revisions[at], nil
}

// restore publishes the copy. Its name is derived from the two revisions, so a repeated run continues where the last one stopped.
func (o Operator) restore(ctx context.Context, original, newest *packagev1alpha1.PackageRevision, reason string) (*packagev1alpha1.PackageRevision, error) {
	hub := o.hubFor(original.Namespace).Hub
	user, err := hub.User(ctx)
	if err != nil {
		return nil, err
	}
	spec := packagev1alpha1.PackageRevisionSpec{
		Repository: original.Spec.Repository, PackageName: original.Spec.PackageName,
		WorkspaceName: fmt.Sprintf("undo-%d-to-%d", newest.Status.Revision, original.Status.Revision),
		Tasks: []packagev1alpha1.Task{{
			Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: original.Name}},
		}},
	}
	name := spec.Repository + "." + strings.ReplaceAll(spec.PackageName, "/", ".") + "." + spec.WorkspaceName
	draft := &packagev1alpha1.PackageRevision{}
	switch err := o.Client.Get(ctx, client.ObjectKey{Namespace: original.Namespace, Name: name}, draft); {
	case apierrors.IsNotFound(err):
		if draft, err = hub.Create(ctx, spec); err != nil {
			return nil, fmt.Errorf("copying revision %d: %w", original.Status.Revision, err)
		}
	case err != nil:
		return nil, fmt.Errorf("reading PackageRevision %s: %w", name, err)
	case !equality.Semantic.DeepEqual(draft.Spec.Tasks, spec.Tasks) || draft.Spec.Resources != "":
		return nil, fmt.Errorf("PackageRevision %s exists with other files: delete it with %s", name, command("pkg delete", draft))
	}
	if draft.Spec.Lifecycle == packagev1alpha1.Draft {
		before := draft.DeepCopy()
		if draft.Annotations = labels.Merge(draft.Annotations, packagerevision.Restoring(original, draft)); reason != "" {
			draft.Annotations[packagev1alpha1.ChangeCauseAnnotation] = reason
		}
		if err := o.Client.Patch(ctx, draft, client.MergeFrom(before)); err != nil {
			return nil, fmt.Errorf("annotating PackageRevision %s: %w", name, err)
		}
		draft, err = hub.Change(ctx, draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
			spec.Lifecycle, spec.ProposedBy = packagev1alpha1.Proposed, user
		})
		if err != nil {
			return nil, err
		}
	}
	pendingApproval := func(cause string) error {
		return pendingf("the copy of revision %d is proposed and waits for approval (%s). To publish it: %s", original.Status.Revision, cause, command("pkg approve", draft))
	}
	if draft.Spec.Lifecycle == packagev1alpha1.Proposed && draft.Spec.ProposedBy != user { // running the same command is not a review
		return nil, pendingApproval(draft.Spec.ProposedBy + " proposed it")
	}
	published, err := hub.Change(ctx, draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
		if spec.Lifecycle == packagev1alpha1.Proposed {
			spec.Lifecycle, spec.Approval = packagev1alpha1.Published, &packagev1alpha1.Approval{By: user, Resources: draft.Status.Resources}
		}
	})
	if apierrors.IsForbidden(err) {
		return nil, pendingApproval(errors.Unwrap(err).Error())
	}
	return published, err
}

// awaitRelease waits until the Space has released the revision, or reports why it cannot.
func (o Operator) awaitRelease(ctx context.Context, target *Target, revision *packagev1alpha1.PackageRevision) error {
	space, number := target.Space(), revision.Status.Revision
	switch hasVariants := len(target.Spaces) > 1; {
	case hasVariants && space.Spec.AutomaticOrders != nil:
		o.reportf("An automatic order takes it through the gates of the stages")
	case hasVariants:
		o.reportf("Its variants keep what they have until a ChangeOrder promotes revision %d", number)
	}
	if space.Spec.Target != nil {
		current, err := await(ctx, o.Client, kinds.Space, space, func(current *changev1alpha1.Space) bool {
			ready := meta.FindStatusCondition(current.Status.Conditions, condition.Ready)
			isHeld := current.Status.PendingRevision >= number && ready != nil && ready.Reason != condition.ReasonProgressing
			return isHeld || current.Status.Release != nil && current.Status.Release.Revision >= number
		})
		switch {
		case err != nil:
			return err
		case current.Status.Release == nil || current.Status.Release.Revision < number:
			return pendingf("%s", meta.FindStatusCondition(current.Status.Conditions, condition.Ready).Message)
		case current.Status.Release.UID != revision.UID:
			return fmt.Errorf("revision %d was superseded by revision %d", number, current.Status.Release.Revision)
		}
	}
	o.reportf("To follow it: %s", command("rollout status", space))
	return nil
}

// gitAdvice explains how to make an undo permanent in a Space that follows git. kept is the last revision whose content stays.
func gitAdvice(space *changev1alpha1.Space, revisions []packagev1alpha1.PackageRevision, kept int64) []string {
	if space.Spec.Git == nil {
		return nil
	}
	var origin string
	var undone []string
	for _, revision := range slices.Backward(revisions) {
		switch commit := revision.Spec.Commit; {
		case revision.Status.Revision == kept && packagerevision.Restores(&revision) > 0:
			kept = packagerevision.Restores(&revision)
		case commit == nil:
		case revision.Status.Revision > kept:
			undone = append(undone, fmt.Sprintf("%.12s", commit.ID))
		default:
			origin = cmp.Or(origin, fmt.Sprintf("%.12s", commit.ID))
		}
	}
	const holds = "This holds until the next commit that changes the content."
	changed := len(undone) > 0
	undone = slices.DeleteFunc(slices.Compact(undone), func(id string) bool { return id == origin })
	switch {
	case !changed:
		return nil
	case len(undone) == 0:
		return []string{holds + " No commit caused the change: to keep this state, restore spec.git or pin the dependency that moved."}
	}
	advice := []string{holds + " To keep it, run: git revert " + strings.Join(undone, " ")}
	if origin != "" { // a revision has all commits since the last fetch
		advice = append(advice, fmt.Sprintf("For other commits that were published together with these, see: git log %s..%s", origin, undone[0]))
	}
	return advice
}

func describeUndo(restored int64, reason string) string {
	return withReason("undo to revision "+strconv.FormatInt(restored, 10), reason)
}

func withReason(description, reason string) string {
	if reason == "" {
		return description
	}
	return description + ": " + reason
}
