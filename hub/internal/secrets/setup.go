package secrets

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/objectwatch"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Indexes, whose values are NAMESPACE/NAME. They have only objects that concern Secrets.
const (
	// secretIndex finds the Applications and works that list a Secret, and its carriers.
	secretIndex = "secrets.secret"
	// applicationIndex finds the works of an Application that have ever listed a Secret, and the carriers that were written for it.
	applicationIndex = "secrets.application"
)

// anySecret finds, in secretIndex, all Applications that list a Secret.
const anySecret = "*"

// batchDelay collects the events of a fleet, since each reconcile visits all clusters of a Secret.
const batchDelay = 50 * time.Millisecond

// Setup adds the controller to the hub's manager.
func Setup(ctx context.Context, mgr ctrl.Manager, dispatcher *ocm.Dispatcher, keeper *keys.Keeper, workers int) (*Reports, error) {
	r := &reconciler{
		hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), dispatcher: dispatcher, ring: keeper.Ring,
		hubAccount: keeper.Namespace() + ":wheelwright-hub", watches: &watches{watcher: objectwatch.New(mgr.GetConfig())}, reports: &Reports{},
	}
	if err := index(ctx, mgr.GetFieldIndexer()); err != nil {
		return nil, err
	}
	all, changed := enqueue(r.listed), builder.WithPredicates(predicate.GenerationChangedPredicate{})
	err := ctrl.NewControllerManagedBy(mgr).
		Named("secret").
		WatchesRawSource(r.watches).
		Watches(&corev1alpha1.Application{}, enqueue(func(_ context.Context, app client.Object) []string { return secretsOf(app) }), changed).
		Watches(&corev1alpha1.Application{}, enqueue(r.keptFor), builder.WithPredicates(predicate.Funcs{UpdateFunc: endsRollBack})).
		Watches(&workv1.ManifestWork{}, enqueue(r.concernedByWork)).
		Watches(&clusterv1.ManagedCluster{}, all, builder.WithPredicates(owner.ClusterChanged(encryption.ClaimOf, capability.ClaimOf))).
		Watches(&addonv1alpha1.ManagedClusterAddOn{}, enqueue(r.listedOrCarried), builder.WithPredicates(owner.AddonChanged())).
		Watches(&clusterv1beta2.ManagedClusterSet{}, all, changed).
		Watches(&clusterv1beta2.ManagedClusterSetBinding{}, all, changed).
		Watches(&clusterv1beta1.PlacementDecision{}, all).
		WatchesRawSource(source.Channel(keeper.Changes(), enqueue(func(ctx context.Context, _ client.Object) []string { return r.carried(ctx, "") }))).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return nil, fmt.Errorf("setting up the Secret controller: %w", err)
	}
	return r.reports, nil
}

func index(ctx context.Context, indexer client.FieldIndexer) error {
	err := indexer.IndexField(ctx, &corev1alpha1.Application{}, secretIndex, func(app client.Object) []string {
		if keys := secretsOf(app); len(keys) > 0 {
			return append(keys, anySecret)
		}
		return nil
	})
	if err == nil {
		err = indexer.IndexField(ctx, &workv1.ManifestWork{}, secretIndex, secretsOf)
	}
	if err == nil {
		err = indexer.IndexField(ctx, &workv1.ManifestWork{}, applicationIndex, applicationsOfWork)
	}
	if err != nil {
		return fmt.Errorf("indexing the users of Secrets: %w", err)
	}
	return nil
}

func secretsOf(object client.Object) []string {
	if app, ok := object.(*corev1alpha1.Application); ok {
		keys := make([]string, len(app.Spec.Secrets))
		for i, secret := range app.Spec.Secrets {
			keys[i] = app.Namespace + "/" + secret.Name
		}
		return keys
	}
	owner, _ := dispatch.ParseOwner(object)
	if owner.Kind == dispatch.SecretOwner {
		return qualify(owner.Namespace, owner.Name)
	}
	use, _ := dispatch.SecretUseOf(object)
	return qualify(owner.Namespace, use.Names...)
}

