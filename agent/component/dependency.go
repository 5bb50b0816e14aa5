package component

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// checkDependencies holds back a change to a standalone Component until its dependencies are healthy. For dispatched
// Components the hub does this, across clusters.
func (r *Reconciler) checkDependencies(ctx context.Context, pass *pass) *halt {
	if pass.component.Spec.Revision != "" {
		return nil
	}
	for _, dependency := range pass.component.Spec.DependsOn {
		problem, err := r.dependencyProblem(ctx, pass, dependency.Name)
		if err != nil {
			return stop(condition.Applied, condition.ReasonWaitingForDependency, "Its dependencies cannot be determined: %v", err).retrying(err)
		}
		if problem != "" {
			return stop(condition.Applied, condition.ReasonWaitingForDependency, "Waiting for Component %s, which %s", dependency.Name, problem).waiting()
		}
	}
	return nil
}

// dependencyProblem describes why a dependency is not ready, or returns "".
func (r *Reconciler) dependencyProblem(ctx context.Context, pass *pass, name string) (string, error) {
	upstream, namespace := &corev1alpha1.Component{}, pass.component.Namespace
	key := client.ObjectKey{Namespace: namespace, Name: name}
	err := r.spokeClient.Get(ctx, key, upstream)
	pass.read.Note(versions.Component, key, upstream.ResourceVersion)
	switch {
	case apierrors.IsNotFound(err):
		return "is not in namespace " + namespace, nil
	case err != nil:
		return "", fmt.Errorf("reading Component %s/%s, a dependency: %w", namespace, name, err)
	case !upstream.DeletionTimestamp.IsZero():
		return "is being deleted", nil
	case upstream.Status.ObservedGeneration != upstream.Generation:
		return "is being processed", nil
	case upstream.Status.IsHealthy == nil || !*upstream.Status.IsHealthy:
		return "is not healthy", nil
	}
	return "", nil
}
