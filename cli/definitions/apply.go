package definitions

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// FieldManager is the field manager for server-side apply.
const FieldManager = "wheel"

// ApplyOptions configures Apply.
type ApplyOptions struct {
	// DryRun makes all writes server-side dry runs.
	DryRun bool
	// Force takes ownership from other field managers.
	Force bool
}

// Apply applies definitions in order, and returns a result for each. It skips unchanged ones and continues past
// rejected ones. It stops with an error only if the cluster does not respond.
func Apply(ctx context.Context, cluster client.Client, definitions []Definition, options ApplyOptions) ([]Result, error) {
	var results []Result
	for i, definition := range definitions {
		action, err := applyOne(ctx, cluster, definition, options)
		switch {
		case err == nil:
			results = append(results, Result{Kind: definition.Kind, Name: definition.Name, Action: action})
		case isObjectError(err):
			results = append(results, failed(definition.Kind, definition.Name, Failed, explain(err)))
		default:
			return results, fmt.Errorf("applying %s %s: %w; %d of %d definitions were not tried: apply again when the cluster answers",
				definition.Kind, definition.Name, err, len(definitions)-i, len(definitions))
		}
	}
	return results, nil
}

func applyOne(ctx context.Context, cluster client.Client, desired Definition, options ApplyOptions) (Action, error) {
	live, err := read(ctx, cluster, desired.Kind, desired.Name)
	action := Configured
	switch {
	case err != nil:
		return Failed, err
	case live == nil:
		action = Created
	case desired.equal(fromObject(live)):
		return Unchanged, nil
	}
	var patchOptions []client.PatchOption
	if options.DryRun {
		patchOptions = append(patchOptions, client.DryRunAll)
	}
	if options.Force && live != nil {
		if err := takeOver(ctx, cluster, live, patchOptions...); err != nil {
			return Failed, err
		}
		patchOptions = append(patchOptions, client.ForceOwnership)
	}
	applied := desired.object()
	if err := cluster.Patch(ctx, applied, client.Apply, append(patchOptions, client.FieldOwner(FieldManager))...); err != nil {
		return Failed, err
	}
	if options.DryRun && options.Force { // the dry run took no ownership, so foreign fields remain
		return action, nil
	}
	return action, checkApplied(desired, applied)
}

// checkApplied reports parts that other field managers added, which server-side apply does not remove.
func checkApplied(desired Definition, applied client.Object) error {
	foreign := differingParts(desired, fromObject(applied))
	if len(foreign) == 0 {
		return nil
	}
	return &foreignPartsError{parts: foreign, managers: ownersOfSpec(applied.GetManagedFields())}
}

// read returns the object of a definition, or nil if it does not exist.
func read(ctx context.Context, cluster client.Client, kind, name string) (client.Object, error) {
	object := emptyObject(kind)
	err := cluster.Get(ctx, client.ObjectKey{Name: name}, object)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return object, nil
}

func emptyObject(kind string) client.Object {
	switch kind {
	case componentKind:
		return &corev1alpha1.ComponentDefinition{}
	case traitKind:
		return &corev1alpha1.TraitDefinition{}
	}
	return &corev1alpha1.WorkflowStepDefinition{}
}

// isObjectError reports whether err affects only one object, so that the others are worth trying.
func isObjectError(err error) bool {
	status, foreign := apierrors.APIStatus(nil), (*foreignPartsError)(nil)
	return errors.As(err, &status) || errors.As(err, &foreign) || isNotServed(err)
}
