// Package immutable recognizes API errors about immutable fields. Its only entry point is Fields.
package immutable

import (
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// immutablePhrases are used by built-in kinds and CRD validation rules to reject a change. The API has no cause type
// for it.
var immutablePhrases = []string{"immutable", "may not change", "may not be changed", "cannot change", "cannot be changed", "updates to "}

// Fields returns the immutable fields that an error names, or nil. It omits the rest of the error, which can echo
// Secret values.
func Fields(err error) []string {
	var statusErr apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &statusErr) || statusErr.Status().Details == nil {
		return nil
	}
	var fields []string
	for _, cause := range statusErr.Status().Details.Causes {
		isImmutable := slices.ContainsFunc(immutablePhrases, func(phrase string) bool { return strings.Contains(cause.Message, phrase) })
		field := cause.Field
		if cause.Type == metav1.CauseTypeForbidden {
			field += " (" + cause.Message + ")" // this message has no values, and helps if the field is a whole spec
		}
		if isImmutable && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	return fields
}
