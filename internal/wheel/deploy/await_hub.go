package deploy

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// held is the outcome of a Space that waits for a gate, a window or a person. Waiting for it could take days.
const held rollouts.Outcome = "Held"

// awaitFleet waits until a Space has applied its newest commit to the hub, and until each Space of that commit is ready, held or failing.
func (d *Deployment) awaitFleet(ctx context.Context, fleet *v1alpha1.Space) (rollouts.Outcome, error) {
	outcome, err := d.follow(ctx, fleet, func() (rollouts.Outcome, string) { return readApplied(fleet) })
	if err != nil || outcome != rollouts.Healthy {
		return outcome, err
	}
	var failed []client.ObjectKey
	seen, waiting := sets.New(client.ObjectKeyFromObject(fleet)), 0
	queue, err := d.membersOf(ctx, fleet)
	for ; err == nil && len(queue) > 0; queue = queue[1:] {
		key := queue[0]
		if seen.Has(key) {
			continue
		}
		seen.Insert(key)
		var result rollouts.Outcome
		space := &v1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
		switch result, err = d.follow(ctx, space, func() (rollouts.Outcome, string) { return readMember(space) }); result {
		case rollouts.Failed:
			failed = append(failed, key)
		case held:
			waiting++
		case rollouts.Offline:
			outcome = result
		case rollouts.Healthy:
			var members []client.ObjectKey
			members, err = d.membersOf(ctx, space)
			queue = append(queue, members...)
		}
	}
	switch {
	case err != nil:
		return "", err
	case len(failed) > 0:
		return "", fmt.Errorf("the commit is applied to the hub, but %d of its %s failed. Next: %s why space %s -n %s%s",
			len(failed), condition.Count(len(seen)-1, "Space"), terminal.Program, failed[0].Name, failed[0].Namespace, terminal.Context)
	case waiting > 0:
		d.reportf("Of %s, %d wait for a gate, a window or a person: %s get spaces -A%s shows them", condition.Count(len(seen)-1, "Space"), waiting, terminal.Program, terminal.Context)
	}
	return outcome, nil
}

// membersOf returns the Spaces that can become ready once this one is: the bases that it applies, and its variants.
func (d *Deployment) membersOf(ctx context.Context, space *v1alpha1.Space) (members []client.ObjectKey, err error) {
	applied, namespaces := sets.New[client.ObjectKey](), sets.New(space.Namespace)
	if hub := space.Status.Hub; hub != nil {
		for _, object := range hub.Objects {
			if object.Kind == hubset.KindSpace {
				applied.Insert(client.ObjectKey{Namespace: object.Namespace, Name: object.Name})
				namespaces.Insert(object.Namespace)
			}
		}
	}
	for _, namespace := range sets.List(namespaces) {
		spaces := &v1alpha1.SpaceList{}
		if err := d.Hub.Client.List(ctx, spaces, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("listing the Spaces of namespace %s: %w", namespace, err)
		}
		for _, other := range spaces.Items {
			key, upstream := client.ObjectKeyFromObject(&other), client.ObjectKey{Namespace: namespace, Name: other.Spec.Upstream}
			if applied.Has(key) && !applied.Has(upstream) || upstream == client.ObjectKeyFromObject(space) {
				members = append(members, key)
			}
		}
	}
	return members, nil
}

// readApplied returns Healthy once a Space that targets the hub has applied the commit of the last fetch.
func readApplied(space *v1alpha1.Space) (rollouts.Outcome, string) {
	status := space.Status
	ready, removing := meta.FindStatusCondition(status.Conditions, condition.Ready), meta.FindStatusCondition(status.Conditions, condition.Removing)
	if isPublished, outcome, message := readSource(space); !isPublished && outcome == held {
		return rollouts.Failed, message
	} else if !isPublished {
		return outcome, message
	}
	switch {
	case ready == nil || status.ObservedGeneration != space.Generation || status.Hub == nil || status.Git == nil || status.Hub.LastHandledFetch != status.Git.LastHandledFetch:
		return "", ""
	case ready.Reason == condition.ReasonProgressing, ready.Reason == condition.ReasonNotPublished:
		return "", ready.Message
	case ready.Status != metav1.ConditionTrue:
		return rollouts.Failed, ready.Message
	case status.Release == nil || status.Release.PackageRevision != status.Git.PackageRevision:
		return "", ""
	case removing != nil && removing.Reason == condition.ReasonConfirmationRequired:
		return rollouts.Failed, ready.Message
	}
	return rollouts.Healthy, ready.Message
}

// readSource returns the outcome of a Space whose source is not published, which is empty while the hub works on it.
func readSource(space *v1alpha1.Space) (isPublished bool, outcome rollouts.Outcome, message string) {
	switch source := meta.FindStatusCondition(space.Status.Conditions, condition.SourceReady); {
	case space.DeletionTimestamp != nil:
		return false, rollouts.Failed, "it is being deleted"
	case space.Spec.Git == nil && !space.Spec.CloneUpstream:
		return true, "", ""
	case source == nil || source.ObservedGeneration != space.Generation || source.Reason == condition.ReasonProgressing:
		return false, "", ""
	case source.Status == metav1.ConditionTrue:
		return true, "", ""
	case source.Reason == condition.ReasonWaiting:
		return false, "", source.Message
	case source.Reason == condition.ReasonApprovalRequired:
		return false, held, source.Message
	default:
		return false, rollouts.Failed, source.Message
	}
}

// readMember returns the outcome of a Space of the fleet, once more time would not change it.
func readMember(space *v1alpha1.Space) (rollouts.Outcome, string) {
	if space.TargetsHub() {
		return readApplied(space)
	}
	if isPublished, outcome, message := readSource(space); !isPublished {
		return outcome, message
	}
	ready, variants := meta.FindStatusCondition(space.Status.Conditions, condition.Ready), meta.FindStatusCondition(space.Status.Conditions, condition.VariantsReady)
	hasVariants := space.Spec.Workflow != nil && slices.ContainsFunc(space.Spec.Workflow.Stages, func(stage v1alpha1.WorkflowStage) bool { return stage.Target != nil })
	switch {
	case ready == nil || space.Status.ObservedGeneration != space.Generation, hasVariants && (variants == nil || variants.ObservedGeneration != space.Generation || variants.Reason == condition.ReasonProgressing):
		return "", ""
	case hasVariants && variants.Status != metav1.ConditionTrue:
		return rollouts.Failed, variants.Message
	case ready.Status == metav1.ConditionTrue:
		return rollouts.Healthy, ready.Message
	case ready.Reason == condition.ReasonClustersOffline:
		return rollouts.Offline, ready.Message
	case ready.Reason == condition.ReasonProgressing, ready.Reason == condition.ReasonNotPublished && (space.Spec.Git != nil || space.Spec.CloneUpstream):
		return "", ""
	case ready.Reason == condition.ReasonPaused, ready.Reason == condition.ReasonNotPublished:
		return held, ready.Message
	}
	return rollouts.Failed, ready.Message
}
