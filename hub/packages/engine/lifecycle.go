package engine

import (
	"fmt"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// CheckTransition rejects invalid lifecycle transitions. The admission policy does the same and also authorizes the
// user; this check covers hubs without the policy.
func CheckTransition(from, to v1alpha1.Lifecycle) error {
	switch [2]v1alpha1.Lifecycle{from, to} {
	case [2]v1alpha1.Lifecycle{v1alpha1.Draft, v1alpha1.Proposed}, [2]v1alpha1.Lifecycle{v1alpha1.Proposed, v1alpha1.Draft},
		[2]v1alpha1.Lifecycle{v1alpha1.Proposed, v1alpha1.Published}, [2]v1alpha1.Lifecycle{v1alpha1.Published, v1alpha1.DeletionProposed},
		[2]v1alpha1.Lifecycle{v1alpha1.DeletionProposed, v1alpha1.Published}:
		return nil
	}
	return fmt.Errorf("a revision that is %s cannot become %s", from, to)
}

// checkDraft rejects content changes unless the revision is a Draft. Any other revision may be under review or in use.
func checkDraft(revision *v1alpha1.PackageRevision) error {
	if lifecycle := revision.Status.Lifecycle; lifecycle != v1alpha1.Draft {
		return fmt.Errorf("the revision is %s, and only a Draft can be changed", lifecycle)
	}
	return nil
}
