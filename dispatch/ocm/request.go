package ocm

import (
	"context"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The work of a request belongs to the addon, like a diagnostic query. These annotations link it to its WorkflowRequest.
const (
	requestAnnotation   = "dispatch.wheelwright.dev/request"
	requestIDAnnotation = "dispatch.wheelwright.dev/request-id"

	requestIndex = "dispatch.request"
)

// RequestQuery identifies the work that carries a WorkflowRequest to one Component.
type RequestQuery struct {
	ID, Cluster, Component string
}

// RequestOf returns the WorkflowRequest that a work carries. It is false for all other works.
func RequestOf(work metav1.Object) (types.NamespacedName, bool) {
	namespace, name, found := strings.Cut(work.GetAnnotations()[requestAnnotation], "/")
	return types.NamespacedName{Namespace: namespace, Name: name}, found
}

// RequestQueries returns the cached open works of all WorkflowRequests with the given name. Withdraw closes a query.
func (p *Dispatcher) RequestQueries(ctx context.Context, request types.NamespacedName) (map[RequestQuery]dispatch.Work, error) {
	list := &workv1.ManifestWorkList{}
	if err := p.hubClient.List(ctx, list, client.MatchingFields{requestIndex: request.String()}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing the works of WorkflowRequest %s: %w", request, err)
	}
	queries := map[RequestQuery]dispatch.Work{}
	for i := range list.Items {
		if work := workOf(&list.Items[i]); !work.Deleting {
			queries[RequestQuery{work.Annotations[requestIDAnnotation], work.Cluster, work.Annotations[aboutNameAnnotation]}] = work
		}
	}
	return queries, nil
}

// Reply is the state of a request on one cluster.
type Reply struct {
	// Answer is the agent's answer, or the zero value.
	Answer corev1alpha1.RequestAnswer
	// Refusal explains why the cluster cannot accept the request, and Unreachable why it cannot answer now.
	Refusal, Unreachable string
}

// Request sends a request unless it is open already, or the cluster is unreachable. A new answer is an event of its work.
func (p *Dispatcher) Request(
	ctx context.Context, from types.NamespacedName, cluster string, about corev1alpha1.ObservedComponent, request corev1alpha1.ObservedRequest,
) (Reply, error) {
	var source dispatch.Source
	var err error
	if source.Cluster, err = get(ctx, p.hubClient, types.NamespacedName{Name: cluster}, &clusterv1.ManagedCluster{}); err != nil {
		return Reply{}, fmt.Errorf("reading ManagedCluster %s: %w", cluster, err)
	}
	if source.Addon, err = p.addonOf(ctx, cluster); err != nil {
		return Reply{}, err
	}
	reply := Reply{Unreachable: dispatch.Unreachable(cluster, source)}
	if source.Cluster == nil || source.Addon == nil {
		return Reply{Refusal: reply.Unreachable}, nil
	}
	if request.Action == corev1alpha1.ActionPauseDriftRepair && len(capability.Missing(capability.ClaimOf(source.Cluster), capability.DriftPause)) > 0 {
		return Reply{Refusal: fmt.Sprintf("its agent is too old to pause drift repair (ClusterClaim %s does not list %s): upgrade the agent",
			capability.ClaimName, capability.DriftPause)}, nil
	}
	if len(capability.Missing(capability.ClaimOf(source.Cluster), capability.Requests)) > 0 {
		return Reply{Refusal: fmt.Sprintf("its agent is too old for requests from the hub (ClusterClaim %s does not list %s): upgrade the agent, "+
			"or run wheel workflow on the cluster", capability.ClaimName, capability.Requests)}, nil
	}
	content, err := dispatch.NewRequestQuery(dispatch.InstallNamespace(source.Addon), about, request)
	if err != nil {
		return Reply{}, err
	}
	if reply.Unreachable == "" {
		delivery := queryDelivery(source.Addon, content)
		delivery.Annotations = map[string]string{requestAnnotation: from.String(), requestIDAnnotation: request.ID, aboutNameAnnotation: about.Name}
		// An addon that is being disabled waits for delete workflows, which may need this request.
		if err := p.deliver(ctx, *delivery, func() error { return nil }); err != nil && !errors.Is(err, dispatch.ErrTerminating) {
			return Reply{}, err
		}
	}
	work, err := getWork(ctx, p.hubClient, types.NamespacedName{Namespace: cluster, Name: content.WorkName()})
	reply.Answer = dispatch.ReadRequestAnswer(content, work)
	return reply, err
}
