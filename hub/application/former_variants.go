package application

import (
	"context"
	"fmt"
	"strconv"

	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// formerVariants is a stored revision whose clusters differ. Its variants are rebuilt when a cluster keeps one.
type formerVariants struct {
	*variants.Builder
	rebuild func(*corev1alpha1.Application) (rebuilt, error)
	// kept are the rebuilt variants, by the key of their inputs.
	kept map[string]rebuilt
}

// of returns nothing for inputs that cannot be resolved.
func (f *formerVariants) of(one revisions.Entry) (rebuilt, error) {
	if known, found := f.kept[one.Key]; found {
		return known, nil
	}
	app, wrong := f.Resolve(one.Inputs)
	if wrong != nil {
		return rebuilt{}, nil
	}
	made, err := f.rebuild(app)
	if err == nil {
		f.kept[one.Key] = made
	}
	return made, err
}

// formerOn completes what all clusters have in common with the variants that one cluster has, or gets because it joins.
func (r *Reconciler) formerOn(
	ctx context.Context, app *corev1alpha1.Application, shared rollout.Former, varying map[int64]*formerVariants, cluster string, works []dispatch.Work,
) (rollout.Former, error) {
	stored, err := r.ledger(ctx, app)
	if err != nil {
		return rollout.Former{}, err
	}
	found := rollout.Former{Stable: shared.Stable, Objects: shared.Objects, Contents: rollout.Contents{}}
	if shared.Protected != nil {
		found.Protected = rollout.Contents{}
	}
	for _, work := range works {
		from := rebuilt{contents: shared.Contents, protected: shared.Protected}
		if one, revision, known := stored.Of(work); known && varying[revision] != nil {
			if from, err = varying[revision].of(one); err != nil {
				return rollout.Former{}, err
			}
			if strconv.FormatInt(revision, 10) == shared.Stable {
				found.Objects, found.Variant = from.objects, one.Variant()
			}
		}
		key := [2]string{work.Name, work.Annotations[dispatch.ContentHashAnnotation]}
		if kept, known := from.contents[key]; known {
			found.Contents[key] = kept
		}
		if kept, known := from.protected[key]; known {
			found.Protected[key] = kept
		}
	}
	if stable, _ := strconv.ParseInt(shared.Stable, 10, 64); len(works) == 0 && varying[stable] != nil {
		found.Objects, found.Variant, err = r.forJoining(ctx, app, stable, varying[stable], cluster)
	}
	return found, err
}

// forJoining returns the objects of a revision for a cluster that has nothing yet, or nil if that cluster cannot have it.
func (r *Reconciler) forJoining(
	ctx context.Context, app *corev1alpha1.Application, revision int64, of *formerVariants, name string,
) (objects []rollout.Object, variant string, err error) {
	cluster := &clusterv1.ManagedCluster{}
	if err := r.hubClient.Get(ctx, client.ObjectKey{Name: name}, cluster); err != nil {
		return nil, "", client.IgnoreNotFound(fmt.Errorf("reading ManagedCluster %s: %w", name, err))
	}
	in := of.InputsOf(cluster)
	if checked, err := of.Variant(ctx, in); err != nil || checked.Blocked != nil {
		return nil, "", err
	}
	entries, err := r.record(ctx, app, revision, map[string]variants.Inputs{name: in})
	if err != nil {
		return nil, "", err
	}
	made, err := of.of(entries[name])
	return made.objects, entries[name].Variant(), err
}
