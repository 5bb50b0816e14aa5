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

// clearHooks deletes what hooks of a revision made in a try that came to no good end, of those that goes says. The next operation runs them
// again, and Helm makes room only for what has the same name, where the hook's delete policy says so. Else they would pile up, or be in the
// way.
func (o *operation) clearHooks(record *release.Release, goes func(*release.Hook) bool) error {
	var made kube.ResourceList
	for _, hook := range record.Hooks {
		if !hasMade(hook) || isReplaced(hook) || !goes(hook) {
			continue
		}
		objects, err := o.kube.buildStored(hook.Manifest)
		if err != nil {
			return fmt.Errorf("reading hook %s of release %s: %w", hook.Name, o.name(), err)
		}
		live, err := o.present(cloneAll(objects))
		if apierrors.IsForbidden(err) && hook.LastRun.Phase == release.HookPhaseFailed && o.ctx.Err() == nil {
			continue // it is out of the Component's reach, which is why it failed
		}
		if err != nil {
			return err
		}
		if wasInterrupted(hook) && !isWork(hook) {
			objects = live.Filter(func(object *resource.Info) bool { return isSince(object, hook.LastRun.StartedAt.Time) })
		}
		made = append(made, objects...)
	}
	if len(made) == 0 {
		return nil
	}
	if _, errs := o.config.KubeClient.Delete(made); len(errs) > 0 {
		return fmt.Errorf("deleting what hooks of release %s created in the last try: %w", o.name(), errors.Join(errs...))
	}
	if err := o.config.KubeClient.(kube.InterfaceExt).WaitForDelete(made, o.parameters.timeout); err != nil {
		return fmt.Errorf("what hooks of release %s created in the last try is not deleted yet: %w", o.name(), err)
	}
	return nil
}

// hasMade tells whether a hook's object may be there because the hook ran. A Job or Pod may be there though it failed; of other kinds, one
// that failed found somebody else's object in its way.
func hasMade(hook *release.Hook) bool {
	switch {
	case hook.Kind == "CustomResourceDefinition": // with which all objects of its kind would go
		return false
	case isWork(hook):
		return !hook.LastRun.StartedAt.IsZero()
	}
	return hook.LastRun.Phase == release.HookPhaseSucceeded || wasInterrupted(hook)
}

// wasInterrupted tells whether nothing was recorded of the hook after it began. Nobody knows then whether it came to make its object.
func wasInterrupted(hook *release.Hook) bool { return hook.LastRun.Phase == release.HookPhaseRunning }

// isSince tells whether the object was made at that time or later. API servers know the second alone.
func isSince(object *resource.Info, start time.Time) bool {
	accessor, err := meta.Accessor(object.Object)
	return err == nil && !accessor.GetCreationTimestamp().Time.Before(start.Truncate(time.Second))
}

func isWork(hook *release.Hook) bool { return hook.Kind == "Job" || hook.Kind == "Pod" }

// isReplaced tells whether Helm itself makes room for the hook's next object, right before it creates that. Until then the chart may read
// the last one by lookup, for example to keep a password.
func isReplaced(hook *release.Hook) bool {
	return !isForTheTry(hook) && slices.Contains(hook.DeletePolicies, release.HookBeforeHookCreation)
}

// isForTheTry tells whether nobody needs the hook's object once the operation is over.
func isForTheTry(hook *release.Hook) bool {
	return isWork(hook) || slices.Contains(hook.DeletePolicies, release.HookSucceeded)
}

// runsAt gives the hooks of these events.
func runsAt(events ...release.HookEvent) func(*release.Hook) bool {
	return func(hook *release.Hook) bool {
		return slices.ContainsFunc(hook.Events, func(event release.HookEvent) bool { return slices.Contains(events, event) })
	}
}

// goesBeforeUpgrade keeps what an upgrade would not make again, such as a Secret with a generated key that is made before an install.
func (o *operation) goesBeforeUpgrade(hook *release.Hook) bool {
	return isForTheTry(hook) || !o.parameters.DisableHooks && runsAt(release.HookPreUpgrade, release.HookPostUpgrade)(hook)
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

// createHook creates the objects of one hook. It skips a delete hook that can never be created, because nobody can correct a stored one.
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
		o.trace.noteDisruption()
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

func (o *operation) skipHook(why error) {
	ctrl.Log.WithName("helm").Error(why, "Skipping a delete hook that cannot be created", "release", o.name())
	if o.request.Warn != nil {
		o.request.Warn("HookSkipped", fmt.Sprintf("A delete hook of release %s was skipped: %v.", o.name(), why))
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
