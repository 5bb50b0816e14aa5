package ocm

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
)

// carriers returns the cached work of each chunk of a delivery, or nil where there is none. Shared definitions come last.
func (p *Dispatcher) carriers(ctx context.Context, d dispatch.Delivery) ([]*workv1.ManifestWork, error) {
	var names []string
	for _, digest := range d.Content.Chunks() {
		names = append(names, d.Content.ChunkWorkName(digest))
	}
	if name := d.DefinitionsWorkName(); name != "" {
		names = append(names, name)
	}
	var works []*workv1.ManifestWork
	for _, name := range names {
		work, err := getWork(ctx, p.hubClient, types.NamespacedName{Namespace: d.Cluster, Name: name})
		if err != nil {
			return nil, err
		}
		works = append(works, work)
	}
	return works, nil
}

// deliverChunks creates the missing works of chunks. Their parent must be written first, or they would be collected. One that is being
// deleted is created again when it is gone.
func (p *Dispatcher) deliverChunks(ctx context.Context, d dispatch.Delivery, mayWrite func() error) error {
	carriers, err := p.carriers(ctx, d)
	if err != nil || !slices.Contains(carriers, nil) {
		return err
	}
	if err := mayWrite(); err != nil {
		return err
	}
	group := errgroup.Group{}
	group.SetLimit(chunk.ParallelWrites)
	for i, digest := range d.Content.Chunks() {
		if carriers[i] == nil {
			group.Go(func() error { return p.deliverChunk(ctx, d, digest) })
		}
	}
	if d.DefinitionsWorkName() != "" && carriers[len(carriers)-1] == nil {
		group.Go(func() error { return p.deliverDefinitions(ctx, d) })
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("delivering the content of %s to cluster %s: %w", d.Content.Describe(), d.Cluster, err)
	}
	return nil
}

func (p *Dispatcher) deliverChunk(ctx context.Context, d dispatch.Delivery, digest string) error {
	key := types.NamespacedName{Namespace: d.Cluster, Name: d.Content.ChunkWorkName(digest)}
	return p.createChunk(ctx, key, func() (_ *unstructured.Unstructured, err error) {
		owner := types.NamespacedName{Namespace: d.Owner.Namespace, Name: d.Owner.Name}
		found, cached := p.chunks.Get(chunk.Key{Owner: owner, Digest: digest})
		if !cached {
			if found, err = (chunk.Store{HubReader: p.hubReader}).Get(ctx, owner, digest); err != nil {
				return nil, err
			}
			p.chunks.Add(chunk.Key{Owner: owner, Digest: digest}, found, len(found.Compressed))
		}
		return dispatch.PackChunk(d, digest, found.Compressed)
	})
}

// createChunk creates the work of a chunk unless it exists.
func (p *Dispatcher) createChunk(ctx context.Context, key types.NamespacedName, pack func() (*unstructured.Unstructured, error)) error {
	// The cache may not show our own creation yet, and asking is much cheaper than sending a chunk twice.
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	live, err := get(ctx, p.hubReader, key, live)
	if err != nil || live != nil {
		return err
	}
	packed, err := pack()
	if err != nil {
		return err
	}
	return client.IgnoreAlreadyExists(p.hubClient.Create(ctx, packed))
}

// collectChunks deletes the works of chunks that a parent no longer needs. If it needs one again at this very moment, the deletion
// wakes its owner, which delivers it again.
func (p *Dispatcher) collectChunks(ctx context.Context, key types.NamespacedName) error {
	list := &workv1.ManifestWorkList{}
	if err := p.hubClient.List(ctx, list, client.InNamespace(key.Namespace), client.MatchingFields{parentIndex: key.Name}); err != nil {
		return fmt.Errorf("listing the chunks of work %s: %w", key, err)
	}
	unused := list.Items
	for _, reader := range []client.Reader{p.hubClient, p.hubReader} { // the API server confirms what the cache says
		if len(unused) == 0 {
			return nil
		}
		parent, err := getWork(ctx, reader, key)
		if err != nil {
			return err
		}
		unused = slices.DeleteFunc(unused, func(work workv1.ManifestWork) bool {
			return !work.DeletionTimestamp.IsZero() || dispatch.NeedsChunk(parent, &work)
		})
	}
	for i := range unused {
		if err := p.Withdraw(ctx, workOf(&unused[i])); err != nil {
			return err
		}
	}
	return nil
}

// orphanChunks is Orphan for the chunks of a parent: the agent needs them to keep maintaining its Component.
func (p *Dispatcher) orphanChunks(ctx context.Context, parent types.NamespacedName) (bool, error) {
	list := &workv1.ManifestWorkList{}
	if err := p.hubClient.List(ctx, list, client.InNamespace(parent.Namespace), client.MatchingLabels{dispatch.KindLabel: dispatch.KindChunk}); err != nil {
		return false, fmt.Errorf("listing the chunks of work %s: %w", parent, err)
	}
	shared := ""
	if work, err := getWork(ctx, p.hubReader, parent); err != nil {
		return false, err
	} else if work != nil {
		shared, _ = dispatch.DefinitionsOf(work)
	}
	all := true
	if shared != "" { // the cache may not show it yet
		known, err := p.orphan(ctx, types.NamespacedName{Namespace: parent.Namespace, Name: shared})
		if err != nil {
			return false, err
		}
		all = known
	}
	for i := range list.Items {
		if work := &list.Items[i]; work.Annotations[dispatch.ParentAnnotation] == parent.Name && work.DeletionTimestamp.IsZero() {
			known, err := p.orphan(ctx, client.ObjectKeyFromObject(work))
			if err != nil {
				return false, err
			}
			all = all && known
		}
	}
	return all, nil
}

// SetupChunks adds the controller that deletes the works of unreferenced chunks. A request names a parent.
func SetupChunks(mgr ctrl.Manager, p *Dispatcher) error {
	parent := func(_ context.Context, work client.Object) []reconcile.Request {
		name := cmp.Or(work.GetAnnotations()[dispatch.ParentAnnotation], work.GetName())
		return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: work.GetNamespace(), Name: name}}}
	}
	err := ctrl.NewControllerManagedBy(mgr).
		Named("chunk-work").
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(parent)).
		Complete(reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
			return reconcile.Result{}, p.collectChunks(ctx, request.NamespacedName)
		}))
	if err != nil {
		return fmt.Errorf("setting up the controller of chunk works: %w", err)
	}
	return setupDefinitions(mgr, p)
}
