package application

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// defaultAccountAnnotation records the ServiceAccount that the hub assigned to a work's Component by default. The
// default may have changed since.
const defaultAccountAnnotation = "core.wheelwright.dev/default-account"

// markDefaultAccount returns a copy of objects, annotated with the default account that they use.
func markDefaultAccount(objects []rollout.Object, account string) []rollout.Object {
	marked := slices.Clone(objects)
	for i := range marked {
		marked[i].Annotations = labels.Merge(marked[i].Annotations, labels.Set{defaultAccountAnnotation: account})
	}
	return marked
}

var namespaceKind = corev1.SchemeGroupVersion.WithKind("Namespace")

// withAccount returns the Application with its effective ServiceAccount: its own, or else the hub's default unless an
// administrator has granted its namespace the agent's permissions.
func (r *Reconciler) withAccount(ctx context.Context, app *corev1alpha1.Application) (*corev1alpha1.Application, error) {
	if r.defaultAccount == "" || app.Spec.ServiceAccountName != "" {
		return app, nil
	}
	namespace := &metav1.PartialObjectMetadata{}
	namespace.SetGroupVersionKind(namespaceKind)
	if err := r.hubClient.Get(ctx, client.ObjectKey{Name: app.Namespace}, namespace); err != nil {
		return nil, fmt.Errorf("reading whether namespace %s is granted the agent's permissions: %w", app.Namespace, err)
	}
	if namespace.Labels[corev1alpha1.AgentRightsLabel] == "true" {
		return app, nil
	}
	effective := *app
	effective.Spec.ServiceAccountName = r.defaultAccount
	return &effective, nil
}

// applicationsOf maps a Namespace to its Applications.
func (r *Reconciler) applicationsOf(ctx context.Context, namespace client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.InNamespace(namespace.GetName()))
}
