package main

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// flipCount is the number of health changes.
var flipCount = rounds(20, 2)

// flips counts the hub's writes and lists when the health of one component changes on one cluster, excluding the
// feedback itself.
func (h *largeHub) flips(ctx context.Context) ([]record, error) {
	app := &corev1alpha1.Application{}
	if err := h.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "first"}, app); err != nil {
		return nil, err
	}
	work := &metav1.PartialObjectMetadata{}
	work.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	key := client.ObjectKey{Namespace: simulated.Names(1)[0], Name: dispatch.WorkName("Component", namespace, "first-web")}
	if err := h.hubClient.Get(ctx, key, work); err != nil {
		return nil, err
	}
	events, err := h.hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": app.Name})
	if err != nil {
		return nil, err
	}
	defer events.Stop()
	if err := awaitIdle(ctx, h.manager); err != nil { // it may still be cleaning up after the previous measurement
		return nil, err
	}
	before, err := served(ctx, h.fleet.Hub().Config, isWriteOrList)
	if err != nil {
		return nil, err
	}
	for n := range flipCount {
		healthy := n%2 == 1
		if err := simulated.Answer(ctx, h.hubClient, work, healthy); err != nil {
			return nil, err
		}
		if err := awaitReadiness(events, healthy); err != nil {
			return nil, err
		}
	}
	if err := awaitIdle(ctx, h.manager); err != nil {
		return nil, err
	}
	after, err := served(ctx, h.fleet.Hub().Config, isWriteOrList)
	delta := after.since(before)
	eventWrites := delta["POST events"] + delta["PATCH events"]
	return []record{measured("flip-writes", (delta.sum()-eventWrites)/float64(flipCount), "requests").
		atMost(1).withNote(delta.String() + "; Events are not counted")}, err
}

// isWriteOrList matches the hub manager's requests. Agents write the status of works, and the API server lists
// services.
func isWriteOrList(labels map[string]string) bool {
	return !isWorkStatus(labels) && (isWrite(labels) || isList(labels))
}

func isWorkStatus(labels map[string]string) bool {
	return labels["resource"] == "manifestworks" && labels["subresource"] == "status"
}

func awaitReadiness(events watch.Interface, wanted bool) error {
	for event := range events.ResultChan() {
		app, ok := event.Object.(*corev1alpha1.Application)
		if ok && meta.IsStatusConditionTrue(app.Status.Conditions, condition.Ready) == wanted {
			return nil
		}
	}
	return fmt.Errorf("the watch ended before readiness was %t", wanted)
}
