package helm

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// unservedRecheck is how often a kind that the cluster does not serve is looked up again. There is nothing to watch.
const unservedRecheck = 10 * time.Second

// releaseCheck is one assessment of one release.
type releaseCheck struct {
	monitor *Monitor
	subject Subject
	release *monitoredRelease
	rules   *assessment.Rules
	// recordsUnchanged asks the API server whether the release is still at the revision that is assessed.
	recordsUnchanged func() (bool, error)
}

// objectResult is the health of one object. The zero value is healthy.
type objectResult struct {
	problem *health.Verdict
	// live is kept only while the object is not healthy.
	live *unstructured.Unstructured
	// workload is set for a healthy object that runs pods.
	workload *health.Workload
	// unassessed is set if the object counts as healthy without a status.
	unassessed bool
	// expired is set for a Job that has ended and is gone.
	expired bool
	// recheckAfter is when the result changes without an event, or 0.
	recheckAfter time.Duration
}

func unhealthy(member *monitoredObject, recheckAfter time.Duration, format string, args ...any) objectResult {
	message := fmt.Sprintf("%s %s.", object.KeyOf(member.stub), fmt.Sprintf(format, args...))
	return objectResult{problem: &health.Verdict{Reason: condition.ReasonUnhealthy, Message: message}, recheckAfter: recheckAfter}
}

// refresh updates the result of an object, unless nothing has changed.
func (c *releaseCheck) refresh(ctx context.Context, member *monitoredObject) error {
	member.repaired = false
	if member.job != nil && c.subject.Runs != nil {
		isKnown, err := c.subject.Runs.Want(ctx, object.KeyOf(member.stub))
		if err != nil {
			return err
		}
		if !isKnown { // the tracker may have been lost
			member.current.Store(false)
		}
	}
	if c.repairs() {
		ignored, err := c.subject.Ignored.With(c.release.autoscalers...).Of(ctx, member.stub)
		if err != nil {
			return err
		}
		if !member.compared || !slices.Equal(ignored, member.ignored) {
			member.ignored, member.repairs = ignored, repairHistory{}
			member.current.Store(false)
		}
	}
	if member.current.Swap(true) && member.result.recheckAfter == 0 {
		return nil
	}
	member.compared = c.repairs()
	err := retry.RetryOnConflict(retry.DefaultRetry, func() (err error) {
		member.result, err = c.assess(ctx, member)
		return err
	})
	if err != nil {
		member.current.Store(false)
		return fmt.Errorf("%s of Helm release %s: %w", object.KeyOf(member.stub), c.release.record.release, err)
	}
	return nil
}

func (c *releaseCheck) repairs() bool {
	return c.subject.Repair && !c.subject.KeepDrift && c.release.correctsDrift()
}

func (c *releaseCheck) assess(ctx context.Context, member *monitoredObject) (objectResult, error) {
	member.resourceVersion = ""
	err := c.watch(ctx, member)
	if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
		return unhealthy(member, unservedRecheck, "is missing, because the cluster does not serve its kind"), nil
	}
	if err != nil {
		return objectResult{}, fmt.Errorf("watching it: %w", err)
	}
	live, err := c.read(ctx, member)
	if err != nil {
		return objectResult{}, err
	}
	if live != nil {
		member.resourceVersion = live.GetResourceVersion()
		// Anyone who can write Secrets can forge an unsigned record, which must not reveal other objects.
		owner := releaseOf(live)
		if own := owner == c.release.ref.String(); !own && !c.release.trusted {
			live = nil
		} else if !own && owner != "" {
			return unhealthy(member, 0, "was taken over by Helm release %s", owner), nil
		}
	}
	if member.job != nil && c.subject.Runs != nil {
		return c.assessJob(ctx, member, live)
	}
	if c.repairs() && member.job == nil {
		return c.repair(ctx, member, live)
	}
	return c.assessLive(ctx, member, live)
}

// watch must precede read, so that no change is missed.
func (c *releaseCheck) watch(ctx context.Context, member *monitoredObject) error {
	if member.watch.Active() {
		return nil
	}
	monitor, component, kind := c.monitor, c.subject.Component, member.stub.GroupVersionKind()
	mapping, err := monitor.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) { // an upgrade of the cluster may have removed the version in the manifest
		mapping, err = monitor.mapper.RESTMapping(kind.GroupKind())
	}
	if err != nil {
		return err
	}
	member.stub.SetGroupVersionKind(mapping.GroupVersionKind)
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		member.stub.SetNamespace("")
	}
	member.watch, err = monitor.watcher.Subscribe(ctx, c.subject.Actor.Config, mapping.Resource, client.ObjectKeyFromObject(member.stub), func() {
		member.current.Store(false)
		monitor.enqueue(component)
	})
	return err
}

// read returns nil if the object does not exist.
func (c *releaseCheck) read(ctx context.Context, member *monitoredObject) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(member.stub.GroupVersionKind())
	if err := c.subject.Actor.Client.Get(ctx, client.ObjectKeyFromObject(member.stub), live); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	live.SetManagedFields(nil)
	return live, nil
}

// assessLive applies the same rules as for outputs without a health expression.
func (c *releaseCheck) assessLive(ctx context.Context, member *monitoredObject, live *unstructured.Unstructured) (objectResult, error) {
	if live == nil && c.release.record.correctDrift && !c.release.trusted {
		return unhealthy(member, 0, "is missing, and is not restored because this agent did not sign the release: check it and run wheel migrate helm-releases"), nil
	}
	if live == nil {
		return unhealthy(member, 0, "is missing"), nil
	}
	obj := health.Object{Output: cue.Output{Object: live}, Live: live}
	if err := c.monitor.inspector.Inspect(ctx, c.rules, &obj); err != nil {
		return objectResult{}, err
	}
	verdict, err := health.JudgeSome([]health.Object{obj})
	if err != nil || verdict.Healthy {
		return objectResult{workload: health.WorkloadOf(obj), unassessed: len(verdict.Unassessed) > 0}, err
	}
	return objectResult{problem: &verdict, live: live, recheckAfter: verdict.RecheckAfter}, nil
}
