package changes

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/order"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Hub works on the ChangeOrders and Spaces in a namespace of the hub.
type Hub struct {
	packages.Hub
	// DryRun makes every write a server-side dry run.
	DryRun bool
}

// Order returns a ChangeOrder.
func (h Hub) Order(ctx context.Context, name string) (*v1alpha1.ChangeOrder, error) {
	found := &v1alpha1.ChangeOrder{}
	return found, kinds.ChangeOrder.Get(ctx, h.Client, h.key(name), found)
}

// Space returns a Space.
func (h Hub) Space(ctx context.Context, name string) (*v1alpha1.Space, error) {
	found := &v1alpha1.Space{}
	return found, kinds.Space.Get(ctx, h.Client, h.key(name), found)
}

func (h Hub) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: h.Namespace, Name: name}
}

// Facts gathers the input for gate decisions about an order.
func (h Hub) Facts(ctx context.Context, changeOrder *v1alpha1.ChangeOrder) (gate.Facts, error) {
	return order.Gather(ctx, withoutWindows{h.Client}, changeOrder, time.Now())
}

// withoutWindows treats a forbidden list of ChangeWindows as empty, since they are fleet-wide. The hub still enforces
// them.
type withoutWindows struct{ client.Reader }

// List implements client.Reader.
func (r withoutWindows) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	err := r.Reader.List(ctx, list, options...)
	if _, ok := list.(*v1alpha1.ChangeWindowList); ok && apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// Plan accepts an order as the hub would, without storing anything.
func (h Hub) Plan(ctx context.Context, changeOrder *v1alpha1.ChangeOrder) (*v1alpha1.ChangeOrder, error) {
	facts, err := h.Facts(ctx, changeOrder)
	if err != nil {
		return nil, err
	}
	pinned, err := order.Pin(ctx, h.Client, facts)
	if err != nil {
		return nil, err
	}
	status, err := gate.Accept(facts, pinned)
	if err != nil {
		return nil, err
	}
	planned := changeOrder.DeepCopy()
	planned.Status = *status
	return h.Decide(ctx, planned)
}

// Decide returns the order with the status that the hub would compute for it.
func (h Hub) Decide(ctx context.Context, changeOrder *v1alpha1.ChangeOrder) (*v1alpha1.ChangeOrder, error) {
	facts, err := h.Facts(ctx, changeOrder)
	if err != nil || changeOrder.Status.Workflow == nil {
		return changeOrder, err
	}
	decision := gate.Decide(facts)
	decided := changeOrder.DeepCopy()
	decided.Status = decision.Status(facts)
	return decided, nil
}

// Create creates an order, and waits until the hub has planned it.
func (h Hub) Create(ctx context.Context, changeOrder *v1alpha1.ChangeOrder) (*v1alpha1.ChangeOrder, error) {
	if h.DryRun {
		if err := h.Client.Create(ctx, changeOrder.DeepCopy(), client.DryRunAll); err != nil {
			return nil, fmt.Errorf("creating ChangeOrder %s: %w", changeOrder.Name, err)
		}
		return h.Plan(ctx, changeOrder)
	}
	if err := h.Client.Create(ctx, changeOrder); err != nil {
		return nil, fmt.Errorf("creating ChangeOrder %s: %w", changeOrder.Name, err)
	}
	planned, err := h.Await(ctx, changeOrder, func(current *v1alpha1.ChangeOrder) bool {
		return current.Status.Phase != "" && current.Status.ObservedGeneration >= changeOrder.Generation
	})
	if err != nil {
		err = h.Demote(ctx, changeOrder, err)
	}
	return planned, err
}

// Change updates an order's spec, with retries on conflict, and waits for the hub to observe it. An approval or
// promotion is effective once stored, so a timeout is not an error for these.
func (h Hub) Change(ctx context.Context, name string, mutate func(*v1alpha1.ChangeOrder) error) (*v1alpha1.ChangeOrder, error) {
	var before, next *v1alpha1.ChangeOrder
	var options []client.PatchOption
	if h.DryRun {
		options = append(options, client.DryRunAll)
	}
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() (err error) {
		if before, err = h.Order(ctx, name); err != nil {
			return err
		}
		next = before.DeepCopy()
		if err := mutate(next); err != nil {
			return err
		}
		return h.Client.Patch(ctx, next, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), options...)
	})
	if err != nil {
		return nil, fmt.Errorf("changing ChangeOrder %s: %w", name, err)
	}
	if h.DryRun {
		return h.Decide(ctx, next)
	}
	seen, err := h.Await(ctx, next, func(current *v1alpha1.ChangeOrder) bool {
		return current.Status.ObservedGeneration >= next.Generation || current.Status.Phase.HasEnded()
	})
	if err != nil && advances(before.Spec, next.Spec) {
		return next, nil
	}
	return seen, err
}

// Await watches an order until done returns true.
func (h Hub) Await(ctx context.Context, changeOrder *v1alpha1.ChangeOrder, done func(*v1alpha1.ChangeOrder) bool) (*v1alpha1.ChangeOrder, error) {
	latest, errDone := changeOrder, errors.New("done")
	err := h.Follow(ctx, changeOrder.Name, func(current *v1alpha1.ChangeOrder) error {
		if latest = current; done(current) {
			return errDone
		}
		return nil
	})
	if ctx.Err() != nil {
		return latest, fmt.Errorf("ChangeOrder %s: %s (%w)", changeOrder.Name, Message(latest), ctx.Err())
	}
	if !errors.Is(err, errDone) {
		return nil, err
	}
	return latest, nil
}

// Follow calls notify with the current order and after each change.
func (h Hub) Follow(ctx context.Context, name string, notify func(*v1alpha1.ChangeOrder) error) error {
	return kinds.Follow(ctx, kinds.ChangeOrder, h.Client, h.key(name), notify)
}

// Message returns the message of the order's Ready condition.
func Message(changeOrder *v1alpha1.ChangeOrder) string {
	ready := meta.FindStatusCondition(changeOrder.Status.Conditions, condition.Ready)
	if ready == nil || ready.ObservedGeneration < changeOrder.Generation && !changeOrder.Status.Phase.HasEnded() {
		return "the hub has not processed it yet"
	}
	return ready.Message
}

// IsComplete reports whether the order is Ready.
func IsComplete(changeOrder *v1alpha1.ChangeOrder) bool {
	return meta.IsStatusConditionPresentAndEqual(changeOrder.Status.Conditions, condition.Ready, metav1.ConditionTrue)
}
