package ocm

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	"wheelwright.dev/wheelwright/shared/resourceversion"
	"wheelwright.dev/wheelwright/shared/sign"
)

// maxAttempts bounds the retries on conflict before a delivery is left to the next reconcile. The work agent writes the
// same objects, so a few conflicts are normal under load.
const maxAttempts = 5

// Dispatcher delivers objects in ManifestWorks.
type Dispatcher struct {
	hubClient  client.Client // reads from a cache with Trim and Index
	hubReader  client.Reader // reads live
	features   dispatch.Features
	ring       func() *sign.Ring
	deadline   time.Duration
	now        func() time.Time
	written    resourceversion.Written // our last write of each work
	heartbeats heartbeats
	chunks     *chunk.Cache
	pacer      pacer
	epochs     atomic.Pointer[epoch]
}

// epoch caches the signing epoch of a ring. Every Read needs it, and computing it would dominate the cost.
type epoch struct {
	ring *sign.Ring
	name string
}

// Options configures a Dispatcher.
type Options struct {
	// HubClient writes, and reads from a cache with Trim and Index.
	HubClient client.Client
	// HubReader reads from the API server.
	HubReader client.Reader
	// Features of the hub, from DetectFeatures.
	Features dispatch.Features
	// Ring returns the signing keys. If nil, nothing is signed.
	Ring func() *sign.Ring
	// ProgressDeadline is how long applied content may be unhealthy before it counts as failed.
	ProgressDeadline time.Duration
	// AnswerHolds is how long a cluster's answer opens any gate. Default: dispatch.DefaultAnswerHolds.
	AnswerHolds time.Duration
	// Now defaults to time.Now.
	Now func() time.Time
}

// New returns a Dispatcher.
func New(options Options) *Dispatcher {
	now, ring := options.Now, options.Ring
	if now == nil {
		now = time.Now
	}
	if ring == nil {
		ring = func() *sign.Ring { return nil }
	}
	return &Dispatcher{
		hubClient: options.HubClient, hubReader: options.HubReader, features: options.Features, ring: ring,
		deadline: options.ProgressDeadline, now: now, chunks: chunk.NewCache(),
		heartbeats: heartbeats{ttl: cmp.Or(options.AnswerHolds, dispatch.DefaultAnswerHolds)},
	}
}

func (p *Dispatcher) terms() dispatch.Terms {
	return dispatch.Terms{Features: p.features, Ring: p.ring()}
}

// epoch returns the current signing epoch.
func (p *Dispatcher) epoch() string {
	terms, last := p.terms(), p.epochs.Load()
	if last == nil || last.ring != terms.Ring {
		last = &epoch{ring: terms.Ring, name: terms.SigningEpoch()}
		p.epochs.Store(last)
	}
	return last.name
}

// Deliver creates or updates the delivery's work, unless it already has this content. Content, owner, hash and revision
// are written atomically, with optimistic locking. It returns *dispatch.ClaimedError or dispatch.ErrTerminating if the
// name is taken, and *dispatch.ClosedError if the cluster accepts no new deliveries.
func (p *Dispatcher) Deliver(ctx context.Context, d dispatch.Delivery) error {
	return p.deliver(ctx, d, func() error { return p.checkAccepts(ctx, d) })
}

// checkAccepts returns a *dispatch.ClosedError if the cluster accepts no new deliveries, or its agent cannot process
// the content.
func (p *Dispatcher) checkAccepts(ctx context.Context, d dispatch.Delivery) error {
	if err := p.checkOpen(ctx, d.Cluster); err != nil {
		return err
	}
	cluster, err := get(ctx, p.hubClient, types.NamespacedName{Name: d.Cluster}, &clusterv1.ManagedCluster{})
	if err != nil {
		return fmt.Errorf("reading ManagedCluster %s: %w", d.Cluster, err)
	}
	return d.CheckCapabilities(cluster)
}

