package application

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Planned is what the hub would deliver for an Application once its rollout has ended.
type Planned struct {
	// Refused explains why the hub would not accept the spec. Nothing else is set then.
	Refused string
	// NoClusters is set if the placement selects none, so that all clusters keep what they have.
	NoClusters string
	Fleet      rollout.Fleet
	// Members are the selected clusters, each with its objects or with what blocks it.
	Members []rollout.Member
}

// DryRun accepts the spec of an Application as its next generation. The Application has its stored metadata and status, if it exists.
// Acceptance creates ControllerRevisions, so the client must be one that only pretends to write.
func DryRun(ctx context.Context, scratch client.Client, checker Checker, app *corev1alpha1.Application) (*Planned, error) {
	r := &Reconciler{hubClient: scratch, hubReader: scratch, checker: checker, now: time.Now}
	app = app.DeepCopy()
	app.Generation = app.Status.AcceptedGeneration + 1
	fleet, selection, err := rollout.Select(ctx, scratch, app.Namespace, app.Spec.Placement)
	if err != nil {
		return nil, err
	}
	desired, problems, err := r.accept(ctx, app, app.Spec.ServiceAccountName, fleet, selection)
	if err == nil && len(problems) == 0 {
		desired, _, problems, err = r.toDeliver(ctx, app, desired)
	}
	if err != nil {
		return nil, err
	}
	if len(problems) > 0 {
		return &Planned{Refused: variants.Summarize(problems).Message}, nil
	}
	planned := &Planned{Fleet: fleet, Members: selection.Members()}
	if selection.Problem != nil {
		planned.NoClusters = selection.Problem.Message
	}
	built, uniform := map[string]*variants.Variant{}, &variants.Variant{Objects: r.newPlan(app, desired).Objects}
	for i := range planned.Members {
		member, variant := &planned.Members[i], uniform
		if desired.variants != nil {
			in := desired.variants.InputsOf(fleet.Clusters[member.Cluster])
			key := in.Key()
			if built[key] == nil {
				if built[key], err = desired.variants.Variant(ctx, in); err != nil {
					return nil, err
				}
			}
			variant = built[key]
		}
		member.Objects, member.Blocked = variant.Objects, (*rollout.Problem)(variant.Blocked)
	}
	return planned, nil
}
