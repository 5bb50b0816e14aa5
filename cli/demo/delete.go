package demo

import (
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet"
	applicationcontroller "wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The kinds that a delivered Application creates, with the labels that select them.
var (
	hubResources = []resourceSelector{
		{schema.GroupVersionKind{Group: "work.open-cluster-management.io", Version: "v1", Kind: "ManifestWork"}, client.MatchingLabels{dispatch.KindLabel: dispatch.KindObject}},
		{schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "ControllerRevision"}, client.HasLabels{applicationcontroller.ApplicationUIDLabel}},
	}
	spokeResources = []resourceSelector{
		{corev1alpha1.GroupVersion.WithKind("Component"), client.MatchingLabels{}},
		{corev1alpha1.GroupVersion.WithKind("ResourceTracker"), client.MatchingLabels{}},
		{schema.GroupVersionKind{Group: "work.open-cluster-management.io", Version: "v1", Kind: "AppliedManifestWork"}, client.MatchingLabels{dispatch.KindLabel: dispatch.KindObject}},
		{schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, client.HasLabels{corev1alpha1.ComponentUIDLabel}},
		{schema.GroupVersionKind{Version: "v1", Kind: "Service"}, client.HasLabels{corev1alpha1.ComponentUIDLabel}},
		{schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "Deployment"}, client.HasLabels{corev1alpha1.ComponentUIDLabel}},
	}
)

type resourceSelector struct {
	kind   schema.GroupVersionKind
	labels client.ListOption
}

// delete deletes the application and waits until nothing of it is left anywhere.
func (d *demo) delete(ctx context.Context) error {
	d.steps.Printf("\nDeleting the application.\n")
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: application.Namespace, Name: application.Name}}
	if err := d.hubClient.Delete(ctx, app); err != nil {
		return fmt.Errorf("deleting application shop: %w", err)
	}
	update, done := d.steps.Follow("withdrawing it from both clusters, dependents first")
	err := d.follow(ctx, func(event watch.EventType, app *corev1alpha1.Application) (bool, error) {
		if event == watch.Deleted {
			return true, nil
		}
		update(summary(app))
		return false, nil
	})
	done(err)
	if err != nil {
		return fmt.Errorf("application shop is not gone: %w", err)
	}
	return d.steps.Run("nothing is left on the hub and the spokes, but the namespace, which Wheelwright never deletes", func() error {
		return d.awaitCleanup(ctx)
	})
}

// awaitCleanup waits for the garbage collector to delete the Application's remaining objects.
func (d *demo) awaitCleanup(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	var remaining []string
	err := wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		var err error
		remaining, err = d.remaining(ctx)
		return len(remaining) == 0, err
	})
	if err != nil {
		return fmt.Errorf("there is still %s: %w", strings.Join(remaining, ", "), err)
	}
	return nil
}

func (d *demo) remaining(ctx context.Context) ([]string, error) {
	remaining, err := find(ctx, d.fleet.Hub(), hubResources)
	if err != nil {
		return nil, err
	}
	for _, spoke := range d.fleet.Spokes() {
		onSpoke, err := find(ctx, spoke, spokeResources)
		if err != nil {
			return nil, err
		}
		remaining = append(remaining, onSpoke...)
	}
	return remaining, nil
}

func find(ctx context.Context, cluster fleet.Cluster, selectors []resourceSelector) ([]string, error) {
	reader, err := client.New(cluster.Config, client.Options{})
	if err != nil {
		return nil, err
	}
	var found []string
	for _, r := range selectors {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(r.kind)
		if err := reader.List(ctx, list, r.labels); err != nil {
			return nil, fmt.Errorf("listing %s on %s: %w", r.kind.Kind, cluster.Name, err)
		}
		for i := range list.Items {
			found = append(found, fmt.Sprintf("%s %s on %s", r.kind.Kind, list.Items[i].Name, cluster.Name))
		}
	}
	return found, nil
}
