package live

import (
	"cmp"
	"context"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/class"
	"wheelwright.dev/wheelwright/internal/component/pairs"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Reach returns a client for a cluster of the fleet, and its kubeconfig context, if any.
type Reach func(cluster string) (spokeClient client.Reader, context string, err error)

const maxConcurrentClusters = 10

// ApplicationTree reads the trees of an Application's Components on the given clusters. Read errors are recorded in the
// tree; only an error of ctx is returned.
func ApplicationTree(ctx context.Context, app *corev1alpha1.Application, clusters []string, reach Reach) (*Node, error) {
	root := &Node{
		APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Application", Namespace: app.Namespace, Name: app.Name, UID: app.UID,
		Created: app.CreationTimestamp.Time, Below: make([]*Node, len(clusters)),
	}
	root.setFromApplication(app)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxConcurrentClusters)
	for i, cluster := range clusters {
		group.Go(func() error {
			root.Below[i] = clusterNode(ctx, app, cluster, reach)
			return ctx.Err()
		})
	}
	return root, group.Wait()
}

func clusterNode(ctx context.Context, app *corev1alpha1.Application, cluster string, reach Reach) *Node {
	node := &Node{APIVersion: clusterv1.GroupVersion.String(), Kind: "ManagedCluster", Name: cluster, Health: Current}
	unreadable := func(err error) *Node {
		node.Health, node.Message, node.Below = Unreadable, err.Error(), reportedOn(app, cluster)
		if len(node.Below) > 0 {
			node.Unread = []string{"as reported to the hub: their objects are known only on the cluster"}
		}
		return node
	}
	spokeClient, _, err := reach(cluster)
	if err != nil {
		return unreadable(err)
	}
	components := &corev1alpha1.ComponentList{}
	if err := spokeClient.List(ctx, components, client.InNamespace(app.Namespace), client.MatchingLabels{corev1alpha1.ApplicationLabel: app.Name}); err != nil {
		return unreadable(Explain("the Components", err))
	}
	for i := range components.Items {
		tree, err := Tree(ctx, spokeClient, &components.Items[i])
		if err != nil {
			return unreadable(err)
		}
		node.Below = append(node.Below, tree)
		if severities[tree.Health] > severities[node.Health] {
			node.Health = tree.Health
		}
	}
	for _, feedback := range app.Status.UnhealthyComponents { // such as a component that has not reached the cluster
		if feedback.Cluster == cluster && node.Health == Current {
			node.Health, node.Reason, node.Message = healthByReason(feedback.Reason), terminal.Clean(feedback.Reason), terminal.Clean(feedback.Message)
		}
	}
	return node
}

// reportedOn returns the Components of a cluster that cannot be read, as the Application's status has them.
func reportedOn(app *corev1alpha1.Application, cluster string) (nodes []*Node) {
	all, _ := pairs.FromStatus(app) // without a summary, only the unhealthy ones
	for _, pair := range all {
		if pair.Cluster != cluster {
			continue
		}
		node := &Node{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Component", Namespace: app.Namespace, Name: pair.FullName, Health: InProgress}
		switch feedback := pair.Reading; {
		case feedback != nil:
			node.Health, node.Reason, node.Message = healthByReason(feedback.Reason), terminal.Clean(feedback.Reason), terminal.Clean(cmp.Or(feedback.Cause, feedback.Message))
		case pair.Deleting:
			node.Health = Terminating
		case pair.Healthy:
			node.Health = Current
		}
		nodes = append(nodes, node)
	}
	return nodes
}

// setFromApplication uses the hub's status, which also covers the clusters that are not shown or cannot be read.
func (n *Node) setFromApplication(app *corev1alpha1.Application) {
	ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	switch {
	case app.DeletionTimestamp != nil:
		n.Health = Terminating
	case app.Status.ObservedGeneration != app.Generation || ready == nil:
		n.Health, n.Reason, n.Message = InProgress, condition.ReasonProgressing, "the hub has not processed this generation yet"
	case ready.Status == metav1.ConditionTrue:
		n.Health = Current
	default:
		n.Health, n.Reason, n.Message = healthByReason(ready.Reason), terminal.Clean(ready.Reason), terminal.Clean(ready.Message)
		if app.Status.AcceptedGeneration != app.Generation {
			n.Health = Failed
		}
	}
}

// healthByReason returns Failed for reasons that need user action, and otherwise InProgress.
func healthByReason(reason string) Health {
	if class.Of(reason).NeedsAttention() {
		return Failed
	}
	return InProgress
}
