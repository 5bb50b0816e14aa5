package why

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/platform/legacy"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// HubAnswer explains the state of an object on the hub, and suggests a next step.
type HubAnswer struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Healthy bool   `json:"healthy"`
	Because string `json:"because"`
	Next    string `json:"next,omitempty"`
}

// Print writes the explanation and the next step.
func (a *HubAnswer) Print(out io.Writer) error { return printAnswer(out, a.Because, a.Next) }

// ExplainOrder explains why a ChangeOrder is not progressing.
func ExplainOrder(order *changev1alpha1.ChangeOrder) HubAnswer {
	answer := HubAnswer{
		Kind: "ChangeOrder", Name: order.Name, Healthy: changes.IsComplete(order), Next: changes.Next(order),
		Because: fmt.Sprintf("ChangeOrder %s is %s: %s.", order.Name, cmp.Or(string(order.Status.Phase), "new"), detail(changes.Message(order))),
	}
	for _, line := range changes.Checks(order) {
		answer.Because += "\n  " + line
	}
	return answer
}

// ShowConflicts appends the conflicts of the revision that blocks an order. It suggests choosing a side only if all of
// them are shown.
func (a *HubAnswer) ShowConflicts(revision *packagev1alpha1.PackageRevision) {
	const maxShown, maxLength = 5, 200
	conflicts := revision.Status.Conflicts
	if len(conflicts) == 0 {
		return
	}
	value := func(text string) string {
		return terminal.Cut(cmp.Or(terminal.Clean(text), "(absent)"), maxLength)
	}
	for _, conflict := range conflicts[:min(len(conflicts), maxShown)] {
		a.Because += fmt.Sprintf("\n  %s\n    before:               %s\n    ours (the Space):     %s\n    theirs (the change):  %s",
			value(conflict.File+" "+conflict.Resource+" "+conflict.Path), value(conflict.Base), value(conflict.Ours), value(conflict.Theirs))
	}
	if more := max(int(revision.Status.ConflictCount), len(conflicts)) - maxShown; more > 0 {
		a.Because += fmt.Sprintf("\n  and %d more, which the next command lists", more)
		return
	}
	if a.Next != "" {
		a.Next += " --conflict SIDE, where SIDE is ours or theirs"
	}
}

// ExplainSpace explains why a Space's newest revision is undelivered or unhealthy.
func ExplainSpace(space *changev1alpha1.Space) HubAnswer {
	answer := HubAnswer{Kind: "Space", Name: space.Name}
	ready := meta.FindStatusCondition(space.Status.Conditions, condition.Ready)
	if space.DeletionTimestamp != nil {
		return explainDeletedSpace(space, ready)
	}
	if ready == nil || space.Status.ObservedGeneration < space.Generation {
		answer.Because, answer.Next = fmt.Sprintf("Space %s was changed, and the hub has not processed it yet.", space.Name), "check again in a few seconds"
		return answer
	}
	answer.Healthy = ready.Status == metav1.ConditionTrue
	answer.Because = fmt.Sprintf("Space %s is %s: %s.", space.Name, map[bool]string{true: "ready", false: "not ready"}[answer.Healthy], detail(ready.Message))
	if source := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady); source != nil && source.Status != metav1.ConditionTrue {
		answer.Because = fmt.Sprintf("The source of Space %s is not published: %s. %s", space.Name, detail(source.Message), answer.Because)
		answer.Healthy = false
	}
	if variants := meta.FindStatusCondition(space.Status.Conditions, condition.VariantsReady); variants != nil && variants.Status != metav1.ConditionTrue {
		answer.Because += "\n  Stages: " + terminal.Clean(variants.Message) + "."
		answer.Healthy = false
	}
	if orders := space.Status.AutomaticOrders; orders != nil && orders.Message != "" {
		answer.Because += "\n  Automatic orders: " + terminal.Clean(orders.Message) + "."
	}
	if pause := space.Status.Pause; pause != nil {
		if answer.Healthy = false; ready.Reason != condition.ReasonPaused {
			answer.Because += "\n  " + gate.DescribePause(space.Namespace, pause.Space)
		}
	}
	if pause := space.Status.DriftPause; pause != nil {
		answer.Because += "\n  " + terminal.Clean(action.DescribeDriftPause(pause)) + "."
	}
	if sent := meta.FindStatusCondition(space.Status.Conditions, condition.CommitStatusSent); sent != nil && sent.Status == metav1.ConditionFalse {
		answer.Because += "\n  Commit statuses: " + terminal.Clean(sent.Message) + "."
	}
	if space.TargetsHub() {
		answer.Next = nextOnHub(space, ready)
	}
	for _, object := range space.Status.Objects {
		named := space.Status.UnhealthyApplication
		if !answer.Healthy && object.Kind == "Application" && (object.Name == named || named == "" && legacy.NamesApplication(ready.Message, object.Name)) {
			answer.Next = fmt.Sprintf("%s why application %s -n %s%s", terminal.Program, object.Name, cmp.Or(space.Spec.TargetNamespace, space.Namespace), terminal.Context)
		}
	}
	return answer
}

