// Package requests provides ForList, which maps cached objects to reconcile requests.
package requests

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// ForList returns a request for each listed object that keep accepts, or for all if keep is nil. The reader must be a
// cache. Objects are not copied, so keep must not modify them.
func ForList[O client.Object](
	ctx context.Context, cached client.Reader, list client.ObjectList, keep func(O) bool, options ...client.ListOption,
) []reconcile.Request {
	var requests []reconcile.Request
	err := cached.List(ctx, list, append(options, client.UnsafeDisableDeepCopy)...)
	if err == nil {
		err = meta.EachListItem(list, func(item runtime.Object) error {
			if object := item.(O); keep == nil || keep(object) {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(object)})
			}
			return nil
		})
	}
	if err != nil {
		// Only a cache that is shutting down fails to list.
		ctrl.LoggerFrom(ctx).Error(err, "Cannot list the objects that a change affects")
	}
	return requests
}
