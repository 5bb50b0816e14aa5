package application

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/action"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxAwaiting is the length limit of status.awaitingAction, and of the clusters in each entry.
const maxAwaiting = 50

// awaitingAction lists the Components that wait for a user. A work reports this for its own Component. The answers to diagnostic queries add
// nested Components, and works that an earlier hub wrote.
func awaitingAction(namespace string, works rollout.Works, causes map[ocm.CauseQuery]ocm.Diagnosis) []corev1alpha1.AwaitingClusters {
	type group struct {
		name, reason string
		deleting     bool
	}
	clusters := map[group][]string{}
	for cluster, clusterWorks := range works {
		for _, work := range clusterWorks {
			if work.Healthy || work.AwaitedAction == "" && len(causes) == 0 {
				continue
			}
			name := work.ObjectName()
			diagnosed := causes[ocm.CauseQuery{Cluster: cluster, Component: name, Revision: work.Annotations[dispatch.RevisionAnnotation]}]
			if key := (group{name, cmp.Or(work.AwaitedAction, diagnosed.AwaitedAction), work.Deleting}); key.reason != "" {
				clusters[key] = append(clusters[key], cluster)
			}
		}
	}
	var awaiting []corev1alpha1.AwaitingClusters
	for key, names := range clusters {
		slices.Sort(names)
		only := ""
		if len(names) == 1 {
			only = names[0]
		}
		if advice := action.Advice(key.reason, types.NamespacedName{Namespace: namespace, Name: key.name}, only, key.deleting); advice != "" {
			awaiting = append(awaiting, corev1alpha1.AwaitingClusters{
				FullName: key.name, Reason: key.reason, Deleting: key.deleting, Count: int32(len(names)), Clusters: names[:min(len(names), maxAwaiting)], Message: advice,
			})
		}
	}
	slices.SortFunc(awaiting, func(a, b corev1alpha1.AwaitingClusters) int {
		return cmp.Or(strings.Compare(a.FullName, b.FullName), strings.Compare(a.Reason, b.Reason), strings.Compare(a.Clusters[0], b.Clusters[0]))
	})
	return awaiting[:min(len(awaiting), maxAwaiting)]
}
