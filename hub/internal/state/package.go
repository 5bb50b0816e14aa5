package state

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// OfPackageRevision summarizes a PackageRevision. Its state is its lifecycle, unless it has failed.
func OfPackageRevision(revision *packagev1alpha1.PackageRevision) Summary {
	status, spec := revision.Status, revision.Spec
	switch ready := find(status.Conditions, condition.Ready); {
	case revision.DeletionTimestamp != nil:
		return Summary{State: deleting("PackageRevision")}
	case ready.Status == metav1.ConditionFalse && isPackageFailure(ready.Reason):
		return Summary{State: fromCondition(Blocked, ready)}
	}
	lifecycle := string(status.Lifecycle)
	message := fmt.Sprintf("workspace %s of package %s is in lifecycle %s", spec.WorkspaceName, spec.PackageName, lifecycle)
	if status.Lifecycle == packagev1alpha1.Published {
		message = fmt.Sprintf("revision %d of package %s is published", status.Revision, spec.PackageName)
	}
	if commit := spec.Commit; commit != nil {
		message += fmt.Sprintf(", from commit %.12s: %s", commit.ID, commit.Subject)
	}
	return Summary{State: State{Name: lifecycle, Reason: lifecycle, Message: message}}
}

// isPackageFailure is false for a draft that is merely unfinished, such as a new and empty one.
func isPackageFailure(reason string) bool {
	switch reason {
	case condition.ReasonProgressing, condition.ReasonWaiting, condition.ReasonUnusable, condition.ReasonGatesNotMet:
		return false
	}
	return true
}

// OfRepository summarizes a Repository.
func OfRepository(repository *packagev1alpha1.Repository) Summary {
	ready := find(repository.Status.Conditions, condition.Ready)
	return Summary{State: fromCondition(ready.Reason, ready)}
}
