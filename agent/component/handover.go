package component

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/object"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/platform/legacy"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

const workflowFile = "workflow.cue"

// successorRecheck is how soon a deletion that waits for other Components is tried again, if none of them changes.
const successorRecheck = 10 * time.Second

var helmStep = regexp.MustCompile(`"helm-(install|upgrade)"`)

// beginIntent records on the board that the Component is being reconciled, along with the hub's handover statement.
func (r *Reconciler) beginIntent(_ context.Context, pass *pass) *halt {
	component := pass.component
	subject := custody.Subject{
		Owner: object.OwnerFor(component), Generation: component.Generation, Revision: component.Spec.Revision,
		Deleting: component.DeletionTimestamp != nil, Protected: component.Spec.DeletionProtection,
		Dispatched: pass.identity.Dispatched, Account: pass.identity.Account.Name, Parent: pass.identity.Parent,
	}
	if subject.Parent != nil {
		subject.SpecHash = object.SpecHash(component.Spec)
	}
	var err error
	if subject.Handover, err = r.identities.Handover(component); err != nil {
		subject.Handover.Unknown = []string{fmt.Sprintf("the hub (annotation %s is invalid: %v)", handover.Annotation, err)}
	}
	intent := r.deliverer.Board.Begin(subject)
	pass.intent = &intent
	r.deliverer.Board.Update(subject.Owner, func(intent *custody.Intent) { intent.Deployed = deployedObjects(pass.releases) })
	return nil
}

// previewIntent announces the outputs of a running workflow before it applies them, so that no predecessor waits for its steps.
func (r *Reconciler) previewIntent(ctx context.Context, pass *pass) {
	hasChart := pass.lifecycle.isRunning() && mentions(pass.work, true, helmStep.MatchString)
	r.deliverer.Board.Update(pass.intent.Owner, func(intent *custody.Intent) {
		if intent.AwaitsChart = hasChart; !hasChart {
			intent.Releases = maps.Clone(intent.Releases)
			maps.DeleteFunc(intent.Releases, func(_ string, objects sets.Set[object.Key]) bool { return objects == nil })
		}
	})
	if !pass.lifecycle.isRunning() || pass.lifecycle.isDispatched() || pass.intent.Rendered || !r.deliverer.Board.HasNeighbors(ctx, pass.intent.Owner) {
		return
	}
	// If the template needs the results of steps, the dispatch step announces its outputs.
	if rendering, err := agentrender.Render(ctx, r.evaluatorOf(pass), pass.work, pass.component, pass.delivery.Live); err == nil {
		pass.delivery.Announce(rendering, !mentions(pass.work, false, func(source string) bool { return strings.Contains(source, "context.workflow") }))
	}
}

func mentions(work evaluate.Work, inWorkflow bool, match func(source string) bool) bool {
	sources := []map[string]string{work.Definition.Files}
	for _, trait := range work.Traits {
		sources = append(sources, trait.Definition.Files)
	}
	for _, files := range sources {
		for name, source := range files {
			if (inWorkflow || name != workflowFile) && match(source) {
				return true
			}
		}
	}
	return false
}

// endIntent records that the Component has been reconciled, even if the pipeline halted.
func (r *Reconciler) endIntent(ctx context.Context, pass *pass) {
	if pass.intent == nil { // if it is not verified, only what its tracker lists counts
		pass.identity.Dispatched = pass.identity.Dispatched || identity.ClaimsHub(pass.component)
		r.beginIntent(ctx, pass)
	}
	var tracked map[object.Key]bool
	if pass.intent.Outputs == nil && pass.rendering == nil { // it has not rendered since the agent started
		tracked = map[object.Key]bool{}
		if ledger, _ := r.deliverer.Trackers.Load(ctx, pass.intent.Owner); ledger != nil { // the reconcile reports the error
			for _, resource := range ledger.Resources {
				tracked[object.KeyOfTracked(resource)] = false
			}
		}
	}
	run := pass.lifecycle.current()
	r.deliverer.Board.Update(pass.intent.Owner, func(intent *custody.Intent) {
		if intent.Outputs == nil {
			intent.Outputs = tracked
		}
		intent.Seen, intent.Deployed = true, deployedObjects(pass.releases)
		intent.Fetching = intent.Fetching && run != nil && run.Phase == workflow.PhaseRunning
		intent.Final = intent.Final || pass.rendering != nil && !pass.lifecycle.isRunning() &&
			(!pass.rendering.HasAfter() || pass.halt == nil && pass.verdict.Healthy && pass.afterError == nil)
	})
	pass.retained = r.deliverer.Board.TakeReports(pass.intent.Owner)
}

