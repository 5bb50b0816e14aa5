package kinds

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// Read lists the objects in key.Namespace, or in all namespaces if it is empty. If key.Name is set, it returns only
// that object, which must exist.
func (k Kind) Read(ctx context.Context, cluster client.Reader, key client.ObjectKey) (*unstructured.UnstructuredList, error) {
	found := k.list()
	if err := cluster.List(ctx, found, options(key)); err != nil {
		return nil, k.explain(err)
	}
	if key.Name != "" && len(found.Items) == 0 {
		return nil, fmt.Errorf("%s %s is not on this cluster: %s get %s -A%s lists the existing ones", k.Kind, key, terminal.Program, k.Word(), terminal.Context)
	}
	for i := range found.Items {
		if err := k.expandSpec(&found.Items[i]); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// Get reads one object. A not-found error includes advice.
func (k Kind) Get(ctx context.Context, cluster client.Reader, key client.ObjectKey, into client.Object) error {
	err := cluster.Get(ctx, key, into)
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("there is no %s %s in namespace %s: %s get %s -n %s%s lists the existing ones",
			k.Kind, key.Name, key.Namespace, terminal.Program, k.Word(), key.Namespace, terminal.Context)
	}
	if err != nil {
		return fmt.Errorf("reading %s %s: %w", k.Kind, key.Name, err)
	}
	return nil
}

// EventHandler is called for each change of an object.
type EventHandler func(watch.EventType, *unstructured.Unstructured) error

// Watch calls notify for each change after a resource version, until ctx is done or notify fails.
func (k Kind) Watch(ctx context.Context, cluster client.WithWatch, key client.ObjectKey, version string, notify EventHandler) error {
	source := &cache.ListWatch{WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
		listOptions := options(key)
		listOptions.Raw = &o
		return cluster.Watch(ctx, k.list(), listOptions)
	}}
	changes, err := watchtools.NewRetryWatcherWithContext(ctx, version, source)
	if err != nil {
		return fmt.Errorf("watching kind %s: %w", k.Kind, err)
	}
	defer changes.Stop()
	for change := range changes.ResultChan() {
		object, ok := change.Object.(*unstructured.Unstructured)
		if !ok || change.Type == watch.Error {
			return fmt.Errorf("watching kind %s: %w", k.Kind, apierrors.FromObject(change.Object))
		}
		if err := k.expandSpec(object); err != nil {
			return err
		}
		if err := notify(change.Type, object); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Follow calls notify with the current object and after each change, until ctx is done or notify fails. Deletion is an
// error.
func Follow[T any](ctx context.Context, kind Kind, cluster client.WithWatch, key client.ObjectKey, notify func(*T) error) error {
	found, err := kind.Read(ctx, cluster, key)
	if err != nil {
		return err
	}
	handle := func(event watch.EventType, object *unstructured.Unstructured) error {
		if event == watch.Deleted {
			return fmt.Errorf("%s %s was deleted", kind.Kind, key.Name)
		}
		typed, err := decode[T](object)
		if err != nil {
			return err
		}
		return notify(typed)
	}
	if err := handle(watch.Modified, &found.Items[0]); err != nil {
		return err
	}
	return kind.Watch(ctx, cluster, key, found.GetResourceVersion(), handle)
}

func (k Kind) list() *unstructured.UnstructuredList {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(k.GroupVersion().WithKind(k.Kind + "List"))
	return list
}

// options selects even a single object with a list, because the object's own resource version may be too old to start a
// watch from.
func options(key client.ObjectKey) *client.ListOptions {
	options := &client.ListOptions{Namespace: key.Namespace}
	if key.Name != "" {
		options.FieldSelector = fields.OneTermEqualSelector("metadata.name", key.Name)
	}
	return options
}

func (k Kind) explain(err error) error {
	if IsMissing(err) {
		return fmt.Errorf("this cluster has no %ss: %s (%w)", k.Kind, k.installHint, err)
	}
	return fmt.Errorf("reading the %ss: %w", k.Kind, err)
}

// IsMissing reports whether err means that the cluster does not serve the kind.
func IsMissing(err error) bool { return meta.IsNoMatchError(err) }

// Tell is the former name of EventHandler.
//
// Deprecated: use EventHandler.
type Tell = EventHandler
