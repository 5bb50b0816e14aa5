package live

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// ownedObjects returns the objects and Job results in the Component's tracker. A Component that has applied nothing has
// no tracker.
func ownedObjects(ctx context.Context, reader client.Reader, component *corev1alpha1.Component) ([]corev1alpha1.TrackedResource, jobResults, error) {
	ledger, err := tracker.Read(ctx, reader, object.OwnerFor(component))
	if ledger == nil || err != nil {
		return nil, nil, err
	}
	results := jobResults{}
	for _, run := range ledger.Jobs() {
		results[object.Key{Group: "batch", Kind: "Job", Namespace: run.Namespace, Name: run.Name}] = run.Result
	}
	return ledger.Resources, results, ledger.Damage()
}

type jobResults map[object.Key]corev1alpha1.JobResult
