package helm

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"
	ctrl "sigs.k8s.io/controller-runtime"
)

// The lengths of a name that the API server generates, and of its suffix.
const maxGeneratedName, generatedSuffix = 63, 5

// clearHooks deletes the objects that the selected hooks created in a failed or interrupted attempt. The next operation
// reruns the hooks, and Helm deletes an old object only if the name matches and the delete policy allows it. Leftovers
// would pile up or conflict.
func (o *operation) clearHooks(record *release.Release, selected func(*release.Hook) bool) error {
	var created kube.ResourceList
	for _, hook := range record.Hooks {
		if !mayHaveCreated(hook) || isReplaced(hook) || !selected(hook) {
			continue
		}
		objects, err := o.kube.buildStored(hook.Manifest)
		if err != nil {
			return fmt.Errorf("reading hook %s of release %s: %w", hook.Name, o.name(), err)
		}
		live, err := o.getLive(cloneAll(objects))
		if apierrors.IsForbidden(err) && hook.LastRun.Phase == release.HookPhaseFailed && o.ctx.Err() == nil {
			continue // the hook failed because the Component has no access to it
		}
		if err != nil {
			return err
		}
		if wasInterrupted(hook) && !isJobOrPod(hook) {
			objects = live.Filter(func(object *resource.Info) bool { return createdSince(object, hook.LastRun.StartedAt.Time) })
		}
		created = append(created, objects...)
	}
	if len(created) == 0 {
		return nil
	}
	if _, errs := o.config.KubeClient.Delete(created); len(errs) > 0 {
		return fmt.Errorf("deleting the leftover hook objects of release %s: %w", o.name(), errors.Join(errs...))
	}
	if err := o.config.KubeClient.(kube.InterfaceExt).WaitForDelete(created, o.parameters.timeout); err != nil {
		return fmt.Errorf("the leftover hook objects of release %s are not deleted yet: %w", o.name(), err)
	}
	return nil
}

// mayHaveCreated reports whether a hook may have created its object. A failed Job or Pod may exist; for other kinds, a
// failure means that a foreign object had the name.
func mayHaveCreated(hook *release.Hook) bool {
	switch {
	case hook.Kind == "CustomResourceDefinition": // deleting it would delete all of its custom resources
		return false
	case isJobOrPod(hook):
		return !hook.LastRun.StartedAt.IsZero()
	}
	return hook.LastRun.Phase == release.HookPhaseSucceeded || wasInterrupted(hook)
}

// wasInterrupted reports whether a hook started but has no result. It may or may not have created its object.
func wasInterrupted(hook *release.Hook) bool { return hook.LastRun.Phase == release.HookPhaseRunning }

// createdSince reports whether the object was created at or after start. Timestamps have a precision of one second.
func createdSince(object *resource.Info, start time.Time) bool {
	accessor, err := meta.Accessor(object.Object)
	return err == nil && !accessor.GetCreationTimestamp().Time.Before(start.Truncate(time.Second))
}

func isJobOrPod(hook *release.Hook) bool { return hook.Kind == "Job" || hook.Kind == "Pod" }

// isReplaced reports whether Helm deletes the hook's old object itself, just before it recreates it. Until then the
// chart may read it with lookup, for example to keep a password.
func isReplaced(hook *release.Hook) bool {
	return !isTransient(hook) && slices.Contains(hook.DeletePolicies, release.HookBeforeHookCreation)
}

// isTransient reports whether the hook's object is unneeded after the operation.
func isTransient(hook *release.Hook) bool {
	return isJobOrPod(hook) || slices.Contains(hook.DeletePolicies, release.HookSucceeded)
}

// runsAt returns a predicate that matches the hooks of these events.
func runsAt(events ...release.HookEvent) func(*release.Hook) bool {
	return func(hook *release.Hook) bool {
		return slices.ContainsFunc(hook.Events, func(event release.HookEvent) bool { return slices.Contains(events, event) })
	}
}

