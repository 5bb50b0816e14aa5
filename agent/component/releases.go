package component

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// checkReleases corrects the drift of the Component's Helm releases, and makes the verdict unhealthy if one of them is.
func (r *Reconciler) checkReleases(ctx context.Context, pass *pass) *halt {
	if r.releases == nil || !pass.lifecycle.hasWorkflow {
		r.releases.Forget(pass.component.UID)
		pass.releases = nil
		return nil
	}
	assessment, err := r.assessReleases(ctx, pass, true)
	if assessment != nil {
		assessment.Expect(expectedReleases(pass.component.Status.HelmReleases, pass.lifecycle.change, pass.lifecycle.current()))
		pass.releases = assessment.Releases
		for i := range pass.releases {
			pass.releases[i].ChangeID = pass.lifecycle.change.ID
		}
	}
	if halted := exceeded(condition.Healthy, err); halted != nil {
		return halted
	}
	if err != nil {
		message := pass.resolved.Text(err.Error())
		halted := stop(condition.Healthy, condition.ReasonUnhealthy, "%s", upperFirst(message)).retrying(errors.New(message))
		if assessment == nil { // the Component may have no release at all
			halted.reason, halted.waits = condition.ReasonHealthCheckFailed, true
		}
		return halted
	}
	pass.releaseWorkloads = assessment.Workloads
	pass.verdict.Unassessed = append(pass.verdict.Unassessed, assessment.Unassessed...)
	if pass.verdict.Healthy && len(assessment.Problems) > 0 {
		verdict := r.explainRelease(ctx, pass, assessment.Problems[0])
		verdict.Details = pass.verdict.Details
		pass.verdict = &verdict
	}
	return nil
}

// awaitReleases implements wait-healthy for the releases that earlier steps deployed. A later step may fix the others.
func (r *Reconciler) awaitReleases(ctx context.Context, pass *pass, outputs health.Verdict) (health.Verdict, error) {
	deployed := deployedBy(pass.lifecycle.current())
	if r.releases == nil || !outputs.Healthy || len(deployed) == 0 {
		return outputs, nil
	}
	assessment, err := r.assessReleases(ctx, pass, true)
	if err != nil {
		return health.Verdict{}, err
	}
	pass.releases = assessment.Releases
	for _, problem := range assessment.Problems {
		if deployed.Has(problem.Release) {
			return r.explainRelease(ctx, pass, problem), nil
		}
	}
	return outputs, nil
}

// listReleases records the releases for the status after a step has failed, to show the objects that it left.
func (r *Reconciler) listReleases(ctx context.Context, pass *pass) {
	hasFailed := func(step workflow.StepStatus) bool {
		return step.Phase == workflow.StepFailed || step.Reason == workflow.ReasonExecute
	}
	if r.releases == nil || !slices.ContainsFunc(pass.lifecycle.current().Steps, hasFailed) {
		return
	}
	if assessment, _ := r.assessReleases(ctx, pass, false); assessment != nil { // the step's error is the one to report
		pass.releases = assessment.Releases
	}
}

func (r *Reconciler) assessReleases(ctx context.Context, pass *pass, repair bool) (*helm.Assessment, error) {
	run := cmp.Or(pass.lifecycle.current(), &workflow.Run{})
	assessment, err := r.releases.Assess(ctx, helm.Subject{
		ChangeID: run.ChangeID, Attempt: run.Attempt,
		Component: workflowOwner(pass.component), Actor: pass.identity.Actor, Ignored: pass.delivery.Ignored(),
		HealthRules: pass.component.Spec.HealthRules, Runs: pass.delivery.Runs, KeepDrift: pass.keepsDrift,
		Repair: repair && !r.deliverer.Board.Leaves(ctx, pass.intent.Owner), // its objects may have been handed over
	})
	if assessment == nil {
		return nil, err
	}
	pass.recheckIn(assessment.RecheckAfter)
	pass.hasFailedTests = slices.ContainsFunc(assessment.Problems, func(problem helm.Problem) bool { return problem.TestsFailed })
	for _, key := range assessment.Repaired[:min(len(assessment.Repaired), maxNamed)] {
		r.recorder.Eventf(pass.component, corev1.EventTypeNormal, condition.ReasonApplied, "Restored %s from its Helm release.", key)
	}
	return assessment, err
}

func (r *Reconciler) explainRelease(ctx context.Context, pass *pass, problem helm.Problem) health.Verdict {
	verdict := problem.Verdict
	if problem.NeedsDeploy {
		action := corev1alpha1.ActionRestart
		if problem.TestsFailed {
			action = corev1alpha1.ActionRetry
		}
		verdict.Message = fmt.Sprintf("%s; to deploy it again, %s.", strings.TrimSuffix(verdict.Message, "."), pass.howTo(action))
	}
	r.explainByPods(ctx, pass, problem.Objects, &verdict)
	verdict.Message = pass.resolved.Text(verdict.Message)
	return verdict
}

// expectedReleases returns the releases that must exist. An uninstall removes all records, so they cannot show that one is missing.
func expectedReleases(known []corev1alpha1.HelmRelease, change *corev1alpha1.LifecycleChange, run *workflow.Run) []string {
	expected := deployedBy(run)
	mayHaveUninstalled := change.DefinitionChanged || run != nil && slices.ContainsFunc(run.Steps, isCustomStep)
	for _, release := range known {
		if release.ChangeID == change.ID || release.ChangeID != "" && !mayHaveUninstalled {
			expected.Insert(release.Name)
		}
	}
	return sets.List(expected)
}

func isCustomStep(step workflow.StepStatus) bool {
	return step.Phase != workflow.StepSkipped && !slices.Contains([]string{
		workflow.TypeDispatch, workflow.TypeWaitHealthy, workflow.TypeSetWorkflowState, workflow.TypeRunJob, workflow.TypeSuspend, workflow.TypeStepGroup,
	}, step.Type)
}

// deployedBy returns the releases that the steps of a run report as deployed, and did not uninstall later. run may be nil.
func deployedBy(run *workflow.Run) sets.Set[string] {
	deployed := sets.New[string]()
	if run == nil {
		return deployed
	}
	for _, step := range run.Steps {
		var name string
		if json.Unmarshal(step.Returns["releaseName"].Raw, &name) != nil || len(validation.IsDNS1123Subdomain(name)) > 0 {
			continue // not a Helm step, or the name is redacted
		}
		if _, isDeploy := step.Returns["resourcesOmitted"]; isDeploy {
			deployed.Insert(name)
		} else if isCustomStep(step) {
			deployed.Delete(name)
		}
	}
	return deployed
}
