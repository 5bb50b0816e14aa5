package trust

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"wheelwright.dev/wheelwright/internal/platform/metrics"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Trust holds the hub's keys and the record of accepted statements.
type Trust struct {
	options  Options
	keys     atomic.Pointer[sign.KeySet]
	changes  []chan event.GenericEvent
	accepted [shards]shard // by the hash of their keys
}

// Options configures New.
type Options struct {
	// Cluster is the name that the hub knows this cluster by.
	Cluster string
	// Namespace is the agent's namespace, where it stores its state.
	Namespace string
	// Owner holds the owner references of the state ConfigMaps.
	Owner []metav1.OwnerReference
	// SpokeClient reads live and writes.
	SpokeClient client.Client
	// Now is the clock; nil is time.Now.
	Now func() time.Time
}

// New returns a Trust without keys.
func New(options Options) *Trust {
	if options.Now == nil {
		options.Now = time.Now
	}
	return &Trust{options: options}
}

// Cluster returns this cluster's name on the hub.
func (t *Trust) Cluster() string { return t.options.Cluster }

// objectMeta returns the metadata of a state ConfigMap.
func (t *Trust) objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: t.options.Namespace, Name: name, OwnerReferences: t.options.Owner}
}

// Changes returns a channel that receives an event whenever the trusted keys change. It must be called before
// SetupKeys.
func (t *Trust) Changes() <-chan event.GenericEvent {
	changes := make(chan event.GenericEvent, 1)
	t.changes = append(t.changes, changes)
	return changes
}

// setKeys replaces the trusted keys.
func (t *Trust) setKeys(keys *sign.KeySet) {
	last := t.keys.Swap(keys)
	if keys == nil || last != nil && last.Version == keys.Version {
		return
	}
	for _, changes := range t.changes {
		select {
		case changes <- event.GenericEvent{Object: &corev1.ConfigMap{}}:
		default: // an event is already pending
		}
	}
}

// Claim is an object that claims to come from the hub.
type Claim struct {
	Kind     string
	Object   metav1.Object
	Revision string
	Signed   *corev1alpha1.Envelope
}

// Refusal explains why a claim was rejected. A retry helps only after the keys or the spec change.
type Refusal struct {
	// Reason is a reason from package condition.
	Reason string
	// Message is a sentence without the final period.
	Message string
	// Waits is set if no keys are known yet, so the claim cannot be checked.
	Waits bool
}

func (r *Refusal) Error() string { return r.Message }

// refuse returns a Refusal and counts it in the metrics.
func refuse(reason, format string, args ...any) *Refusal {
	metrics.RejectedSignatures.Inc()
	return &Refusal{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// Check returns the hub's signed statement about an object, or a *Refusal. It does not detect replays; see Accept.
func (t *Trust) Check(claim Claim) (*sign.Statement, error) {
	keys := t.keys.Load()
	switch {
	case keys == nil:
		return nil, &Refusal{Reason: condition.ReasonUntrusted, Waits: true, Message: "it claims to come from a hub, but this agent has no " +
			"keys of a hub: enable the addon on the hub, or apply it without spec.revision"}
	case claim.Signed == nil:
		return nil, refuse(condition.ReasonUntrusted, "it claims to come from the hub, but is not signed: deliver it by an Application, or apply "+
			"it on this cluster, without spec.revision")
	}
	statement, err := keys.Verify(claim.Signed, sign.Subject{
		Cluster: t.options.Cluster, Kind: claim.Kind, Namespace: claim.Object.GetNamespace(), Name: claim.Object.GetName(),
	})
	if err != nil {
		return nil, refuse(condition.ReasonUntrusted, "its signature is not accepted: %v", err)
	}
	if statement.Revision != claim.Revision {
		return nil, refuse(condition.ReasonUntrusted, "it was signed at revision %s, but spec.revision is %q", statement.Revision, claim.Revision)
	}
	return statement, nil
}

// Accept is Check with replay protection, for objects that the agent acts on. It records the statement, so that older
// ones are rejected. It may also return ErrUnowned. Other errors are retryable.
//
// A terminating object keeps its accepted statement even if the key has been dropped, because the hub does not sign it
// again.
func (t *Trust) Accept(ctx context.Context, claim Claim) (*sign.Statement, error) {
	if claim.Signed != nil && !claim.Object.GetDeletionTimestamp().IsZero() {
		last, err := t.last(ctx, claim.key())
		if err != nil {
			return nil, err
		}
		if last.uid == claim.Object.GetUID() && last.digest == digestOf(claim.Signed) {
			return sign.Unverified(claim.Signed)
		}
	}
	statement, err := t.Check(claim)
	if err != nil {
		return nil, err
	}
	return statement, t.accept(ctx, claim, statement.Sequence)
}
