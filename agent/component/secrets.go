package component

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// awaitSecrets holds back a Component until the Secrets that it lists are written.
//
// A conflict does not hold back a Component that ran before. The existing Secret may be one that it rendered until now, and it must
// get as far as pruning that one.
func (r *Reconciler) awaitSecrets(ctx context.Context, pass *pass) *halt {
	if len(pass.component.Spec.Secrets) == 0 {
		return nil
	}
	r.users.Note(pass.component)
	for _, name := range pass.component.Spec.Secrets {
		halted := r.checkSecret(ctx, pass, name, condition.Rendered)
		if halted != nil && (halted.reason != condition.ReasonSecretConflict || pass.component.Status.Lifecycle == nil) {
			return halted
		}
	}
	return nil
}

// checkSecretConflicts keeps a Component from being healthy with a conflict that awaitSecrets let pass.
func (r *Reconciler) checkSecretConflicts(ctx context.Context, pass *pass) *halt {
	for _, name := range pass.component.Spec.Secrets {
		if halted := r.checkSecret(ctx, pass, name, condition.Healthy); halted != nil {
			return halted
		}
	}
	return nil
}

// checkSecret ignores the generation of the EncryptedSecret, so that a rotation interrupts nothing.
func (r *Reconciler) checkSecret(ctx context.Context, pass *pass, name, stage string) *halt {
	encrypted, key := &corev1alpha1.EncryptedSecret{}, client.ObjectKey{Namespace: pass.component.Namespace, Name: name}
	err := r.spokeClient.Get(ctx, key, encrypted)
	if client.IgnoreNotFound(err) != nil {
		return stop(stage, condition.ReasonWaitingForSecret, "EncryptedSecret %s cannot be read: %v", key, err).retrying(err).waiting()
	}
	pass.read.Note(versions.EncryptedSecret, key, encrypted.ResourceVersion)
	switch ready := meta.FindStatusCondition(encrypted.Status.Conditions, condition.Ready); {
	case ready == nil || !encrypted.DeletionTimestamp.IsZero():
		return stop(stage, condition.ReasonWaitingForSecret,
			"Waiting for Secret %s from the hub: if this lasts, see condition %s of the Application", name, condition.SecretsSynced).waiting()
	case ready.Status != metav1.ConditionTrue:
		return stop(stage, ready.Reason, "Secret %s from the hub is not ready. %s", name, strings.TrimSuffix(ready.Message, "."))
	}
	return nil
}
