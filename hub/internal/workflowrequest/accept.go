package workflowrequest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/action"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// check returns why a request is refused. app is nil if there is none.
func check(request *corev1alpha1.WorkflowRequest, app *corev1alpha1.Application, now time.Time) error {
	spec := request.Spec
	switch {
	case app == nil:
		return fmt.Errorf("there is no Application %s in namespace %s", spec.Application, request.Namespace)
	case app.UID != spec.ApplicationUID:
		return fmt.Errorf("the request is for an earlier Application %s: spec.applicationUID is not %s", app.Name, app.UID)
	case !now.Before(action.Expiry(request)):
		return fmt.Errorf("the request expired at %s, before the hub saw it: make another one", action.Expiry(request).UTC().Format(time.RFC3339))
	}
	required, claimed := action.RequiredStages(app, spec.Action), spec.AuthorizedStages
	if required != nil && (claimed == nil || claimed.Namespace != required.Namespace || !sets.New(claimed.Names...).HasAll(required.Names...)) {
		return fmt.Errorf("a protected Space released Application %s: spec.authorizedStages must list %s of namespace %s, which requires the verb approve or force",
			app.Name, strings.Join(required.Names, ", "), required.Namespace)
	}
	return nil
}

// chooseTargets returns the sorted target Components. A named cluster with only healthy Components gets one
// NotApplicable target.
func chooseTargets(spec corev1alpha1.WorkflowRequestSpec, works []dispatch.Work) ([]corev1alpha1.WorkflowRequestTarget, error) {
	clusters, components := sets.New(spec.Clusters...), sets.New(spec.Components...)
	foundClusters, foundComponents, covered := sets.New[string](), sets.New[string](), sets.New[string]()
	restartsAny := spec.Action == corev1alpha1.ActionRestart && len(clusters) > 0
	var targets, healthy []corev1alpha1.WorkflowRequestTarget
	for _, work := range works {
		target := corev1alpha1.WorkflowRequestTarget{Cluster: work.Cluster, Component: work.ObjectName(), Result: corev1alpha1.RequestPending}
		if !strings.HasPrefix(work.Object, "Component ") ||
			len(clusters) > 0 && !clusters.Has(target.Cluster) || len(components) > 0 && !components.Has(target.Component) {
			continue
		}
		foundClusters.Insert(target.Cluster)
		foundComponents.Insert(target.Component)
		if spec.Action == corev1alpha1.ActionPauseDriftRepair { // applies regardless of health and revision
			targets = append(targets, target)
			continue
		}
		if !work.Deleting {
			target.Revision = work.Annotations[dispatch.RevisionAnnotation]
		}
		if work.Healthy && !restartsAny {
			target.Result, target.Message = corev1alpha1.RequestNotApplicable, "the cluster last reported it healthy"
			healthy = append(healthy, target)
			continue
		}
		targets = append(targets, target)
		covered.Insert(target.Cluster)
	}
	if unknown := components.Difference(foundComponents); len(unknown) > 0 {
		return nil, fmt.Errorf("the chosen clusters have no Component %s of Application %s", strings.Join(sets.List(unknown), ", "), spec.Application)
	}
	if unknown := clusters.Difference(foundClusters); len(unknown) > 0 {
		return nil, fmt.Errorf("no requested Component of Application %s is on %s", spec.Application, strings.Join(sets.List(unknown), ", "))
	}
	slices.SortFunc(healthy, compareTargets)
	for _, target := range healthy {
		if clusters.Has(target.Cluster) && !covered.Has(target.Cluster) {
			targets = append(targets, target)
			covered.Insert(target.Cluster)
		}
	}
	if len(targets) > corev1alpha1.MaxRequestTargets {
		return nil, fmt.Errorf("the request is for %d Components on clusters, and the limit is %d: name fewer clusters or components", len(targets), corev1alpha1.MaxRequestTargets)
	}
	slices.SortFunc(targets, compareTargets)
	return targets, nil
}

func compareTargets(a, b corev1alpha1.WorkflowRequestTarget) int {
	return cmp.Or(strings.Compare(a.Cluster, b.Cluster), strings.Compare(a.Component, b.Component))
}

// describe summarizes a request for Events and ChangeRecords.
func describe(request *corev1alpha1.WorkflowRequest) string {
	spec, subject, clusters := request.Spec, "Application "+request.Spec.Application, "its clusters"
	if len(spec.Components) > 0 {
		subject = abbreviate(spec.Components) + " of " + subject
	}
	if spec.Step != "" {
		subject += " from step " + spec.Step
	}
	if len(spec.Clusters) > 0 {
		clusters = abbreviate(spec.Clusters)
	}
	if spec.Action == corev1alpha1.ActionPauseDriftRepair {
		return fmt.Sprintf("%s asked to pause the drift repair of %s on %s until %s (WorkflowRequest %s)",
			spec.RequestedBy, subject, clusters, action.Expiry(request).UTC().Format(time.RFC3339), request.Name)
	}
	return fmt.Sprintf("%s asked to %s the workflows of %s on %s (WorkflowRequest %s)", spec.RequestedBy, action.Word(spec.Action), subject, clusters, request.Name)
}

func abbreviate(names []string) string {
	const maxListed = 5
	if len(names) > maxListed {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListed], ", "), len(names)-maxListed)
	}
	return strings.Join(names, ", ")
}
