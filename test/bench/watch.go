package main

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// watchChanges watches the selected objects from their current state. It resumes if the API server closes the watch for
// lagging.
func watchChanges(ctx context.Context, cluster client.WithWatch, list client.ObjectList, selector client.ListOption) (watch.Interface, error) {
	if err := cluster.List(ctx, list, selector); err != nil {
		return nil, err
	}
	source := &cache.ListWatch{WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
		return cluster.Watch(ctx, list, &client.ListOptions{Raw: &options}, selector)
	}}
	return watchtools.NewRetryWatcherWithContext(ctx, list.GetResourceVersion(), source)
}
