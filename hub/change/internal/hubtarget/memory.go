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

// memory saves the requests for what has not changed. After a restart, each object is compared with a dry run once.
type memory struct {
	space   types.UID
	account hubset.Account
	actor   actor
	// release is the last one that was applied, even if writing the status has failed.
	release *changev1alpha1.Release
	// builds are by the UID of their revision.
	builds  map[types.UID]*hubset.Set
	objects map[changev1alpha1.HubObject]*record
}

// record is how an object was when it last matched its file.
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
func (m *memory) isCurrent(desired *unstructured.Unstructured, live *metav1.PartialObjectMetadata) bool {
	known := m.objects[hubset.ID(desired)]
	return known != nil && live != nil && live.DeletionTimestamp == nil && known.live == fingerprint(live) && known.desired == digestOf(desired)
}

// note remembers that an object matches its file. If that took a write although the file is the same, it was a repair.
func (m *memory) note(desired *unstructured.Unstructured, live client.Object, isWritten bool, now time.Time) {
	next := &record{desired: digestOf(desired), live: fingerprint(live)}
	if known := m.objects[hubset.ID(desired)]; known != nil && known.desired == next.desired {
		if next.repairs = known.repairs; isWritten {
			next.repairs = append(slices.Clone(known.repairs[max(len(known.repairs)-maxRepairs+1, 0):]), now)
		}
	}
	m.objects[hubset.ID(desired)] = next
}

// isContested reports whether another repair would continue a fight.
func (m *memory) isContested(desired *unstructured.Unstructured, now time.Time) bool {
	known := m.objects[hubset.ID(desired)]
	return known != nil && len(known.repairs) == maxRepairs && now.Sub(known.repairs[0]) < repairPeriod && known.desired == digestOf(desired)
}

// trim forgets all but these revisions and their objects.
func (m *memory) trim(releases ...*changev1alpha1.Release) {
	maps.DeleteFunc(m.builds, func(uid types.UID, _ *hubset.Set) bool {
		return !slices.ContainsFunc(releases, func(release *changev1alpha1.Release) bool { return release != nil && release.UID == uid })
	})
	kept := map[changev1alpha1.HubObject]*record{}
	for _, build := range m.builds {
		for _, object := range build.Objects {
			if known := m.objects[hubset.ID(object)]; known != nil {
				kept[hubset.ID(object)] = known
			}
		}
	}
	m.objects = kept
}
