package helm

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/cli-runtime/pkg/resource"

	"wheelwright.dev/wheelwright/internal/component/helmrecord"
)

// maxNamed bounds the objects that a message names.
const maxNamed = 5

// cleanLabel marks a revision after the leftovers of earlier ones are pruned. Its value is the revision number, since
// Helm copies labels to later records.
const cleanLabel = helmrecord.CleanLabel

// deployedOnce are the states of revisions that Helm has finished.
var deployedOnce = []release.Status{release.StatusDeployed, release.StatusSuperseded, release.StatusUninstalled}

// uninstall removes the release, and its history once all objects are gone. A missing release is not an error.
func (o *operation) uninstall() (map[string]any, error) {
	history, err := o.history()
	if err != nil {
		return nil, err
	}
	returns := map[string]any{"releaseName": o.parameters.Release, "namespace": o.request.Identity.Component.Namespace}
	if len(history) == 0 {
		return returns, nil
	}
	last := history[len(history)-1]
	if err := o.checkOwner(last); err != nil {
		return nil, err
	}
	if err := o.checkNotInherited(); err != nil {
		return nil, err
	}
	if err := o.useTargetOf(last); err != nil {
		return nil, err
	}
	o.cleanUpTests(history)
	defer o.journalRemaining(history)
	if last.Info.Status != release.StatusUninstalled {
		if err := o.clearHooks(last, runsAt(release.HookPreDelete, release.HookPostDelete)); err != nil {
			return nil, err
		}
		// Keep the history until the objects are gone, since it is the only list of them.
		if err := o.runUninstall(true); err != nil {
			return nil, err
		}
	}
	// Helm deletes only the objects of the newest record, and marks the release as uninstalled even if its wait for
	// them fails.
	remaining, err := o.deleteObjects(history, nil)
	if err != nil {
		return nil, err
	}
	if err := o.config.KubeClient.(kube.InterfaceExt).WaitForDelete(remaining, o.parameters.timeout); err != nil {
		return nil, fmt.Errorf("objects of release %s are still there: %w", o.name(), err)
	}
	if err := o.handOverSpared(nil); err != nil {
		return nil, err
	}
	if o.parameters.KeepHistory {
		return returns, nil
	}
	return returns, o.runUninstall(false)
}

func (o *operation) runUninstall(keepHistory bool) error {
	uninstall := action.NewUninstall(o.config)
	uninstall.KeepHistory = keepHistory
	uninstall.Timeout, uninstall.Wait = o.parameters.timeout, true
	uninstall.DisableHooks = o.parameters.DisableHooks
	uninstall.Description = o.description()
	o.uninstalling, o.deleteError = true, nil
	defer func() { o.uninstalling = false }()
	if _, err := uninstall.Run(o.parameters.Release); err != nil {
		if o.deleteError != nil && !strings.Contains(err.Error(), o.deleteError.Error()) { // Helm only logs why it failed to delete
			err = fmt.Errorf("%w: %w", err, o.deleteError)
		}
		return fmt.Errorf("release %s: %w", o.name(), err)
	}
	return nil
}

// deleteObjects deletes and returns the release's objects that are not in except.
func (o *operation) deleteObjects(history []*release.Release, except kube.ResourceList) (kube.ResourceList, error) {
	objects, err := o.objectsOf(history, except)
	if err != nil || len(objects) == 0 {
		return nil, err
	}
	if _, errs := o.config.KubeClient.Delete(objects); len(errs) > 0 {
		return nil, fmt.Errorf("deleting the objects of release %s: %w", o.name(), errors.Join(errs...))
	}
	return objects, nil
}

// objectsOf returns the release's objects that are not in except, from the newest clean revision onward. It also stops
// at a deployed foreign revision: Helm has already pruned its predecessors, and the Component may not be allowed to
// read their objects.
func (o *operation) objectsOf(history []*release.Release, except kube.ResourceList) (kube.ResourceList, error) {
	found := except
	for _, record := range slices.Backward(history) {
		objects, err := o.build(record)
		if err != nil {
			return nil, err
		}
		found = append(found, objects.Difference(found)...) // the newest manifest decides the keep policy
		if record.Labels[cleanLabel] == strconv.Itoa(record.Version) || !o.ownedByComponent(record) && slices.Contains(deployedOnce, record.Info.Status) {
			break
		}
	}
	return o.ownedObjects(found[len(except):])
}

func (o *operation) build(record *release.Release) (kube.ResourceList, error) {
	objects, err := o.kube.buildStored(record.Manifest)
	if err != nil {
		return nil, fmt.Errorf("reading the objects of release %s: %w", o.name(), err)
	}
	return objects, nil
}

// ownedObjects returns the objects that exist, have no keep policy, and carry the release's ownership metadata. Others
// may have reused the name of an object that the release dropped.
func (o *operation) ownedObjects(objects kube.ResourceList) (kube.ResourceList, error) {
	found, err := o.getLive(objects.Filter(isPrunable))
	return found.Filter(func(object *resource.Info) bool {
		return releaseOf(contentOf(object)) == o.name() &&
			isPrunable(object) // a user may have annotated the live object
	}), err
}

// getLive refreshes the objects from the API server, and returns those that exist.
func (o *operation) getLive(objects kube.ResourceList) (kube.ResourceList, error) {
	var found kube.ResourceList
	for _, object := range objects {
		err := object.Get()
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("reading %s of release %s: %w", object.ObjectName(), o.name(), err)
		}
		found = append(found, object)
	}
	return found, nil
}

func isPrunable(object *resource.Info) bool {
	return annotationsOf(object)[kube.ResourcePolicyAnno] != kube.KeepPolicy
}

func annotationsOf(object *resource.Info) map[string]string {
	accessor, err := meta.Accessor(object.Object)
	if err != nil {
		return nil
	}
	return accessor.GetAnnotations()
}

// journalRemaining adds the names of the objects that are still terminating to the journal.
func (o *operation) journalRemaining(history []*release.Release) {
	if o.journal.read() != waitingForDeletion {
		return
	}
	remaining, err := o.objectsOf(history, nil)
	if remaining = remaining.Filter(func(object *resource.Info) bool { return !o.isSpared(object) }); err != nil || len(remaining) == 0 {
		return
	}
	var names []string
	for _, object := range remaining[:min(len(remaining), maxNamed)] {
		names = append(names, object.Mapping.GroupVersionKind.Kind+" "+object.Name)
	}
	o.journal.write(fmt.Sprintf("waiting for %s to be deleted", strings.Join(names, ", ")))
}
