package tracker

import (
	"cmp"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Ledger lists the objects that a Component owns or is about to own. It must not be modified.
type Ledger struct {
	Owner object.Owner
	// RenderHash is the hash of the rendering that the ledger was recorded for.
	RenderHash string
	// Resources are in apply order.
	Resources []corev1alpha1.TrackedResource

	// stored is the backing ResourceTracker.
	stored *corev1alpha1.ResourceTracker
	// decodeErr is set if stored could not be decoded.
	decodeErr error
	// parts are further objects that are merged into stored by the next Record.
	parts []*Ledger
}

// Name returns the name of a Component's ResourceTracker. It is unique because namespaces contain no dots.
func Name(owner object.Owner) string { return owner.Namespace + "." + owner.Name }

// Version returns the ledger's resource version, like Store.Version.
func (l *Ledger) Version() string { return l.stored.ResourceVersion }

// Leftover returns the recorded resources that are not in wanted, and so are due for pruning.
func (l *Ledger) Leftover(wanted []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	return without(l.Resources, wanted)
}

// Damage returns the decoding error of a corrupted ledger, or nil. Its entries are lost, as if it had been deleted. The
// next Record rewrites it.
func (l *Ledger) Damage() error { return l.decodeErr }

// IsEdited reports whether another writer has detectably modified the ledger.
func (l *Ledger) IsEdited() bool {
	return l.decodeErr != nil || len(l.parts) > 0 || int(l.stored.Spec.Count) != len(l.Resources)
}

// recorded returns the list that must be stored before wanted is applied: the union of wanted and the ledger. A ledger
// left by an earlier Component of the same name is inherited.
func recorded(ledger *Ledger, wanted Wanted) []corev1alpha1.TrackedResource {
	if ledger == nil {
		return union(wanted.Resources, nil)
	}
	return union(withHistory(wanted, ledger.Resources), ledger.Resources)
}

// withHistory copies the waves and former spec hashes of tracked to the wanted resources. New resources start a new
// wave.
func withHistory(next Wanted, tracked []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	before := make(map[object.Key]corev1alpha1.TrackedResource, len(tracked))
	wave := int32(0)
	for _, resource := range tracked {
		before[object.KeyOfTracked(resource)] = resource
		wave = max(wave, resource.Wave+1)
	}
	wanted := slices.Clone(next.Resources)
	for i := range wanted {
		key := object.KeyOfTracked(wanted[i])
		resource, ok := before[key]
		if !ok {
			wanted[i].Wave = wave
			continue
		}
		wanted[i].Wave = resource.Wave
		if !next.Applied[key] {
			wanted[i].FormerSpecHashes = formerSpecHashes(resource, wanted[i].SpecHash)
		}
	}
	return wanted
}

// maxFormer limits the number of former spec hashes per nested Component.
const maxFormer = 4

// formerSpecHashes returns the history of tracked after its spec hash becomes next. The last entry is the applied spec,
// and is always kept.
func formerSpecHashes(tracked corev1alpha1.TrackedResource, next string) string {
	switch {
	case tracked.SpecHash == next || tracked.SpecHash == "":
		return tracked.FormerSpecHashes
	case tracked.FormerSpecHashes == "":
		return tracked.SpecHash
	}
	former := append([]string{tracked.SpecHash}, strings.Split(tracked.FormerSpecHashes, ",")...)
	applied := former[len(former)-1]
	former = slices.DeleteFunc(former, func(hash string) bool { return hash == applied || hash == next })
	return strings.Join(append(former[:min(len(former), maxFormer-1)], applied), ",")
}

// union merges two lists into apply order. Entries of first take precedence.
func union(first, second []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	return inOrder(append(slices.Clone(first), without(second, first)...))
}

// without returns the resources of all that are not in excluded, ignoring API versions.
func without(all, excluded []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	keys := make(map[object.Key]bool, len(excluded))
	for _, resource := range excluded {
		keys[object.KeyOfTracked(resource)] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(resource corev1alpha1.TrackedResource) bool {
		return keys[object.KeyOfTracked(resource)]
	})
}

// inOrder sorts by rank, wave and name, so that the order is deterministic.
func inOrder(resources []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	slices.SortFunc(resources, func(a, b corev1alpha1.TrackedResource) int {
		return cmp.Or(
			cmp.Compare(object.Rank(a.Group, a.Kind), object.Rank(b.Group, b.Kind)),
			cmp.Compare(a.Wave, b.Wave),
			cmp.Compare(a.Group, b.Group),
			cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Namespace, b.Namespace),
			cmp.Compare(a.Name, b.Name),
		)
	})
	return resources
}
