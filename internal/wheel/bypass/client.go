// Package bypass prepares the requests by which wheel changes a gated stage without an order. Client adds the user and
// the forced stages, so that the API server can authorize the request and the hub can record it, and prints a warning.
// It enforces nothing itself.
package bypass

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/order"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Client wraps the client of a hub, so that no command can miss a bypass. Patches must be computed from the object, as MergeFrom does.
type Client struct {
	client.WithWatch
	Warnings io.Writer
}

// Create implements client.Writer.
func (c Client) Create(ctx context.Context, object client.Object, options ...client.CreateOption) error {
	var bypassed []*changev1alpha1.Space
	if created, isOrder := object.(*changev1alpha1.ChangeOrder); isOrder {
		var err error
		if bypassed, err = c.bypassedBy(ctx, created); err != nil {
			return err
		}
		created.Spec.ForcedStages = gate.StagesOf(protected(bypassed))
	}
	err := c.WithWatch.Create(ctx, object, options...)
	if err == nil && (&client.CreateOptions{}).ApplyOptions(options).DryRun == nil {
		c.warn("an order with another workflow", bypassed)
	}
	return err
}

// Patch implements client.Writer.
func (c Client) Patch(ctx context.Context, object client.Object, patch client.Patch, options ...client.PatchOption) (err error) {
	var bypassed []*changev1alpha1.Space
	action := "this edit"
	switch object := object.(type) {
	case *packagev1alpha1.PackageRevision:
		action = "publishing by hand"
		bypassed, err = c.prepareApproval(ctx, object)
	case *changev1alpha1.Space:
		bypassed, err = c.prepareEdit(ctx, object, object)
	case *corev1alpha1.Application:
		bypassed, err = c.prepareReleased(ctx, object)
	}
	if err == nil {
		err = c.WithWatch.Patch(ctx, object, patch, options...)
	}
	if err == nil && (&client.PatchOptions{}).ApplyOptions(options).DryRun == nil {
		c.warn(action, bypassed)
	}
	return err
}

// Delete implements client.Writer.
func (c Client) Delete(ctx context.Context, object client.Object, options ...client.DeleteOption) error {
	revision, isRevision := object.(*packagev1alpha1.PackageRevision)
	if !isRevision || revision.Status.PublishTimestamp == nil {
		return c.WithWatch.Delete(ctx, object, options...)
	}
	bypassed, err := c.gatedBy(ctx, revision)
	if err != nil {
		return err
	}
	if len(bypassed) > 0 {
		marked := revision.DeepCopy()
		controllerutil.AddFinalizer(marked, changev1alpha1.RecordFinalizer)
		if err := c.setChangedBy(ctx, marked); err != nil {
			return err
		}
		if err := c.WithWatch.Patch(ctx, marked, client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{})); err != nil {
			return err
		}
		if err := c.WithWatch.Delete(ctx, object, options...); err != nil {
			return errors.Join(err, c.unmark(ctx, marked))
		}
		c.warn("deleting this revision", bypassed)
		return nil
	}
	return c.WithWatch.Delete(ctx, object, options...)
}

// unmark keeps a later deletion from being recorded in this user's name.
func (c Client) unmark(ctx context.Context, marked *packagev1alpha1.PackageRevision) error {
	next := marked.DeepCopy()
	controllerutil.RemoveFinalizer(next, changev1alpha1.RecordFinalizer)
	delete(next.Annotations, changev1alpha1.ChangedByAnnotation)
	delete(next.Annotations, changev1alpha1.ChangedAtAnnotation)
	return client.IgnoreNotFound(c.WithWatch.Patch(context.WithoutCancel(ctx), next, client.MergeFromWithOptions(marked, client.MergeFromWithOptimisticLock{})))
}

// bypassedBy returns the gated Spaces that an order would change through another workflow. Planning errors are left to
// the hub.
func (c Client) bypassedBy(ctx context.Context, created *changev1alpha1.ChangeOrder) ([]*changev1alpha1.Space, error) {
	hub := changes.Hub{Hub: packages.Hub{Client: c.WithWatch, Namespace: created.Namespace}}
	space := &changev1alpha1.Space{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: created.Namespace, Name: created.Spec.Space}, space); err != nil {
		return nil, ignoreUnreadable(err)
	}
	if protection := space.Status.Protection; protection == nil || protection.Base == space.Name && created.Spec.Workflow.Space == space.Name {
		return nil, nil
	}
	facts, err := hub.Facts(ctx, created)
	if err != nil {
		return nil, ignoreUnreadable(err)
	}
	pinned, err := order.Pin(ctx, c.WithWatch, facts)
	if err != nil {
		return nil, nil
	}
	forward := created.DeepCopy() // a rollback's Spaces are unknown until it is accepted, but are a subset of these
	forward.Spec.Reverts, facts.Order = "", forward
	plan, _ := gate.NewPlan(facts, pinned.WorkflowSpec)
	if plan == nil {
		return nil, nil
	}
	return gate.Bypassed(facts, plan.Stages), nil
}

