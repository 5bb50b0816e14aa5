package deploy

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// held is the outcome of a Space that waits for a gate, a window or an approval, directly or through a dependency.
	// That can take days.
	held rollouts.Outcome = "Held"
	// dependent is the outcome of a progressing Space whose dependencies must be checked before waiting for it.
	dependent rollouts.Outcome = "Dependent"
)

// awaitFleet waits until a Space has applied its newest commit to the hub, and until each Space of that commit is ready, held or failing.
func (d *Deployment) awaitFleet(ctx context.Context, fleet *v1alpha1.Space) (rollouts.Outcome, error) {
	outcome, err := d.follow(ctx, fleet, func() (rollouts.Outcome, string) { return readApplied(fleet) })
	if err != nil || outcome != rollouts.Healthy {
		return outcome, err
	}
	w := &fleetWaiter{Deployment: d, unready: map[client.ObjectKey][]*v1alpha1.Space{client.ObjectKeyFromObject(fleet): nil}, results: map[rollouts.Outcome][]*v1alpha1.Space{}}
	if _, err := w.visitMembers(ctx, fleet); err != nil {
		return "", err
	}
	total := condition.Count(len(w.unready)-1, "Space")
	if failed := w.results[rollouts.Failed]; len(failed) > 0 {
		return "", fmt.Errorf("the commit is applied to the hub, but %d of %s failed. Next: %s why space %s -n %s%s",
			len(failed), total, terminal.Program, failed[0].Name, failed[0].Namespace, terminal.Context)
	}
	if waiting := len(w.results[held]); waiting > 0 {
		d.reportf("%d of %s not delivered yet, because of a gate, a window, an approval or a dependency: %s get spaces -A%s", waiting, total, terminal.Program, terminal.Context)
	}
	if len(w.results[rollouts.Offline]) > 0 {
		return rollouts.Offline, nil
	}
	return rollouts.Healthy, nil
}

// fleetWaiter waits for each Space of a fleet once.
type fleetWaiter struct {
	*Deployment
	// unready maps each visited Space to the Spaces in its subtree that did not become ready.
	unready map[client.ObjectKey][]*v1alpha1.Space
	results map[rollouts.Outcome][]*v1alpha1.Space
}

// visit waits for a Space and then for its members, and returns those that did not become ready.
func (w *fleetWaiter) visit(ctx context.Context, key client.ObjectKey) (unready []*v1alpha1.Space, err error) {
	if known, isVisited := w.unready[key]; isVisited {
		return known, nil
	}
	w.unready[key] = nil
	space := &v1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
	outcome, err := w.follow(ctx, space, func() (rollouts.Outcome, string) { return readMember(space, true) })
	if outcome == dependent {
		outcome, err = w.awaitDependent(ctx, space)
	}
	if err != nil {
		return nil, err
	}
	w.results[outcome], unready = append(w.results[outcome], space), []*v1alpha1.Space{space}
	if outcome == rollouts.Healthy {
		unready, err = w.visitMembers(ctx, space)
	}
	w.unready[key] = unready
	return unready, err
}

func (w *fleetWaiter) visitMembers(ctx context.Context, space *v1alpha1.Space) (unready []*v1alpha1.Space, err error) {
	members, err := w.membersOf(ctx, space)
	for _, key := range members {
		found, err := w.visit(ctx, key)
		if err != nil {
			return nil, err
		}
		unready = append(unready, found...)
	}
	return unready, err
}

// awaitDependent waits for a Space's dependencies, and then for the Space itself, unless they block it.
func (w *fleetWaiter) awaitDependent(ctx context.Context, space *v1alpha1.Space) (rollouts.Outcome, error) {
	for _, dependency := range space.Status.DependsOn {
		key := client.ObjectKey{Namespace: cmp.Or(dependency.Namespace, space.Namespace), Name: dependency.Name}
		if dependency.Kind == corev1alpha1.DependencyApplication {
			continue
		}
		err := w.Hub.Client.Get(ctx, key, &v1alpha1.Space{})
		switch {
		case apierrors.IsNotFound(err) && !dependency.Optional:
			w.reportf("Space %s: it depends on Space %s, which does not exist", space.Name, key)
			return rollouts.Failed, nil
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
			continue
		case err != nil:
			return "", fmt.Errorf("reading Space %s: %w", key, err)
		}
		unready, err := w.visit(ctx, key)
		if err != nil {
			return "", err
		}
		if i := slices.IndexFunc(unready, func(other *v1alpha1.Space) bool { return w.shareClusters(ctx, space, other) }); i >= 0 {
			w.reportf("Space %s: it waits for Space %s", space.Name, client.ObjectKeyFromObject(unready[i]))
			return held, nil
		}
	}
	return w.follow(ctx, space, func() (rollouts.Outcome, string) { return readMember(space, false) })
}

// shareClusters is true unless two Spaces are known to have no cluster in common.
func (w *fleetWaiter) shareClusters(ctx context.Context, a, b *v1alpha1.Space) bool {
	var clusters [2][]string
	for i, space := range []*v1alpha1.Space{a, b} {
		if space.Spec.Target == nil { // its variants are unknown
			return true
		}
		_, selected, err := rollout.Select(ctx, w.Hub.Client, release.Namespace(space), *space.Spec.Target)
		if err != nil {
			return true
		}
		clusters[i] = selected.Clusters
	}
	return sets.New(clusters[0]...).HasAny(clusters[1]...)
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

// readMember returns the outcome of a Space in the fleet, or "" while it is still progressing.
func readMember(space *v1alpha1.Space, stopIfDependent bool) (rollouts.Outcome, string) {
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
	case ready.Reason == condition.ReasonProgressing && stopIfDependent && len(space.Status.DependsOn) > 0:
		return dependent, ""
	case ready.Reason == condition.ReasonProgressing && space.Status.Clusters.Desired > 0:
		return "", fmt.Sprintf("healthy on %d of %s", space.Status.Clusters.Healthy, condition.Count(int(space.Status.Clusters.Desired), "cluster"))
	case ready.Reason == condition.ReasonProgressing, ready.Reason == condition.ReasonNotPublished && (space.Spec.Git != nil || space.Spec.CloneUpstream):
		return "", ""
	case ready.Reason == condition.ReasonPaused, ready.Reason == condition.ReasonNotPublished:
		return held, ready.Message
	}
	return rollouts.Failed, ready.Message
}
