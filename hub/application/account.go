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

// defaultAccountAnnotation of a work is the account of its Component, where the hub has given it that by default. The hub may have another default
// now.
const defaultAccountAnnotation = "core.wheelwright.dev/default-account"

// byDefault are objects that have an account by default.
func byDefault(objects []rollout.Object, account string) []rollout.Object {
	marked := slices.Clone(objects)
	for i := range marked {
		marked[i].Annotations = labels.Merge(marked[i].Annotations, labels.Set{defaultAccountAnnotation: account})
	}
	return marked
}

var namespaceKind = corev1.SchemeGroupVersion.WithKind("Namespace")

// withAccount is the Application with the account whose rights its Components have: its own or the hub's default, unless an
// administrator lets its namespace have the agent's rights.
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
	acting := *app
	acting.Spec.ServiceAccountName = r.defaultAccount
	return &acting, nil
}

// applicationsOf are the Applications of a namespace that changed.
func (r *Reconciler) applicationsOf(ctx context.Context, namespace client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.InNamespace(namespace.GetName()))
}
