package v1alpha1

import "slices"

// AllowValdAnnotation with the value true lets a Space release ValdOperatorReleases to a namespace whose Applications are restricted to a
// ServiceAccount. Setting it requires the permission to create them there.
const AllowValdAnnotation = "change.wheelwright.dev/allow-vald"

// AllowsVald reports whether the Space has AllowValdAnnotation, or has already released a ValdOperatorRelease.
func (s *Space) AllowsVald() bool {
	return s.Annotations[AllowValdAnnotation] == "true" ||
		slices.ContainsFunc(s.Status.Objects, func(object ReleasedObject) bool { return object.Kind == "ValdOperatorRelease" })
}
