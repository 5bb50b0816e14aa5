package order

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// cachedHashes is the number of revisions whose content hash is cached.
const cachedHashes = 4096

// cachedBytes bounds the file cache. Each new revision is compared with mostly the same earlier revisions.
const cachedBytes = 64 << 20

// automation creates the automatic orders of Spaces. The only Space field that it writes is status.automaticOrders.
type automation struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	spaces    spaceindex.Index
	hashes    *lru.Cache
	files     *bytecache.Cache[types.UID, content.Files]
}

func setupAutomation(mgr ctrl.Manager, spaces spaceindex.Index, workers int) error {
	a := &automation{
		hubClient: Indexed(mgr.GetClient()), hubReader: mgr.GetAPIReader(), spaces: spaces, hashes: lru.New(cachedHashes),
		files: bytecache.New[types.UID, content.Files](cachedBytes),
	}
	specOrOwnStatus := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*changev1alpha1.Space), e.ObjectNew.(*changev1alpha1.Space)
		return before.Generation != after.Generation || !equality.Semantic.DeepEqual(before.Status.AutomaticOrders, after.Status.AutomaticOrders) ||
			before.IsProtected() != after.IsProtected()
	}}
	phase := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*changev1alpha1.ChangeOrder).Status, e.ObjectNew.(*changev1alpha1.ChangeOrder).Status
		return before.Phase != after.Phase || before.ObservedGeneration != after.ObservedGeneration
	}}
	err := ctrl.NewControllerManagedBy(mgr).
		Named("automaticorders").
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(a.requestsForSpace), builder.WithPredicates(specOrOwnStatus)).
		Watches(&changev1alpha1.ChangeOrder{}, handler.EnqueueRequestsFromMapFunc(requestsForBase), builder.WithPredicates(phase)).
		Watches(&packagev1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(a.requestsForRevision), builder.WithPredicates(statusChanged())).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(a)
	if err != nil {
		return fmt.Errorf("setting up the automatic order controller: %w", err)
	}
	return nil
}

// requestsForSpace maps a Space to itself and its transitive upstreams.
func (a *automation) requestsForSpace(ctx context.Context, object client.Object) (requests []reconcile.Request) {
	for _, name := range lineageOf(ctx, a.hubClient, object.(*changev1alpha1.Space)) {
		requests = append(requests, reconcile.Request{NamespacedName: types.NamespacedName{Namespace: object.GetNamespace(), Name: name}})
	}
	return requests
}

func (a *automation) requestsForRevision(ctx context.Context, object client.Object) []reconcile.Request {
	if revision := object.(*packagev1alpha1.PackageRevision); revision.Status.PublishTimestamp != nil {
		return mapSpacesOf(ctx, a.spaces, revision, a.requestsForSpace)
	}
	return nil
}

func requestsForBase(_ context.Context, object client.Object) []reconcile.Request {
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: object.GetNamespace(), Name: object.(*changev1alpha1.ChangeOrder).Spec.Space}}}
}

// Reconcile creates the order for a Space's newest revision when it is due.
func (a *automation) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	base := &changev1alpha1.Space{}
	if err := a.hubClient.Get(ctx, request.NamespacedName, base); err != nil || !base.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if base.Spec.AutomaticOrders == nil {
		return owner.RequeueOnConflict(a.writeStatus(ctx, base, nil))
	}
	// 1. Decide.
	decision, err := a.decide(ctx, base)
	if err != nil {
		return ctrl.Result{}, err
	}
	// 2. Write the status first: it must record an order before the order is deleted, and the write fails if the Space
	// has changed.
	if err := a.writeStatus(ctx, base, &decision.Status); err != nil {
		return owner.RequeueOnConflict(err)
	}
	// 3. Act.
	for _, order := range decision.Delete {
		err := a.hubClient.Delete(ctx, order.DeepCopy(), client.Preconditions{UID: &order.UID, ResourceVersion: &order.ResourceVersion})
		if client.IgnoreNotFound(err) != nil {
			return owner.RequeueOnConflict(fmt.Errorf("deleting ChangeOrder %s: %w", order.Name, err))
		}
	}
	if decision.Create != nil {
		if err := a.hubClient.Create(ctx, decision.Create); err != nil {
			return ctrl.Result{}, fmt.Errorf("creating ChangeOrder %s: %w", decision.Create.Name, err)
		}
	}
	return ctrl.Result{}, nil
}

