package addon

import (
	"context"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubeinformers "k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"open-cluster-management.io/addon-framework/pkg/index"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	addoninformers "open-cluster-management.io/api/client/addon/informers/externalversions"
	clusterclient "open-cluster-management.io/api/client/cluster/clientset/versioned"
	clusterinformers "open-cluster-management.io/api/client/cluster/informers/externalversions"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned"
	workinformers "open-cluster-management.io/api/client/work/informers/externalversions"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/worklist"
)

// resync is addon-framework's own period.
const resync = 10 * time.Minute

const addonSelector = addonv1alpha1.AddonLabelKey + "=" + dispatch.AddonName

func selectAddon(options *metav1.ListOptions) { options.LabelSelector = addonSelector }

// agentWorks lists and watches the agent's works. Pages are small, because the API server decodes all other works of
// these clusters to fill one.
func agentWorks(works rest.Interface, transform toolscache.TransformFunc) *toolscache.ListWatch {
	pages := toolscache.NewFilteredListWatchFromClient(works, "manifestworks", metav1.NamespaceAll, selectAddon)
	return worklist.Source{Pages: pages, Client: works, Selector: addonSelector, PageSize: 10, Transform: transform}.ListWatch()
}

// startFramework replaces addon-framework's Start, to use informers that need less memory.
func (m *Manager) startFramework(ctx context.Context) error {
	kube, kubeErr := kubernetes.NewForConfig(m.config)
	works, workErr := workclient.NewForConfig(m.config)
	addons, addonErr := addonclient.NewForConfig(m.config)
	clusters, clusterErr := clusterclient.NewForConfig(m.config)
	if err := errors.Join(kubeErr, workErr, addonErr, clusterErr); err != nil {
		return err
	}
	kubeInformers := kubeinformers.NewSharedInformerFactoryWithOptions(kube, resync, kubeinformers.WithTweakListOptions(selectAddon))
	addonInformers := addoninformers.NewSharedInformerFactoryWithOptions(addons, resync, addoninformers.WithTransform(cache.TransformStripManagedFields()))
	clusterInformers := clusterinformers.NewSharedInformerFactoryWithOptions(clusters, resync, clusterinformers.WithTransform(cache.TransformStripManagedFields()))
	workInformers := workinformers.NewSharedInformerFactoryWithOptions(works, resync, workinformers.WithTransform(m.short.transform))
	workInformers.InformerFor(&workv1.ManifestWork{}, func(workclient.Interface, time.Duration) toolscache.SharedIndexInformer {
		return toolscache.NewSharedIndexInformer(agentWorks(works.WorkV1().RESTClient(), m.short.transform), &workv1.ManifestWork{}, resync, toolscache.Indexers{
			toolscache.NamespaceIndex:           toolscache.MetaNamespaceIndexFunc,
			index.ManifestWorkByAddon:           index.IndexManifestWorkByAddon,
			index.ManifestWorkByHostedAddon:     index.IndexManifestWorkByHostedAddon,
			index.ManifestWorkHookByHostedAddon: index.IndexManifestWorkHookByHostedAddon,
		})
	})
	err := errors.Join(
		addonInformers.Addon().V1alpha1().ManagedClusterAddOns().Informer().AddIndexers(toolscache.Indexers{
			index.ManagedClusterAddonByNamespace: index.IndexManagedClusterAddonByNamespace, index.AddonByConfig: index.IndexAddonByConfig,
		}),
		addonInformers.Addon().V1alpha1().ClusterManagementAddOns().Informer().AddIndexers(toolscache.Indexers{
			index.ClusterManagementAddonByConfig: index.IndexClusterManagementAddonByConfig,
		}),
	)
	if err != nil {
		return err
	}
	err = m.framework.StartWithInformers(ctx, expandingClient{works, m.short}, workInformers.Work().V1().ManifestWorks(),
		kubeInformers, addonInformers, clusterInformers, m.configInformers)
	if err != nil {
		return err
	}
	kubeInformers.Start(ctx.Done())
	workInformers.Start(ctx.Done())
	addonInformers.Start(ctx.Done())
	clusterInformers.Start(ctx.Done())
	m.configInformers.Start(ctx.Done())
	return nil
}
