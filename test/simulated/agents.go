package simulated

import (
	"context"
	"errors"
	"fmt"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
)

// concurrency is the number of concurrent reconciles of each controller.
const concurrency = 8

// Agents simulate the agents of all clusters of a hub: OCM's for works, and Wheelwright's own.
type Agents struct {
	// Stepwise makes them report each generation of a work in StatusWrites writes, as OCM's work agent does, instead of one.
	Stepwise bool

	manager   ctrl.Manager
	hubClient client.Client // cached; metadata only for works
	offline   sets.Set[string]

	mutex sync.Mutex
	// reported holds the last reported generation of each work.
	reported map[types.UID]int64
}

// NewAgents returns the agents. Offline clusters report no work status, as in an outage that the hub has not noticed
// yet.
func NewAgents(hubConfig *rest.Config, offline ...string) (*Agents, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(workv1.Install(scheme), addonv1alpha1.Install(scheme)); err != nil {
		return nil, err
	}
	config := rest.CopyConfig(hubConfig)
	config.QPS = -1
	manager, err := ctrl.NewManager(config, ctrl.Options{Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return nil, fmt.Errorf("creating the simulated agents: %w", err)
	}
	a := &Agents{manager: manager, hubClient: manager.GetClient(), offline: sets.New(offline...), reported: map[types.UID]int64{}}
	skipNameValidation := true // the process may also run agents for another hub
	options := controller.Options{MaxConcurrentReconciles: concurrency, SkipNameValidation: &skipNameValidation}
	return a, errors.Join(
		ctrl.NewControllerManagedBy(manager).Named("work-agents").WithOptions(options).
			For(&workv1.ManifestWork{}, builder.OnlyMetadata).Complete(reconcile.Func(a.reconcileWork)),
		ctrl.NewControllerManagedBy(manager).Named("addon-agents").WithOptions(options).
			For(&addonv1alpha1.ManagedClusterAddOn{}).Complete(reconcile.Func(a.reconcileAddon)),
	)
}

// Run runs the agents until ctx is canceled.
func (a *Agents) Run(ctx context.Context) error { return a.manager.Start(ctx) }

// reconcileWork reports each new generation of a work as applied and healthy.
func (a *Agents) reconcileWork(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	work := &metav1.PartialObjectMetadata{}
	work.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	if err := a.hubClient.Get(ctx, request.NamespacedName, work); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if a.offline.Has(work.Namespace) || !a.isNew(work) {
		return reconcile.Result{}, nil
	}
	reports := steps(work)
	if !a.Stepwise {
		reports = reports[len(reports)-1:]
	}
	for _, status := range reports {
		if err := report(ctx, a.hubClient, work, status); err != nil {
			return reconcile.Result{}, err
		}
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.reported[work.UID] = work.Generation
	return reconcile.Result{}, nil
}

func (a *Agents) isNew(work *metav1.PartialObjectMetadata) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.reported[work.UID] != work.Generation
}

// reconcileAddon marks an addon as available.
func (a *Agents) reconcileAddon(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	if err := a.hubClient.Get(ctx, request.NamespacedName, addon); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if meta.FindStatusCondition(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable) != nil {
		return reconcile.Result{}, nil
	}
	before := addon.DeepCopy()
	addon.Status.Conditions = append(addon.Status.Conditions, condition(addonv1alpha1.ManagedClusterAddOnConditionAvailable, 0))
	err := a.hubClient.Status().Patch(ctx, addon, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if apierrors.IsConflict(err) {
		return reconcile.Result{}, nil // the conflicting write triggers another reconcile
	}
	return reconcile.Result{}, client.IgnoreNotFound(err)
}
