// Package trust decides whether what claims to come from the hub does: signed by its keys, for this cluster and this very object, brought
// by OCM, and newer than all that was accepted under its name before. docs/security.md has the threats that this answers, and those
// that it does not.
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

// Trust knows the hub's keys, and what was accepted.
type Trust struct {
	options  Options
	keys     atomic.Pointer[sign.KeySet]
	changes  []chan event.GenericEvent
	accepted [shards]shard // by the hash of their keys
}

// Options of New.
type Options struct {
	// Cluster is the name that the hub knows this cluster by.
	Cluster string
	// Namespace is the agent's own, where it keeps what it must remember.
	Namespace string
	// Owner is what these records go with.
	Owner []metav1.OwnerReference
	// SpokeClient reads live and writes.
	SpokeClient client.Client
	// Now is the clock; nil is time.Now.
	Now func() time.Time
}

// New makes a Trust that knows no keys yet.
func New(options Options) *Trust {
	if options.Now == nil {
		options.Now = time.Now
	}
	return &Trust{options: options}
}

// Cluster is the name that the hub knows this cluster by.
func (t *Trust) Cluster() string { return t.options.Cluster }

// record is the head of a ConfigMap that the agent keeps.
func (t *Trust) record(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: t.options.Namespace, Name: name, OwnerReferences: t.options.Owner}
}

// Changes has an event for each time that other keys are trusted. It must be called before SetupKeys.
func (t *Trust) Changes() <-chan event.GenericEvent {
	changes := make(chan event.GenericEvent, 1)
	t.changes = append(t.changes, changes)
	return changes
}

// use trusts these keys from now on.
func (t *Trust) use(keys *sign.KeySet) {
	last := t.keys.Swap(keys)
	if keys == nil || last != nil && last.Version == keys.Version {
		return
	}
	for _, changes := range t.changes {
		select {
		case changes <- event.GenericEvent{Object: &corev1.ConfigMap{}}:
		default: // the one before is still to be handled
		}
	}
}

// Claim is an object that says that the hub sent it.
type Claim struct {
	Kind     string
	Object   metav1.Object
	Revision string
	Signed   *corev1alpha1.Envelope
}

// Refusal is why a claim is not believed. Trying again does not help; other keys, or another spec, may.
type Refusal struct {
	// Reason is one of package condition.
	Reason string
	// Message is a sentence without its full stop.
	Message string
	// Waits is set where no key is known yet, so that nothing can be said.
	Waits bool
}

func (r *Refusal) Error() string { return r.Message }

// refuse also counts the refusal.
func refuse(reason, format string, args ...any) *Refusal {
	metrics.RejectedSignatures.Inc()
	return &Refusal{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// Check gives what the hub stated about an object, or a *Refusal. That it is the newest statement is not checked: see Accept.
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

// Accept is Check for an object that is acted upon. It must be what the hub wants there now, and is remembered, so that nothing older
// is accepted in its place. The error may also be ErrUnowned, and any other one is worth another try.
//
// An object is deleted as it was accepted, whichever keys have been dropped since: nobody signs it again.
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
