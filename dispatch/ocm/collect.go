package ocm

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
)

// chunkGroup names chunk works of a cluster that are collected together: those of a parent work, or the shared definitions of a namespace.
type chunkGroup struct{ cluster, parent, namespace string }

// SetupChunks adds the controller that deletes the works of unreferenced chunks and shared definitions.
func SetupChunks(mgr ctrl.Manager, p *Dispatcher) error {
	err := builder.TypedControllerManagedBy[chunkGroup](mgr).
		Named("chunk-work").
		Watches(&workv1.ManifestWork{}, handler.TypedEnqueueRequestsFromMapFunc(chunkGroupsOf)).
		WithOptions(controller.TypedOptions[chunkGroup]{MaxConcurrentReconciles: 2}).
		Complete(reconcile.TypedFunc[chunkGroup](func(ctx context.Context, group chunkGroup) (reconcile.Result, error) {
			return reconcile.Result{}, p.collect(ctx, group)
		}))
	if err != nil {
		return fmt.Errorf("setting up the controller of chunk works: %w", err)
	}
	return nil
}

// chunkGroupsOf returns the groups that a work belongs to, or may refer to.
func chunkGroupsOf(_ context.Context, work client.Object) []chunkGroup {
	groups := []chunkGroup{{cluster: work.GetNamespace(), parent: cmp.Or(work.GetAnnotations()[dispatch.ParentAnnotation], work.GetName())}}
	if _, hasShared := dispatch.DefinitionsOf(work); hasShared || dispatch.IsDefinitions(work) {
		groups = append(groups, chunkGroup{cluster: work.GetNamespace(), namespace: work.GetLabels()[dispatch.NamespaceLabel]})
	}
	return groups
}

// collect deletes the works of a group that are unused according to both the cache and the API server. If one is needed again at this
// very moment, the deletion wakes its owner, which delivers it again.
func (p *Dispatcher) collect(ctx context.Context, group chunkGroup) error {
	findUnused := p.unusedChunks
	if group.parent == "" {
		findUnused = p.unusedDefinitions
	}
	candidates, err := findUnused(ctx, group, false)
	if err != nil || len(candidates) == 0 {
		return err
	}
	confirmed, err := findUnused(ctx, group, true)
	if err != nil {
		return err
	}
	for _, work := range confirmed {
		if slices.ContainsFunc(candidates, func(candidate dispatch.Work) bool { return candidate.Name == work.Name }) {
			if err := p.Withdraw(ctx, work); err != nil {
				return err
			}
		}
	}
	return nil
}

// unusedChunks returns the chunks that their parent no longer needs. With live, it reads the parent from the API server.
func (p *Dispatcher) unusedChunks(ctx context.Context, group chunkGroup, live bool) (unused []dispatch.Work, err error) {
	key, list := types.NamespacedName{Namespace: group.cluster, Name: group.parent}, &workv1.ManifestWorkList{}
	if err := p.hubClient.List(ctx, list, client.InNamespace(key.Namespace), client.MatchingFields{parentIndex: key.Name}); err != nil {
		return nil, fmt.Errorf("listing the chunks of work %s: %w", key, err)
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	var reader client.Reader = p.hubClient
	if live {
		reader = p.hubReader
	}
	parent, err := getWork(ctx, reader, key)
	if err != nil {
		return nil, err
	}
	for i := range list.Items {
		if work := &list.Items[i]; work.DeletionTimestamp.IsZero() && !dispatch.NeedsChunk(parent, work) {
			unused = append(unused, workOf(work))
		}
	}
	return unused, nil
}

// unusedDefinitions returns the shared definitions that no work refers to. With live, it reads the works from the API server.
func (p *Dispatcher) unusedDefinitions(ctx context.Context, group chunkGroup, live bool) ([]dispatch.Work, error) {
	if !live {
		works, err := worksOfNamespace(ctx, p.hubClient, group.cluster, group.namespace)
		return unusedAmong(works), err
	}
	list := &workv1.ManifestWorkList{}
	if err := p.hubReader.List(ctx, list, client.InNamespace(group.cluster), client.MatchingLabels{dispatch.NamespaceLabel: group.namespace}); err != nil {
		return nil, fmt.Errorf("confirming that definitions of namespace %s are unused on cluster %s: %w", group.namespace, group.cluster, err)
	}
	return unusedAmong(list.Items), nil
}

// unusedAmong returns the shared definitions among the works of one namespace on one cluster that can be deleted. None can while a
// Component that has used some is not applied, since the cluster may still have its previous revision.
func unusedAmong(works []workv1.ManifestWork) []dispatch.Work {
	used := map[string]bool{}
	for i := range works {
		name, _ := dispatch.DefinitionsOf(&works[i])
		used[name] = true
	}
	var unused []dispatch.Work
	for i := range works {
		if work := &works[i]; dispatch.IsDefinitions(work) && work.DeletionTimestamp.IsZero() && !used[work.Name] {
			unused = append(unused, workOf(work))
		}
	}
	for i := 0; len(unused) > 0 && i < len(works); i++ {
		_, hasShared := dispatch.DefinitionsOf(&works[i])
		if state := dispatch.StateOf(&works[i], false); hasShared && !state.Deleting && !state.Applied {
			return nil
		}
	}
	return unused
}
