package delivery

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Checkpoint returns the tracker's checkpoint, or nil. It must not be changed.
func (d *Delivery) Checkpoint() *corev1alpha1.Checkpoint { return d.ledger.Checkpoint() }

// SaveCheckpoint stores checkpoint in the tracker, if there is one. Creating it here would hide that its list was lost.
func (d *Delivery) SaveCheckpoint(ctx context.Context, checkpoint *corev1alpha1.Checkpoint) error {
	if d.ledger == nil {
		return nil
	}
	ledger, err := d.Trackers.SaveCheckpoint(ctx, d.ledger, checkpoint)
	if err == nil {
		d.ledger = ledger
	}
	return err
}

// statefulKinds are always searched, because a template may not render before its workflow has run. Helm's records are Secrets.
var statefulKinds = []schema.GroupVersionKind{
	appsv1.SchemeGroupVersion.WithKind("Deployment"), appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
	corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), corev1.SchemeGroupVersion.WithKind("Secret"),
	corev1.SchemeGroupVersion.WithKind("ConfigMap"),
}

// Existing returns the live objects of any Component that had this name, among the kinds of the tracker, outputs and
// statefulKinds. It selects by labels, since restoring a namespace does not restore the tracker.
func (d *Delivery) Existing(ctx context.Context, outputs []cue.Output) ([]metav1.PartialObjectMetadata, error) {
	type collection struct {
		kind      schema.GroupVersionKind
		namespace string
	}
	searched := sets.New[collection]()
	for _, kind := range statefulKinds {
		searched.Insert(collection{kind, d.owner.Namespace})
	}
	rendered, _ := apply.Resolve(d.Mapper, outputs, d.owner.Namespace) // an unknown kind has no objects
	for _, target := range rendered {
		searched.Insert(collection{target.Output.Object.GroupVersionKind(), target.Key.Namespace})
	}
	if d.ledger != nil {
		for _, resource := range d.ledger.Resources {
			if kind := object.KindOfTracked(resource); d.isServed(kind) {
				searched.Insert(collection{kind, resource.Namespace})
			}
		}
	}
	var found []metav1.PartialObjectMetadata
	for target := range searched {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(target.kind.GroupVersion().WithKind(target.kind.Kind + "List"))
		options := []client.ListOption{client.InNamespace(target.namespace), client.MatchingLabels{corev1alpha1.ComponentNameLabel: d.owner.Name}}
		err := d.SpokeReader.List(ctx, list, options...)
		if apierrors.IsForbidden(err) {
			err = d.identity.Actor.Client.List(ctx, list, options...)
		}
		if apierrors.IsForbidden(err) && !slices.Contains(statefulKinds, target.kind) {
			continue // a step may grant the permission; otherwise applying reports it
		}
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("listing objects of kind %s: %w", target.kind.Kind, err)
		}
		for _, live := range list.Items {
			if live.SetGroupVersionKind(target.kind); d.isLiveAndOurs(&live) {
				found = append(found, live)
			}
		}
	}
	return found, nil
}

func (d *Delivery) isLiveAndOurs(live *metav1.PartialObjectMetadata) bool {
	switch {
	case live.DeletionTimestamp != nil:
		return false
	case live.Kind == "Secret" && live.Labels["owner"] == "helm":
		return live.Namespace == d.owner.Namespace && live.Labels["status"] != "uninstalled" && live.Labels["status"] != "superseded"
	case live.Kind == Job.Kind && live.Labels[corev1alpha1.OutputLabel] == "": // a step's Job can outlive its Component
		return false
	}
	return live.Labels[corev1alpha1.ComponentNamespaceLabel] == d.owner.Namespace
}

// Adopt labels the tracked objects of an earlier Component of this name as this one's. Applying would miss those of workflow steps and those
// that are no longer rendered, and they would never be deleted.
func (d *Delivery) Adopt(ctx context.Context) error {
	if d.ledger == nil {
		return nil
	}
	existing, err := d.Existing(ctx, nil)
	if err != nil {
		return err
	}
	tracked := sets.New[object.Key]()
	for _, resource := range d.ledger.Resources {
		tracked.Insert(object.KeyOfTracked(resource))
	}
	for _, live := range existing {
		key := object.Key{Group: live.GroupVersionKind().Group, Kind: live.Kind, Namespace: live.Namespace, Name: live.Name}
		if !tracked.Has(key) || object.IsOwnedBy(live.Labels, d.owner) {
			continue
		}
		patch := client.MergeFromWithOptions(live.DeepCopy(), client.MergeFromWithOptimisticLock{})
		live.Labels[corev1alpha1.ComponentUIDLabel] = string(d.owner.UID)
		if err := d.identity.Actor.Client.Patch(ctx, &live, patch, client.FieldOwner(apply.FieldManager)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("adopting %s: %w", key, err)
		}
	}
	return nil
}
