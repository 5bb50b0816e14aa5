package application

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Protection is the hub's default for deletion protection.
type Protection struct {
	// Enabled is the default of spec.deletionProtection.
	Enabled bool
	// RemovalLimit is the default of spec.removalLimit for protected Applications. With the zero value, every removal needs confirmation.
	RemovalLimit intstr.IntOrString
}

var limitPattern = regexp.MustCompile(`^([0-9]{1,9}|(100|[1-9]?[0-9])%)$`)

// ParseRemovalLimit reads a value of spec.removalLimit from text.
func ParseRemovalLimit(text string) (intstr.IntOrString, error) {
	if !limitPattern.MatchString(text) {
		return intstr.IntOrString{}, errors.New("use a number of clusters, or a percentage such as 10%")
	}
	return intstr.Parse(text), nil
}

// applyTo returns a shallow copy of the Application with the defaults.
func (p Protection) applyTo(app *corev1alpha1.Application) *corev1alpha1.Application {
	resolved := *app
	resolved.Spec.DeletionProtection = cmp.Or(app.Spec.DeletionProtection, &p.Enabled)
	resolved.Spec.RemovalLimit = p.Limit(app.Spec.DeletionProtection, app.Spec.RemovalLimit)
	return &resolved
}

// Limit returns the removal limit of an Application or a Space with these fields, or nil if it has none.
func (p Protection) Limit(protection *bool, own *intstr.IntOrString) *intstr.IntOrString {
	if own == nil && ptr.Deref(protection, p.Enabled) {
		return &p.RemovalLimit
	}
	return own
}

func holdChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.GetAnnotations()[corev1alpha1.HoldRemovalAnnotation] != e.ObjectNew.GetAnnotations()[corev1alpha1.HoldRemovalAnnotation]
	}}
}

// setRemoval reports the clusters that are about to lose the Application.
func setRemoval(status *corev1alpha1.ApplicationStatus, app *corev1alpha1.Application, left rollout.Left) {
	status.Leaving, status.PendingRemoval = nil, left.Pending
	for _, cluster := range left.Leaving[:min(len(left.Leaving), maxUnhealthy)] {
		status.Leaving = append(status.Leaving, corev1alpha1.LeavingCluster{
			Cluster: cluster.Cluster, RemovalTime: metav1.NewTime(cluster.At.Truncate(time.Second)), Message: whyLeaving(app), Reason: cluster.Reason,
		})
	}
	if len(left.Leaving) == 0 {
		meta.RemoveStatusCondition(&status.Conditions, condition.Removing)
		return
	}
	reason, message := describeRemoval(app, left.Leaving)
	setter(status, app.Generation)(condition.Removing, metav1.ConditionTrue, reason, message)
}

// describeRemoval groups the clusters by what they wait for. The reason is that of the first group, or the one that needs a user.
func describeRemoval(app *corev1alpha1.Application, leaving []rollout.Leaving) (reason, message string) {
	var groups []rollout.Problem
	clusters := map[string][]string{}
	for _, cluster := range leaving {
		if clusters[cluster.Reason] == nil {
			groups = append(groups, cluster.Problem)
		}
		clusters[cluster.Reason] = append(clusters[cluster.Reason], cluster.Cluster)
	}
	reason = groups[0].Reason
	parts := make([]string, len(groups))
	for i, group := range groups {
		parts[i] = rollout.Quoted(clusters[group.Reason]) + ": " + group.Message
	}
	if slices.ContainsFunc(groups, func(group rollout.Problem) bool { return group.Reason == condition.ReasonConfirmationRequired }) {
		reason = condition.ReasonConfirmationRequired
		parts = append(parts, fmt.Sprintf("to confirm, run wheel rollout confirm application %s -n %s", app.Name, app.Namespace))
	}
	return reason, fmt.Sprintf("%s will lose Application %s (%s); %s",
		condition.Count(len(leaving), "cluster"), app.Name, whyLeaving(app), strings.Join(parts, "; "))
}

func whyLeaving(app *corev1alpha1.Application) string {
	switch placement := app.Spec.Placement; {
	case app.Spec.Retirement != nil:
		return "the Application is no longer released"
	case placement.ClusterSelector != nil:
		return "not matched by spec.placement.clusterSelector"
	case placement.PlacementRef != nil:
		return "not in a decision of Placement " + placement.PlacementRef.Name
	}
	return "not in spec.placement.clusters"
}
