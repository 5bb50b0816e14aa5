package observation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/internal/diagnosis"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxNesting limits how many nested Components a cause is followed through. Labels, which anyone can set, may form a cycle.
const maxNesting = 8

// cause says why a revision of a Component is not healthy. There is no answer while the cluster has another revision.
func (r *Reconciler) cause(ctx context.Context, observation types.NamespacedName, asked *corev1alpha1.ObservedComponent) (verdict, error) {
	if asked == nil {
		return verdict{}, errors.New("it names no Component")
	}
	component, err := r.follow(ctx, observation, types.NamespacedName{Namespace: asked.Namespace, Name: asked.Name})
	if err != nil || component.Spec.Revision != asked.Revision {
		return verdict{}, client.IgnoreNotFound(err)
	}
	message := whyNotReady(component)
	for range maxNesting {
		if component, err = r.blamedChild(ctx, observation, component); err != nil || component == nil {
			break
		}
		if nested := whyNotReady(component); nested != "" {
			message = fmt.Sprintf("Nested Component %s: %s", component.Name, nested)
		}
	}
	return verdict{cause: diagnosis.Bound(diagnosis.Redact(message))}, client.IgnoreNotFound(err)
}

// follow reads a Component, whose changes wake the Observation from then on.
func (r *Reconciler) follow(ctx context.Context, observation, key types.NamespacedName) (*corev1alpha1.Component, error) {
	if err := r.watches.add(observation, reference{kind: versions.Component, key: key}); err != nil {
		return nil, err
	}
	component := &corev1alpha1.Component{}
	return component, r.spokeClient.Get(ctx, key, component)
}

// blamedChild returns the nested Component that the parent's status names as the reason, or nil.
func (r *Reconciler) blamedChild(ctx context.Context, observation types.NamespacedName, parent *corev1alpha1.Component) (*corev1alpha1.Component, error) {
	children := &corev1alpha1.ComponentList{}
	err := r.spokeClient.List(ctx, children, client.MatchingLabels{corev1alpha1.ComponentUIDLabel: string(parent.UID)}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("listing the Components in %s: %w", parent.Name, err)
	}
	words := strings.Fields(whyNotReady(parent))
	for i := range children.Items {
		if key := client.ObjectKeyFromObject(&children.Items[i]); slices.Contains(words, key.String()) {
			return r.follow(ctx, observation, key)
		}
	}
	return nil, nil
}

// whyNotReady is empty if the Component is ready, or its status is of an earlier generation.
func whyNotReady(component *corev1alpha1.Component) string {
	ready := meta.FindStatusCondition(component.Status.Conditions, condition.Ready)
	if ready == nil || ready.Status == metav1.ConditionTrue || ready.ObservedGeneration != component.Generation {
		return ""
	}
	return ready.Message
}
