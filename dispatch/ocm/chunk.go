package ocm

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
)

// chunkWorks returns the cached work of each chunk of a delivery, with nil for missing works. Shared definitions come
// last.
func (p *Dispatcher) chunkWorks(ctx context.Context, d dispatch.Delivery) ([]*workv1.ManifestWork, error) {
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
	works, err := p.chunkWorks(ctx, d)
	if err != nil || !slices.Contains(works, nil) {
		return err
	}
	if err := mayWrite(); err != nil {
		return err
	}
	group := errgroup.Group{}
	group.SetLimit(chunk.ParallelWrites)
	for i, digest := range d.Content.Chunks() {
		if works[i] == nil {
			group.Go(func() error { return p.deliverChunk(ctx, d, digest) })
		}
	}
	if d.DefinitionsWorkName() != "" && works[len(works)-1] == nil {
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
	// The cache may not show our own creation yet, and a live read is much cheaper than sending a chunk twice.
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
	allApplied := true
	if shared != "" { // the cache may not show it yet
		applied, err := p.orphan(ctx, types.NamespacedName{Namespace: parent.Namespace, Name: shared})
		if err != nil {
			return false, err
		}
		allApplied = applied
	}
	for i := range list.Items {
		if work := &list.Items[i]; work.Annotations[dispatch.ParentAnnotation] == parent.Name && work.DeletionTimestamp.IsZero() {
			applied, err := p.orphan(ctx, client.ObjectKeyFromObject(work))
			if err != nil {
				return false, err
			}
			allApplied = allApplied && applied
		}
	}
	return allApplied, nil
}
