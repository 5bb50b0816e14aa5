package object

import "k8s.io/apimachinery/pkg/runtime/schema"

// ranks puts dependencies first: namespaces and cluster-wide definitions, then RBAC, configuration and storage,
// networking, and workloads. Unlisted kinds, such as custom resources, come last.
var ranks = map[schema.GroupKind]int{
	{Kind: "Namespace"}: 0,
	{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}: 0,
	{Group: "scheduling.k8s.io", Kind: "PriorityClass"}:               0,
	{Group: "storage.k8s.io", Kind: "StorageClass"}:                   0,

	{Kind: "ServiceAccount"}:                                         1,
	{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole"}:        1,
	{Group: "rbac.authorization.k8s.io", Kind: "Role"}:               1,
	{Group: "rbac.authorization.k8s.io", Kind: "ClusterRoleBinding"}: 1,
	{Group: "rbac.authorization.k8s.io", Kind: "RoleBinding"}:        1,

	{Kind: "ConfigMap"}:             2,
	{Kind: "Secret"}:                2,
	{Kind: "LimitRange"}:            2,
	{Kind: "ResourceQuota"}:         2,
	{Kind: "PersistentVolume"}:      2,
	{Kind: "PersistentVolumeClaim"}: 2,

	{Kind: "Service"}: 3,
	{Group: "networking.k8s.io", Kind: "NetworkPolicy"}: 3,

	{Kind: "Pod"}:                                  4,
	{Kind: "ReplicationController"}:                4,
	{Group: "apps", Kind: "Deployment"}:            4,
	{Group: "apps", Kind: "StatefulSet"}:           4,
	{Group: "apps", Kind: "DaemonSet"}:             4,
	{Group: "apps", Kind: "ReplicaSet"}:            4,
	{Group: "batch", Kind: "Job"}:                  4,
	{Group: "batch", Kind: "CronJob"}:              4,
	{Group: "policy", Kind: "PodDisruptionBudget"}: 4,
}

// lastRank is the rank of unlisted kinds.
const lastRank = 5

// Rank returns a kind's position in the apply order. Lower ranks are applied first and deleted last.
func Rank(group, kind string) int {
	if rank, ok := ranks[schema.GroupKind{Group: group, Kind: kind}]; ok {
		return rank
	}
	return lastRank
}
