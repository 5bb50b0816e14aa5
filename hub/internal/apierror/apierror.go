// Package apierror classifies errors of the API server.
package apierror

import (
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// IsRefusal reports whether a write keeps failing until someone changes the object or the hub's configuration.
func IsRefusal(err error) bool {
	if err == nil {
		return false
	}
	// The API server passes on the size errors of etcd and gRPC without a reason.
	tooLarge := strings.Contains(err.Error(), "request is too large") || strings.Contains(err.Error(), "message larger than max")
	return tooLarge || apierrors.IsRequestEntityTooLargeError(err) ||
		apierrors.IsInvalid(err) || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) || apierrors.IsBadRequest(err)
}
