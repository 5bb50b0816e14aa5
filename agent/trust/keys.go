package trust

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/internal/platform/metrics"
	"wheelwright.dev/wheelwright/internal/platform/objectcache"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

const (
	// DeliveredKeys is the ConfigMap in which the addon delivers the hub's keys.
	DeliveredKeys = "wheelwright-trusted-keys"
	// AcceptedKeys is the ConfigMap in which the agent stores the keys that it trusts. If it is deleted, the agent
	// trusts the next delivered keys.
	AcceptedKeys = "wheelwright-agent-trust"
	// KeysEntry is the data key, in both ConfigMaps, of the JSON envelope.
	KeysEntry = "keys.json"
)

// refusedRecheck is the requeue delay for rejected keys. AcceptedKeys is not watched.
const refusedRecheck = 10 * time.Second

// Keyring keeps a Trust's keys in sync with the delivered ones.
type Keyring struct {
	trust    *Trust
	recorder record.EventRecorder
}

// SetupKeys loads the hub's keys and adds the controller that follows rotations. It runs on every replica, so that a
// new leader already has the current keys.
func SetupKeys(ctx context.Context, mgr ctrl.Manager, trust *Trust) error {
	if trust.options.Namespace == "" {
		return nil // without keys, nothing from a hub is trusted
	}
	name := types.NamespacedName{Namespace: trust.options.Namespace, Name: DeliveredKeys}
	// The manager caches only the metadata of ConfigMaps. Using its cache would load all of them in full.
	delivered, err := objectcache.NewCache(mgr, &corev1.ConfigMap{}, name)
	if err != nil {
		return err
	}
	needLeaderElection := false
	keyring := &Keyring{trust: trust, recorder: mgr.GetEventRecorderFor("wheelwright-agent")}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("keys").
		WatchesRawSource(source.Kind(delivered, &corev1.ConfigMap{}, &handler.TypedEnqueueRequestForObject[*corev1.ConfigMap]{})).
		WithOptions(controller.Options{NeedLeaderElection: &needLeaderElection}).
		Complete(keyring)
	if err != nil {
		return fmt.Errorf("setting up the keyring controller: %w", err)
	}
	// Load the keys now, or every Component would be rejected at startup.
	_, err = keyring.Reconcile(ctx, reconcile.Request{NamespacedName: name})
	return err
}

// Reconcile trusts the delivered keys if they are acceptable, and otherwise keeps the current ones.
func (k *Keyring) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	delivered, err := k.read(ctx, request.NamespacedName)
	if err != nil {
		return reconcile.Result{}, err
	}
	accepted, err := k.read(ctx, types.NamespacedName{Namespace: request.Namespace, Name: AcceptedKeys})
	if err != nil {
		return reconcile.Result{}, err
	}
	trusted, next, refusal := choose(accepted, delivered)
	if refusal != nil {
		metrics.RejectedSignatures.Inc()
		k.recorder.Eventf(cmp.Or(delivered, accepted), corev1.EventTypeWarning, condition.ReasonUntrusted, "These keys are not trusted: %v. If the hub lost its "+
			"keys, delete ConfigMap %s on this cluster to trust these.", refusal, AcceptedKeys)
		k.trust.setKeys(trusted)
		return reconcile.Result{RequeueAfter: refusedRecheck}, nil
	}
	if next != trusted {
		if err := k.persist(ctx, accepted, delivered); err != nil {
			return reconcile.Result{}, err
		}
		trusted = next
	}
	k.trust.setKeys(trusted)
	return reconcile.Result{}, nil
}

// choose returns the currently trusted keys, and their successors or the reason to reject these. The first keys are
// trusted on first use, since they arrive the same way as the agent. Either ConfigMap may be nil.
func choose(accepted, delivered *corev1.ConfigMap) (trusted, next *sign.KeySet, refusal error) {
	if accepted != nil {
		stored, err := envelopeIn(accepted)
		if err == nil {
			trusted, err = sign.FirstKeySet(stored)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("the content of ConfigMap %s is invalid: %w", AcceptedKeys, err)
		}
	}
	if delivered == nil {
		return trusted, trusted, nil
	}
	envelope, err := envelopeIn(delivered)
	switch {
	case err != nil:
	case trusted == nil:
		next, err = sign.FirstKeySet(envelope)
	default:
		next, err = trusted.Next(envelope)
	}
	return trusted, next, err
}

func envelopeIn(config *corev1.ConfigMap) (*corev1alpha1.Envelope, error) {
	envelope := &corev1alpha1.Envelope{}
	if err := json.Unmarshal([]byte(config.Data[KeysEntry]), envelope); err != nil {
		return nil, fmt.Errorf("entry %s has no keys: %w", KeysEntry, err)
	}
	return envelope, nil
}

// read returns a ConfigMap, or nil if it does not exist.
func (k *Keyring) read(ctx context.Context, name types.NamespacedName) (*corev1.ConfigMap, error) {
	config := &corev1.ConfigMap{}
	err := k.trust.options.SpokeClient.Get(ctx, name, config)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading keys in ConfigMap %s: %w", name, err)
	}
	return config, nil
}

// persist stores the delivered keys as accepted, if they changed.
func (k *Keyring) persist(ctx context.Context, accepted, delivered *corev1.ConfigMap) error {
	data := map[string]string{KeysEntry: delivered.Data[KeysEntry]}
	if accepted == nil {
		accepted = &corev1.ConfigMap{ObjectMeta: k.trust.objectMeta(AcceptedKeys), Data: data}
		return client.IgnoreAlreadyExists(k.trust.options.SpokeClient.Create(ctx, accepted))
	}
	if accepted.Data[KeysEntry] == data[KeysEntry] {
		return nil
	}
	accepted.Data = data
	if err := k.trust.options.SpokeClient.Update(ctx, accepted); err != nil {
		return fmt.Errorf("storing the trusted keys in ConfigMap %s/%s: %w", accepted.Namespace, accepted.Name, err)
	}
	return nil
}
