package component

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/properties"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

// Operations manages the background operations of workflow actions.
type Operations interface {
	// Cancel cancels the operations of a Component.
	Cancel(component types.UID)
}

// Reconciler reconciles Components. All fields are required.
type Reconciler struct {
	// spokeClient reads Components and definitions from the manager's cache.
	spokeClient client.Client
	// spokeReader bypasses the cache.
	spokeReader client.Reader
	identities  *identity.Finder
	evaluator   agentrender.Evaluator
	cluster     agentrender.Cluster
	clusterName string
	hasher      keyedhash.Hasher
	deliverer   *delivery.Deliverer
	engine      *engine.Engine
	operations  Operations
	releases    *helm.Monitor
	inspector   *health.Inspector
	recorder    record.EventRecorder
	clock       clock.PassiveClock

	// written tracks our last write of each Component until the cache reflects it.
	written resourceversion.Written
	// settled holds the input versions of Components that are Ready and have no pending timer.
	settled versions.Memory
	users   properties.Users
	chunks  *chunk.Cache
	owners  sync.Map // types.NamespacedName to object.Owner, for cleanup after deletion
}

// supersededRecheck is the requeue delay after a status write conflict.
const supersededRecheck = 5 * time.Second

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	jobsErr := r.deliverer.Jobs.Collect(ctx, request.NamespacedName)
	result, err := r.process(ctx, request.NamespacedName)
	if jobsErr != nil {
		return reconcile.Result{}, errors.Join(jobsErr, err)
	}
	if errors.Is(err, errSuperseded) {
		// Requeue in case no watch event follows the conflict.
		return reconcile.Result{RequeueAfter: supersededRecheck}, nil
	}
	return result, err
}

// process reconciles a Component, and then writes its status if it has changed. It returns errSuperseded on a write
// conflict.
func (r *Reconciler) process(ctx context.Context, name types.NamespacedName) (reconcile.Result, error) {
	if r.deliverer.Autoscalers.TakeChange(name) {
		r.settled.Keep(name, nil)
	}
	component, err := r.read(ctx, name)
	if component == nil || err != nil {
		return reconcile.Result{}, err
	}
	if err := r.migrateStatus(ctx, component); err != nil {
		return reconcile.Result{}, err
	}
	request, err := r.dueRequest(ctx, component)
	if err != nil {
		return reconcile.Result{}, err
	}
	if !component.DeletionTimestamp.IsZero() {
		return r.remove(ctx, component, request)
	}
	if request == nil && r.isSettled(ctx, component) {
		return reconcile.Result{}, nil
	}
	if err := r.ensureFinalizer(ctx, component); err != nil {
		return reconcile.Result{}, err
	}
	pass := newPass(component, r.clock.Now())
	pass.cluster, pass.hubRequest = r.clusterName, request
	if pass.halt = r.advance(ctx, pass); pass.halt.isSuperseded() {
		return reconcile.Result{}, cmp.Or(pass.halt.err, errSuperseded)
	}
	r.endIntent(ctx, pass)
	r.publish(component, noticesOf(pass))
	status := statusAfter(pass)
	pass.recheckIn(untilDeadline(component, status, pass.now))
	err = errors.Join(pass.saveCheckpoint(ctx), r.writeStatus(ctx, component, status))
	r.settle(pass, status, err == nil)
	if err := errors.Join(pass.retry(), err); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: pass.recheckAfter()}, nil
}

// advance runs the pipeline until a step halts. The comments show the step numbers of KEP-2.2.
func (r *Reconciler) advance(ctx context.Context, pass *pass) *halt {
	for _, next := range []step{
		r.verify, // 1
		r.identify,
		r.applyHubRequest,
		r.readDriftPause,
		r.beginIntent,
		checkIgnoreFields,
		compileHealthRules,
		r.awaitSecrets,
		r.loadContent,
		r.loadSnapshot,
		r.loadDefinitions, // 2
		r.loadWorkflow,    // 4
		r.resolve,         // 6: precedes 3, which compares resolved values
		r.restore,         // before 3 mistakes a lost status for a create
		r.retryJobs,
		r.detectChange,  // 3
		r.executeChange, // 5 to 11: the workflow, in which pre traits (7), rendering (8) and applying (9) are one step
		r.awaitOutputs,
		r.assessHealth, // 12 and 13: health and exports
		r.checkReleases,
		r.checkSecretConflicts,
		r.assessCrashes,
		r.applyAfter, // 14: post traits
		pruneRuns,
	} {
		if halted := next(ctx, pass); halted != nil {
			return halted
		}
	}
	pass.delivery.ObserveOnlyRendered()
	return nil
}

// read returns nil if the Component is gone, or if the cache does not reflect our last write yet. The event of that
// write then triggers another reconcile.
func (r *Reconciler) read(ctx context.Context, name types.NamespacedName) (*corev1alpha1.Component, error) {
	component := &corev1alpha1.Component{}
	err := r.spokeClient.Get(ctx, name, component)
	if apierrors.IsNotFound(err) {
		r.forget(ctx, name)
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading Component %s: %w", name, err)
	}
	owner := object.OwnerFor(component)
	if last, known := r.owners.Load(name); known && last != any(owner) {
		r.forget(ctx, name) // it was deleted and recreated between two reconciles
	}
	r.owners.Store(name, owner)
	if r.written.AheadOf(component) {
		return nil, nil
	}
	return component, nil
}

// ensureFinalizer adds the finalizer. It must precede any apply, or a deletion could leak objects.
func (r *Reconciler) ensureFinalizer(ctx context.Context, component *corev1alpha1.Component) error {
	before := component.DeepCopy()
	if !controllerutil.AddFinalizer(component, corev1alpha1.ComponentFinalizer) {
		return nil
	}
	err := r.patchMetadata(ctx, before, component)
	if apierrors.IsNotFound(err) { // it was deleted first
		return errSuperseded
	}
	return err
}

// forget drops all in-memory state of a deleted Component.
func (r *Reconciler) forget(ctx context.Context, name types.NamespacedName) {
	r.settled.Keep(name, nil)
	r.users.Forget(name)
	r.deliverer.Watcher.Forget(ctx, name)
	r.deliverer.Board.Forget(name)
	if owner, ok := r.owners.LoadAndDelete(name); ok {
		r.deliverer.Applier.Forget(owner.(object.Owner))
		r.operations.Cancel(owner.(object.Owner).UID)
		r.releases.Forget(owner.(object.Owner).UID)
		r.written.Forget(owner.(object.Owner).UID)
	}
}
