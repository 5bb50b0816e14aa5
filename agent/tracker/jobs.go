package tracker

import (
	"context"
	"encoding/json"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Jobs returns the recorded runs of Jobs. The ledger may be nil. The result must not be changed.
func (l *Ledger) Jobs() []corev1alpha1.JobRun {
	if l == nil || l.stored == nil {
		return nil
	}
	return l.stored.Spec.Jobs
}

// Jobs returns the runs in owner's ledger, without decoding the list. Unlike the other methods, it may overlap with a write.
func (s *Store) Jobs(ctx context.Context, owner object.Owner) ([]corev1alpha1.JobRun, error) {
	stored, err := s.get(ctx, owner)
	if stored == nil {
		return nil, err
	}
	return stored.Spec.Jobs, nil
}

// JobsIn returns the runs in the ledgers of all Components of a namespace. They must not be changed.
func (s *Store) JobsIn(ctx context.Context, namespace string) ([]corev1alpha1.JobRun, error) {
	list := &corev1alpha1.ResourceTrackerList{}
	if err := s.spokeClient.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing ResourceTrackers: %w", err)
	}
	var jobs []corev1alpha1.JobRun
	for i := range list.Items {
		if cached := &list.Items[i]; cached.Spec.Component.Namespace == namespace {
			if stored := s.written.newest(cached.Name, cached); stored != nil {
				jobs = append(jobs, stored.Spec.Jobs...)
			}
		}
	}
	return jobs, nil
}

// SaveJobs replaces the runs of Jobs, and leaves the list as it is. If ledger is nil, it creates one without a RenderHash, so that a lost
// list is still searched for.
func (s *Store) SaveJobs(ctx context.Context, owner object.Owner, ledger *Ledger, jobs []corev1alpha1.JobRun) (*Ledger, error) {
	next, spec := Ledger{Owner: owner}, corev1alpha1.ResourceTrackerSpec{Component: owner}
	if ledger != nil {
		next, spec = *ledger, ledger.stored.Spec
	}
	if spec.Jobs = jobs; usedBytes(spec) > maxCompressed {
		return nil, fmt.Errorf("the Component has %d Jobs, more than can be tracked: divide it into several", len(jobs))
	}
	spec.Checkpoint = ifFits(spec.Checkpoint, spec)
	saved, err := s.put(ctx, &next, &corev1alpha1.ResourceTracker{Spec: *spec.DeepCopy()})
	if err == nil && len(saved.Jobs()) != len(jobs) {
		return nil, fmt.Errorf("the API server dropped spec.jobs of ResourceTracker %s: apply the CRDs of this agent's version", Name(owner))
	}
	return saved, err
}

// usedBytes returns the size of the fields that share the limit with the checkpoint.
func usedBytes(spec corev1alpha1.ResourceTrackerSpec) int {
	if len(spec.Jobs) == 0 {
		return len(spec.Compressed)
	}
	encoded, _ := json.Marshal(spec.Jobs) // statuses are valid JSON
	return len(spec.Compressed) + len(encoded)
}
