package addon

import (
	"context"
	"fmt"
	"time"

	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/rest"
	"open-cluster-management.io/addon-framework/pkg/addonmanager"
	"open-cluster-management.io/addon-framework/pkg/utils"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Keys provides the signing keys that agents must trust.
type Keys interface {
	Ring() *sign.Ring
	Changes() <-chan event.GenericEvent
}

// Manager installs the agent on each cluster that has the addon. It runs only on the leader.
type Manager struct {
	framework addonmanager.AddonManager
	config    *rest.Config
	short     *abbreviations
	hubReader client.Reader
	changes   <-chan event.GenericEvent
	updates   *keyUpdates

	configInformers dynamicinformer.DynamicSharedInformerFactory
}

// Options configures a Manager.
type Options struct {
	Config *rest.Config
	// HubReader lists ManagedClusterAddOns.
	HubReader client.Reader
	Keys      Keys
	// Image is the agent's container image.
	Image string
	// ClusterAdmin grants the agent cluster-admin, except where an AddOnDeploymentConfig sets clusterAdmin to false.
	ClusterAdmin bool
	// Budget, if set, paces the works that a key rotation rewrites.
	Budget Budget
}

// NewManager returns a Manager built on addon-framework.
func NewManager(options Options) (*Manager, error) {
	framework, err := addonmanager.New(options.Config)
	if err != nil {
		return nil, fmt.Errorf("creating the addon manager: %w", err)
	}
	addons, err := addonclient.NewForConfig(options.Config)
	if err != nil {
		return nil, fmt.Errorf("creating a client for addons: %w", err)
	}
	dynamicClient, err := dynamic.NewForConfig(options.Config)
	if err != nil {
		return nil, fmt.Errorf("creating a client for addon configurations: %w", err)
	}
	configInformers := dynamicinformer.NewDynamicSharedInformerFactory(dynamicClient, resync)
	installer, err := newInstaller(options, cachedConfigs{
		lister: configInformers.ForResource(utils.AddOnDeploymentConfigGVR).Lister(), live: utils.NewAddOnDeploymentConfigGetter(addons),
	})
	if err != nil {
		return nil, err
	}
	short := newAbbreviations()
	if err := framework.AddAgent(abbreviatingAddon{installer, short}); err != nil {
		return nil, fmt.Errorf("adding the agent to the addon manager: %w", err)
	}
	return &Manager{
		framework: framework, config: options.Config, short: short, hubReader: options.HubReader, changes: options.Keys.Changes(),
		configInformers: configInformers,
		updates:         &keyUpdates{keys: options.Keys, budget: options.Budget, trigger: func(cluster string) { framework.Trigger(cluster, dispatch.AddonName) }},
	}, nil
}

// Start implements manager.Runnable.
func (m *Manager) Start(ctx context.Context) error {
	if err := m.startFramework(ctx); err != nil {
		return fmt.Errorf("starting the addon manager: %w", err)
	}
	var resume <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-m.changes:
			if err := m.updates.queueAll(ctx, m.hubReader); err != nil {
				return err
			}
		case <-resume:
		}
		resume = nil
		if wait := m.updates.send(); wait > 0 {
			resume = time.After(wait)
		}
	}
}
