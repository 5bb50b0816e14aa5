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
	// cache holds the rebuilt variants, by the key of their inputs.
	cache map[string]rebuilt
}

// get rebuilds the variant of an entry. It returns the zero value if the inputs cannot be resolved.
func (f *formerVariants) get(entry revisions.Entry) (rebuilt, error) {
	if known, found := f.cache[entry.Key]; found {
		return known, nil
	}
	app, invalid := f.Resolve(entry.Inputs)
	if invalid != nil {
		return rebuilt{}, nil
	}
	built, err := f.rebuild(app)
	if err == nil {
		f.cache[entry.Key] = built
	}
	return built, err
}

// formerOn extends the shared previous revisions with the variants that one cluster has, or receives when it joins.
func (r *Reconciler) formerOn(
	ctx context.Context, app *corev1alpha1.Application, shared rollout.Former, varying map[int64]*formerVariants, cluster string, works []dispatch.Work,
) (rollout.Former, error) {
	stored, err := r.ledger(ctx, app)
	if err != nil {
		return rollout.Former{}, err
	}
	result := rollout.Former{Stable: shared.Stable, Objects: shared.Objects, Contents: rollout.Contents{}}
	if shared.Protected != nil {
		result.Protected = rollout.Contents{}
	}
	for _, work := range works {
		from := rebuilt{contents: shared.Contents, protected: shared.Protected}
		if entry, revision, ok := stored.Of(work); ok && varying[revision] != nil {
			if from, err = varying[revision].get(entry); err != nil {
				return rollout.Former{}, err
			}
			if strconv.FormatInt(revision, 10) == shared.Stable {
				result.Objects, result.Variant = from.objects, entry.Variant()
			}
		}
		key := [2]string{work.Name, work.Annotations[dispatch.ContentHashAnnotation]}
		if object, ok := from.contents[key]; ok {
			result.Contents[key] = object
		}
		if object, ok := from.protected[key]; ok {
			result.Protected[key] = object
		}
	}
	if stable, _ := strconv.ParseInt(shared.Stable, 10, 64); len(works) == 0 && varying[stable] != nil {
		result.Objects, result.Variant, err = r.forJoining(ctx, app, stable, varying[stable], cluster)
	}
	return result, err
}

// forJoining returns the objects of a revision for a cluster that has nothing yet, or nil if that cluster cannot have it.
func (r *Reconciler) forJoining(
	ctx context.Context, app *corev1alpha1.Application, revision int64, stored *formerVariants, name string,
) (objects []rollout.Object, variant string, err error) {
	cluster := &clusterv1.ManagedCluster{}
	if err := r.hubClient.Get(ctx, client.ObjectKey{Name: name}, cluster); err != nil {
		return nil, "", client.IgnoreNotFound(fmt.Errorf("reading ManagedCluster %s: %w", name, err))
	}
	in := stored.InputsOf(cluster)
	if checked, err := stored.Variant(ctx, in); err != nil || checked.Blocked != nil {
		return nil, "", err
	}
	entries, err := r.record(ctx, app, revision, map[string]variants.Inputs{name: in})
	if err != nil {
		return nil, "", err
	}
	built, err := stored.get(entries[name])
	return built.objects, entries[name].Variant(), err
}
