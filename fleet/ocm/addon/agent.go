package addon

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	addoninformers "open-cluster-management.io/api/client/addon/informers/externalversions"
	addoninformer "open-cluster-management.io/api/client/addon/informers/externalversions/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// DefaultNamespace is the default install namespace of addons. Every managed cluster has it.
const DefaultNamespace = "open-cluster-management-agent-addon"

// leaseGrace is how long an addon may go without renewing its lease: five lease durations of one minute.
const leaseGrace = 5 * time.Minute

// AgentOptions configure the agent of one cluster. All but CheckInterval are required.
type AgentOptions struct {
	HubConfig   *rest.Config
	SpokeConfig *rest.Config
	ClusterName string
	// CheckInterval is how often each lease is rechecked without an event. It defaults to 30 seconds.
	CheckInterval time.Duration
}

// Agent reports the availability of a cluster's addons to the hub, based on their leases.
type Agent struct {
	options     AgentOptions
	hubClient   addonclient.Interface
	spokeClient kubernetes.Interface
	addons      addoninformer.ManagedClusterAddOnInformer
}

// NewAgent prepares an agent. It contacts neither cluster.
func NewAgent(options AgentOptions) (*Agent, error) {
	if options.HubConfig == nil || options.SpokeConfig == nil || options.ClusterName == "" {
		return nil, fmt.Errorf("addon agent %q: HubConfig, SpokeConfig and ClusterName must be set", options.ClusterName)
	}
	if options.CheckInterval == 0 {
		options.CheckInterval = 30 * time.Second
	}
	hubClient, errHub := addonclient.NewForConfig(options.HubConfig)
	spokeClient, errSpoke := kubernetes.NewForConfig(options.SpokeConfig)
	for _, err := range []error{errHub, errSpoke} {
		if err != nil {
			return nil, fmt.Errorf("cannot create the clients for the addons of cluster %s: %w", options.ClusterName, err)
		}
	}
	return &Agent{options: options, hubClient: hubClient, spokeClient: spokeClient}, nil
}

// Run reports until ctx is canceled.
func (a *Agent) Run(ctx context.Context) error {
	hub := addoninformers.NewSharedInformerFactoryWithOptions(a.hubClient, 0, addoninformers.WithNamespace(a.options.ClusterName))
	spoke := informers.NewSharedInformerFactory(a.spokeClient, 0)
	a.addons = hub.Addon().V1alpha1().ManagedClusterAddOns()
	loop := reconcile.NewPersistent("addon-leases", backoffCap)
	// An addon's lease has the same name as the addon.
	for _, informer := range []cache.SharedIndexInformer{a.addons.Informer(), spoke.Coordination().V1().Leases().Informer()} {
		if err := loop.Watch(informer, reconcile.Name); err != nil {
			return fmt.Errorf("cannot watch the addons of cluster %s: %w", a.options.ClusterName, err)
		}
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, factory := range []informerFactory{hub, spoke} {
		factory.Start(ctx.Done())
		defer factory.Shutdown()
	}
	hub.WaitForCacheSync(ctx.Done())
	group.Go(func() error { loop.Run(ctx, a.report); return nil })
	return group.Wait()
}

// report reconciles one addon of the cluster.
func (a *Agent) report(ctx context.Context, name string) (time.Duration, error) {
	addon, err := a.addons.Lister().ManagedClusterAddOns(a.options.ClusterName).Get(name)
	if err != nil {
		return 0, client.IgnoreNotFound(err) // most leases do not belong to an addon
	}
	if addon.Status.HealthCheck.Mode == addonv1alpha1.HealthCheckModeCustomized {
		return 0, nil // the addon's own manager reports
	}
	condition, err := a.available(ctx, addon)
	if err != nil {
		return 0, err
	}
	status := *addon.Status.DeepCopy()
	meta.SetStatusCondition(&status.Conditions, condition)
	return a.options.CheckInterval, setStatus(ctx, a.hubClient, addon, status)
}

// available derives the Available condition from the addon's lease. It reads the lease live, so that an unreachable
// cluster is not mistaken for a dead addon.
func (a *Agent) available(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (metav1.Condition, error) {
	condition := metav1.Condition{Type: addonv1alpha1.ManagedClusterAddOnConditionAvailable}
	lease, err := a.spokeClient.CoordinationV1().Leases(namespaceOf(addon)).Get(ctx, addon.Name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		condition.Status = metav1.ConditionUnknown
		condition.Reason = addonv1alpha1.AddonAvailableReasonLeaseLeaseNotFound
		condition.Message = "The status of " + addon.Name + " add-on is unknown."
	case err != nil:
		return condition, fmt.Errorf("cannot read the lease of addon %s on cluster %s: %w", addon.Name, a.options.ClusterName, err)
	case lease.Spec.RenewTime != nil && time.Since(lease.Spec.RenewTime.Time) < leaseGrace:
		condition.Status = metav1.ConditionTrue
		condition.Reason = addonv1alpha1.AddonAvailableReasonLeaseLeaseUpdated
		condition.Message = addon.Name + " add-on is available."
	default:
		condition.Status = metav1.ConditionFalse
		condition.Reason = addonv1alpha1.AddonAvailableReasonLeaseUpdateStopped
		condition.Message = addon.Name + " add-on is not available."
	}
	return condition, nil
}

// namespaceOf is the namespace on the cluster where the addon runs and has its lease.
func namespaceOf(addon *addonv1alpha1.ManagedClusterAddOn) string {
	return cmp.Or(addon.Status.Namespace, *installNamespace(addon), DefaultNamespace)
}

func installNamespace(addon *addonv1alpha1.ManagedClusterAddOn) *string {
	//lint:ignore SA1019 clusteradm still writes it, and OCM still reads it
	return &addon.Spec.InstallNamespace
}