// agentHas reports whether the agent of a cluster advertises a capability.
func (p *Dispatcher) agentHas(ctx context.Context, cluster, name string) (bool, error) {
	found, err := get(ctx, p.hubClient, types.NamespacedName{Name: cluster}, &clusterv1.ManagedCluster{})
	if err != nil {
		return false, fmt.Errorf("reading ManagedCluster %s: %w", cluster, err)
	}
	return len(capability.Missing(capability.ClaimOf(found), name)) == 0, nil
}

func (p *Dispatcher) deliver(ctx context.Context, d dispatch.Delivery, mayWrite func() error) error {
	key := types.NamespacedName{Namespace: d.Cluster, Name: d.Content.WorkName()}
	existing, err := getWork(ctx, p.hubClient, key)
	for attempt := 0; ; attempt++ {
		if err != nil {
			return err
		}
		switch dispatch.Decide(d, p.epoch(), existing) {
		case dispatch.Keep:
			if existing == nil {
				return nil
			}
			d.ShareDefinitions = sharesDefinitions(existing)
			return p.deliverChunks(ctx, d, mayWrite)
		case dispatch.Wait:
			return dispatch.ErrTerminating
		case dispatch.Claimed:
			adopted, err := p.adopt(ctx, d.Owner, existing)
			if err != nil {
				return err
			}
			if adopted == nil {
				return claimed(d, existing)
			}
			existing = adopted
			continue
		}
		if err = mayWrite(); err != nil {
			return err
		}
		if err = p.pace(ctx, d, existing, mayWrite); err != nil {
			return err
		}
		if d.ShareDefinitions, err = p.shouldShare(ctx, d, existing); err != nil {
			return err
		}
		if err = p.write(ctx, d, existing); err == nil {
			return p.deliverChunks(ctx, d, mayWrite)
		}
		if attempt == maxAttempts || !lostRace(err) {
			return err
		}
		existing, err = getWork(ctx, p.hubReader, key)
	}
}

func (p *Dispatcher) write(ctx context.Context, d dispatch.Delivery, existing *workv1.ManifestWork) error {
	previous := metav1.Object(nil)
	if existing != nil {
		previous = existing
	}
	now := p.now()
	p.heartbeats.forCluster(d.Cluster).recordWrite(now)
	packed, err := dispatch.Pack(d, p.terms(), dispatch.NextSequence(previous, now))
	if err != nil {
		return err
	}
	if err := p.put(ctx, packed, existing); err != nil {
		return fmt.Errorf("writing the work of %s on cluster %s: %w", d.Content.Describe(), d.Cluster, err)
	}
	return nil
}

// put creates the work, or replaces its content with optimistic locking.
func (p *Dispatcher) put(ctx context.Context, packed *unstructured.Unstructured, existing *workv1.ManifestWork) error {
	if existing == nil {
		if err := p.hubClient.Create(ctx, packed); err != nil {
			return err
		}
	} else {
		packed.SetResourceVersion(existing.ResourceVersion)
		packed.SetUID(existing.UID)
		// This clears managedFields, a fifth of a work. The API server then stops tracking them, but it always does for a create.
		packed.SetManagedFields([]metav1.ManagedFieldsEntry{{}})
		if existing.Annotations[handover.Annotation] != "" && packed.GetAnnotations()[handover.Annotation] == "" { // a merge patch would keep it
			if err := unstructured.SetNestedField(packed.Object, nil, "metadata", "annotations", handover.Annotation); err != nil {
				return err
			}
		}
		patch, err := packed.MarshalJSON()
		if err != nil {
			return err
		}
		if err := p.hubClient.Patch(ctx, packed, client.RawPatch(types.MergePatchType, patch)); err != nil {
			return err
		}
	}
	p.written.Note(packed)
	return nil
}

// Read returns the cached feedback of a delivery.
func (p *Dispatcher) Read(ctx context.Context, desired dispatch.Delivery) (dispatch.Feedback, error) {
	work, err := getWork(ctx, p.hubClient, types.NamespacedName{Namespace: desired.Cluster, Name: desired.Content.WorkName()})
	if err != nil || work == nil {
		return dispatch.Read(desired, dispatch.Source{}), err
	}
	return p.readWork(ctx, desired, work, p.epoch())
}

