package apply

import (
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Failure is the error of a single object.
type Failure struct {
	Key object.Key
	Err error
}

// Failures lists the objects that failed in one attempt.
type Failures []Failure

// maxNamed bounds the objects that an error names.
const maxNamed = 10

// Error names the objects and what is wrong with each.
func (f Failures) Error() string {
	lines := make([]string, 0, maxNamed+1)
	for i, failure := range f {
		if i == maxNamed {
			lines = append(lines, fmt.Sprintf("and %d more", len(f)-maxNamed))
			break
		}
		lines = append(lines, fmt.Sprintf("%s: %v", failure.Key, failure.Err))
	}
	return strings.Join(lines, "; ")
}

// Unwrap returns the individual errors, for errors.As.
func (f Failures) Unwrap() []error {
	unwrapped := make([]error, 0, len(f))
	for _, failure := range f {
		unwrapped = append(unwrapped, failure.Err)
	}
	return unwrapped
}

// blocksRemoval reports whether later deletions must wait. A permission error does not block, because it may be
// permanent.
func (f Failures) blocksRemoval() bool {
	return slices.ContainsFunc(f, func(failure Failure) bool { return !IsDenied(failure.Err) && !awaitsSuccessor(failure.Err) })
}

// Retry returns the failures that need a retry because no watch event will follow, or nil.
func (f Failures) Retry() error {
	retry := slices.DeleteFunc(slices.Clone(f), func(failure Failure) bool {
		_, terminating := failure.Err.(*TerminatingError)
		return terminating || failure.Err == errNotYet || IsDenied(failure.Err) || awaitsSuccessor(failure.Err)
	})
	if len(retry) == 0 {
		return nil
	}
	return retry
}

// IsDenied reports whether err is an RBAC denial, whose message names the user. Other Forbidden errors, such as those
// of quotas and admission webhooks, do not count.
func IsDenied(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(strings.ToLower(err.Error()), `forbidden: user "`)
}

// UnreadableError means that the agent itself, regardless of impersonation, cannot read an object that it must remove.
type UnreadableError struct{ Err error }

func (e *UnreadableError) Error() string { return fmt.Sprintf("cannot be read: %v", e.Err) }

func (e *UnreadableError) Unwrap() error { return e.Err }

// OwnedError means that an object belongs to another existing Component. The object was not modified.
type OwnedError struct {
	Owner object.Owner
	// Live is the object as observed.
	Live *unstructured.Unstructured
}

func (e *OwnedError) Error() string {
	return fmt.Sprintf("already belongs to Component %s/%s: rename one of the two objects, or give both outputs the annotation %s: %s",
		e.Owner.Namespace, e.Owner.Name, corev1alpha1.OwnershipAnnotation, corev1alpha1.OwnershipShared)
}

// TakenError means that a user or the hub has already created a top-level Component of that name. It was not modified.
type TakenError struct{}

func (*TakenError) Error() string {
	return "already exists and is not part of this Component: rename the output, or delete the object"
}

// TerminatingError means that an object of that name is still being deleted. It is applied again once it is gone.
type TerminatingError struct {
	Finalizers []string
	// Live is the object as observed, if available.
	Live *unstructured.Unstructured
}

func (e *TerminatingError) Error() string {
	if len(e.Finalizers) == 0 {
		return "is still being deleted"
	}
	return fmt.Sprintf("is still being deleted: it waits for the finalizers %s", strings.Join(e.Finalizers, ", "))
}

// MissingError means that a read-only object does not exist yet.
type MissingError struct{}

func (*MissingError) Error() string {
	return fmt.Sprintf("does not exist: its output is %s, so the agent waits for the object and does not create it", corev1alpha1.OwnershipReadOnly)
}
