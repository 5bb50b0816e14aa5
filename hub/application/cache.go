package application

import (
	"context"
	"time"

	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// appCache is the state of an Application that is cached between reconciles.
type appCache struct {
	build *build
	// fallback is the revision that a rollback returns to.
	fallback *build
	ledger   *revisions.Ledger
	// previous holds immutable rebuilt revisions, keyed by ControllerRevision name and the accounts that they were
	// built for.
	previous map[string]rebuilt
	last     *lastReconcile
	// summarized is when the status was last written, or an incremental reconcile last read all works for it.
	summarized time.Time
	// siblings are the siblings in the last announcement.
	siblings []rollout.Peer
	// queriesDue is when to query the cluster of each unhealthy component.
	queriesDue map[ocm.CauseQuery]time.Time
	// causes are the latest answers to the open queries.
	causes map[ocm.CauseQuery]ocm.Diagnosis
}

// build caches the last accepted spec. Every feedback event triggers a reconcile, but the desired state changes only
// with the spec and the account. Loading, building and hashing a hundred components each time would dominate the cost.
type build struct {
	generation int64
	account    string
	accepted
}

func (b *build) matches(app *corev1alpha1.Application) bool {
	return b != nil && b.generation == app.Generation && b.account == app.Spec.ServiceAccountName
}

// ledger reads the records of cluster values once. Only this process writes them.
func (r *Reconciler) ledger(ctx context.Context, app *corev1alpha1.Application) (stored *revisions.Ledger, err error) {
	cached := r.memory.Of(app.UID)
	if cached.ledger == nil {
		cached.ledger, err = r.store().ReadLedger(ctx, app, r.now())
	}
	return cached.ledger, err
}

// record stores the inputs of clusters that are new for a revision, and returns the entries of all of them.
func (r *Reconciler) record(ctx context.Context, app *corev1alpha1.Application, revision int64, wanted map[string]variants.Inputs) (map[string]revisions.Entry, error) {
	stored, err := r.ledger(ctx, app)
	if err != nil {
		return nil, err
	}
	entries, err := r.store().Record(ctx, app, stored, revision, wanted, r.now())
	if err != nil {
		r.memory.Of(app.UID).ledger = nil
	}
	return entries, err
}

// pruneRecords deletes the unused records, and forgets what was built from them.
func (r *Reconciler) pruneRecords(ctx context.Context, app *corev1alpha1.Application, works rollout.Works) error {
	cached := r.memory.Of(app.UID)
	if cached.ledger == nil {
		return nil
	}
	deleted, err := r.store().PruneRecords(ctx, app, cached.ledger, works, r.now())
	if deleted {
		cached.ledger, cached.previous = nil, nil
	}
	return err
}
