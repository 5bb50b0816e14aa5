package helm

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"helm.sh/helm/v3/pkg/kube"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/drift"
	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// kubeClient adjusts what Helm writes to the cluster. Unlike a post-renderer, it also covers rollbacks and uninstalls, and the
// stored manifest stays as it was rendered and patched.
type kubeClient struct {
	*kube.Client
	operation *operation
	// updated is set after the first update. A second one in the same operation is a rollback.
	updated bool
	// skippedHooks are the delete hooks that the API server rejected as invalid.
	skippedHooks kube.ResourceList
}

func (c *kubeClient) Create(objects kube.ResourceList) (*kube.Result, error) {
	if len(objects) == 0 && c.operation.uninstalling {
		c.operation.skipHook(errors.New("it has no name, its target namespace is gone, or the cluster does not serve its kind"))
		return &kube.Result{}, nil
	}
	c.annotateCRDs(objects)
	c.markStorage(objects)
	if len(objects) > 0 { // a hook object that was spared still exists
		var err error
		objects, err = c.withoutStartedJobs(nil, objects.Filter(func(object *resource.Info) bool { return !c.operation.isSpared(object) }))
		if err != nil || len(objects) == 0 {
			return &kube.Result{}, err
		}
	}
	if slices.ContainsFunc(objects, isHook) {
		return c.createHook(objects)
	}
	c.operation.beforeWrite()
	return c.Client.Create(objects)
}

func (c *kubeClient) Update(original, target kube.ResourceList, force bool) (*kube.Result, error) {
	return c.update(c.Client.Update, original, target, force)
}

func (c *kubeClient) UpdateThreeWayMerge(original, target kube.ResourceList, force bool) (*kube.Result, error) {
	return c.update(c.Client.UpdateThreeWayMerge, original, target, force)
}

type updateFunc func(original, target kube.ResourceList, force bool) (*kube.Result, error)

// update never returns a nil result, because Helm reads it after an error too.
func (c *kubeClient) update(update updateFunc, original, target kube.ResourceList, force bool) (*kube.Result, error) {
	o := c.operation
	isRollback := c.updated || o.source == nil
	c.updated = true
	c.annotateCRDs(target)
	c.markStorage(target)
	dropped := original.Difference(target)
	target, err := c.withoutNewerCRDs(target, isRollback)
	if err == nil {
		target, err = c.withoutStartedJobs(original, target)
	}
	if err != nil {
		return &kube.Result{}, err
	}
	o.beforeWrite()
	if isRollback { // Helm rejects an existing object that the last revision lacks, such as one that was spared
		target = target.Difference(target.Filter(isConverted)) // their fields may mean nothing in the served version
		original = append(original.Intersect(target), cloneAll(target.Difference(original))...)
	} else {
		original = original.Intersect(target)
	}
	o.reads.start(o.ctx, target.Intersect(original))
	defer o.reads.stop()
	if err = c.keepGenerations(original, target); err == nil && !isRollback {
		err = c.revertFailed(target)
	}
	if err != nil {
		return &kube.Result{}, err
	}
	if err := c.preserveIgnored(slices.Concat(dropped, original), target); err != nil { // a dropped autoscaler counts too
		return &kube.Result{}, err
	}
	manifests := cloneAll(target) // an update replaces the objects in its list with the live ones
	result, err := c.recreating(update, isRollback)(original, target, force)
	if err == nil && !isRollback {
		err = o.takeFields(manifests)
	}
	if err != nil || len(dropped) == 0 {
		return result, err
	}
	if !isRollback {
		defer o.spareUsed(target)()
	}
	return result, c.deleteDropped(dropped)
}

// deleteDropped replaces the deletions in Helm's update, which cannot be intercepted. As in Helm, a failed deletion
// does not fail the upgrade here: finish retries and reports it.
func (c *kubeClient) deleteDropped(dropped kube.ResourceList) error {
	live, err := c.operation.getLive(cloneAll(dropped))
	if err != nil {
		return err
	}
	if _, errs := c.Delete(live.Filter(isPrunable)); len(errs) > 0 {
		c.Log("Failed to delete objects: %v", errors.Join(errs...))
	}
	return nil
}

// revertFailed removes the fields that only a failed revision set. Helm compares with the last deployed revision, and would keep them.
func (c *kubeClient) revertFailed(target kube.ResourceList) error {
	if c.operation.failed == nil {
		return nil
	}
	failed, err := c.operation.build(c.operation.failed)
	if err != nil {
		return err
	}
	// Both a read and an update replace the objects in their list with the live ones.
	existing, err := c.operation.getLive(cloneAll(target.Intersect(failed)))
	if err != nil {
		return err
	}
	target = cloneAll(target)
	if err := c.preserveIgnored(failed, target); err != nil {
		return err
	}
	failed, target = failed.Intersect(existing), target.Intersect(existing)
	for _, object := range failed { // a three-way merge refuses to compare different versions
		contentOf(object).SetAPIVersion(contentOf(target.Get(object)).GetAPIVersion())
	}
	_, err = c.recreating(c.Client.UpdateThreeWayMerge, false)(failed, target, false)
	return err
}

