package keys

import (
	"context"
	"fmt"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/internal/platform/objectcache"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Keeper holds the current signing keys.
type Keeper struct {
	name      types.NamespacedName
	hubClient client.Client
	ring      atomic.Pointer[sign.Ring]
	changes   []chan event.GenericEvent
}

// Load reads the keys, and generates the first key if there is none. The client must read live.
func Load(ctx context.Context, hubClient client.Client, namespace string) (*Keeper, error) {
	keeper := &Keeper{name: types.NamespacedName{Namespace: namespace, Name: SecretName}, hubClient: hubClient}
	_, ring, err := read(ctx, hubClient, keeper.name)
	if apierrors.IsNotFound(err) {
		if err = create(ctx, hubClient, keeper.name, sign.NewRing()); err == nil {
			_, ring, err = read(ctx, hubClient, keeper.name)
		}
	}
	if err != nil {
		return nil, err
	}
	keeper.ring.Store(ring)
	return keeper, nil
}

// Ring returns the current key ring. The caller must not modify it.
func (k *Keeper) Ring() *sign.Ring { return k.ring.Load() }

// Namespace returns the hub's namespace.
func (k *Keeper) Namespace() string { return k.name.Namespace }

// Changes returns a channel that receives an event when the keys change. It must be called before Setup.
func (k *Keeper) Changes() <-chan event.GenericEvent {
	changes := make(chan event.GenericEvent, 1)
	k.changes = append(k.changes, changes)
	return changes
}

// Setup watches the Secret, on every replica: one that becomes the leader must not sign with old keys.
func (k *Keeper) Setup(mgr ctrl.Manager) error {
	secrets, err := objectcache.NewCache(mgr, &corev1.Secret{}, k.name)
	if err != nil {
		return err
	}
	// Always reconcile once: the Secret may have been deleted before the watch started.
	first := make(chan event.GenericEvent, 1)
	first <- event.GenericEvent{Object: &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: k.name.Namespace, Name: k.name.Name}}}
	needLeaderElection := false
	err = ctrl.NewControllerManagedBy(mgr).
		Named("signing-keys").
		WatchesRawSource(source.Channel(first, &handler.EnqueueRequestForObject{})).
		WatchesRawSource(source.Kind(secrets, &corev1.Secret{}, &handler.TypedEnqueueRequestForObject[*corev1.Secret]{})).
		WithOptions(controller.Options{NeedLeaderElection: &needLeaderElection}).
		Complete(reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
			return reconcile.Result{}, k.reload(ctx, secrets)
		}))
	if err != nil {
		return fmt.Errorf("setting up the signing key controller: %w", err)
	}
	return nil
}

// reload loads changed keys, and keeps the previous ones if the new ones are invalid. It recreates a deleted Secret, or
// the next start would generate a key that no cluster trusts.
func (k *Keeper) reload(ctx context.Context, secrets client.Reader) error {
	secret, ring, err := read(ctx, secrets, k.name)
	if apierrors.IsNotFound(err) {
		return create(ctx, k.hubClient, k.name, k.Ring())
	}
	if err != nil || ring.Version == k.Ring().Version {
		return err
	}
	k.ring.Store(ring)
	for _, changes := range k.changes {
		select {
		case changes <- event.GenericEvent{Object: secret}:
		default: // an event is already pending
		}
	}
	return nil
}
