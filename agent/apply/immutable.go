package apply

import (
	"fmt"
	"strings"

	immutablefields "wheelwright.dev/wheelwright/agent/internal/immutable"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// ImmutableError means that the API server rejected a change to an immutable field. The object was not modified.
type ImmutableError struct {
	// Fields holds the field paths, or the API server's description of them.
	Fields []string
}

func (e *ImmutableError) Error() string {
	return fmt.Sprintf("has an immutable field that changed, %s: undo the change, delete the object, or set the output's "+
		"annotation %s: \"true\" to recreate it", strings.Join(e.Fields, ", "), corev1alpha1.RecreateAnnotation)
}

// asImmutableError converts an API error to an *ImmutableError. It returns nil for any other error.
func asImmutableError(err error) *ImmutableError {
	fields := immutablefields.Fields(err)
	if len(fields) == 0 {
		return nil
	}
	return &ImmutableError{Fields: fields}
}
