package work

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/tools/cache"
	workinformers "open-cluster-management.io/api/client/work/informers/externalversions"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// recordResync is the resync period of the AppliedManifestWork informer, as a safety net.
const recordResync = 21 * time.Hour

// Agent is the work agent of one managed cluster.
type Agent struct {
	options Options
	clients *clients
}

// New returns an agent without contacting either cluster. It fails if a required option is missing or a config is
// invalid.
func New(options Options) (*Agent, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	clients, err := newClients(options)
	if err != nil {
		return nil, fmt.Errorf("cannot create the work agent's clients for cluster %s: %w", options.ClusterName, err)
	}
	return &Agent{options: options, clients: clients}, nil
}

// Run runs the agent until ctx is done and waits for its goroutines to exit. In-flight operations are aborted, and
// resumed by the next Run with the same agent ID. Run returns an error only if it cannot start. Reconcile errors are
// logged to the logger in ctx, reported in the work's status if applicable, and retried.
func (a *Agent) Run(ctx context.Context) error {
	defer a.clients.close()
	works, err := a.clients.hub.informer()
	if err != nil {
		return fmt.Errorf("cannot watch the works of cluster %s: %w", a.options.ClusterName, err)
	}
	recordInformer := workinformers.NewSharedInformerFactory(a.clients.records, recordResync).Work().V1().AppliedManifestWorks()
	loops := a.newLoops(works, &recordClient{
		client:  a.clients.records.WorkV1().AppliedManifestWorks(),
		lister:  recordInformer.Lister(),
		hubHash: HubHash(a.options.HubConfig.Host),
		agentID: a.options.AgentID,
	})
	if err := loops.subscribe(works, recordInformer.Informer()); err != nil {
		return fmt.Errorf("cannot watch for cluster %s: %w", a.options.ClusterName, err)
	}
	defer loops.status.objects.close()

	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { works.Run(ctx.Done()); return nil })
	group.Go(func() error { recordInformer.Informer().Run(ctx.Done()); return nil })
	// Until both caches have synced, a work that is not cached yet would appear deleted.
	cache.WaitForCacheSync(ctx.Done(), works.HasSynced, recordInformer.Informer().HasSynced)
	group.Go(func() error { loops.works.Run(ctx, loops.works.sync); return nil })
	group.Go(func() error { loops.records.Run(ctx, loops.records.sync); return nil })
	group.Go(func() error { loops.status.Run(ctx, loops.status.sync); return nil })
	return group.Wait()
}

func (a *Agent) newLoops(informer cache.SharedIndexInformer, records *recordClient) *loops {
	works := workLister{store: informer.GetStore(), namespace: a.options.ClusterName, written: &a.clients.hub.written}
	applied := newApplyCache()
	status := &statusLoop{
		Loop:      reconcile.New("status"),
		hubClient: a.clients.hub,
		works:     works,
		interval:  a.options.StatusSyncInterval,
		feedback:  a.options.Feedback,
	}
	status.objects = &objectReader{
		spokeClient: a.clients.spoke,
		works:       informer.GetIndexer(),
		onChange:    status.Queue.Add,
		limit:       a.options.MaxFeedbackWatch,
		watches:     map[watchKey]*watch{},
	}
	work := &workLoop{
		Loop:         reconcile.New("work"),
		hubClient:    a.clients.hub,
		spokeClient:  a.clients.spoke,
		works:        works,
		records:      records,
		applier:      &applier{spokeClient: a.clients.spoke, cache: applied},
		mapper:       a.clients.mapper,
		watches:      status.objects,
		resync:       a.options.ResyncInterval,
		pruneBackoff: newPruneBackoff(),
	}
	record := &recordLoop{
		Loop:          reconcile.New("record"),
		spokeClient:   a.clients.spoke,
		works:         works,
		records:       records,
		watches:       status.objects,
		applyCache:    applied,
		grace:         a.options.EvictionGracePeriod,
		removeBackoff: newRemoveBackoff(),
	}
	return &loops{works: work, records: record, status: status}
}