// ReadLive is like Read but reads the work from the API server, for a decision that opens a gate. Cluster availability
// still comes from the cache: it lags by minutes anyway, and Answers checks liveness. A gate does not wait for a key
// rotation.
func (p *Dispatcher) ReadLive(ctx context.Context, desired dispatch.Delivery) (dispatch.Feedback, error) {
	work, err := getWork(ctx, p.hubReader, types.NamespacedName{Namespace: desired.Cluster, Name: desired.Content.WorkName()})
	if err != nil || work == nil {
		return dispatch.Read(desired, dispatch.Source{}), err
	}
	if work.Labels[dispatch.KindLabel] == dispatch.KindObject && p.isStillTrusted(work) {
		return p.readWork(ctx, desired, work, dispatch.SigningEpochOf(work))
	}
	return p.readWork(ctx, desired, work, p.epoch())
}

// readWork reads a work that should be signed in an epoch.
func (p *Dispatcher) readWork(ctx context.Context, desired dispatch.Delivery, work *workv1.ManifestWork, epoch string) (_ dispatch.Feedback, err error) {
	desired.ShareDefinitions = sharesDefinitions(work)
	source := dispatch.Source{Work: work, SigningEpoch: epoch, Now: p.now(), ProgressDeadline: p.deadline, Stale: p.written.AheadOf(work)}
	if source.Cluster, err = get(ctx, p.hubClient, types.NamespacedName{Name: work.Namespace}, &clusterv1.ManagedCluster{}); err != nil {
		return dispatch.Feedback{}, fmt.Errorf("reading ManagedCluster %s: %w", work.Namespace, err)
	}
	if source.Addon, err = p.addonOf(ctx, work.Namespace); err != nil {
		return dispatch.Feedback{}, err
	}
	chunkWorks, err := p.chunkWorks(ctx, desired)
	if err != nil {
		return dispatch.Feedback{}, err
	}
	feedback := dispatch.ReadChunks(dispatch.Read(desired, source), chunkWorks)
	if feedback.State == dispatch.Healthy { // health is bound to one write, so both agents have been alive since that write
		p.heartbeats.forCluster(desired.Cluster).recordHealthy(dispatch.WrittenAt(work), p.now())
	}
	return feedback, nil
}

// checkOpen returns a *dispatch.ClosedError if the cluster accepts no new deliveries.
func (p *Dispatcher) checkOpen(ctx context.Context, cluster string) error {
	addon, err := p.addonOf(ctx, cluster)
	if err != nil {
		return err
	}
	return dispatch.CheckOpen(cluster, addon)
}

// get reads an object, and returns nil if it does not exist.
func get[T client.Object](ctx context.Context, reader client.Reader, key types.NamespacedName, into T) (found T, err error) {
	if err := reader.Get(ctx, key, into); err != nil {
		return found, client.IgnoreNotFound(err)
	}
	return into, nil
}

func getWork(ctx context.Context, reader client.Reader, key types.NamespacedName) (*workv1.ManifestWork, error) {
	work, err := get(ctx, reader, key, &workv1.ManifestWork{})
	if err != nil {
		return nil, fmt.Errorf("reading work %s: %w", key, err)
	}
	return work, nil
}

func (p *Dispatcher) addonOf(ctx context.Context, cluster string) (*addonv1alpha1.ManagedClusterAddOn, error) {
	addon, err := get(ctx, p.hubClient, types.NamespacedName{Namespace: cluster, Name: dispatch.AddonName}, &addonv1alpha1.ManagedClusterAddOn{})
	if err != nil {
		return nil, fmt.Errorf("reading the addon of cluster %s: %w", cluster, err)
	}
	return addon, nil
}

