package apply

import (
	"fmt"
	"strings"

	immutablefields "wheelwright.dev/wheelwright/agent/internal/immutable"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// ImmutableError says that the API server refuses a change for good, since the field cannot be changed while the object exists.
// Nothing was done to the object.
type ImmutableError struct {
	// Fields are the paths of the fields, or what the API server says in their place.
	Fields []string
}

func (e *ImmutableError) Error() string {
	return fmt.Sprintf("has an immutable field that changed, %s: undo the change, delete the object, or set the output's "+
		"annotation %s: \"true\" to recreate it", strings.Join(e.Fields, ", "), corev1alpha1.RecreateAnnotation)
}

// immutable gives the *ImmutableError that an answer of the API server means, or nil.
func immutable(err error) *ImmutableError {
	fields := immutablefields.Fields(err)
	if len(fields) == 0 {
		return nil
	}
	return &ImmutableError{Fields: fields}
}
