package work

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	workv1 "open-cluster-management.io/api/work/v1"
)

const appliedManifestWorkKind = "AppliedManifestWork"

// ownership is the desired state of an owner reference to an AppliedManifestWork: present, or absent if released is
// set.
type ownership struct {
	reference metav1.OwnerReference
	released  bool
}

// referenceTo returns the owner reference for applied objects. It is not a controller reference, because several works
// may own an object.
func referenceTo(applied *workv1.AppliedManifestWork) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: workv1.GroupVersion.String(),
		Kind:       appliedManifestWorkKind,
		Name:       applied.Name,
		UID:        applied.UID,
	}
}

// orphaned reports whether the delete option orphans object.
func orphaned(object workv1.ManifestResourceMeta, option *workv1.DeleteOption) bool {
	if option == nil {
		return false
	}
	switch option.PropagationPolicy {
	case workv1.DeletePropagationPolicyTypeForeground:
		return false
	case workv1.DeletePropagationPolicyTypeOrphan:
		return true
	}
	return option.SelectivelyOrphan != nil && slices.Contains(option.SelectivelyOrphan.OrphaningRules,
		workv1.OrphaningRule{
			Group:     object.Group,
			Resource:  object.Resource,
			Name:      object.Name,
			Namespace: object.Namespace,
		})
}

// mergeOwner adds or removes the reference and reports whether the list changed. A reference with the same name and a
// different UID points to an earlier record of the same work.
func mergeOwner(references []metav1.OwnerReference, want ownership) ([]metav1.OwnerReference, bool) {
	i := slices.IndexFunc(references, func(r metav1.OwnerReference) bool { return sameOwner(r, want.reference) })
	switch {
	case i < 0 && want.released:
		return references, false
	case i < 0:
		return append(slices.Clone(references), want.reference), true
	case want.released:
		return slices.Delete(slices.Clone(references), i, i+1), true
	case sameReference(references[i], want.reference):
		return references, false
	}
	merged := slices.Clone(references)
	merged[i] = want.reference
	return merged, true
}

func sameOwner(a, b metav1.OwnerReference) bool {
	groupA, errA := schema.ParseGroupVersion(a.APIVersion)
	groupB, errB := schema.ParseGroupVersion(b.APIVersion)
	return errA == nil && errB == nil && groupA.Group == groupB.Group && a.Kind == b.Kind && a.Name == b.Name
}

func sameReference(a, b metav1.OwnerReference) bool {
	return a.APIVersion == b.APIVersion && a.Kind == b.Kind && a.Name == b.Name && a.UID == b.UID &&
		a.Controller == nil && a.BlockOwnerDeletion == nil
}

// ownedBy reports whether object has an owner with the UID of owner.
func ownedBy(object *unstructured.Unstructured, owner metav1.OwnerReference) bool {
	return slices.ContainsFunc(object.GetOwnerReferences(), func(r metav1.OwnerReference) bool {
		return r.UID == owner.UID
	})
}

// ownedByAnother reports whether another AppliedManifestWork owns object. Owners of other kinds do not prevent
// deletion.
func ownedByAnother(object *unstructured.Unstructured, owner metav1.OwnerReference) bool {
	return slices.ContainsFunc(object.GetOwnerReferences(), func(r metav1.OwnerReference) bool {
		return r.APIVersion == owner.APIVersion && r.Kind == owner.Kind && r.UID != owner.UID
	})
}
