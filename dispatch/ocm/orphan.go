package ocm

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

// OnCluster lists the works of one kind on a cluster, live.
func (p *Dispatcher) OnCluster(ctx context.Context, cluster, kind string) ([]dispatch.Work, error) {
	list := &workv1.ManifestWorkList{}
	err := p.hubReader.List(ctx, list, client.InNamespace(cluster), client.MatchingLabels{dispatch.KindLabel: kind})
	if err != nil {
		return nil, fmt.Errorf("listing the works of cluster %s: %w", cluster, err)
	}
	works := make([]dispatch.Work, 0, len(list.Items))
	for i := range list.Items {
		works = append(works, workOf(&list.Items[i]))
	}
	return works, nil
}

// Orphan sets a work to orphan its objects on deletion. It reports whether the cluster has applied that, because the
// work agent acts on the spec that it last applied.
func (p *Dispatcher) Orphan(ctx context.Context, key types.NamespacedName) (bool, error) {
	chunksApplied, err := p.orphanChunks(ctx, key)
	if err != nil {
		return false, err
	}
	applied, err := p.orphan(ctx, key)
	return applied && chunksApplied, err
}

func (p *Dispatcher) orphan(ctx context.Context, key types.NamespacedName) (bool, error) {
	work, err := getWork(ctx, p.hubReader, key)
	if work == nil || err != nil {
		return true, err
	}
	if option := work.Spec.DeleteOption; option == nil || option.PropagationPolicy != workv1.DeletePropagationPolicyTypeOrphan {
		// Patch a single field, to preserve fields of newer OCM releases.
		patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"deleteOption":{"propagationPolicy":"Orphan","selectivelyOrphans":null}}}`))
		if err := p.hubClient.Patch(ctx, work, patch); err != nil && !apierrors.IsNotFound(err) {
			return false, fmt.Errorf("orphaning the objects of work %s: %w", key, err)
		}
		return false, nil
	}
	applied := meta.FindStatusCondition(work.Status.Conditions, workv1.WorkApplied)
	return applied != nil && applied.ObservedGeneration == work.Generation, nil
}
