package secrets

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/trust"
	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
	"wheelwright.dev/wheelwright/shared/sign"
)

const kind = "EncryptedSecret"

// recheck is the requeue delay for problems that clear without a watch event, such as a missing permission.
const recheck = 10 * time.Second

type reconciler struct {
	spokeClient client.Client // reads from the cache
	spokeReader client.Reader // reads live
	key         *encryption.Key
	accounts    *identity.Accounts
	trust       *trust.Trust
}

// Setup adds the controller to the agent's manager. It must be called before trust.SetupKeys. If hub is nil, signatures are not
// verified.
func Setup(mgr ctrl.Manager, seed []byte, accounts *identity.Accounts, hub *trust.Trust) error {
	key, err := encryption.NewKey(seed)
	if err != nil {
		return err
	}
	r := &reconciler{spokeClient: mgr.GetClient(), spokeReader: mgr.GetAPIReader(), key: key, accounts: accounts, trust: hub}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &corev1alpha1.EncryptedSecret{}, byCopy, copyKeys); err != nil {
		return fmt.Errorf("indexing EncryptedSecrets by their copies: %w", err)
	}
	builder := ctrl.NewControllerManagedBy(mgr).Named("encrypted-secret").
		For(&corev1alpha1.EncryptedSecret{}).
		WatchesMetadata(&corev1.Secret{}, &handler.EnqueueRequestForObject{}).
		WatchesMetadata(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(r.originsOf))
	if hub != nil {
		builder.WatchesRawSource(source.Channel(hub.Changes(), handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, _ client.Object) []reconcile.Request {
			return requests.ForList[*corev1alpha1.EncryptedSecret](ctx, r.spokeClient, &corev1alpha1.EncryptedSecretList{}, nil)
		})))
	}
	if err := builder.Complete(r); err != nil {
		return fmt.Errorf("setting up the EncryptedSecret controller: %w", err)
	}
	return nil
}

// syncResult is the state that a reconcile reports in the status.
type syncResult struct {
	reason, message string
	// usable is set if Components can use the Secret, and current if it also has the delivered value.
	usable, current bool
	// retry is set if the problem can clear without a watch event.
	retry bool
}

// verifiedSpec is the spec that the hub signed.
type verifiedSpec struct {
	corev1alpha1.EncryptedSecretSpec
	target encryption.Target
}

// Reconcile writes or deletes the Secret of one EncryptedSecret.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	encrypted := &corev1alpha1.EncryptedSecret{}
	if err := r.spokeClient.Get(ctx, request.NamespacedName, encrypted); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	process := r.sync
	if !encrypted.DeletionTimestamp.IsZero() {
		process = r.remove
	}
	result, err := process(ctx, encrypted)
	if err == nil && result != nil {
		err = r.writeStatus(ctx, encrypted, *result)
	}
	superseded := apierrors.IsConflict(err) || apierrors.IsNotFound(err) || errors.Is(err, trust.ErrUnowned) // an event usually comes first
	if superseded || err == nil && result != nil && result.retry {
		return reconcile.Result{RequeueAfter: recheck}, nil
	}
	return reconcile.Result{}, err
}

func (r *reconciler) sync(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret) (*syncResult, error) {
	spec, err := r.verify(ctx, encrypted)
	if refusal := (*trust.Refusal)(nil); errors.As(err, &refusal) {
		return r.keepExisting(ctx, encrypted, refusal.Reason, "Refused: "+refusal.Message)
	}
	if err != nil {
		return nil, err
	}
	if spec.Recipient != r.key.Public() {
		return r.keepExisting(ctx, encrypted, condition.ReasonEncryptionKeyMissing,
			"It is encrypted for a former key of the agent: the hub sends it again when it sees the new one in ClusterClaim "+encryption.ClaimName)
	}
	content, err := r.key.Decrypt(spec.Ciphertext, spec.target)
	if err != nil {
		return r.keepExisting(ctx, encrypted, condition.ReasonSecretInvalid, "It cannot be read: "+err.Error())
	}
	if err := r.patchFinalizer(ctx, encrypted, controllerutil.AddFinalizer); err != nil {
		return nil, err
	}
	key := spec.target.Secret
	if _, renderer, err := r.ownSecret(ctx, key, ""); err != nil {
		return nil, err
	} else if renderer != "" {
		return renderConflict(key, renderer), nil
	}
	err = r.asAccount(key.Namespace, spec.ServiceAccountNames, func(accountClient client.Client) error {
		return write(ctx, accountClient, key, content, spec.RestartWorkloads)
	})
	if err != nil {
		return failureResult(key, content, err)
	}
	blocked, err := r.syncCopies(ctx, encrypted, spec, content)
	if blocked != nil { // a Component may have to create the namespace, or the permissions there
		blocked.usable = true
	}
	if blocked != nil || err != nil {
		return blocked, err
	}
	return &syncResult{reason: condition.ReasonSecretsWritten, message: "The Secret has the value from the hub", usable: true, current: true}, nil
}

func renderConflict(key types.NamespacedName, renderer string) *syncResult {
	return &syncResult{reason: condition.ReasonSecretConflict, retry: true, message: fmt.Sprintf(
		"Component %s renders Secret %s too: remove it from that component, or from spec.secrets", renderer, key)}
}

// keepExisting returns the result for unusable content. Components keep using a previously written Secret.
func (r *reconciler) keepExisting(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, reason, message string) (*syncResult, error) {
	secret, _, err := r.ownSecret(ctx, client.ObjectKeyFromObject(encrypted), "")
	return &syncResult{reason: reason, message: message, usable: secret != nil}, err
}

