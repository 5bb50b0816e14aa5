// Package properties finds the values that the properties of a Component take from elsewhere on its cluster.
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

// Resolver reads what the from* directives of one Component name, in its own namespace only. It lives as long as one pass.
type Resolver struct {
	Component *corev1alpha1.Component
	// SpokeClient reads Components and versions from the manager's cache.
	SpokeClient client.Client
	// Reader has the Component's rights, and reads past every cache: the agent keeps no Secrets.
	Reader client.Reader
	// Read takes the versions of all that is read.
	Read versions.Read
}

// Resolve puts values in the place of all directives in properties. The errors are those of directive.Resolve.
func (r Resolver) Resolve(ctx context.Context, properties []byte) (*directive.Resolved, error) {
	return directive.Resolve(properties, lookup{ctx, r})
}

// lookup is a Resolver as package directive asks it.
type lookup struct {
	ctx context.Context // of the one call that the lookup is made for
	Resolver
}

// Parameter finds nothing: parameters are the Application's, and the hub puts their values in before it dispatches.
func (l lookup) Parameter(string) (any, bool, error) { return nil, false, nil }

// Source reads with the rights of the Component.
func (l lookup) Source(kind, name string) (map[string]any, bool, error) {
	key := types.NamespacedName{Namespace: l.Component.Namespace, Name: name}
	// Noted before it is read: what comes in between is then news.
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

// Dependency reads what a Component of the same namespace exports while it is healthy.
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