// preserveIgnored sets ignored fields to their live values on both sides of Helm's comparison, so that its patch omits
// them. It also keeps entries that platforms and controllers have added.
func (c *kubeClient) preserveIgnored(original, target kube.ResourceList) error {
	o := c.operation
	before, after := ignore.Fields{}.With(contentsOf(original)...), o.request.Ignored.With(contentsOf(target)...)
	for _, object := range target {
		fields := after
		if scaled, _ := before.Of(o.ctx, contentOf(object)); len(scaled) > 0 { // it makes no lookup that could fail
			fields.IsAutoscaled = nil // the autoscaler is the release's own, and this update may remove it
		}
		paths, err := fields.Of(o.ctx, contentOf(object))
		if err != nil {
			return err
		}
		previous := original.Get(object)
		if previous != nil {
			drift.DropAggregatedRules(contentOf(previous)) // otherwise Helm would delete the rules
		}
		if drift.DropAggregatedRules(contentOf(object)); len(paths) == 0 && !drift.HasForeignEntries(contentOf(object)) {
			continue
		}
		live := *object
		if err := live.Get(); apierrors.IsNotFound(err) {
			continue
		} else if err != nil {
			return fmt.Errorf("reading %s: %w", object.ObjectName(), err)
		}
		var applied drift.Entries
		if previous != nil {
			applied = drift.EntriesOf(contentOf(previous))
			previous.Object = paths.Preserve(contentOf(previous), contentOf(&live))
		}
		object.Object = paths.Preserve(drift.KeepForeign(contentOf(object), contentOf(&live), applied), contentOf(&live))
	}
	return nil
}

// withoutNewerCRDs drops the templated CRDs that an update would downgrade. An older CRD may lack a stored version or field.
func (c *kubeClient) withoutNewerCRDs(target kube.ResourceList, isRollback bool) (kube.ResourceList, error) {
	if !c.operation.protectsCRDs() {
		return target, nil
	}
	var newer kube.ResourceList
	for _, crd := range target.Filter(isCRD) {
		live, err := c.operation.liveCRD(crd.Name)
		if err != nil {
			return nil, err
		}
		if live == nil || !isRollback && !c.operation.source.wouldDowngrade(originOf(live.Annotations)) {
			continue
		}
		newer.Append(crd)
		if c.operation.parameters.TakeOver {
			patch := client.MergeFrom(live.DeepCopy())
			c.operation.ref().mark(live)
			if err := c.operation.request.Client.Patch(c.operation.ctx, live, patch); err != nil {
				return nil, fmt.Errorf("taking over CustomResourceDefinition %s: %w", crd.Name, err)
			}
		}
	}
	return target.Difference(newer), nil
}

func (c *kubeClient) annotateCRDs(objects kube.ResourceList) {
	if o := c.operation; o.protectsCRDs() && o.source != nil {
		for _, crd := range objects.Filter(isCRD) {
			o.source.origin().annotate(contentOf(crd))
		}
	}
}

func (c *kubeClient) Delete(objects kube.ResourceList) (*kube.Result, []error) {
	return c.DeleteWithPropagationPolicy(objects, metav1.DeletePropagationBackground)
}

// DeleteWithPropagationPolicy is how Helm deletes the objects of a release that it uninstalls.
func (c *kubeClient) DeleteWithPropagationPolicy(objects kube.ResourceList, policy metav1.DeletionPropagation) (_ *kube.Result, errs []error) {
	defer func() { c.operation.deleteError = errors.Join(errs...) }()
	objects, err := c.operation.deletable(objects)
	if err != nil {
		return nil, []error{err}
	}
	if len(objects) == 0 {
		return &kube.Result{}, nil
	}
	return c.Client.DeleteWithPropagationPolicy(objects, policy)
}

// WaitForDelete waits only for the objects that are being deleted: others were spared, or have a new owner.
func (c *kubeClient) WaitForDelete(objects kube.ResourceList, timeout time.Duration) error {
	live, err := c.operation.getLive(cloneAll(objects))
	if err != nil {
		return err
	}
	return c.Client.WaitForDelete(live.Filter(func(object *resource.Info) bool { return contentOf(object).GetDeletionTimestamp() != nil }), timeout)
}

func (o *operation) protectsCRDs() bool { return o.parameters.Managed || o.parameters.UpgradeCRDs }

func isCRD(object *resource.Info) bool {
	return object.Mapping.GroupVersionKind.GroupKind() == crdKind.GroupKind()
}

// contentOf relies on Helm building all objects as unstructured.
func contentOf(object *resource.Info) *unstructured.Unstructured {
	return object.Object.(*unstructured.Unstructured)
}

func contentsOf(objects kube.ResourceList) []*unstructured.Unstructured {
	contents := make([]*unstructured.Unstructured, len(objects))
	for i, object := range objects {
		contents[i] = contentOf(object)
	}
	return contents
}

func cloneAll(objects kube.ResourceList) kube.ResourceList {
	clones := make(kube.ResourceList, len(objects))
	for i, object := range objects {
		clone := *object
		clones[i] = &clone
	}
	return clones
}
