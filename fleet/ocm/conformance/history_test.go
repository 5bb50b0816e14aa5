package conformance

import (
	"context"
	"fmt"
	"strconv"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// history collects every version that an object has from now on.
type history[T client.Object] struct {
	mutex    sync.Mutex
	versions []T
}

func (h *history[T]) add(version T) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.versions = append(h.versions, version)
}

// all returns the versions so far, oldest first.
func (h *history[T]) all() []T {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return append([]T(nil), h.versions...)
}

// workHistory watches a work, which need not exist yet.
func (f *fixture) workHistory(name string) *history[*workv1.ManifestWork] {
	f.Helper()
	return follow[*workv1.ManifestWork](f, f.hub, &workv1.ManifestWorkList{}, client.InNamespace(f.cluster), name)
}

// liveHistory watches an object on the spoke, which need not exist yet.
func (f *fixture) liveHistory(manifest object) *history[object] {
	f.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(manifest.GroupVersionKind().GroupVersion().WithKind(manifest.GetKind() + "List"))
	return follow[object](f, spoke, list, client.InNamespace(manifest.GetNamespace()), manifest.GetName())
}

func follow[T client.Object](f *fixture, c *cluster, list client.ObjectList, namespace client.InNamespace, name string) *history[T] {
	f.Helper()
	selector := client.MatchingFieldsSelector{Selector: fields.OneTermEqualSelector("metadata.name", name)}
	// A watch without a resource version can start at an earlier state, if the API server's cache lags.
	h := &history[T]{}
	f.must(c.List(f.Context(), list, namespace, selector))
	f.must(meta.EachListItem(list, func(item runtime.Object) error {
		h.add(item.(T))
		return nil
	}))
	ctx, cancel := context.WithCancel(context.Background())
	events, err := c.Watch(ctx, list, namespace, selector, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}})
	if err != nil {
		cancel()
		f.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for event := range events.ResultChan() {
			if version, ok := event.Object.(T); ok && event.Type != watch.Deleted {
				h.add(version)
			}
		}
	}()
	f.Cleanup(func() { cancel(); events.Stop(); <-done })
	return h
}

// awaitVersion waits for any past or future version that passes all checks.
func awaitVersion[T client.Object](f *fixture, h *history[T], what string, checks ...func(T) error) {
	f.Helper()
	f.await(what, func() error {
		for _, version := range h.all() {
			if all(version, checks) == nil {
				return nil
			}
		}
		return fmt.Errorf("none of the %d versions matches", len(h.all()))
	})
}

// creation returns the resource version at which the object was created.
func creation(f *fixture, h *history[object]) int {
	f.Helper()
	f.await("creation", func() error {
		if len(h.all()) == 0 {
			return fmt.Errorf("it has not been created")
		}
		return nil
	})
	revision, err := strconv.Atoi(h.all()[0].GetResourceVersion())
	f.must(err)
	return revision
}

// transition returns the last transition time of a condition, which must exist.
func transition(f *fixture, conditions []metav1.Condition, kind string) metav1.Time {
	f.Helper()
	for _, condition := range conditions {
		if condition.Type == kind {
			return condition.LastTransitionTime
		}
	}
	f.Fatalf("there is no condition %s", kind)
	return metav1.Time{}
}
