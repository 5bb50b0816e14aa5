// Package tracker keeps the ledger of what each Component owns on its cluster: written before anything is applied, so that
// nothing that was applied can be forgotten, whatever happens in between. It names objects and holds nothing of their content,
// but for the final status of Jobs. Its checkpoint has only what the Component's status has.
package tracker

import (
	"cmp"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Ledger is what one Component owns, or is about to own. It must not be changed.
type Ledger struct {
	Owner object.Owner
	// RenderHash is the hash of the rendering that the ledger was recorded for.
	RenderHash string
	// Resources are in the order of applying.
	Resources []corev1alpha1.TrackedResource

	// stored is the object that holds the ledger, as it is on the cluster.
	stored *corev1alpha1.ResourceTracker
	// fault is why nothing is known of what stored names.
	fault error
	// parts are further objects that are merged into stored by the next Record.
	parts []*Ledger
}

// Name of the ResourceTracker of a Component. A namespace has no dots, so no two Components share a name.
func Name(owner object.Owner) string { return owner.Namespace + "." + owner.Name }

// Version is that of the Store for the same state of the ledger.
func (l *Ledger) Version() string { return l.stored.ResourceVersion }

// Leftover is what the ledger holds and wanted does not have any more: what garbage collection takes away.
func (l *Ledger) Leftover(wanted []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	return without(l.Resources, wanted)
}

// Damage says why the ledger cannot be decoded, because somebody edited it, or nil. What it named is not on the ledger, as if it had
// been deleted. The next Record writes it anew.
func (l *Ledger) Damage() error { return l.fault }

// IsEdited tells whether somebody else wrote to the ledger, as far as that can be seen.
func (l *Ledger) IsEdited() bool {
	return l.fault != nil || len(l.parts) > 0 || int(l.stored.Spec.Count) != len(l.Resources)
}

// recorded are the resources of ledger as they must be before those of wanted are applied: they and everything that was
// recorded before. A ledger that an earlier Component of the same name left behind is taken over with what it has.
func recorded(ledger *Ledger, wanted Wanted) []corev1alpha1.TrackedResource {
	if ledger == nil {
		return union(wanted.Resources, nil)
	}
	return union(withHistory(wanted, ledger.Resources), ledger.Resources)
}

// withHistory gives what is wanted the waves and the former specs of what is held. Those that are new have a wave of their own.
func withHistory(next Wanted, held []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	before := make(map[object.Key]corev1alpha1.TrackedResource, len(held))
	wave := int32(0)
	for _, resource := range held {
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

// maxFormer bounds the former specs of a Component that are known.
const maxFormer = 4

// formerSpecHashes are those of held when its spec becomes another one. The last of them is the one that was applied, and stays.
func formerSpecHashes(held corev1alpha1.TrackedResource, next string) string {
	switch {
	case held.SpecHash == next || held.SpecHash == "":
		return held.FormerSpecHashes
	case held.FormerSpecHashes == "":
		return held.SpecHash
	}
	former := append([]string{held.SpecHash}, strings.Split(held.FormerSpecHashes, ",")...)
	applied := former[len(former)-1]
	former = slices.DeleteFunc(former, func(hash string) bool { return hash == applied || hash == next })
	return strings.Join(append(former[:min(len(former), maxFormer-1)], applied), ",")
}

// union is first and what second has beside it, in the order of applying.
func union(first, second []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	return inOrder(append(slices.Clone(first), without(second, first)...))
}

// without is all but those that taken names too, at whatever version.
func without(all, taken []corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	keys := make(map[object.Key]bool, len(taken))
	for _, resource := range taken {
		keys[object.KeyOfTracked(resource)] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(resource corev1alpha1.TrackedResource) bool {
		return keys[object.KeyOfTracked(resource)]
	})
}

// inOrder sorts by rank, wave and then by name, so that one set of resources is always one list.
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
