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

// remembered is what is kept of an Application between its reconciles.
type remembered struct {
	build *build
	// fallback is the revision that a rollback returns to.
	fallback *build
	ledger   *revisions.Ledger
	// formers are the former revisions that are kept, by the names of the ControllerRevision and of all accounts that they are built for. They
	// never change.
	formers map[string]rebuilt
	last    *lastReconcile
	// summarized is when the status was last written, or an incremental reconcile last read all works for it.
	summarized time.Time
	// siblings are those of the last announcement.
	siblings []rollout.Peer
	// queriesDue is when each unhealthy component has been so for long enough to ask its cluster.
	queriesDue map[ocm.CauseQuery]time.Time
	// causes are the latest answers to the open queries.
	causes map[ocm.CauseQuery]ocm.Diagnosis
}

// build is what an Application was last accepted as. An Application is looked at for every answer of every cluster, and what it wants changes
// with its spec and its account alone: reading its definitions, and building and hashing a hundred components each time would cost more than
// all the rest.
type build struct {
	generation int64
	account    string
	accepted
}

func (b *build) isOf(app *corev1alpha1.Application) bool {
	return b != nil && b.generation == app.Generation && b.account == app.Spec.ServiceAccountName
}

// ledger reads the records of cluster values once. Only this process writes them.
func (r *Reconciler) ledger(ctx context.Context, app *corev1alpha1.Application) (stored *revisions.Ledger, err error) {
	known := r.memory.Of(app.UID)
	if known.ledger == nil {
		known.ledger, err = r.store().ReadLedger(ctx, app, r.now())
	}
	return known.ledger, err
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

// dropRecords deletes the unused records, and forgets what was built from them.
func (r *Reconciler) dropRecords(ctx context.Context, app *corev1alpha1.Application, works rollout.Works) error {
	known := r.memory.Of(app.UID)
	if known.ledger == nil {
		return nil
	}
	deleted, err := r.store().PruneRecords(ctx, app, known.ledger, works, r.now())
	if deleted {
		known.ledger, known.formers = nil, nil
	}
	return err
}
