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

// isSettled tells whether everything is as it was when the Component was found Ready. What cannot be read is for the pass to say.
func (r *Reconciler) isSettled(ctx context.Context, component *corev1alpha1.Component) bool {
	read := r.settled.Of(client.ObjectKeyFromObject(component))
	for one, version := range read {
		if now, err := r.versionOf(ctx, component, one); err != nil || now != version {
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

// settle remembers what a pass read, when it found the Component Ready, that is written down, and nothing is to come of itself.
func (r *Reconciler) settle(pass *pass, status corev1alpha1.ComponentStatus, written bool) {
	pass.read.Note(versions.Component, pass.name(), pass.component.ResourceVersion)
	// The objects of Helm releases are not among the versions.
	if !written || len(pass.releases) > 0 || pass.hasNews() || !isReady(status) || pass.recheckAfter() > 0 || !pass.lifecycle.change.Completed || !pass.delivery.NoteVersions(pass.read) {
		r.settled.Keep(pass.name(), nil)
		return
	}
	r.settled.Keep(pass.name(), pass.read)
}

// hasNews tells whether somebody wrote to the Component's metadata during the pass, which did not go by that: it may be a request to the
// workflow.
func (p *pass) hasNews() bool {
	before, now := p.metadata, p.component.ObjectMeta
	for _, one := range []*metav1.ObjectMeta{&before, &now} {
		one.ResourceVersion, one.ManagedFields = "", nil
	}
	return !equality.Semantic.DeepEqual(before, now)
}
