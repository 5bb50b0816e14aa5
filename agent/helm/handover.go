package helm

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/takeover"
	"wheelwright.dev/wheelwright/internal/platform/objectwatch"
)

// maxHeld is how long a step waits for a tool before it restarts, to check whether the object still blocks it.
const maxHeld = 10 * time.Minute

// heldError aborts an operation because another tool still reconciles an object of the release.
type heldError struct {
	*takeover.ActiveError
	object *unstructured.Unstructured
}

func (e *heldError) Error() string {
	return fmt.Sprintf("%s %v", object.KeyOf(e.object), e.ActiveError)
}

// heldSteps are the steps that wait for another tool, by their identity. Each entry removes itself after maxHeld.
type heldSteps struct{ sync.Map }

type heldStep struct {
	*heldError
	watch *objectwatch.Subscription
}

func (h *heldSteps) remove(identity workflow.Identity, step *heldStep) {
	if h.CompareAndDelete(identity, step) {
		step.watch.Cancel()
	}
}

// AwaitsHandover reports whether a Helm step of a change waits for another tool. m may be nil.
func (m *Monitor) AwaitsHandover(component types.UID, changeID string) (waits bool) {
	if m != nil {
		m.helm.held.Range(func(key, _ any) bool {
			identity := key.(workflow.Identity)
			waits = identity.Component.UID == component && identity.ChangeID == changeID
			return !waits
		})
	}
	return waits
}

// advanceReleased calls advance, unless the tool that blocked the step's last attempt still reconciles the object. Each
// attempt may download the chart.
func (h *Helm) advanceReleased(ctx context.Context, request workflow.Request, advance func() (workflow.Outcome, error)) (workflow.Outcome, error) {
	for {
		if remembered, found := h.held.Load(request.Identity); found {
			step := remembered.(*heldStep)
			if err := h.newFinder(request).CheckReleased(ctx, step.object); errors.As(err, new(*takeover.ActiveError)) {
				return workflow.Outcome{Progress: workflow.Progress{Message: step.Error(), RecheckAfter: step.RecheckAfter}}, nil
			}
			h.held.remove(request.Identity, step)
		}
		outcome, err := advance()
		step := &heldStep{}
		if !errors.As(err, &step.heldError) {
			return outcome, err
		}
		if h.monitor != nil { // the check above follows, so no change is missed. If it cannot be watched, RecheckAfter ends the wait.
			step.watch, _ = h.monitor.watcher.Subscribe(ctx, request.Config, step.Source.Resource, client.ObjectKeyFromObject(step.Source.Object),
				func() { h.monitor.enqueue(request.Identity.Component) })
		}
		h.held.Store(request.Identity, step)
		time.AfterFunc(maxHeld, func() { h.held.remove(request.Identity, step) })
	}
}

// newFinder returns a Finder with the agent's permissions, because ServiceAccounts can rarely read the objects of other
// tools.
func (h *Helm) newFinder(request workflow.Request) *takeover.Finder {
	reader := request.Client
	if h.monitor != nil {
		reader = h.monitor.agent.Client
	}
	return takeover.NewFinder(reader, reader.RESTMapper())
}

// checkReleased returns a *heldError if a tool still reconciles one of the objects.
func (o *operation) checkReleased(objects kube.ResourceList) error {
	sources := o.helm.newFinder(o.request)
	for _, info := range objects {
		held := &heldError{object: contentOf(info)}
		if err := sources.CheckReleased(o.ctx, held.object); errors.As(err, &held.ActiveError) {
			return held
		} else if err != nil {
			return fmt.Errorf("%s: %w", keyOf(info), err)
		}
	}
	return nil
}

// checkRecordReleased finds a tool that manages the release before anything is done to it. Flux and Fleet store their marks in the manifest.
func (o *operation) checkRecordReleased(history []*release.Release) error {
	if len(history) == 0 {
		return nil
	}
	last := history[len(history)-1]
	if o.isDeployedByStep(last) || o.checkOwner(last) != nil { // settle reports the owner
		return nil
	}
	objects, err := o.build(last)
	if err != nil {
		return err
	}
	return o.checkReleased(objects)
}

// isDeployedByStep reports whether a step of the Component has finished a revision. The labels are not enough: Helm copies them.
func (o *operation) isDeployedByStep(record *release.Release) bool {
	return record != nil && o.ownedByComponent(record) && record.Labels[cleanLabel] == strconv.Itoa(record.Version)
}

// prepareAdoption records which existing objects the release adopts, and checks that their tools have released them.
func (a adopter) prepareAdoption(existing, added kube.ResourceList) error {
	if err := a.findRecordsElsewhere(existing); err != nil || !a.parameters.TakeOver {
		return err
	}
	if isAdded := keysOf(added).Has; a.isDeployedByStep(a.last) {
		existing = existing.Filter(func(info *resource.Info) bool { return isAdded(keyOf(info)) })
	}
	if a.install != nil && len(existing) > 0 {
		a.install.Atomic = false // the rollback of an install is an uninstall, which would delete what ran before it
	}
	a.adopted = keysOf(existing)
	a.withManagers = keysOf(existing.Filter(func(info *resource.Info) bool { return takeover.Selector(takeover.ByToolOrHelm).Has(contentOf(info)) }))
	return a.checkReleased(existing)
}

// takeFields transfers field ownership from the previous tool, for the adopted objects that were just applied. It
// removes fields that the tool wrote outside of a release and the chart does not render, which no comparison of
// manifests would find.
func (o *operation) takeFields(manifests kube.ResourceList) error {
	for _, manifest := range manifests {
		if !o.withManagers.Has(keyOf(manifest)) {
			continue
		}
		err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
			found, err := o.getLive(cloneAll(kube.ResourceList{manifest}))
			if err != nil || len(found) == 0 {
				return err
			}
			live := contentOf(found[0])
			taken, err := takeover.WithoutUnrendered(live, contentOf(manifest), takeover.ByToolWithoutHelm)
			if err != nil {
				return err
			}
			entries, err := takeover.Transfer(live, takeover.ByToolOrHelm, takeover.Owner{Manager: FieldManager, Operation: metav1.ManagedFieldsOperationUpdate})
			if err != nil {
				return err
			}
			taken.SetManagedFields(entries)
			patch := client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
			return client.IgnoreNotFound(o.request.Client.Patch(o.ctx, taken, patch, client.FieldOwner(FieldManager)))
		})
		if err != nil {
			return fmt.Errorf("taking over the fields of %s: %w", keyOf(manifest), err)
		}
	}
	return nil
}

// heldByTool returns the result of an object whose repair would fight another tool. It is false if the repair may go ahead.
func (c *releaseCheck) heldByTool(ctx context.Context, member *monitoredObject, live, restored *unstructured.Unstructured) (objectResult, bool, error) {
	if live == nil || !takeover.MayBeMarked(live) {
		return objectResult{}, false, nil
	}
	managed := &unstructured.Unstructured{} // live lacks its managed fields
	managed.SetGroupVersionKind(live.GroupVersionKind())
	if err := c.subject.Actor.Client.Get(ctx, client.ObjectKeyFromObject(live), managed); err != nil {
		return objectResult{}, false, client.IgnoreNotFound(err)
	}
	var active *takeover.ActiveError
	_, err := c.monitor.reverts.CheckRepair(ctx, takeover.NewFinder(c.monitor.agent.Client, c.monitor.mapper), managed, restored)
	if !errors.As(err, &active) {
		return objectResult{}, false, err
	}
	return unhealthy(member, active.RecheckAfter, "%v", active), true, nil
}