func applicationsOfWork(work client.Object) []string {
	owner, _ := dispatch.ParseOwner(work)
	if owner.Kind == dispatch.SecretOwner {
		return qualify(owner.Namespace, applicationsOf(work)...)
	}
	if _, ever := dispatch.SecretUseOf(work); ever {
		return qualify(owner.Namespace, owner.Name)
	}
	return nil
}

func qualify(namespace string, names ...string) []string {
	keys := make([]string, len(names))
	for i, name := range names {
		keys[i] = namespace + "/" + name
	}
	return keys
}

// concernedByWork returns the Secrets that a work lists or carries, and those that are kept until it is healthy without them.
func (r *reconciler) concernedByWork(ctx context.Context, work client.Object) []string {
	keys := secretsOf(work)
	if _, ever := dispatch.SecretUseOf(work); ever {
		keys = append(keys, r.carried(ctx, work.GetNamespace(), client.MatchingFields{applicationIndex: applicationsOfWork(work)[0]})...)
	}
	return keys
}

func endsRollBack(e event.UpdateEvent) bool {
	return mayRollBack(e.ObjectOld.(*corev1alpha1.Application)) && !mayRollBack(e.ObjectNew.(*corev1alpha1.Application))
}

// keptFor returns the Secrets that were delivered for an Application.
func (r *reconciler) keptFor(ctx context.Context, app client.Object) []string {
	return r.carried(ctx, "", client.MatchingFields{applicationIndex: client.ObjectKeyFromObject(app).String()})
}

// listed returns the Secrets that Applications list: in the namespace of the object, if it has one.
func (r *reconciler) listed(ctx context.Context, object client.Object) []string {
	return r.listedIn(ctx, object.GetNamespace())
}

func (r *reconciler) listedIn(ctx context.Context, namespace string) []string {
	apps := &corev1alpha1.ApplicationList{}
	err := r.hubClient.List(ctx, apps, client.InNamespace(namespace), client.MatchingFields{secretIndex: anySecret}, client.UnsafeDisableDeepCopy)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the Secrets that an event concerns")
	}
	var keys []string
	for i := range apps.Items {
		keys = append(keys, secretsOf(&apps.Items[i])...)
	}
	return keys
}

// listedOrCarried returns the Secrets that the addon of a cluster can concern.
func (r *reconciler) listedOrCarried(ctx context.Context, addon client.Object) []string {
	return append(r.listedIn(ctx, ""), r.carried(ctx, addon.GetNamespace())...)
}

// carried returns the Secrets that have carriers on a cluster, or on any for "".
func (r *reconciler) carried(ctx context.Context, cluster string, options ...client.ListOption) []string {
	works, err := r.works(ctx, append(options, client.InNamespace(cluster))...)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the Secrets that an event concerns")
	}
	var keys []string
	for i := range works {
		if isCarrier(&works[i]) {
			keys = append(keys, secretsOf(&works[i])...)
		}
	}
	return keys
}

// enqueue is handler.EnqueueRequestsFromMapFunc with batchDelay.
func enqueue(secrets func(context.Context, client.Object) []string) handler.EventHandler {
	add := func(ctx context.Context, queue queue, objects ...client.Object) {
		for _, object := range objects {
			for _, key := range secrets(ctx, object) {
				namespace, name, _ := strings.Cut(key, "/")
				queue.AddAfter(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}}, batchDelay)
			}
		}
	}
	return handler.Funcs{
		CreateFunc:  func(ctx context.Context, e event.CreateEvent, queue queue) { add(ctx, queue, e.Object) },
		UpdateFunc:  func(ctx context.Context, e event.UpdateEvent, queue queue) { add(ctx, queue, e.ObjectOld, e.ObjectNew) },
		DeleteFunc:  func(ctx context.Context, e event.DeleteEvent, queue queue) { add(ctx, queue, e.Object) },
		GenericFunc: func(ctx context.Context, e event.GenericEvent, queue queue) { add(ctx, queue, e.Object) },
	}
}
