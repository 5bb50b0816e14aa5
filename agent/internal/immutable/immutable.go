// Package immutable recognizes the API server's refusal to change a field of an existing object.
package immutable

import (
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// immutablePhrases are how Kubernetes' own kinds, and rules of custom ones, say that a field cannot be changed. There is no
// cause of a type of its own for it.
var immutablePhrases = []string{"immutable", "may not change", "may not be changed", "cannot change", "cannot be changed", "updates to "}

// Fields returns the immutable fields that an error names, or nil. It leaves out the rest of the error, which repeats values, also of Secrets.
func Fields(err error) []string {
	var refused apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &refused) || refused.Status().Details == nil {
		return nil
	}
	var fields []string
	for _, cause := range refused.Status().Details.Causes {
		names := slices.ContainsFunc(immutablePhrases, func(phrase string) bool { return strings.Contains(cause.Message, phrase) })
		field := cause.Field
		if cause.Type == metav1.CauseTypeForbidden {
			field += " (" + cause.Message + ")" // which repeats no value, and says more where a whole spec is meant
		}
		if names && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	return fields
}