func claimed(d dispatch.Delivery, work *workv1.ManifestWork) error {
	by := "ManifestWork " + work.Namespace + "/" + work.Name + ", which is not Wheelwright's"
	if owner, ok := dispatch.ParseOwner(work); ok {
		by = owner.Kind + " " + owner.Namespace + "/" + owner.Name
		if !work.DeletionTimestamp.IsZero() {
			by += " (being deleted)"
		}
	}
	return &dispatch.ClaimedError{Object: d.Content.Describe(), Cluster: d.Cluster, By: by}
}

// lostRace reports whether another writer won. The next attempt starts from a live read.
func lostRace(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)
}

// Owned lists an owner's works, and adopts those of a deleted predecessor. The annotations are shared with the cache.
func (p *Dispatcher) Owned(ctx context.Context, owner dispatch.Owner) ([]dispatch.Work, error) {
	return p.OwnedOn(ctx, owner, metav1.NamespaceAll)
}

// OwnedOn is Owned for one cluster.
func (p *Dispatcher) OwnedOn(ctx context.Context, owner dispatch.Owner, cluster string) ([]dispatch.Work, error) {
	list := &workv1.ManifestWorkList{}
	err := p.hubClient.List(ctx, list, client.InNamespace(cluster), client.MatchingFields{ownerIndex: owner.String()}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("listing works of owner %s: %w", owner, err)
	}
	works := make([]dispatch.Work, 0, len(list.Items))
	for i := range list.Items {
		work := workOf(&list.Items[i])
		if work.Owner.UID != owner.UID {
			adopted, err := p.adopt(ctx, owner, &list.Items[i])
			if err != nil {
				return nil, err
			}
			if adopted == nil {
				continue
			}
			work = workOf(adopted)
		}
		works = append(works, work)
	}
	return works, nil
}

func workOf(item *workv1.ManifestWork) dispatch.Work {
	owner, _ := dispatch.ParseOwner(item)
	return dispatch.Work{
		Cluster: item.Namespace, Name: item.Name, Object: item.Annotations[dispatch.ObjectAnnotation], Owner: owner,
		Namespace: item.Labels[dispatch.NamespaceLabel], Deleting: !item.DeletionTimestamp.IsZero(), UID: item.UID,
		Healthy: dispatch.IsHealthy(item), AwaitedAction: dispatch.AwaitedAction(item), Annotations: item.Annotations,
	}
}

// Confirm reads all works of an owner live. It does not paginate: the API server serves an unpaginated consistent list
// from its watch cache, whereas each page would scan all works of the fleet in etcd.
func (p *Dispatcher) Confirm(ctx context.Context, owner types.UID) (healthy, others []string, err error) {
	list, isHealthy := &workv1.ManifestWorkList{}, map[string]bool{}
	if err := p.hubReader.List(ctx, list, client.MatchingLabels{dispatch.OwnerUIDLabel: string(owner)}); err != nil {
		return nil, nil, fmt.Errorf("reading the works of owner %s: %w", owner, err)
	}
	for i := range list.Items {
		work := &list.Items[i]
		healthySoFar, found := isHealthy[work.Namespace]
		workHealthy := dispatch.IsHealthy(work)
		isHealthy[work.Namespace] = (healthySoFar || !found) && workHealthy
		if workHealthy {
			p.heartbeats.forCluster(work.Namespace).recordHealthy(dispatch.WrittenAt(work), p.now())
		}
	}
	for _, cluster := range slices.Sorted(maps.Keys(isHealthy)) {
		if isHealthy[cluster] {
			healthy = append(healthy, cluster)
		} else {
			others = append(others, cluster)
		}
	}
	return healthy, others, nil
}

// Withdraw deletes a work, so that the work agent deletes its object. It does not wait: the work stays terminating
// until the object is gone.
func (p *Dispatcher) Withdraw(ctx context.Context, work dispatch.Work) error {
	if work.Deleting {
		return nil
	}
	object := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: work.Cluster, Name: work.Name}}
	err := p.hubClient.Delete(ctx, object, client.Preconditions{UID: &work.UID})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("deleting the work of %s on cluster %s: %w", work.Object, work.Cluster, err)
	}
	p.written.Forget(work.UID)
	return nil
}
