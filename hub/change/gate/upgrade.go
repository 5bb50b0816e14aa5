package gate

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Upgrade returns the draft revision that merges an order's change into a Space, or reverts it. It merges exactly the
// pinned revisions, and preserves the Space's local changes.
func Upgrade(facts Facts, space *changev1alpha1.Space) (*packagev1alpha1.PackageRevision, error) {
	local := facts.Latest(space)
	if local == nil {
		return nil, fmt.Errorf("package %s of Space %s has no published revision", space.Spec.Package.Name, space.Name)
	}
	before, after, err := changeRange(facts, space, local)
	if err != nil {
		return nil, err
	}
	spec := packagev1alpha1.PackageRevisionSpec{
		Repository: space.Spec.Package.Repository, PackageName: space.Spec.Package.Name, WorkspaceName: workspace(facts.Order, local, after, retries(facts.Order)), Lifecycle: packagev1alpha1.Draft,
		Tasks: []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeUpgrade, Upgrade: &packagev1alpha1.PackageUpgradeTaskSpec{
			OldUpstream: packagev1alpha1.PackageRevisionRef{Name: before}, NewUpstream: packagev1alpha1.PackageRevisionRef{Name: after},
			LocalPackageRevisionRef: packagev1alpha1.PackageRevisionRef{Name: local.Name},
		}}},
	}
	draft := &packagev1alpha1.PackageRevision{Spec: spec}
	draft.Namespace = space.Namespace
	draft.Name = spec.Repository + "." + strings.ReplaceAll(spec.PackageName, "/", ".") + "." + spec.WorkspaceName
	draft.Labels = map[string]string{changev1alpha1.OrderLabel: facts.Order.Name, changev1alpha1.OrderUIDLabel: string(facts.Order.UID)}
	if facts.Order.Spec.Reverts != "" {
		draft.Labels[changev1alpha1.RollbackLabel] = "true"
	}
	return draft, nil
}

// errUpstreamPending is a transient error that clears when the change reaches the upstream.
var errUpstreamPending = errors.New("the change is not there yet")

// changeRange returns the two revisions whose difference is the change.
func changeRange(facts Facts, space *changev1alpha1.Space, local *packagev1alpha1.PackageRevision) (before, after string, err error) {
	if facts.Order.Spec.Reverts != "" {
		return rollbackRange(facts, space)
	}
	upstream := facts.Spaces[space.Spec.Upstream]
	if upstream == nil {
		return "", "", fmt.Errorf("there is no Space %s, which Space %s takes its changes from", space.Spec.Upstream, space.Name)
	}
	from := source(facts, facts.Order, upstream)
	if from == nil {
		return "", "", fmt.Errorf("in Space %s, from which Space %s takes its changes: %w", upstream.Name, space.Name, errUpstreamPending)
	}
	if local.Status.Upstream == "" {
		return "", "", fmt.Errorf("package %s of Space %s was not cloned from package %s: clone it, or name its upstream in an upgrade", space.Spec.Package.Name, space.Name, upstream.Spec.Package.Name)
	}
	return local.Status.Upstream, from.Name, nil
}

// workspace derives a revision's name from its order, its source and the retry count, so that a restarted hub finds it
// again.
func workspace(order *changev1alpha1.ChangeOrder, local *packagev1alpha1.PackageRevision, after string, tries int) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%d", order.UID, after, tries))
	return fmt.Sprintf("%s-%x-%d", strings.TrimRight(strings.ReplaceAll(order.Name[:min(len(order.Name), 24)], ".", "-"), "-"), sum[:3], local.Status.Revision)
}

// retries returns the number of retries that users have requested.
func retries(order *changev1alpha1.ChangeOrder) int {
	tries := 0
	for _, decision := range order.Spec.Decisions {
		if decision.Type == changev1alpha1.DecisionRetry {
			tries++
		}
	}
	return tries
}

// IsCurrent reports whether a Space's draft is still valid. It is not if another revision was published since, or if it
// failed and a user requested a retry. A retry never replaces a draft that a user has edited.
func IsCurrent(facts Facts, space *changev1alpha1.Space, draft *packagev1alpha1.PackageRevision) bool {
	expected, err := Upgrade(facts, space)
	if err != nil || expected.Name == draft.Name {
		return err == nil
	}
	if hasFailed(draft) && isUnedited(facts, space, draft) && !hasResolution(draft.Spec.Tasks[0].Upgrade) {
		return false
	}
	for tries := range retries(facts.Order) {
		if draft.Spec.WorkspaceName == workspace(facts.Order, facts.Latest(space), expected.Spec.Tasks[0].Upgrade.NewUpstream.Name, tries) {
			return true
		}
	}
	return false
}

// hasFailed reports whether a draft cannot progress without intervention.
func hasFailed(draft *packagev1alpha1.PackageRevision) bool {
	ready := meta.FindStatusCondition(draft.Status.Conditions, condition.Ready)
	return ready != nil && ready.Status != metav1.ConditionTrue && ready.Reason != condition.ReasonProgressing && ready.Reason != condition.ReasonWaiting
}

// hasResolution reports whether a user has chosen how to resolve conflicts.
func hasResolution(task *packagev1alpha1.PackageUpgradeTaskSpec) bool {
	return task.Conflict != "" && task.Conflict != packagev1alpha1.ConflictFail || len(task.Resolve) > 0
}

// isUnedited reports whether an order's draft is unchanged, apart from conflict resolutions. Only such a draft can be
// published on behalf of the promoting user.
func isUnedited(facts Facts, space *changev1alpha1.Space, draft *packagev1alpha1.PackageRevision) bool {
	expected, err := Upgrade(facts, space)
	if err != nil || hasPushedFiles(draft) || len(draft.Spec.Tasks) != 1 || draft.Spec.Tasks[0].Upgrade == nil {
		return false
	}
	task := draft.Spec.Tasks[0].DeepCopy()
	task.Upgrade.Conflict, task.Upgrade.Resolve = "", nil
	return equality.Semantic.DeepEqual(*task, expected.Spec.Tasks[0])
}

// hasPushedFiles reports whether a user has pushed files to a revision. They remain even if its spec no longer refers
// to them.
func hasPushedFiles(revision *packagev1alpha1.PackageRevision) bool {
	return revision.Spec.Resources != "" || revision.Status.Pushed != ""
}
