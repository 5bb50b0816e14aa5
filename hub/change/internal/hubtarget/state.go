package hubtarget

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// An object that needs more than maxRepairs within repairPeriod has another manager, which leaves no mark.
const (
	maxRepairs   = 5
	repairPeriod = time.Minute
)

type digest [sha256.Size]byte

// spaceState is kept between reconciles to skip requests for unchanged objects. After a restart, each object is
// compared once with a dry run.
type spaceState struct {
	space   types.UID
	account hubset.Account
	actor   actor
	// release is the last applied release, even if the status write failed.
	release *changev1alpha1.Release
	// builds is keyed by revision UID.
	builds  map[types.UID]*hubset.Set
	objects map[changev1alpha1.HubObject]*record
}

// record is the state of an object when it last matched its file.
type record struct {
	desired, live digest
	repairs       []time.Time
}

// fingerprint changes with the spec, the labels, the annotations and the owners of an object, and not with its status.
func fingerprint(object metav1.Object) digest {
	return sha256.Sum256(fmt.Appendf(nil, "%s %d %q %q %t", object.GetUID(), object.GetGeneration(), object.GetLabels(), object.GetAnnotations(), metav1.GetControllerOf(object) != nil))
}

func digestOf(desired *unstructured.Unstructured) digest {
	text, _ := json.Marshal(desired.Object) // it was decoded from JSON
	return sha256.Sum256(text)
}

// isCurrent reports whether neither the file nor the object has changed since they last matched.
func (s *spaceState) isCurrent(desired *unstructured.Unstructured, live *metav1.PartialObjectMetadata) bool {
	last := s.objects[hubset.ID(desired)]
	return last != nil && live != nil && live.DeletionTimestamp == nil && last.live == fingerprint(live) && last.desired == digestOf(desired)
}

// recordSynced records that an object matches its file. A write for an unchanged file counts as a repair.
func (s *spaceState) recordSynced(desired *unstructured.Unstructured, live client.Object, isWritten bool, now time.Time) {
	next := &record{desired: digestOf(desired), live: fingerprint(live)}
	if last := s.objects[hubset.ID(desired)]; last != nil && last.desired == next.desired {
		if next.repairs = last.repairs; isWritten {
			next.repairs = append(slices.Clone(last.repairs[max(len(last.repairs)-maxRepairs+1, 0):]), now)
		}
	}
	s.objects[hubset.ID(desired)] = next
}

// isContested reports whether the object has hit the repair limit because another writer keeps changing it.
func (s *spaceState) isContested(desired *unstructured.Unstructured, now time.Time) bool {
	last := s.objects[hubset.ID(desired)]
	return last != nil && len(last.repairs) == maxRepairs && now.Sub(last.repairs[0]) < repairPeriod && last.desired == digestOf(desired)
}

// trim evicts everything except the given releases and their objects.
func (s *spaceState) trim(releases ...*changev1alpha1.Release) {
	maps.DeleteFunc(s.builds, func(uid types.UID, _ *hubset.Set) bool {
		return !slices.ContainsFunc(releases, func(release *changev1alpha1.Release) bool { return release != nil && release.UID == uid })
	})
	kept := map[changev1alpha1.HubObject]*record{}
	for _, build := range s.builds {
		for _, object := range build.Objects {
			if last := s.objects[hubset.ID(object)]; last != nil {
				kept[hubset.ID(object)] = last
			}
		}
	}
	s.objects = kept
}