// remove deletes the Secret and removes the EncryptedSecret's finalizer. It returns a result only if it is blocked.
func (r *reconciler) remove(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret) (*syncResult, error) {
	if !controllerutil.ContainsFinalizer(encrypted, corev1alpha1.EncryptedSecretFinalizer) {
		return nil, nil
	}
	if blocked, err := r.pruneCopies(ctx, encrypted, nil); blocked != nil || err != nil {
		return blocked, err
	}
	key := client.ObjectKeyFromObject(encrypted)
	secret, _, err := r.ownSecret(ctx, key, "")
	if err != nil {
		return nil, err
	}
	if secret != nil {
		spec, err := r.verify(ctx, encrypted)
		if refusal := (*trust.Refusal)(nil); errors.As(err, &refusal) { // the deletion requires a signed account
			return &syncResult{reason: refusal.Reason, message: fmt.Sprintf("Refused: %s; delete Secret %s to complete the deletion", refusal.Message, key)}, nil
		}
		if err != nil {
			return nil, err
		}
		err = r.asAccount(key.Namespace, spec.ServiceAccountNames, func(accountClient client.Client) error {
			return client.IgnoreNotFound(accountClient.Delete(ctx, secret, client.Preconditions{UID: &secret.UID, ResourceVersion: &secret.ResourceVersion}))
		})
		if err != nil {
			return failureResult(key, encryption.Content{}, err)
		}
	}
	return nil, r.patchFinalizer(ctx, encrypted, controllerutil.RemoveFinalizer)
}

// verify returns the signed spec. The error may be a *trust.Refusal or trust.ErrUnowned.
func (r *reconciler) verify(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret) (verifiedSpec, error) {
	var statement *sign.Statement
	var err error
	switch signed := encrypted.Spec.Signed; {
	case signed == nil:
		err = &trust.Refusal{Reason: condition.ReasonUntrusted, Message: "it is not signed: list the Secret in spec.secrets of an Application on the hub"}
	case r.trust == nil:
		statement, err = sign.Unverified(signed)
	default:
		statement, err = r.trust.Accept(ctx, trust.Claim{Kind: kind, Object: encrypted, Revision: encrypted.Spec.Revision, Signed: signed})
	}
	if err != nil {
		return verifiedSpec{}, err
	}
	spec := verifiedSpec{target: encryption.Target{Cluster: statement.Cluster, Secret: client.ObjectKeyFromObject(encrypted)}}
	if err := statement.DecodeSpec(&spec.EncryptedSecretSpec); err != nil {
		return verifiedSpec{}, &trust.Refusal{Reason: condition.ReasonUntrusted, Message: err.Error()}
	}
	return spec, nil
}

// ownSecret returns the metadata of a Secret that came from the hub, or nil. Once a Component has applied it, it belongs to that
// Component, which is returned instead: otherwise the two would overwrite each other, and the removal would delete what it renders.
// See writeFrom for origin.
func (r *reconciler) ownSecret(ctx context.Context, key types.NamespacedName, origin string) (secret *metav1.PartialObjectMetadata, renderer string, err error) {
	secret = &metav1.PartialObjectMetadata{}
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	if err := r.spokeReader.Get(ctx, key, secret); client.IgnoreNotFound(err) != nil {
		return nil, "", fmt.Errorf("reading Secret %s: %w", key, err)
	}
	if owner, owned := object.OwnerOf(secret.Labels); owned {
		component, name := &corev1alpha1.Component{}, types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
		if err := r.spokeClient.Get(ctx, name, component); client.IgnoreNotFound(err) != nil {
			return nil, "", fmt.Errorf("reading Component %s: %w", name, err)
		}
		if component.UID == owner.UID {
			return nil, name.String(), nil
		}
	}
	if !isFromHub(secret) || secret.Labels[copyOfLabel] != origin {
		return nil, "", nil
	}
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret")) // reading may clear it
	return secret, "", nil
}

// asAccount calls act with each identity in turn, until one is not forbidden.
func (r *reconciler) asAccount(namespace string, accounts []string, act func(client.Client) error) error {
	err := errors.New("the hub names no ServiceAccount")
	for _, account := range accounts {
		actor := r.accounts.Agent()
		if account != "" {
			if actor, err = r.accounts.ServiceAccount(types.NamespacedName{Namespace: namespace, Name: account}); err != nil {
				return err
			}
		}
		if err = act(actor.Client); !apierrors.IsForbidden(err) {
			break
		}
	}
	return err
}

func (r *reconciler) patchFinalizer(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, change func(client.Object, string) bool) error {
	before := encrypted.DeepCopy()
	if !change(encrypted, corev1alpha1.EncryptedSecretFinalizer) {
		return nil
	}
	if err := r.spokeClient.Patch(ctx, encrypted, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("patching the finalizers of %s %s: %w", kind, client.ObjectKeyFromObject(encrypted), err)
	}
	return nil
}

func (r *reconciler) writeStatus(ctx context.Context, encrypted *corev1alpha1.EncryptedSecret, result syncResult) error {
	before := encrypted.DeepCopy()
	encrypted.Status.ObservedGeneration = encrypted.Generation
	encrypted.Status.Health = []corev1alpha1.RevisionHealth{{Revision: encrypted.Spec.Revision, IsHealthy: result.current}}
	ready := metav1.Condition{
		Type: condition.Ready, Status: metav1.ConditionFalse, Reason: result.reason, Message: condition.Message(result.message + "."), ObservedGeneration: encrypted.Generation,
	}
	if result.usable {
		ready.Status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&encrypted.Status.Conditions, ready)
	if equality.Semantic.DeepEqual(before.Status, encrypted.Status) {
		return nil
	}
	if err := r.spokeClient.Status().Patch(ctx, encrypted, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("writing the status of %s %s: %w", kind, client.ObjectKeyFromObject(encrypted), err)
	}
	return nil
}
