package ocm

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The work of a diagnostic query belongs to the addon, like all queries, so that gates and pruning never see it among the works of the
// object that asks. These annotations link the two.
const (
	askerNamespaceAnnotation = "dispatch.wheelwright.dev/asker-namespace"
	askerNameAnnotation      = "dispatch.wheelwright.dev/asker-name"
	aboutNameAnnotation      = "dispatch.wheelwright.dev/about-name"
	aboutRevisionAnnotation  = "dispatch.wheelwright.dev/about-revision"

	askerIndex = "dispatch.asker"
)

// CauseQuery asks a cluster why a revision of a Component in the asker's namespace is not healthy.
type CauseQuery struct {
	Cluster, Component, Revision string
}

// Asker returns the object on whose behalf a work asks for a cause. It is false for all other works.
func Asker(work metav1.Object) (types.NamespacedName, bool) {
	annotations := work.GetAnnotations()
	asker := types.NamespacedName{Namespace: annotations[askerNamespaceAnnotation], Name: annotations[askerNameAnnotation]}
	return asker, asker.Name != ""
}

func askerKeys(work client.Object) []string {
	if asker, ok := Asker(work); ok {
		return []string{asker.String()}
	}
	return nil
}

// AnswersCauses reports whether the agent of a cluster supports diagnostic queries.
func (p *Dispatcher) AnswersCauses(ctx context.Context, name string) (bool, error) {
	return p.agentHas(ctx, name, capability.Diagnostics)
}

// CauseQueries returns the open queries of an asker, from the cache. Withdraw closes a query.
func (p *Dispatcher) CauseQueries(ctx context.Context, asker types.NamespacedName) (map[CauseQuery]dispatch.Work, error) {
	list := &workv1.ManifestWorkList{}
	if err := p.hubClient.List(ctx, list, client.MatchingFields{askerIndex: asker.String()}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing the diagnostic queries of %s: %w", asker, err)
	}
	queries := map[CauseQuery]dispatch.Work{}
	for i := range list.Items {
		if work := workOf(&list.Items[i]); !work.Deleting {
			queries[CauseQuery{work.Cluster, work.Annotations[aboutNameAnnotation], work.Annotations[aboutRevisionAnnotation]}] = work
		}
	}
	return queries, nil
}

// AskCause sends a query unless it is open already, and returns the current answer, or "". A new answer is an event of its work.
func (p *Dispatcher) AskCause(ctx context.Context, asker types.NamespacedName, query CauseQuery) (string, error) {
	answer, err := p.Diagnose(ctx, asker, query)
	return answer.Cause, err
}

// Diagnosis is the answer to a CauseQuery.
type Diagnosis struct {
	Cause string
	// CannotApply is set if the agent has failed to render or apply the revision.
	CannotApply bool
	// AwaitedAction is the reason why the Component, or one that is nested in it, waits for a user. It is not validated.
	AwaitedAction string
}

// Diagnose is AskCause with the whole answer.
func (p *Dispatcher) Diagnose(ctx context.Context, asker types.NamespacedName, query CauseQuery) (Diagnosis, error) {
	addon, err := p.addonOf(ctx, query.Cluster)
	if err != nil || addon == nil {
		return Diagnosis{}, err
	}
	content, err := dispatch.NewCauseQuery(dispatch.InstallNamespace(addon),
		corev1alpha1.ObservedComponent{Namespace: asker.Namespace, Name: query.Component, Revision: query.Revision})
	if err != nil {
		return Diagnosis{}, err
	}
	delivery := queryDelivery(addon, content)
	delivery.Annotations = map[string]string{
		askerNamespaceAnnotation: asker.Namespace, askerNameAnnotation: asker.Name,
		aboutNameAnnotation: query.Component, aboutRevisionAnnotation: query.Revision,
	}
	err = p.Deliver(ctx, *delivery)
	if errors.Is(err, dispatch.ErrTerminating) || errors.As(err, new(*dispatch.ClosedError)) {
		return Diagnosis{}, nil
	}
	if err != nil {
		return Diagnosis{}, err
	}
	work, err := getWork(ctx, p.hubClient, types.NamespacedName{Namespace: query.Cluster, Name: content.WorkName()})
	found := Diagnosis{Cause: dispatch.ReadCause(content, work), CannotApply: dispatch.ReadCannotApply(content, work)}
	if found.Cause != "" { // the work matches this query
		found.AwaitedAction = dispatch.AwaitedAction(work)
	}
	return found, err
}
