package component

import (
	"context"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// pass holds the working state of one reconcile. Its fields are in the order of the pipeline steps that set them.
type pass struct {
	component *corev1alpha1.Component
	// metadata is a snapshot from the start of the reconcile, to detect concurrent writes.
	metadata metav1.ObjectMeta
	// now is the start of the reconcile, truncated to seconds like the times of conditions.
	now time.Time
	// startTime is now with full precision.
	startTime time.Time
	// cluster is the name that the hub knows this cluster by, or "".
	cluster string
	// hubRequest is a request that the hub signed for the Component's initial state, or nil.
	hubRequest *corev1alpha1.ObservedRequest
	// keepsDrift is set while the hub has paused drift repair.
	keepsDrift bool
	// read holds the resource versions of the inputs, other than owned objects.
	read versions.Read

	// identity is set by verify and identify.
	identity identity.Identity
	// intent is what the Component wanted when beginIntent ran, and succession what others want of a deleted one.
	intent     *custody.Intent
	succession custody.Succession
	// retained describes the objects that were kept instead of deleted.
	retained []string
	// isBlocked is set if the delete workflow cannot run because the Component is not verified.
	isBlocked bool
	// awaitsHandover is set if the deletion waits for other Components.
	awaitsHandover bool
	// awaitsTool is set if another tool still reconciles an object that is to be applied.
	awaitsTool bool
	// content is what spec.content refers to, once loadContent has verified it.
	content []byte
	// work is the evaluator's input. loadDefinitions sets its definitions, resolve its properties, and detectChange its
	// context.
	work evaluate.Work
	// resolved holds the properties with from* directives resolved. It is never nil.
	resolved *directive.Resolved
	// lifecycle is loaded by loadWorkflow, and updated by detectChange and executeChange.
	lifecycle lifecycleState
	// rendering and delivery are set by executeChange.
	rendering *render.Rendering
	delivery  *delivery.Delivery
	// rules are spec.healthRules, or nil if there are none.
	rules *assessment.Rules
	// verdict is the result of assessHealth for the assessed objects.
	verdict  *health.Verdict
	assessed []health.Object
	// releases are the Helm releases for the status.
	releases []corev1alpha1.HelmRelease
	// hasFailedTests is set if one of them has failed its tests.
	hasFailedTests bool
	// releaseWorkloads are the healthy workloads of those releases.
	releaseWorkloads []health.Workload
	// afterError is the error of rendering or applying post traits.
	afterError error

	// namespaceTerminating is set if the Component is deleted with its namespace.
	namespaceTerminating bool

	// halt is why the pipeline stopped early, or nil.
	halt *halt
	// recheck is the requeue delay, or 0.
	recheck time.Duration
}

// step is one stage of the pipeline. It returns a halt to stop the pipeline.
type step func(ctx context.Context, pass *pass) *halt

func newPass(component *corev1alpha1.Component, now time.Time) *pass {
	return &pass{
		component: component, metadata: component.ObjectMeta, now: now.Truncate(time.Second), startTime: now, read: versions.Read{},
		resolved: &directive.Resolved{}, lifecycle: lifecycleState{request: component.Status.WorkflowRequest},
		releases: component.Status.HelmReleases,
	}
}

func (p *pass) name() types.NamespacedName { return client.ObjectKeyFromObject(p.component) }

// recheckIn requests a requeue after at most the given delay.
func (p *pass) recheckIn(after time.Duration) { p.recheck = sooner(p.recheck, after) }

// recheckAfter returns the shortest requested requeue delay, or 0.
func (p *pass) recheckAfter() time.Duration {
	after := p.recheck
	if p.halt != nil {
		after = sooner(after, p.halt.recheck)
	}
	if p.delivery != nil {
		after = sooner(after, p.delivery.RecheckAfter)
	}
	return after
}

// sooner returns the shorter of two delays, where 0 means never.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b > 0 && b < a {
		return b
	}
	return a
}

// retry returns the errors that require a retry with backoff, or nil.
func (p *pass) retry() error {
	if p.delivery == nil {
		return p.halt.retry()
	}
	return errors.Join(p.halt.retry(), retryable(p.afterError), p.delivery.Left.Retry())
}
