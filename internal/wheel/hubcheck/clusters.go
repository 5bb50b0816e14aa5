package hubcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func (h *hub) checkAddon(ctx context.Context, findings *Findings) error {
	clusters, addonList := &clusterv1.ManagedClusterList{}, &addonv1alpha1.ManagedClusterAddOnList{}
	if err := cmp.Or(h.List(ctx, clusters), h.List(ctx, addonList)); err != nil {
		return err
	}
	addons := map[string]*addonv1alpha1.ManagedClusterAddOn{}
	for _, addon := range addonList.Items {
		if addon.Name == dispatch.AddonName {
			addons[addon.Namespace] = &addon
		}
	}
	var available, disabled []string
	for _, cluster := range clusters.Items {
		switch name, addon := cluster.Name, addons[cluster.Name]; {
		case !cluster.Spec.HubAcceptsClient:
			findings.add(Warning, "cluster "+name+" is not accepted", command("clusteradm accept --clusters %s", name))
		case addon == nil:
			disabled = append(disabled, name)
		case !rollout.IsAvailable(&cluster):
			findings.add(Error, "cluster "+name+" is unreachable", "on that cluster, check the klusterlet: kubectl get pods -n open-cluster-management-agent")
		case dispatch.CheckOpen(name, addon) != nil:
			findings.add(Error, dispatch.CheckOpen(name, addon).Error(), command("find the cause with kubectl describe managedclusteraddon %s -n %s", addon.Name, name))
		case !meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable):
			findings.add(Error, "the agent on cluster "+name+" is unavailable",
				"on that cluster, check its pod: kubectl describe pods -l app.kubernetes.io/name=wheelwright-agent -n "+dispatch.InstallNamespace(addon))
		default:
			available = append(available, name)
		}
	}
	if len(clusters.Items) == 0 {
		findings.add(Warning, "no cluster has joined the hub", command("on each cluster, run the join command printed by clusteradm get token"))
	}
	if len(disabled) > 0 {
		findings.add(Warning, "not enabled on "+condition.Count(len(disabled), "cluster"),
			command("clusteradm addon enable --names %s --clusters %s", dispatch.AddonName, strings.Join(disabled, ",")))
	}
	if len(available) > 0 {
		findings.add(OK, "available on "+condition.Count(len(available), "cluster"), "")
	}
	return nil
}

func (h *hub) checkBindings(ctx context.Context, findings *Findings) error {
	bindings, clusterSets, clusters := &clusterv1beta2.ManagedClusterSetBindingList{}, &clusterv1beta2.ManagedClusterSetList{}, &clusterv1.ManagedClusterList{}
	delivering, err := h.deliveringNamespaces(ctx)
	if err := cmp.Or(err, h.List(ctx, bindings), h.List(ctx, clusterSets), h.List(ctx, clusters)); err != nil {
		return err
	}
	bound := map[string]string{} // one of the sets of each namespace
	for _, binding := range bindings.Items {
		name := binding.Spec.ClusterSet
		bound[binding.Namespace] = name
		if !slices.ContainsFunc(clusterSets.Items, func(set clusterv1beta2.ManagedClusterSet) bool { return set.Name == name }) {
			findings.add(Warning, fmt.Sprintf("namespace %s is bound to cluster set %s, which does not exist", binding.Namespace, name),
				command("clusteradm create clusterset %s", name))
		}
	}
	const bind = "clusteradm clusterset bind default --namespace %s"
	for _, namespace := range sets.List(delivering) {
		switch reach, err := rollout.ReachOf(ctx, h, namespace); {
		case err != nil:
			return err
		case bound[namespace] == "":
			findings.add(Error, "namespace "+namespace+" has something to deliver, but is bound to no cluster set", command(bind, namespace))
		case !slices.ContainsFunc(clusters.Items, func(cluster clusterv1.ManagedCluster) bool { return reach.Has(&cluster) }):
			findings.add(Error, "the cluster sets of namespace "+namespace+" contain no cluster", command("clusteradm clusterset set %s --clusters CLUSTER", bound[namespace]))
		}
	}
	switch {
	case len(*findings) > 0:
	case len(bound) == 0:
		findings.add(Warning, "no namespace is bound to a cluster set", command(bind, "NAMESPACE"))
	default:
		findings.add(OK, "bound to "+condition.Count(len(bound), "namespace"), "")
	}
	return nil
}

// deliveringNamespaces returns the namespaces that need a binding.
func (h *hub) deliveringNamespaces(ctx context.Context) (sets.Set[string], error) {
	namespaces := sets.New[string]()
	for _, kind := range []schema.GroupVersionKind{corev1alpha1.GroupVersion.WithKind("ApplicationList"), valdv1.GroupVersion.WithKind("ValdOperatorReleaseList")} {
		owners := &metav1.PartialObjectMetadataList{}
		owners.SetGroupVersionKind(kind)
		if err := h.listOptional(ctx, owners); err != nil {
			return nil, err
		}
		for _, owner := range owners.Items {
			namespaces.Insert(owner.Namespace)
		}
	}
	spaces := &changev1alpha1.SpaceList{}
	err := h.listOptional(ctx, spaces)
	for _, space := range spaces.Items {
		if space.Spec.Target != nil && !space.TargetsHub() {
			namespaces.Insert(cmp.Or(space.Spec.TargetNamespace, space.Namespace))
		}
	}
	return namespaces, err
}