func deployedObjects(releases []corev1alpha1.HelmRelease) map[string]sets.Set[object.Key] {
	deployed := map[string]sets.Set[object.Key]{}
	for _, release := range releases {
		deployed[release.Name] = sets.New[object.Key]()
		for _, ref := range release.Objects {
			group := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).Group
			deployed[release.Name].Insert(object.Key{Group: group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name})
		}
	}
	return deployed
}

// successionOf determines which objects and releases of a deleted Component other Components want.
func (r *Reconciler) successionOf(ctx context.Context, pass *pass) (custody.Succession, error) {
	ledger, err := r.deliverer.Trackers.Load(ctx, pass.intent.Owner)
	if err != nil || pass.namespaceTerminating {
		return custody.Succession{}, err
	}
	var keys []object.Key
	// The tracker also lists objects that the Component failed to acquire.
	if last := pass.component.Status.Lifecycle; ledger != nil && (last == nil || last.Completed || last.Type != corev1alpha1.ChangeCreate) {
		for _, resource := range ledger.Resources {
			keys = append(keys, object.KeyOfTracked(resource))
		}
	}
	return r.deliverer.Board.SuccessionOf(ctx, pass.intent.Owner, keys), nil
}

// holdForConfirmation suspends a new delete workflow if it could destroy data that a successor uses. That of the built-in type helm
// cannot once the release has passed on: it uninstalls only the releases that the Component still owns.
func holdForConfirmation(pass *pass, run *workflow.Run) {
	claim := pass.succession.Objects
	chart, _ := builtin.Find(builtin.Component, "helm")
	former, _ := builtin.Find(builtin.Former, "helm")
	if own := pass.work.Definition.Files[workflowFile]; !pass.succession.SameIdentity || own != chart.Files[workflowFile] && own != former.Files[workflowFile] {
		claim = cmp.Or(claim, pass.succession.Releases)
	}
	if claim == "" {
		return
	}
	run.Suspended, run.AwaitsConfirmation, run.Phase = true, true, workflow.PhaseSuspended
	run.Message = fmt.Sprintf("Waiting for confirmation, because %s: to run the delete workflow anyway, %s; %s.",
		claim, pass.howTo(corev1alpha1.ActionResume), howToTerminate(pass))
}

func awaitsConfirmation(run *workflow.Run) bool {
	return run.Phase == workflow.PhaseSuspended && (run.AwaitsConfirmation || legacy.AwaitsConfirmation(run.Message))
}

// hasBegunDeleting reports whether a step of the delete workflow has run.
func hasBegunDeleting(pass *pass) bool {
	run := pass.lifecycle.run
	return run != nil && run.Kind == workflow.Delete && len(run.Steps) > 0
}

const retainedPrefix = "No longer wanted, but not deleted: "

// maxRetained is the length limit of status.retainedObjects.
const maxRetained = 64

// setRetained names the objects that were retained for the present generation.
func setRetained(status *corev1alpha1.ComponentStatus, pass *pass) {
	var reports []string
	if last := conditionOf(*status, condition.Retained); last.ObservedGeneration == pass.component.Generation {
		if reports = pass.component.Status.RetainedObjects; len(reports) == 0 {
			reports = legacy.RetainedObjects(last.Message)
		}
	}
	all := sets.New(reports...)
	for _, report := range pass.retained {
		all.Insert(condition.Message(pass.resolved.Text(report)))
	}
	if all.Len() == 0 {
		meta.RemoveStatusCondition(&status.Conditions, condition.Retained)
		return
	}
	status.RetainedObjects = sets.List(all)[:min(all.Len(), maxRetained)]
	if len(pass.retained) > 0 {
		setCondition(status, pass, metav1.Condition{
			Type: condition.Retained, Status: metav1.ConditionTrue, Reason: condition.ReasonRetained,
			Message: condition.Message(retainedPrefix + strings.Join(sets.List(all), "; ") + "."),
		})
	}
}

// retainedNotices outlive a deleted Component, whose status does not.
func retainedNotices(pass *pass) []notice {
	var notices []notice
	for reports := range slices.Chunk(pass.retained, maxNamed) {
		notices = append(notices, notice{corev1.EventTypeWarning, condition.ReasonRetained, pass.resolved.Text(retainedPrefix + strings.Join(reports, "; ") + ".")})
	}
	return notices
}
