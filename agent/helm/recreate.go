package helm

import (
	"errors"
	"fmt"

	"helm.sh/helm/v3/pkg/kube"
	"k8s.io/cli-runtime/pkg/resource"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// recreating returns an update that deletes the annotated objects whose immutable fields it cannot change, and then creates them again.
func (c *kubeClient) recreating(update updateFunc, isRollback bool) updateFunc {
	return func(original, target kube.ResourceList, force bool) (*kube.Result, error) {
		desired := cloneAll(target) // an update replaces the objects in its list with the live ones
		first, err := update(original, target, force)
		c.operation.reads.stop() // what follows deletes objects, and waits for them
		rejected := desired.Filter(c.operation.trace.takeImmutable)
		if err == nil || len(rejected) == 0 {
			return first, err
		}
		for _, object := range rejected {
			// A rollback undoes a recreation, also if the earlier revision did not have the annotation yet.
			if !allowsRecreation(object) && !(isRollback && allowsRecreation(original.Get(object))) {
				return first, fmt.Errorf("%w; undo the change, or give %s the annotation %s: \"true\" to recreate it",
					err, keyOf(object), corev1alpha1.RecreateAnnotation)
			}
		}
		if deleteErr := c.deleteToRecreate(rejected); deleteErr != nil {
			return first, fmt.Errorf("%w; %w", err, deleteErr)
		}
		second, err := update(original, desired, force)
		// After a failure, Helm deletes what counts as created. The recreated objects belong to the earlier revision too.
		second.Created = append(first.Created, second.Created.Difference(rejected).Difference(first.Created)...)
		return second, err
	}
}

func allowsRecreation(object *resource.Info) bool {
	return object != nil && annotationsOf(object)[corev1alpha1.RecreateAnnotation] == "true"
}

// deleteToRecreate returns when the objects are gone. It deletes none of them unless all may be deleted.
func (c *kubeClient) deleteToRecreate(objects kube.ResourceList) error {
	o := c.operation
	live, err := o.getLive(cloneAll(objects))
	if err != nil || len(live) == 0 {
		return err
	}
	for _, object := range live {
		if err := o.checkRecreation(object); err != nil {
			return fmt.Errorf("%s is not recreated: %w", keyOf(object), err)
		}
	}
	if _, errs := c.Client.Delete(live); len(errs) > 0 {
		return fmt.Errorf("deleting objects to recreate them: %w", errors.Join(errs...))
	}
	if err := c.Client.WaitForDelete(live, o.parameters.timeout); err != nil {
		return fmt.Errorf("the objects to recreate are not deleted yet: %w", err)
	}
	return nil
}

func (o *operation) checkRecreation(live *resource.Info) error {
	switch {
	case releaseOf(contentOf(live)) != o.name():
		return errors.New("it does not belong to the release yet")
	case isCRD(live):
		return errors.New("deleting a CRD would delete its custom resources")
	case !isPrunable(live):
		return fmt.Errorf("it has the annotation %s: %s", kube.ResourcePolicyAnno, kube.KeepPolicy)
	}
	return o.guard().CheckCascade(o.ctx, keyOf(live), contentOf(live))
}
