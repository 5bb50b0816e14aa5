package operations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/internal/component/action"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// PlanUninstall returns the objects to delete. It fails if the hub would reject the deletion or recreate them.
func (o Operator) PlanUninstall(ctx context.Context, subject Subject) (*Target, error) {
	if subject.Kind == KindComponent {
		return nil, errors.New("a Component cannot be uninstalled alone: remove it from its Application, or name the Space or the Application")
	}
	target, err := subject.FindOwner(ctx, o.Client, o.Namespace)
	if err != nil {
		return nil, err
	}
	if space := target.Space(); space != nil {
		if subject.Kind == KindApplication || space.Name != subject.Name || space.Namespace != o.Namespace {
			return nil, fmt.Errorf("Space %s releases Application %s, and would create it again: to remove all that it releases, run %s",
				space.Name, subject.Name, command("uninstall", space))
		}
		if err := o.checkStaysDeleted(ctx, target); err != nil {
			return nil, err
		}
	}
	return target, o.deleteAll(ctx, target, true)
}

func (o Operator) checkStaysDeleted(ctx context.Context, target *Target) error {
	space := target.Space()
	if base := target.neighbors[space.Owner()]; base != nil && base.DeletionTimestamp == nil {
		for _, stage := range base.TargetedStages() {
			if base.VariantName(stage.Name) == space.Name {
				return fmt.Errorf("Space %s would create %s again: first remove the stage %s from its spec.workflow, or remove all stages with %s",
					base.Name, space.Name, stage.Name, command("uninstall", base))
			}
		}
	}
	for _, member := range target.Spaces {
		namespace, name, isApplied := strings.Cut(member.Annotations[changev1alpha1.AppliedByAnnotation], "/")
		if !isApplied || member.DeletionTimestamp != nil || namespace == member.Namespace && name == member.Name {
			continue
		}
		if err := o.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &changev1alpha1.Space{}); !apierrors.IsNotFound(err) {
			return fmt.Errorf("Space %s/%s applies Space %s from git, and would create it again: remove it there, and confirm that with wheel rollout confirm space %[2]s -n %[1]s",
				namespace, name, member.Name)
		}
	}
	return nil
}

// deleteAll deletes the Application, or the Spaces. The hub itself deletes the variants of stages, and what Spaces have released.
func (o Operator) deleteAll(ctx context.Context, target *Target, dryRun bool) error {
	hubClient := client.Client(o.Client)
	if dryRun {
		hubClient = client.NewDryRunClient(hubClient)
	}
	if target.Space() == nil {
		app := &target.Applications[0]
		if err := hubClient.Delete(ctx, app.DeepCopy(), client.Preconditions{UID: &app.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting Application %s: %w", app.Name, err)
		}
		return nil
	}
	for _, space := range target.Spaces { // upstreams first, so that they stop promoting to their variants
		if space.DeletionTimestamp != nil || space != target.Space() && space.Owner() != "" {
			continue
		}
		if err := o.deleteSpace(ctx, hubClient, space, dryRun); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting Space %s: %w", space.Name, err)
		}
	}
	return nil
}

func (o Operator) deleteSpace(ctx context.Context, hubClient client.Client, space *changev1alpha1.Space, dryRun bool) error {
	protection := space.Status.Protection
	if protection != nil && (protection.Gated || protection.Base == space.Name) { // the hub records its deletion
		signed := space.DeepCopy()
		if err := o.annotateAuthor(ctx, signed); err != nil {
			return err
		}
		// Under an enforced workflow, the annotation needs the same verbs as the deletion, whose dry run would fail without it.
		if err := hubClient.Patch(ctx, signed, client.MergeFrom(space)); err != nil || dryRun && protection.Enforced {
			return err
		}
	}
	return hubClient.Delete(ctx, space.DeepCopy(), client.Preconditions{UID: &space.UID})
}

// Uninstall deletes what PlanUninstall returned.
func (o Operator) Uninstall(ctx context.Context, target *Target) error {
	return o.deleteAll(ctx, target, false)
}

