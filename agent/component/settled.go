package component

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// isSettled reports whether no input has changed since the Component was found Ready. A read error counts as a change,
// so that the full reconcile reports it.
func (r *Reconciler) isSettled(ctx context.Context, component *corev1alpha1.Component) bool {
	read := r.settled.Of(client.ObjectKeyFromObject(component))
	for input, version := range read {
		if current, err := r.versionOf(ctx, component, input); err != nil || current != version {
			return false
		}
	}
	return len(read) > 0
}

func (r *Reconciler) versionOf(ctx context.Context, component *corev1alpha1.Component, read versions.Object) (string, error) {
	name := client.ObjectKeyFromObject(component)
	switch {
	case read.Kind == versions.Component && read.Key == name:
		return component.ResourceVersion, nil
	case read.Kind == versions.Tracker:
		return r.deliverer.Trackers.Version(ctx, object.Owner{Namespace: read.Key.Namespace, Name: read.Key.Name})
	case read.Source == versions.Cache:
		return versions.Cached(ctx, r.spokeClient, read.Kind, read.Key)
	}
	return r.deliverer.Version(ctx, name, read)
}

// settle remembers the input versions if the Component is Ready, its status is written, and no requeue is pending.
func (r *Reconciler) settle(pass *pass, status corev1alpha1.ComponentStatus, written bool) {
	pass.read.Note(versions.Component, pass.name(), pass.component.ResourceVersion)
	// The versions do not cover the objects of Helm releases.
	if !written || len(pass.releases) > 0 || pass.metadataChanged() || !isReady(status) || pass.recheckAfter() > 0 || !pass.lifecycle.change.Completed || !pass.delivery.NoteVersions(pass.read) {
		r.settled.Keep(pass.name(), nil)
		return
	}
	r.settled.Keep(pass.name(), pass.read)
}

// metadataChanged reports whether the Component's metadata was modified during the reconcile. The change may be a
// workflow request that is not handled yet.
func (p *pass) metadataChanged() bool {
	before, current := p.metadata, p.component.ObjectMeta
	for _, objectMeta := range []*metav1.ObjectMeta{&before, &current} {
		objectMeta.ResourceVersion, objectMeta.ManagedFields = "", nil
	}
	return !equality.Semantic.DeepEqual(before, current)
}