func explainDeletedSpace(space *changev1alpha1.Space, ready *metav1.Condition) HubAnswer {
	answer := HubAnswer{Kind: "Space", Name: space.Name, Because: fmt.Sprintf("Space %s is being deleted.", space.Name)}
	switch removing := meta.FindStatusCondition(space.Status.Conditions, condition.Removing); {
	case slices.Contains(space.Finalizers, changev1alpha1.SpaceFinalizer) && ready != nil && ready.Reason == condition.ReasonDeleting && removing != nil:
		answer.Because = fmt.Sprintf("Space %s is being deleted: %s.", space.Name, strings.TrimRight(terminal.Clean(removing.Message), ". "))
		if app := space.Status.UnhealthyApplication; app != "" {
			answer.Next = fmt.Sprintf("%s why application %s -n %s%s", terminal.Program, app, cmp.Or(space.Spec.TargetNamespace, space.Namespace), terminal.Context)
		}
	case slices.Contains(space.Finalizers, changev1alpha1.VariantsFinalizer):
		answer.Because = fmt.Sprintf("Space %s is being deleted, and waits for the variants of its stages.", space.Name)
	case len(space.Finalizers) > 0 && !slices.Contains(space.Finalizers, changev1alpha1.SpaceFinalizer):
		answer.Because = fmt.Sprintf("Space %s is being deleted, and waits for the finalizers %s.", space.Name, terminal.Clean(strings.Join(space.Finalizers, ", ")))
	}
	return answer
}

// ExplainCluster reports whether a cluster and its agent are reachable, and which deliveries are unhealthy.
func ExplainCluster(ctx context.Context, hubClient client.Reader, name string) (HubAnswer, error) {
	return ExplainClusterFor(ctx, hubClient, name, metav1.NamespaceAll)
}

// ExplainClusterFor is ExplainCluster. For a user who may not read ManifestWorks, it covers the Applications of a namespace.
func ExplainClusterFor(ctx context.Context, hubClient client.Reader, name, namespace string) (HubAnswer, error) {
	answer, cluster := HubAnswer{Kind: "ManagedCluster", Name: name}, &clusterv1.ManagedCluster{}
	if err := hubClient.Get(ctx, client.ObjectKey{Name: name}, cluster); err != nil {
		return answer, fmt.Errorf("reading ManagedCluster %s: %w", name, err)
	}
	if available := meta.FindStatusCondition(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable); available == nil || available.Status != metav1.ConditionTrue {
		answer.Because = fmt.Sprintf("Cluster %s is unreachable; pending changes apply when it reconnects.", name)
		answer.Next = fmt.Sprintf("check that its klusterlet is running: kubectl --context %s get pods -n open-cluster-management-agent", name)
		return answer, nil
	}
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	err := hubClient.Get(ctx, client.ObjectKey{Namespace: name, Name: dispatch.AddonName}, addon)
	if apierrors.IsForbidden(err) {
		return explainApplicationsOn(ctx, hubClient, name, namespace)
	}
	if client.IgnoreNotFound(err) != nil {
		return answer, fmt.Errorf("reading the addon of cluster %s: %w", name, err)
	}
	if err != nil {
		addon = nil
	}
	if closed := dispatch.CheckOpen(name, addon); closed != nil {
		answer.Because = fmt.Sprintf("Cluster %s accepts no new deliveries: %s.", name, closed)
		return answer, nil
	}
	if !meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable) {
		answer.Because = fmt.Sprintf("The agent on cluster %s is not available, so its last report may be outdated.", name)
		answer.Next = "find out why it is not running: " + (&Facts{Context: name}).kubectl(agentKey.Namespace, "describe deployment,pods")
		return answer, nil
	}
	works := &workv1.ManifestWorkList{}
	if err := hubClient.List(ctx, works, client.InNamespace(name), client.MatchingLabels{dispatch.KindLabel: dispatch.KindObject}); apierrors.IsForbidden(err) {
		return explainApplicationsOn(ctx, hubClient, name, namespace)
	} else if err != nil {
		return answer, fmt.Errorf("reading the ManifestWorks of cluster %s: %w", name, err)
	}
	unhealthy := slices.DeleteFunc(slices.Clone(works.Items), func(work workv1.ManifestWork) bool { return dispatch.IsHealthy(&work) })
	if len(unhealthy) == 0 {
		answer.Healthy, answer.Because = true, fmt.Sprintf("Cluster %s is reachable, and all its deliveries are healthy: %s.", name, condition.Count(len(works.Items), "object"))
		return answer, nil
	}
	first := unhealthy[0].Annotations[dispatch.ObjectAnnotation]
	owner, _ := dispatch.ParseOwner(&unhealthy[0])
	answer.Because = fmt.Sprintf("Of %s that were delivered to cluster %s, %d are not healthy. The first is %s, of %s %s/%s.",
		condition.Count(len(works.Items), "object"), name, len(unhealthy), first, owner.Kind, owner.Namespace, owner.Name)
	if kind, key, _ := strings.Cut(first, " "); kind == "Component" {
		namespace, component, _ := strings.Cut(key, "/")
		answer.Next = fmt.Sprintf("%s why component %s -n %s --context %s", terminal.Program, component, namespace, name)
	}
	return answer, nil
}