// AwaitUninstall waits until the target is gone from the hub, and so from its clusters. It passes each new state to
// show. If ctx expires, the error describes what remains.
func (o Operator) AwaitUninstall(ctx context.Context, target *Target, show func(lines ...string)) error {
	// Any Application can hold up the others, so they are watched together.
	watchCtx, stop := context.WithCancel(ctx)
	defer stop()
	type stateUpdate struct {
		index int
		state string
		err   error
	}
	updates, states := make(chan stateUpdate), make([]string, len(target.Applications)+len(target.Spaces))
	follow := func(index int, run func(report func(string)) error) {
		send := func(update stateUpdate) {
			select {
			case updates <- update:
			case <-watchCtx.Done():
			}
		}
		send(stateUpdate{index: index, err: run(func(state string) { send(stateUpdate{index: index, state: state}) })})
	}
	for i := range target.Applications {
		go follow(i, func(report func(string)) error {
			return awaitGone(watchCtx, o.Client, kinds.Application, &target.Applications[i], func(app *corev1alpha1.Application) {
				if app.DeletionTimestamp != nil {
					report(describeRemoval(app))
				}
			})
		})
	}
	for i, space := range target.Spaces {
		go follow(len(target.Applications)+i, func(report func(string)) error {
			return awaitGone(watchCtx, o.Client, kinds.Space, space, func(space *changev1alpha1.Space) {
				if space.DeletionTimestamp != nil {
					report(why.ExplainSpace(space).Because)
				}
			})
		})
	}
	current := func() string { return cmp.Or(states...) }
	for remaining := len(states); remaining > 0; {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w, and the hub continues the removal. %s", ctx.Err(), cmp.Or(current(), "It has not begun yet."))
		case update := <-updates:
			if update.err != nil && ctx.Err() != nil {
				continue
			} else if update.err != nil {
				return update.err
			}
			if states[update.index] = update.state; update.state == "" {
				remaining--
			}
			// A Space's state only repeats its Applications' states.
			if shown := slices.DeleteFunc(slices.Clone(states[:len(target.Applications)]), func(state string) bool { return state == "" }); len(shown) > 0 {
				show(shown...)
			} else if len(target.Applications) == 0 && current() != "" {
				show(current())
			}
		}
	}
	return nil
}

// describeRemoval explains what a deleted Application waits for. A wait for an action does not abort the uninstall,
// because the cluster may have reported it before the deletion began.
func describeRemoval(app *corev1alpha1.Application) string {
	app.Status.DriftPause = nil
	state := why.FromHub(app).Because
	if index := slices.IndexFunc(app.Status.AwaitingAction, func(waiting corev1alpha1.AwaitingClusters) bool { return waiting.Deleting }); index >= 0 {
		state += " " + action.Describe(app.Status.AwaitingAction[index])
	}
	return state
}

// awaitGone calls observe with each state of an object until it is gone.
func awaitGone[T any](ctx context.Context, hubClient client.WithWatch, kind kinds.Kind, object client.Object, observe func(*T)) error {
	key, errGone := client.ObjectKeyFromObject(object), errors.New("gone")
	handle := func(event watch.EventType, found *unstructured.Unstructured) error {
		if event == watch.Deleted || found.GetUID() != object.GetUID() {
			return errGone
		}
		current := new(T)
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(found.Object, current); err != nil {
			return err
		}
		observe(current)
		return nil
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := hubClient.List(ctx, list, client.InNamespace(key.Namespace), client.MatchingFields{metav1.ObjectNameField: key.Name}); err != nil || len(list.Items) == 0 {
		return err
	}
	err := handle(watch.Modified, &list.Items[0])
	if err == nil {
		err = kind.Watch(ctx, hubClient, key, list.GetResourceVersion(), handle)
	}
	switch {
	case errors.Is(err, errGone):
		return nil
	case err == nil:
		return fmt.Errorf("the watch of %s %s has ended", kind.Kind, key.Name)
	}
	return err
}
