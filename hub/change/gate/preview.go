package gate

import changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"

// Progress reports whether the newest published revision of a Space has the change of the order, and whether it has a later one instead.
func Progress(facts Facts, space *changev1alpha1.Space) (taken, ahead bool) {
	m := newMember(facts, space, "")
	return m.hasChange, m.ahead
}
