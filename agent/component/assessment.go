package component

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// assessmentVersion must be incremented whenever a release makes the built-in assessment stricter.
const assessmentVersion = 1

// compileHealthRules stops at an invalid rule before anything is applied. The hub checks rules too, but a standalone Component has no hub.
func compileHealthRules(_ context.Context, pass *pass) *halt {
	if len(pass.component.Spec.HealthRules) == 0 {
		return nil
	}
	var err error
	if pass.rules, err = assessment.Compile(pass.component.Spec.HealthRules); err != nil {
		return stop(condition.Rendered, condition.ReasonInvalidProperties, "spec.%v", err)
	}
	return nil
}

// assessCrashes keeps a Component that has lost its health from regaining it between the restarts of a crashing container. The hub
// tolerates short gaps in health, so a crash loop must be one long gap. Pods are read only when health is about to return.
func (r *Reconciler) assessCrashes(ctx context.Context, pass *pass) *halt {
	since := firstHealthyTime(pass.component)
	if !pass.verdict.Healthy || since == nil || ptr.Deref(pass.component.Status.IsHealthy, false) {
		return nil
	}
	workloads := slices.Clone(pass.releaseWorkloads)
	for _, obj := range pass.assessed {
		if workload := health.WorkloadOf(obj); workload != nil {
			workloads = append(workloads, *workload)
		}
	}
	crash, err := health.FindCrash(ctx, r.spokeReader, workloads, since.Time, progressDeadline(pass.component))
	switch {
	case apierrors.IsForbidden(err):
		ctrl.LoggerFrom(ctx).Info("Cannot check for crashing containers: allow the agent to list pods", "problem", err.Error())
	case err != nil:
		return stop(condition.Healthy, condition.ReasonHealthCheckFailed, "Health cannot be determined: %v", err).retrying(err)
	case crash.Until.After(pass.now):
		pass.recheckIn(min(crash.Until.Sub(pass.now), podsRecheck)) // the pod may be replaced meanwhile
		pass.verdict = &health.Verdict{Reason: condition.ReasonUnhealthy, Message: pass.resolved.Text(crash.Message), Details: pass.verdict.Details}
	}
	return nil
}

// firstHealthyTime returns nil if the Component's generation has not been healthy yet.
func firstHealthyTime(component *corev1alpha1.Component) *metav1.Time {
	if component.Status.Assessment == nil || component.Status.ObservedGeneration != component.Generation {
		return nil
	}
	return component.Status.Assessment.FirstHealthyTime
}

// assessmentAfter returns the next status.assessment. A revision that an earlier agent called healthy is withheld until this one
// agrees: reporting false would let an upgrade of the agent roll back a release.
func assessmentAfter(component *corev1alpha1.Component, objects []health.Object, healthy bool, now time.Time) *corev1alpha1.HealthAssessment {
	before, revision := ptr.Deref(component.Status.Assessment, corev1alpha1.HealthAssessment{}), component.Spec.Revision
	next := &corev1alpha1.HealthAssessment{Version: assessmentVersion, FirstHealthyTime: firstHealthyTime(component)}
	inherited := before.Version < assessmentVersion &&
		slices.Contains(component.Status.Health, corev1alpha1.RevisionHealth{Revision: revision, IsHealthy: true})
	if inherited && healthy && slices.ContainsFunc(objects, awaitsReassessment) {
		next.Version = before.Version
	}
	switch {
	case healthy && next.FirstHealthyTime == nil:
		next.FirstHealthyTime = &metav1.Time{Time: now}
	case !healthy && (inherited || before.WithheldRevision == revision):
		next.WithheldRevision = revision
	}
	return next
}

// awaitsReassessment reports whether an object is a nested Component whose health is still that of an earlier agent.
func awaitsReassessment(obj health.Object) bool {
	if !cue.IsComponent(obj.Live) {
		return false
	}
	version, _, _ := unstructured.NestedInt64(obj.Live.Object, "status", "assessment", "version")
	return version < assessmentVersion
}

// unassessedNote is appended to the messages of a healthy Component.
func unassessedNote(pass *pass) string {
	unassessed := pass.verdict.Unassessed
	if len(unassessed) == 0 {
		return ""
	}
	more := ""
	if len(unassessed) > 1 {
		more = fmt.Sprintf(" The same applies to %s.", condition.Count(len(unassessed)-1, "more object"))
	}
	return pass.resolved.Text(fmt.Sprintf(" %s was not assessed, because it has no status: check that its controller runs.%s", unassessed[0], more))
}
