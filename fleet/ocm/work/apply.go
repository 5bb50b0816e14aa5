package work

import (
	"cmp"
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	workv1 "open-cluster-management.io/api/work/v1"
)

// fieldManager owns the fields that the agent writes, unless a work names another manager.
const fieldManager = workv1.DefaultFieldManager

// applyResult is the result of applying one manifest.
type applyResult struct {
	meta workv1.ManifestResourceMeta
	live *unstructured.Unstructured // nil if the object was neither written nor read
	err  error
}

// fieldConflict is a server-side apply conflict with another field manager. It is reported but not retried with
// backoff.
type fieldConflict struct{ cause error }

func (e *fieldConflict) Error() string { return e.cause.Error() }

// applier applies manifests to the spoke by their update strategies.
type applier struct {
	spokeClient spokeClient
	cache       *applyCache
}

// applyAll applies the manifests in rank order and returns the results in their original order. It continues after
// failures.
func (a *applier) applyAll(ctx context.Context, work *manifestWork, manifests []manifest, owner metav1.OwnerReference) []applyResult {
	results := make([]applyResult, len(manifests))
	for _, m := range inApplyOrder(manifests) {
		result := applyResult{meta: m.meta, err: m.err}
		if m.err == nil {
			want := ownership{reference: owner, released: orphaned(m.meta, work.Spec.DeleteOption)}
			result.live, result.err = a.apply(ctx, m, want, selectConfig(m.meta, work.Spec.ManifestConfigs))
		}
		results[m.meta.Ordinal] = result
	}
	return results
}

// apply applies one manifest and returns the live object, or nil for the ReadOnly strategy.
func (a *applier) apply(ctx context.Context, m manifest, want ownership, config manifestConfig) (*unstructured.Unstructured, error) {
	strategy := workv1.UpdateStrategy{Type: workv1.UpdateStrategyTypeUpdate}
	if config.UpdateStrategy != nil {
		strategy = *config.UpdateStrategy
	}
	switch strategy.Type {
	case workv1.UpdateStrategyTypeReadOnly:
		return nil, nil
	case workv1.UpdateStrategyTypeCreateOnly:
		return a.createOnly(ctx, m, want)
	case workv1.UpdateStrategyTypeServerSideApply:
		return a.serverSideApply(ctx, m, want, strategy.ServerSideApply)
	default:
		return a.update(ctx, m, want)
	}
}

// createOnly creates the object if it is absent, and otherwise only updates its owner reference.
func (a *applier) createOnly(ctx context.Context, m manifest, want ownership) (*unstructured.Unstructured, error) {
	live, err := a.spokeClient.get(ctx, m.meta)
	if apierrors.IsNotFound(err) {
		return a.create(ctx, m, want)
	}
	if err != nil {
		return nil, err
	}
	return a.spokeClient.setOwner(ctx, m.meta, live, want)
}

func (a *applier) create(ctx context.Context, m manifest, want ownership) (*unstructured.Unstructured, error) {
	return a.spokeClient.resourceFor(m.meta).Create(ctx, toCreate(m.object, want), metav1.CreateOptions{})
}

// serverSideApply applies the manifest and patches the owner reference separately. If the reference were applied too,
// works that share a field manager would remove each other's.
func (a *applier) serverSideApply(
	ctx context.Context, m manifest, want ownership, config *workv1.ServerSideApplyConfig,
) (*unstructured.Unstructured, error) {
	options := metav1.ApplyOptions{FieldManager: fieldManager}
	if config != nil {
		options.Force = config.Force
		options.FieldManager = cmp.Or(config.FieldManager, fieldManager)
	}
	// A null creationTimestamp would increment the generation on every apply.
	dropNullCreationTimes(m.object.Object)
	live, err := a.spokeClient.resourceFor(m.meta).Apply(ctx, m.meta.Name, m.object, options)
	if apierrors.IsConflict(err) {
		return nil, &fieldConflict{cause: err}
	}
	if err != nil {
		return nil, err
	}
	return a.spokeClient.setOwner(ctx, m.meta, live, want)
}

func dropNullCreationTimes(value any) {
	switch value := value.(type) {
	case map[string]any:
		if metadata, ok := value["metadata"].(map[string]any); ok {
			if created, found := metadata["creationTimestamp"]; found && created == nil {
				delete(metadata, "creationTimestamp")
			}
		}
		for _, nested := range value {
			dropNullCreationTimes(nested)
		}
	case []any:
		for _, item := range value {
			dropNullCreationTimes(item)
		}
	}
}

// retryable joins all errors except field conflicts.
func retryable(results []applyResult) error {
	var errs []error
	for _, result := range results {
		var conflict *fieldConflict
		if result.err != nil && !errors.As(result.err, &conflict) {
			errs = append(errs, result.err)
		}
	}
	return errors.Join(errs...)
}
