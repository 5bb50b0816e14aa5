package component

import (
	"context"
	"encoding/json"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
	"wheelwright.dev/wheelwright/shared/sign"
)

// loadSnapshot reads spec.definitionSnapshot from its chunk, if Components share it. Deletion does not need it: the hub shares no
// definition that has a workflow.
func (r *Reconciler) loadSnapshot(ctx context.Context, pass *pass) *halt {
	spec := &pass.component.Spec
	if spec.Signed == nil || spec.DefinitionSnapshot == nil || len(spec.DefinitionSnapshot.Files) > 0 {
		return nil
	}
	statement, err := sign.Unverified(spec.Signed) // verify has checked it
	if err != nil {
		return stop(condition.Rendered, condition.ReasonContentInvalid, "%s", upperFirst(err.Error()))
	}
	if statement.Definitions == "" {
		return nil
	}
	owner := types.NamespacedName{Namespace: pass.component.Namespace, Name: chunk.Shared}
	if halted := r.awaitChunks(ctx, owner, []string{statement.Definitions}); halted != nil {
		return halted
	}
	encoded, halted := r.openChunk(ctx, owner, statement.Definitions)
	if halted != nil {
		return halted
	}
	snapshot := &corev1alpha1.DefinitionSnapshot{}
	if err := json.Unmarshal(encoded, snapshot); err != nil {
		return stop(condition.Rendered, condition.ReasonContentInvalid, "Its shared definitions cannot be decoded: %v", err)
	}
	spec.DefinitionSnapshot = snapshot
	return nil
}

// usersOfChunk maps a Secret to the Components that may wait for the chunk in it.
func (r *Reconciler) usersOfChunk(ctx context.Context, secret client.Object) []reconcile.Request {
	if name, isChunk := chunk.ComponentOf(secret.GetName()); !isChunk || name != chunk.Shared {
		return ownerOfChunk(ctx, secret)
	}
	isSigned := func(component *corev1alpha1.Component) bool { return component.Spec.Signed != nil }
	return requests.ForList(ctx, r.spokeClient, &corev1alpha1.ComponentList{}, isSigned, client.InNamespace(secret.GetNamespace()))
}
