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

// defaultAccount is the ServiceAccount of a standalone Component that names none.
const defaultAccount = "default"

// Identity is a Component's origin and the resulting permissions. A standalone Component never gets the agent's.
type Identity struct {
	// Dispatched is set if the hub sent the Component or one of its ancestors.
	Dispatched bool
	// Root is the Component that the hub sent, if Dispatched is set.
	Root types.NamespacedName
	// Parent is the Component that rendered this one, or nil.
	Parent *object.Owner
	// Altered is set if the spec of a dispatched Component, or of an ancestor, differs from what its parent rendered.
	Altered bool
	// Account is the impersonated ServiceAccount. It is empty for the agent's own permissions.
	Account types.NamespacedName
	// Actor has these permissions.
	Actor Actor
}

// Finder finds the identity of Components.
type Finder struct {
	// SpokeClient reads Components from the manager's cache.
	SpokeClient client.Reader
	Trackers    *tracker.Store
	Accounts    *Accounts
	// Trust verifies that Components come from the hub. If it is nil, any Component with a revision is trusted.
	Trust Trust
	// Hasher computes the spec hashes in trackers.
	Hasher keyedhash.Hasher
}

// Find walks up to the root Component, which a user or the hub created. Anyone can set labels, so each parent's tracker
// must list its child. The result has no Actor yet. The versions of all objects read are added to read.
func (f *Finder) Find(ctx context.Context, component *corev1alpha1.Component, read versions.Read) (Identity, error) {
	var id Identity
	visited := map[types.UID]bool{}
	for {
		fromHub, err := f.isFromHub(ctx, component)
		if fromHub || err != nil {
			if id.Dispatched = fromHub; fromHub {
				id.Root = client.ObjectKeyFromObject(component)
			}
			return id, err
		}
		if visited[component.UID] {
			return Identity{}, nil // the owner labels form a cycle
		}
		visited[component.UID] = true
		ancestor, entry, err := f.parentOf(ctx, component, read)
		if ancestor == nil || err != nil {
			id.Altered = false // irrelevant, since it has only its account's permissions
			return id, err
		}
		id.Altered = id.Altered || !f.isRendered(entry, component.Spec)
		if id.Parent == nil {
			parent := object.OwnerFor(ancestor)
			id.Parent = &parent
		}
		component = ancestor
	}
}

// isRendered reports whether spec matches the current rendering, or an earlier one that may not have been replaced yet.
func (f *Finder) isRendered(entry corev1alpha1.TrackedResource, spec corev1alpha1.ComponentSpec) bool {
	hash := f.Hasher.Rehash(object.SpecHash(spec))
	return hash == entry.SpecHash || hash != "" && slices.Contains(strings.Split(entry.FormerSpecHashes, ","), hash)
}

// parentOf returns a Component's parent, or nil, and the Component's entry in the parent's tracker.
func (f *Finder) parentOf(
	ctx context.Context, component *corev1alpha1.Component, read versions.Read,
) (*corev1alpha1.Component, corev1alpha1.TrackedResource, error) {
	none := corev1alpha1.TrackedResource{}
	owner, owned := object.OwnerOf(component.Labels)
	if !owned {
		return nil, none, nil
	}
	parent, key := &corev1alpha1.Component{}, types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
	err := f.SpokeClient.Get(ctx, key, parent)
	read.Note(versions.Component, key, parent.ResourceVersion)
	if apierrors.IsNotFound(err) || err == nil && parent.UID != owner.UID {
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
	childKey := object.Key{Group: versions.Component.Group, Kind: versions.Component.Kind, Namespace: component.Namespace, Name: component.Name}
	for _, resource := range ledger.Resources {
		if object.KeyOfTracked(resource) == childKey {
			return parent, resource, nil
		}
	}
	return nil, none, nil
}

// Act sets the Account and Actor of an identity. A dispatched Component may name a ServiceAccount to restrict its
// permissions.
func (f *Finder) Act(component *corev1alpha1.Component, id Identity) (Identity, error) {
	if id.Dispatched && component.Spec.ServiceAccountName == "" {
		id.Actor = f.Accounts.Agent()
		return id, nil
	}
	id.Account = types.NamespacedName{
		Namespace: component.Namespace, Name: cmp.Or(component.Spec.ServiceAccountName, defaultAccount),
	}
	var err error
	id.Actor, err = f.Accounts.ServiceAccount(id.Account)
	return id, err
}
