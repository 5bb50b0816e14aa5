// Package versions records the resource versions that a result was computed from, so that it is not recomputed from
// unchanged inputs. Start at Read and Memory.
package versions

import (
	"context"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Wheelwright kinds that a Component's result depends on.
var (
	Component = corev1alpha1.GroupVersion.WithKind("Component")
	Tracker   = corev1alpha1.GroupVersion.WithKind("ResourceTracker")

	EncryptedSecret = corev1alpha1.GroupVersion.WithKind("EncryptedSecret")
)

// Source identifies the cache that an object was read from.
type Source int

const (
	// Cache is the manager's cache.
	Cache Source = iota
	// Owned is the cache of objects that Components own.
	Owned
	// Observed is the cache of objects that Components only read.
	Observed
)

// Object identifies an object that was read.
type Object struct {
	Kind   schema.GroupVersionKind
	Key    types.NamespacedName
	Source Source
}

// Read maps the inputs of a result to their resource versions, or to "" if they did not exist.
type Read map[Object]string

// Note records an object read from the manager's cache.
func (r Read) Note(kind schema.GroupVersionKind, key types.NamespacedName, version string) {
	r[Object{Kind: kind, Key: key}] = version
}

// Cached returns an object's resource version from the manager's cache, or "" if it does not exist. It uses the typed
// cache for Wheelwright's core group, and the metadata cache otherwise.
func Cached(ctx context.Context, spokeClient client.Client, kind schema.GroupVersionKind, key types.NamespacedName) (string, error) {
	var cached client.Object = &metav1.PartialObjectMetadata{}
	if kind.Group == corev1alpha1.GroupVersion.Group {
		typed, err := spokeClient.Scheme().New(kind)
		if err != nil {
			return "", err
		}
		cached, _ = typed.(client.Object) // holds for all kinds of the group
	}
	cached.GetObjectKind().SetGroupVersionKind(kind)
	err := spokeClient.Get(ctx, key, cached)
	if apierrors.IsNotFound(err) {
		return "", nil
	}
	return cached.GetResourceVersion(), err
}

// Memory stores the inputs of each Component's last result. The zero value is ready for use, and safe for concurrent
// use.
type Memory struct {
	mutex sync.Mutex
	read  map[types.NamespacedName]Read
}

// Of returns the stored inputs of a Component, or nil.
func (m *Memory) Of(component types.NamespacedName) Read {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.read[component]
}

// Keep stores read, which must not be modified afterwards. A nil read deletes the entry.
func (m *Memory) Keep(component types.NamespacedName, read Read) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if read == nil {
		delete(m.read, component)
		return
	}
	if m.read == nil {
		m.read = map[types.NamespacedName]Read{}
	}
	m.read[component] = read
}
