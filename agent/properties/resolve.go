package properties

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// Resolver resolves the from* directives of one Component, within its own namespace. It is valid for one reconcile.
type Resolver struct {
	Component *corev1alpha1.Component
	// SpokeClient reads Components and versions from the manager's cache.
	SpokeClient client.Client
	// Reader reads live with the Component's permissions. The agent does not cache Secret data.
	Reader client.Reader
	// Read collects the resource versions of all objects that are read.
	Read versions.Read
}

// Resolve replaces all directives in properties with their values. See directive.Resolve for the errors.
func (r Resolver) Resolve(ctx context.Context, properties []byte) (*directive.Resolved, error) {
	return directive.Resolve(properties, lookup{ctx, r})
}

// lookup adapts a Resolver for directive.Resolve.
type lookup struct {
	ctx context.Context // scoped to one Resolve call
	Resolver
}

// Parameter never finds a value: the hub substitutes Application parameters before it dispatches.
func (l lookup) Parameter(string) (any, bool, error) { return nil, false, nil }

// Source reads a ConfigMap or Secret with the Component's permissions.
func (l lookup) Source(kind, name string) (map[string]any, bool, error) {
	key := types.NamespacedName{Namespace: l.Component.Namespace, Name: name}
	// Record the version first, so that a concurrent write is detected as a change.
	version, err := versions.Cached(l.ctx, l.SpokeClient, corev1.SchemeGroupVersion.WithKind(kind), key)
	if err != nil {
		return nil, false, fmt.Errorf("reading the version of %s %s: %w", kind, key, err)
	}
	l.Read.Note(corev1.SchemeGroupVersion.WithKind(kind), key, version)
	data, err := l.data(kind, key)
	if apierrors.IsNotFound(err) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("reading %s %s: %w", kind, key, err)
	}
	return data, true, nil
}

func (l lookup) data(kind string, key types.NamespacedName) (map[string]any, error) {
	data := map[string]any{}
	if kind == directive.Secret {
		secret := &corev1.Secret{}
		err := l.Reader.Get(l.ctx, key, secret)
		for entry, value := range secret.Data {
			data[entry] = string(value)
		}
		return data, err
	}
	config := &corev1.ConfigMap{}
	err := l.Reader.Get(l.ctx, key, config)
	for entry, value := range config.Data {
		data[entry] = value
	}
	return data, err
}

// Dependency returns the exports of a healthy Component in the same namespace.
func (l lookup) Dependency(name string) (map[string]any, bool, error) {
	upstream := &corev1alpha1.Component{}
	key := client.ObjectKey{Namespace: l.Component.Namespace, Name: directive.ComponentOf(l.Component, name)}
	err := l.SpokeClient.Get(l.ctx, key, upstream)
	l.Read.Note(versions.Component, key, upstream.ResourceVersion)
	if apierrors.IsNotFound(err) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("reading Component %s: %w", key, err)
	}
	if upstream.Status.Exports == nil || upstream.Status.IsHealthy == nil || !*upstream.Status.IsHealthy {
		return nil, false, nil
	}
	exports := map[string]any{}
	if err := json.Unmarshal(upstream.Status.Exports.Raw, &exports); err != nil {
		return nil, false, fmt.Errorf("decoding the exports of Component %s: %w", key, err)
	}
	return exports, true, nil
}