// decide lists the orders live before it decides to create one, since the cache may lack a recently created order.
func (a *automation) decide(ctx context.Context, base *changev1alpha1.Space) (gate.Automation, error) {
	stub := &changev1alpha1.ChangeOrder{}
	stub.Namespace, stub.Spec.Space = base.Namespace, base.Name
	facts, err := Gather(ctx, a.hubClient, stub, time.Now())
	if err != nil {
		return gate.Automation{}, err
	}
	contents, err := a.hashOf(ctx, facts.Latest(base))
	if err != nil {
		return gate.Automation{}, err
	}
	if decision, err := a.automate(ctx, facts, base, contents); err != nil || decision.Create == nil {
		return decision, err
	}
	live := &changev1alpha1.ChangeOrderList{}
	if err := a.hubReader.List(ctx, live, client.InNamespace(base.Namespace)); err != nil {
		return gate.Automation{}, fmt.Errorf("listing the ChangeOrders of Space %s: %w", base.Name, err)
	}
	facts.Orders = nil
	for i := range live.Items {
		facts.Orders = append(facts.Orders, &live.Items[i])
	}
	return a.automate(ctx, facts, base, contents)
}

// automate decides on the next order, and compares the running one with the newest revision.
func (a *automation) automate(ctx context.Context, facts gate.Facts, base *changev1alpha1.Space, contents string) (next gate.Automation, err error) {
	next = gate.Automate(facts, base, contents)
	next.Status.Comparison, err = gate.CompareNewest(facts, base, func(revision *packagev1alpha1.PackageRevision) (content.Files, error) {
		files, err := a.filesOf(ctx, revision)
		if apierrors.IsNotFound(err) || errors.As(err, new(contentstore.CorruptError)) {
			return nil, nil
		}
		return files, err
	})
	return next, err
}

// filesOf returns the files of a published revision. The caller must not change them.
func (a *automation) filesOf(ctx context.Context, revision *packagev1alpha1.PackageRevision) (content.Files, error) {
	if files, found := a.files.Get(revision.UID); found {
		return files, nil
	}
	stored, err := contentstore.Read(ctx, a.hubReader, client.ObjectKey{Namespace: revision.Namespace, Name: revision.Status.Resources})
	if err != nil {
		return nil, fmt.Errorf("reading the files of PackageRevision %s: %w", revision.Name, err)
	}
	a.files.Add(revision.UID, stored.Files, stored.Files.Size())
	return stored.Files, nil
}

// hashOf returns the hash of a published revision's files, or "" for nil.
func (a *automation) hashOf(ctx context.Context, revision *packagev1alpha1.PackageRevision) (string, error) {
	if revision == nil {
		return "", nil
	}
	if cached, found := a.hashes.Get(revision.UID); found {
		return cached.(string), nil
	}
	files, err := a.filesOf(ctx, revision)
	if err != nil {
		return "", err
	}
	hash := files.Hash()
	a.hashes.Add(revision.UID, hash)
	return hash, nil
}

func (a *automation) writeStatus(ctx context.Context, base *changev1alpha1.Space, status *changev1alpha1.AutomaticOrdersStatus) error {
	if equality.Semantic.DeepEqual(base.Status.AutomaticOrders, status) {
		return nil
	}
	next := base.DeepCopy()
	next.Status.AutomaticOrders = status
	err := a.hubClient.Status().Patch(ctx, next, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("writing the status of Space %s: %w", base.Name, err)
	}
	return nil
}
