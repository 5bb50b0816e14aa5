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

// maxFamily bounds the nested Components that a request looks at.
const maxFamily = 256

// request reports on a WorkflowRequest. The controller of Components applies it.
func (r *Reconciler) request(ctx context.Context, observation *corev1alpha1.Observation, asked *corev1alpha1.ObservationSpec) (verdict, error) {
	if asked.Component == nil || asked.Request == nil {
		return verdict{}, errors.New("it names no Component, or no action")
	}
	if err := r.watches.add(client.ObjectKeyFromObject(observation), reference{kind: versions.Component}); err != nil {
		return verdict{}, err
	}
	family, err := r.family(ctx, types.NamespacedName{Namespace: asked.Component.Namespace, Name: asked.Component.Name})
	if err != nil {
		return verdict{}, err
	}
	question := hubrequest.Question{Request: *asked.Request, Revision: asked.Component.Revision, Family: family, Now: time.Now()}
	if last := observation.Status.Requests; len(last) > 0 && last[0].Revision == observation.Spec.Revision {
		question.Last = last[0]
	}
	found := question.Answer()
	if found != question.Last {
		found.Revision, found.Message = observation.Spec.Revision, diagnosis.Bound(diagnosis.Redact(found.Message))
	}
	return verdict{request: found}, nil
}

// family returns a Component and those that are nested in it, parents first. It is empty if there is no such Component.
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
			// Anyone can set the label. Only what descends from the hub's Component counts, which also ends cycles.
			child := &children.Items[j]
			if change := child.Status.Lifecycle; child.Spec.Revision == "" && (change == nil || change.Dispatched) {
				family = append(family, child)
			}
		}
	}
	return family, nil
}
