// Package apierror classifies API server errors. IsRefusal separates permanent write errors from those worth retrying.
package apierror

import (
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// IsRefusal reports whether a write keeps failing until someone changes the object or the hub's configuration.
func IsRefusal(err error) bool {
	return IsTooLarge(err) || apierrors.IsInvalid(err) || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) || apierrors.IsBadRequest(err)
}

// IsTooLarge reports whether an object was refused for its size. The API server passes on such errors of etcd and gRPC without a reason.
func IsTooLarge(err error) bool {
	return err != nil && (apierrors.IsRequestEntityTooLargeError(err) ||
		strings.Contains(err.Error(), "request is too large") || strings.Contains(err.Error(), "message larger than max"))
}