// isClearedBeforeUpgrade excludes hooks that an upgrade would not recreate, such as a pre-install Secret with a
// generated key.
func (o *operation) isClearedBeforeUpgrade(hook *release.Hook) bool {
	return isTransient(hook) || !o.parameters.DisableHooks && runsAt(release.HookPreUpgrade, release.HookPostUpgrade)(hook)
}

func isHook(object *resource.Info) bool { return annotationsOf(object)[release.HookAnnotation] != "" }

// nameHook names a hook that has only a generateName. Helm does not record the name that the API server would choose, and then cannot
// delete the object. This name follows from the manifest, so a later operation finds it too.
func nameHook(hook *unstructured.Unstructured, releaseName string) {
	if hook.GetName() != "" || hook.GetGenerateName() == "" || hook.GetAnnotations()[release.HookAnnotation] == "" {
		return
	}
	// A stored hook can be read in another API version, and only Helm's client fills in the namespace.
	content, _ := json.Marshal([]any{releaseName, hook.GetAnnotations(), hook.GetLabels(), hook.Object["spec"], hook.Object["data"]}) // it was decoded from JSON
	prefix := hook.GetGenerateName()
	hook.SetName(prefix[:min(len(prefix), maxGeneratedName-generatedSuffix)] + shortHash(content)[:generatedSuffix])
}

// createHook creates the objects of one hook. It skips a delete hook that can never be created, because a stored hook cannot be fixed.
func (c *kubeClient) createHook(objects kube.ResourceList) (*kube.Result, error) {
	o := c.operation
	// Whatever its delete policy, a hook with a generateName does not expect its last run to be in the way.
	if generated := objects.Filter(func(object *resource.Info) bool { return contentOf(object).GetGenerateName() != "" }); len(generated) > 0 {
		if _, errs := c.Delete(generated); len(errs) > 0 {
			return nil, errors.Join(errs...)
		}
		if err := c.WaitForDelete(generated, o.parameters.timeout); err != nil {
			return nil, err
		}
	}
	result, err := c.Client.Create(objects)
	switch {
	case o.uninstalling && isMalformed(err):
		o.skipHook(fmt.Errorf("the API server rejects %s as invalid", keyOf(objects[0])))
		c.skippedHooks = append(c.skippedHooks, objects...)
		return &kube.Result{}, nil
	case !isRejected(err): // after a timeout or a lost connection, it may be running
		o.trace.markDisruptive()
	}
	return result, err
}

// WatchUntilReady waits for the hooks that were created.
func (c *kubeClient) WatchUntilReady(objects kube.ResourceList, timeout time.Duration) error {
	if objects = objects.Difference(c.skippedHooks); len(objects) == 0 {
		return nil
	}
	if c.operation.testDeadline.IsZero() {
		return c.Client.WatchUntilReady(objects, timeout)
	}
	for _, test := range objects {
		if err := c.operation.awaitTest(test); err != nil {
			return err
		}
	}
	return nil
}

func (o *operation) skipHook(cause error) {
	ctrl.Log.WithName("helm").Error(cause, "Skipping a delete hook that cannot be created", "release", o.name())
	if o.request.Warn != nil {
		o.request.Warn("HookSkipped", fmt.Sprintf("A delete hook of release %s was skipped: %v.", o.name(), cause))
	}
}

// isRejected reports whether the API server refused a request without acting on it.
func isRejected(err error) bool {
	var status apierrors.APIStatus
	return errors.As(err, &status) && status.Status().Code < http.StatusInternalServerError
}

// isMalformed reports whether an object does not fit the schema of its kind. The denial of a policy, which can be lifted, names no field.
func isMalformed(err error) bool {
	var failure apierrors.APIStatus
	if !errors.As(err, &failure) {
		return false
	}
	status := failure.Status()
	if status.Reason == metav1.StatusReasonBadRequest {
		return strings.Contains(status.Message, "cannot be handled as")
	}
	return status.Reason == metav1.StatusReasonInvalid && status.Details != nil &&
		slices.ContainsFunc(status.Details.Causes, func(cause metav1.StatusCause) bool { return cause.Field != "" })
}
