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
	// DeliveredKeys is the ConfigMap in which the hub's addon brings its keys.
	DeliveredKeys = "wheelwright-trusted-keys"
	// AcceptedKeys is the ConfigMap in which the agent keeps those that it trusts. Whoever deletes it makes the agent trust the
	// next ones that it is brought.
	AcceptedKeys = "wheelwright-agent-trust"
	// KeysEntry is the entry of both that holds an envelope as JSON.
	KeysEntry = "keys.json"
)

// refusedRecheck is how soon keys that were refused are looked at again: only the delivered ones are watched.
const refusedRecheck = 10 * time.Second

// Keyring keeps a Trust's keys up to date with what the hub brings.
type Keyring struct {
	trust    *Trust
	recorder record.EventRecorder
}

// SetupKeys loads the hub's keys, and adds the controller that takes over later ones, on every replica: one that becomes the leader must
// not refuse what is signed by keys that came meanwhile.
func SetupKeys(ctx context.Context, mgr ctrl.Manager, trust *Trust) error {
	if trust.options.Namespace == "" {
		return nil // there is nowhere to look, and nothing from a hub is believed
	}
	name := types.NamespacedName{Namespace: trust.options.Namespace, Name: DeliveredKeys}
	// The manager's own cache would hold all ConfigMaps of the cluster, of which it has only the metadata.
	delivered, err := objectcache.NewCache(mgr, &corev1.ConfigMap{}, name)
	if err != nil {
		return err
	}
	everywhere := false
	keyring := &Keyring{trust: trust, recorder: mgr.GetEventRecorderFor("wheelwright-agent")}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("keys").
		WatchesRawSource(source.Kind(delivered, &corev1.ConfigMap{}, &handler.TypedEnqueueRequestForObject[*corev1.ConfigMap]{})).
		WithOptions(controller.Options{NeedLeaderElection: &everywhere}).
		Complete(keyring)
	if err != nil {
		return fmt.Errorf("setting up the controller of the hub's keys: %w", err)
	}
	// Without them, every Component would be refused at first.
	_, err = keyring.Reconcile(ctx, reconcile.Request{NamespacedName: name})
	return err
}

// Reconcile trusts the keys that the hub brought, if it may, and else goes on with those that are trusted.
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
		k.trust.use(trusted)
		return reconcile.Result{RequeueAfter: refusedRecheck}, nil
	}
	if next != trusted {
		if err := k.keep(ctx, accepted, delivered); err != nil {
			return reconcile.Result{}, err
		}
		trusted = next
	}
	k.trust.use(trusted)
	return reconcile.Result{}, nil
}

// choose gives the keys that are trusted, and those that are to be from now on, or why these are not. The first ones are taken at their
// word: they came by the way that the agent itself came. Either ConfigMap may be nil.
func choose(accepted, delivered *corev1.ConfigMap) (trusted, next *sign.KeySet, refusal error) {
	if accepted != nil {
		held, err := envelopeIn(accepted)
		if err == nil {
			trusted, err = sign.FirstKeySet(held)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("the content of ConfigMap %s is invalid: %w", AcceptedKeys, err)
		}
	}
	if delivered == nil {
		return trusted, trusted, nil
	}
	brought, err := envelopeIn(delivered)
	switch {
	case err != nil:
	case trusted == nil:
		next, err = sign.FirstKeySet(brought)
	default:
		next, err = trusted.Next(brought)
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

// read gives a ConfigMap, or nil where there is none.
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

// keep remembers which keys are trusted, where they have changed.
func (k *Keyring) keep(ctx context.Context, accepted, delivered *corev1.ConfigMap) error {
	data := map[string]string{KeysEntry: delivered.Data[KeysEntry]}
	if accepted == nil {
		accepted = &corev1.ConfigMap{ObjectMeta: k.trust.record(AcceptedKeys), Data: data}
		return client.IgnoreAlreadyExists(k.trust.options.SpokeClient.Create(ctx, accepted))
	}
	if accepted.Data[KeysEntry] == data[KeysEntry] {
		return nil
	}
	accepted.Data = data
	if err := k.trust.options.SpokeClient.Update(ctx, accepted); err != nil {
		return fmt.Errorf("keeping the trusted keys in ConfigMap %s/%s: %w", accepted.Namespace, accepted.Name, err)
	}
	return nil
}
