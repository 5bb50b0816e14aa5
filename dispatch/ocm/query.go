package ocm

import (
	"context"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// newQuery returns a query for a cluster's agent. The timestamp makes each query distinct.
func newQuery(addon *addonv1alpha1.ManagedClusterAddOn, question corev1alpha1.Question, asked time.Time) (*dispatch.Delivery, error) {
	content, err := dispatch.NewQuery(dispatch.InstallNamespace(addon), "wheelwright-"+strings.ToLower(string(question)),
		corev1alpha1.ObservationSpec{Question: question, Asked: &metav1.MicroTime{Time: asked}})
	if err != nil {
		return nil, err
	}
	return queryDelivery(addon, content), nil
}

// queryDelivery addresses a query to the cluster of an addon, which owns its work.
func queryDelivery(addon *addonv1alpha1.ManagedClusterAddOn, query *dispatch.Content) *dispatch.Delivery {
	return &dispatch.Delivery{
		Cluster: addon.Namespace, Content: query,
		Owner: dispatch.Owner{Kind: dispatch.AddonOwner, Namespace: addon.Namespace, Name: addon.Name, UID: addon.UID},
	}
}

// IsUnused queries whether a cluster whose addon is being disabled has no Components left, from users or from the hub.
// The feedback is Unknown until the answer arrives as an event of the query's work.
func (p *Dispatcher) IsUnused(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (dispatch.Feedback, error) {
	query, err := newQuery(addon, corev1alpha1.QuestionUnused, addon.DeletionTimestamp.Time)
	if err != nil {
		return dispatch.Feedback{}, err
	}
	if err := p.deliver(ctx, *query, func() error { return nil }); err != nil {
		return dispatch.Feedback{}, err
	}
	return p.ReadLive(ctx, *query)
}