// prepareApproval sets the forced stages of an approval for protected Spaces, and returns the Spaces whose gates it
// bypasses.
func (c Client) prepareApproval(ctx context.Context, revision *packagev1alpha1.PackageRevision) ([]*changev1alpha1.Space, error) {
	if !approval.IsPending(revision) || revision.Spec.Approval == nil {
		return nil, nil
	}
	gated, err := c.gatedBy(ctx, revision)
	if err != nil || len(gated) == 0 {
		return nil, err
	}
	enforced := protected(gated)
	if len(enforced) == 0 {
		if revision.Labels[changev1alpha1.OrderLabel] != "" { // the hub holds it until the gate is open
			return nil, nil
		}
		return gated, nil
	}
	if gate.IsPlainClone(revision) {
		fmt.Fprintf(c.Warnings, "Space %s releases its first revision when a ChangeOrder has passed the gate of %s\n", enforced[0].Name, gate.NameStages(gate.StagesOf(enforced)))
		return nil, nil
	}
	stages := gate.StagesOf(enforced)
	revision.Spec.Approval.ForcedStages, revision.Spec.Approval.Spaces = &stages, gate.Clearance(enforced...)
	return gated, nil
}

func (c Client) prepareReleased(ctx context.Context, app *corev1alpha1.Application) ([]*changev1alpha1.Space, error) {
	namespace, name, isReleased := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/")
	if !isReleased {
		return nil, nil
	}
	space := &changev1alpha1.Space{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, space); err != nil {
		return nil, ignoreUnreadable(err)
	}
	return c.prepareEdit(ctx, space, app)
}

// prepareEdit records the user on a gated Space, or on an object that it released.
func (c Client) prepareEdit(ctx context.Context, space *changev1alpha1.Space, edited client.Object) ([]*changev1alpha1.Space, error) {
	if !space.IsGated() {
		return nil, nil
	}
	return []*changev1alpha1.Space{space.DeepCopy()}, c.setChangedBy(ctx, edited)
}

func (c Client) setChangedBy(ctx context.Context, object client.Object) error {
	user, err := packages.Hub{Client: c.WithWatch}.User(ctx)
	if err != nil {
		return err
	}
	object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{
		changev1alpha1.ChangedByAnnotation: user, changev1alpha1.ChangedAtAnnotation: time.Now().UTC().Format(time.RFC3339Nano),
	}))
	return nil
}

// gatedBy returns the gated Spaces of a revision's package.
func (c Client) gatedBy(ctx context.Context, revision *packagev1alpha1.PackageRevision) ([]*changev1alpha1.Space, error) {
	spaces := &changev1alpha1.SpaceList{}
	if err := c.List(ctx, spaces, client.InNamespace(revision.Namespace)); err != nil {
		return nil, ignoreUnreadable(err)
	}
	var gated []*changev1alpha1.Space
	for i := range spaces.Items {
		space := &spaces.Items[i]
		if space.IsGated() && space.Spec.Package == (changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}) {
			gated = append(gated, space)
		}
	}
	return gated, nil
}

// ignoreUnreadable lets users work without access to Spaces. The hub then rejects any unprepared bypass.
func ignoreUnreadable(err error) error {
	if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
		return nil
	}
	return fmt.Errorf("checking for gated stages: %w", err)
}

func protected(spaces []*changev1alpha1.Space) []*changev1alpha1.Space {
	return slices.DeleteFunc(slices.Clone(spaces), func(space *changev1alpha1.Space) bool { return !space.IsProtected() })
}

func (c Client) warn(action string, bypassed []*changev1alpha1.Space) {
	if len(bypassed) == 0 {
		return
	}
	hint := ""
	if protection := bypassed[0].Status.Protection; !protection.Enforced {
		hint = fmt.Sprintf(". To prevent it, set spec.enforceWorkflow in Space %s", protection.Base)
	}
	fmt.Fprintf(c.Warnings, "Warning: %s bypasses the gate of %s, and the hub records that%s\n", action, terminal.Clean(gate.NameStages(gate.StagesOf(bypassed))), hint)
}
