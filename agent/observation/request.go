package observation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxFamily limits the number of nested Components that a request inspects.
const maxFamily = 256

// request reports on a WorkflowRequest. The Component controller applies it.
func (r *Reconciler) request(ctx context.Context, observation *corev1alpha1.Observation, spec *corev1alpha1.ObservationSpec) (queryResult, error) {
	if spec.Component == nil || spec.Request == nil {
		return queryResult{}, errors.New("it names no Component, or no action")
	}
	if err := r.watches.add(client.ObjectKeyFromObject(observation), reference{kind: versions.Component}); err != nil {
		return queryResult{}, err
	}
	family, err := r.family(ctx, types.NamespacedName{Namespace: spec.Component.Namespace, Name: spec.Component.Name})
	if err != nil {
		return queryResult{}, err
	}
	query := hubrequest.Question{Request: *spec.Request, Revision: spec.Component.Revision, Family: family, Now: time.Now()}
	if last := observation.Status.Requests; len(last) > 0 && last[0].Revision == observation.Spec.Revision {
		query.Last = last[0]
	}
	answer := query.Answer()
	if answer != query.Last {
		answer.Revision, answer.Message = observation.Spec.Revision, diagnosis.Bound(diagnosis.Redact(answer.Message))
	}
	return queryResult{request: answer}, nil
}

// family returns a Component and its descendants, parents first. It is empty if the Component does not exist.
func (r *Reconciler) family(ctx context.Context, key types.NamespacedName) ([]*corev1alpha1.Component, error) {
	family := []*corev1alpha1.Component{{}}
	if err := r.spokeClient.Get(ctx, key, family[0]); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	for i := 0; i < len(family) && len(family) < maxFamily; i++ {
		children := &corev1alpha1.ComponentList{}
		err := r.spokeClient.List(ctx, children, client.MatchingLabels{corev1alpha1.ComponentUIDLabel: string(family[i].UID)}, client.UnsafeDisableDeepCopy)
		if err != nil {
			return nil, fmt.Errorf("listing the Components in %s: %w", family[i].Name, err)
		}
		slices.SortFunc(children.Items, func(a, b corev1alpha1.Component) int { return strings.Compare(a.Name, b.Name) })
		for j := range children.Items {
			// Anyone can set the label. Accepting only descendants of the hub's Component also breaks cycles.
			child := &children.Items[j]
			if change := child.Status.Lifecycle; child.Spec.Revision == "" && (change == nil || change.Dispatched) {
				family = append(family, child)
			}
		}
	}
	return family, nil
}
