package identity

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/agent/tracker"
	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// defaultAccount is what a Component acts as that was applied by hand and names no ServiceAccount.
const defaultAccount = "default"

// Identity is where a Component comes from, and whose rights it has therefore. One that was applied by hand never has the agent's.
type Identity struct {
	// Dispatched is set where the hub sent it, or sent the Component that it is part of.
	Dispatched bool
	// Root is the Component that the hub sent, if Dispatched is set.
	Root types.NamespacedName
	// Parent is the Component that it is part of, or nil.
	Parent *object.Owner
	// Altered is set where it is of the hub's making, and it, or one that it is part of, has another spec than was rendered for it.
	Altered bool
	// Account is whose rights it has, unless it has the agent's.
	Account types.NamespacedName
	// Actor acts with these rights.
	Actor Actor
}

// Finder finds the identity of Components.
type Finder struct {
	// SpokeClient reads Components from the manager's cache.
	SpokeClient client.Reader
	Trackers    *tracker.Store
	Accounts    *Accounts
	// Trust decides what comes from the hub. Where it is nil, whatever has a revision is believed to.
	Trust Trust
	// Hasher is what the specs in trackers are hashed with.
	Hasher keyedhash.Hasher
}

// Find follows a Component up to the one that a person or the hub made. Labels alone prove nothing, since anyone may set them: the tracker
// of the one above must hold this one. The identity has no Actor yet. What is read is noted in read.
func (f *Finder) Find(ctx context.Context, component *corev1alpha1.Component, read versions.Read) (Identity, error) {
	var found Identity
	passed := map[types.UID]bool{}
	for {
		fromHub, err := f.isFromHub(ctx, component)
		if fromHub || err != nil {
			if found.Dispatched = fromHub; fromHub {
				found.Root = client.ObjectKeyFromObject(component)
			}
			return found, err
		}
		if passed[component.UID] {
			return Identity{}, nil // labels that lead round in a circle lead nowhere
		}
		passed[component.UID] = true
		above, held, err := f.madeBy(ctx, component, read)
		if above == nil || err != nil {
			found.Altered = false // it has no rights but those of its account, whatever it is
			return found, err
		}
		found.Altered = found.Altered || !f.isRendered(held, component.Spec)
		if found.Parent == nil {
			parent := object.OwnerFor(above)
			found.Parent = &parent
		}
		component = above
	}
}

// isRendered tells whether spec is what was rendered, or what was rendered before and may not have been replaced yet.
func (f *Finder) isRendered(held corev1alpha1.TrackedResource, spec corev1alpha1.ComponentSpec) bool {
	hash := f.Hasher.Rehash(object.SpecHash(spec))
	return hash == held.SpecHash || hash != "" && slices.Contains(strings.Split(held.FormerSpecHashes, ","), hash)
}

// madeBy is the Component that a Component is part of, and what the tracker of that one holds of it; or nil.
func (f *Finder) madeBy(
	ctx context.Context, component *corev1alpha1.Component, read versions.Read,
) (*corev1alpha1.Component, corev1alpha1.TrackedResource, error) {
	none := corev1alpha1.TrackedResource{}
	owner, owned := object.OwnerOf(component.Labels)
	if !owned {
		return nil, none, nil
	}
	above, key := &corev1alpha1.Component{}, types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
	err := f.SpokeClient.Get(ctx, key, above)
	read.Note(versions.Component, key, above.ResourceVersion)
	if apierrors.IsNotFound(err) || err == nil && above.UID != owner.UID {
		return nil, none, nil
	}
	if err != nil {
		return nil, none, fmt.Errorf("reading Component %s/%s, which this one is part of: %w", owner.Namespace, owner.Name, err)
	}
	ledger, err := f.Trackers.Load(ctx, owner)
	if err != nil {
		return nil, none, err
	}
	if ledger == nil {
		read.Note(versions.Tracker, key, "")
		return nil, none, nil
	}
	read.Note(versions.Tracker, key, ledger.Version())
	wanted := object.Key{Group: versions.Component.Group, Kind: versions.Component.Kind, Namespace: component.Namespace, Name: component.Name}
	for _, resource := range ledger.Resources {
		if object.KeyOfTracked(resource) == wanted {
			return above, resource, nil
		}
	}
	return nil, none, nil
}

// Act completes an identity by the rights that it gives the Component. A part of what the hub dispatched may name an account, so as to have
// no more than that one's.
func (f *Finder) Act(component *corev1alpha1.Component, found Identity) (Identity, error) {
	if found.Dispatched && component.Spec.ServiceAccountName == "" {
		found.Actor = f.Accounts.Agent()
		return found, nil
	}
	found.Account = types.NamespacedName{
		Namespace: component.Namespace, Name: cmp.Or(component.Spec.ServiceAccountName, defaultAccount),
	}
	var err error
	found.Actor, err = f.Accounts.ServiceAccount(found.Account)
	return found, err
}
